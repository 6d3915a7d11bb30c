package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.ReplicaSet;
import io.ridgeline.engine.log.Suspension;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.spi.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Changes the members of a partition, one step at a time, until they are the replicas that should
/// hold it (C9, N5).
public final class MemberChanges {
    private final ReplicaLog log;
    private final ReplicaSet replicas;
    private final ReplicaContext context;
    private final Replication replication;
    private final QuorumContact contact;
    private final ConfigurationChanges changes;
    private final QuorumAdaptation adaptation;

    /// @param adaptation tells when a replica that was left out may return
    public MemberChanges(
            ReplicaLog log,
            ReplicaContext context,
            Replication replication,
            QuorumContact contact,
            ConfigurationChanges changes,
            QuorumAdaptation adaptation) {
        this.log = log;
        this.replicas = log.replicas();
        this.context = context;
        this.replication = replication;
        this.contact = contact;
        this.changes = changes;
        this.adaptation = adaptation;
    }

    /// Proposes the next change of members, if one is due. Called for every acknowledgement.
    public void review() {
        if (!replication.isAlone()) {
            // A replica may take over while its own suspension is not confirmed yet.
            readmit(context.self(), log.storageId());
        }
        for (Progress progress : replication.all()) {
            if (progress.storageId != null && progress.hasCaughtUp(log.watermark().index())) {
                readmit(progress.node, progress.storageId);
            }
        }
        if (!replicas.isInPlace() && changes.isAllowed() && log.memberships().isRepeated()) {
            followPlacement();
        }
    }

    /// Readmits a member that has caught up, if the configuration names another storage id.
    private void readmit(NodeId node, UUID storageId) {
        if (!changes.isAllowed()) {
            return;
        }
        Configuration latest = log.memberships().latest();
        UUID named = latest.storageId(node);
        if (named != null && !named.equals(storageId) && latest.admits(node, storageId)) {
            changes.propose(
                    latest.readmitting(node, storageId),
                    new EngineEvent.Readmitted(context.partition(), node, storageId));
        }
    }

    private boolean mayJoin(Progress progress) {
        boolean mayLackAncestor =
                progress.damaged && !context.lineage().parentsOf(context.partition()).isEmpty();
        return progress.storageId != null
                && !mayLackAncestor
                && progress.hasCaughtUp(log.watermark().index())
                && log.memberships().latest().admits(progress.node, progress.storageId);
    }

    /// A learner that has caught up replaces a member that is to leave. Then the others join, and
    /// at last the others leave. The coordinator itself never leaves: it transfers the partition
    /// first.
    private void followPlacement() {
        Configuration latest = log.memberships().latest();
        List<NodeId> missing = new ArrayList<>(replicas.placement().nodes());
        @Nullable NodeId leaving = null;
        boolean anyStays = false;
        for (Member member : latest.members()) {
            NodeId node = member.node();
            missing.remove(node);
            boolean isIntact = replication.degradation(node) == Degradation.NONE;
            if (replicas.isPlacedOn(node)) {
                anyStays |= isIntact;
            } else if (!node.equals(context.self()) && (leaving == null || !isIntact)) {
                leaving = node;
            }
        }
        Member joining = joining(missing, leaving != null);
        if (joining != null
                && (leaving != null || replicas.isPlacedOn(context.self()) || !anyStays)) {
            change(latest, leaving, joining);
        } else if (missing.isEmpty() && leaving != null) {
            change(latest, leaving, null);
        }
    }

    /// {@return a replica on one of the missing nodes that can become a member; null if none can}
    ///
    /// @param replaces whether it takes the place of another member, so that quorums do not grow
    private @Nullable Member joining(List<NodeId> missing, boolean replaces) {
        if (missing.contains(context.self())) {
            // A coordinator that was removed and is wanted again has the whole log.
            return new Member(context.self(), log.storageId());
        }
        for (Progress progress : replication.all()) {
            UUID storageId = progress.storageId;
            if (storageId != null
                    && missing.contains(progress.node)
                    && mayJoin(progress)
                    && contact.inContact(progress.node, storageId) >= 0
                    && (replaces || adaptation.hasPassedProbation(progress))) {
                return new Member(progress.node, storageId);
            }
        }
        return null;
    }

    /// Forgets the nodes that a recovery without loss has left out, now that the partition is
    /// whole.
    private Configuration withoutFormerMembers(Configuration configuration) {
        Configuration next = configuration.closingRecovery();
        for (Suspension each : configuration.suspensions()) {
            if (!replicas.isPlacedOn(each.node()) && configuration.storageId(each.node()) == null) {
                next = next.resuming(each.node());
            }
        }
        return next;
    }

    private void change(Configuration latest, @Nullable NodeId leaving, @Nullable Member joining) {
        Configuration next = latest;
        List<Member> members = new ArrayList<>(latest.members());
        if (leaving != null) {
            members.removeIf(member -> member.node().equals(leaving));
            next = next.resuming(leaving);
        }
        if (joining != null) {
            members.add(joining);
            next = next.resuming(joining.node());
        }
        int count = members.size();
        if (members.stream().map(Member::node).toList().containsAll(replicas.placement().nodes())) {
            next = withoutFormerMembers(next);
        }
        next =
                next.withMembers(
                        members,
                        count == latest.members().size()
                                ? latest.quorum()
                                : context.settings().quorumOf(count));
        // A change that cannot be confirmed would block all writes after it.
        if (AdaptationPolicy.margin(next.quorum(), next.counted(contact::inContact).size()) >= 0
                && latest.counted(contact::inContact).size() >= latest.neededToConfirm(next)) {
            changes.propose(
                    next,
                    new EngineEvent.MembersChanged(
                            context.partition(),
                            next.members().stream().map(Member::node).toList()));
        }
    }
}
