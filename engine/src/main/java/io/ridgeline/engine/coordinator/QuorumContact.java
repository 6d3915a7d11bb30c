package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.ReplicaSet;
import io.ridgeline.engine.log.Tally;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.spi.NodeId;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Tells whether enough members are in contact with this node for a write quorum.
public final class QuorumContact {
    private final ReplicaLog log;
    private final ReplicaSet replicas;
    private final ReplicaContext context;
    private final FailureDetector detector;
    private final Function<NodeId, @Nullable Progress> progress;

    /// @param log names the members
    /// @param progress the progress of another replica, while this one coordinates
    public QuorumContact(
            ReplicaLog log,
            ReplicaContext context,
            FailureDetector detector,
            Function<NodeId, @Nullable Progress> progress) {
        this.log = log;
        this.replicas = log.replicas();
        this.context = context;
        this.detector = detector;
        this.progress = progress;
    }

    /// {@return whether a write quorum is in contact, this node included}
    public boolean isQuorum() {
        return log.memberships().isEmpty()
                ? reachable() >= needed()
                : log.memberships().holdsWrite(this::inContact);
    }

    /// {@return whether a write quorum is in contact, but not without peers whose disk is full}
    boolean needsFullPeers() {
        Set<NodeId> full = detector.fullPeers();
        if (full.isEmpty() || log.memberships().isEmpty() || !isQuorum()) {
            return false;
        }
        Tally withSpace =
                (node, storageId) -> full.contains(node) ? -1 : inContact(node, storageId);
        return !log.memberships().holdsWrite(withSpace);
    }

    /// {@return whether the members in contact could confirm a lower write quorum} (A4)
    public boolean canAdapt() {
        return replicas.adaptation().mode() != AdaptationPolicy.Mode.OFF
                && replicas.canCoordinateWith(this::inContact);
    }

    /// Counts the members in contact, unless they are known to have lost their data.
    long inContact(NodeId node, UUID storageId) {
        Progress known = progress.apply(node);
        boolean isLost =
                storageId.equals(Member.NO_STORAGE)
                        || (known != null
                                && known.storageId != null
                                && !known.storageId.equals(storageId));
        return detector.isInContact(node) && !isLost ? 0 : -1;
    }

    /// {@return the number of members that confirm a write}
    public int needed() {
        return log.memberships().isEmpty()
                ? context.settings().quorumOf(replicas.placement().nodes().size()).write()
                : log.memberships().latest().quorum().write();
    }

    /// {@return the number of members in contact, this node included}
    public int reachable() {
        if (!log.memberships().isEmpty()) {
            return log.memberships().latest().counted(this::inContact).size();
        }
        int count = 0;
        for (NodeId member : replicas.nodes()) {
            count += detector.isInContact(member) ? 1 : 0;
        }
        return count;
    }
}
