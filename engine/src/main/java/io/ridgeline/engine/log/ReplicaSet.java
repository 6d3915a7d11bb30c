package io.ridgeline.engine.log;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.state.Placement;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import java.util.List;
import java.util.UUID;

/// The replicas of a partition, and the standing of this one among them. It compares the members
/// that the log names with the nodes that should hold the partition.
public final class ReplicaSet {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final NodeId self;
    private final PartitionLog storage;
    private final Memberships memberships;
    private Placement placement;
    private boolean isConfigurationDamaged;

    /// Whether the first configuration names this replica, so that it never lost its memory.
    private boolean isFoundingMember;

    /// Whether a layout has placed the partition. Without one, the log's members are right.
    private boolean hasLayout;

    /// Derived from the last configuration and the placement, because every turn needs them.
    private QuorumInUse quorumInUse = QuorumInUse.UNKNOWN;

    private boolean isInPlace;

    /// Derived from the configurations in force, the storage id and the placement.
    private boolean isSole;

    private boolean isNamed;

    ReplicaSet(ReplicaLog log, ReplicaContext context, Placement placement) {
        this.log = log;
        this.context = context;
        this.self = context.self();
        this.storage = log.storage();
        this.memberships = log.memberships();
        this.placement = placement;
    }

    /// Reads the configurations. If one of them cannot be read, the replica is no candidate until
    /// the damage is repaired.
    void readConfigurations() {
        isConfigurationDamaged = false;
        isFoundingMember = false;
        try {
            memberships.read(storage, log.watermark().index(), log.lastIndex());
            context.clock().raise(memberships.lastTime());
            isFoundingMember =
                    log.lastIndex() > 0
                            && storage.configuration(1)
                                    .map(entry -> Configuration.decode(entry.payload()))
                                    .filter(first -> first.names(self, log.storageId()))
                                    .isPresent();
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            memberships.clear();
            isConfigurationDamaged = true;
        }
        compareWithPlacement();
    }

    /// {@return whether a configuration is damaged that storage had not reported}
    boolean isConfigurationDamaged() {
        return isConfigurationDamaged;
    }

    /// {@return why this node cannot read the log; empty if it can}
    ///
    /// Nothing that needs a log version precedes the configuration that names it, and all versions
    /// of a configuration begin alike, so this node stops before it misreads anything (V3).
    public String unknownVersion() {
        int known = context.settings().versions().max();
        int used = memberships.isEmpty() ? 0 : memberships.latest().logVersion();
        return used <= known
                ? ""
                : "the log uses version %d, and this node speaks up to %d: upgrade this node"
                        .formatted(used, known);
    }

    private void compareWithPlacement() {
        reviewOwnMembership();
        if (memberships.isEmpty()) {
            quorumInUse = QuorumInUse.UNKNOWN;
            isInPlace = false;
            return;
        }
        Quorum quorum = memberships.latest().quorum();
        List<NodeId> nodes = memberships.latest().members().stream().map(Member::node).toList();
        QuorumInUse.Reduction reduction = QuorumInUse.Reduction.NONE;
        if (nodes.size() < placement.nodes().size()) {
            reduction = QuorumInUse.Reduction.FEWER_REPLICAS;
        } else if (quorum.write() < context.settings().quorumOf(nodes.size()).write()) {
            reduction = QuorumInUse.Reduction.LOWER_WRITE_QUORUM;
        }
        quorumInUse = new QuorumInUse(quorum.write(), quorum.takeover(), reduction);
        isInPlace =
                nodes.containsAll(placement.nodes()) && nodes.stream().allMatch(this::isPlacedOn);
    }

    /// {@return all nodes that may hold the partition, this one included}
    public Iterable<NodeId> nodes() {
        return memberships.isEmpty() ? placement.nodes() : memberships.nodes();
    }

    /// {@return the quorums of the last configuration}
    public QuorumInUse quorumInUse() {
        return quorumInUse;
    }

    /// {@return whether only one configuration is in force, and the log proves that it is
    /// confirmed}
    public boolean isSettled() {
        return !memberships.isEmpty()
                && memberships.isRepeated()
                && !memberships.isChanging(log.watermark().index());
    }

    /// {@return whether the log is older than all versions that this node speaks} (V4)
    public boolean isOutdated() {
        return !memberships.isEmpty()
                && memberships.latest().logVersion() < context.settings().versions().min();
    }

    /// {@return whether the log is outdated, and this node may not raise it} (V4)
    public boolean awaitsConsent() {
        return isOutdated()
                && !context.settings().convertsOldLogs()
                && memberships.latest().followsUpgrades(log.partition());
    }

    /// {@return the policy for smaller quorums; off until a log of the first version is raised}
    public AdaptationPolicy adaptation() {
        return memberships.isEmpty()
                        || memberships.confirmed().logVersion() < Protocol.MEMBERSHIP_CHANGES
                ? AdaptationPolicy.OFF
                : context.settings().adaptation();
    }

    /// {@return whether some members are enough to take over and confirm entries, if necessary
    /// after lowering the write quorum} (A4)
    public boolean canCoordinateWith(Tally present) {
        if (memberships.holdsPoll(present)) {
            return true;
        } else if (memberships.isEmpty() || memberships.isChanging(log.watermark().index())) {
            return false;
        }
        Configuration latest = memberships.latest();
        Quorum lower = adaptation().chooseWrite(latest.quorum(), latest.counted(present).size());
        return !lower.equals(latest.quorum());
    }

    /// {@return the nodes that should hold the partition}
    public Placement placement() {
        return placement;
    }

    /// Changes the nodes that should hold the partition, because of a layout.
    public void place(List<NodeId> nodes) {
        placement = new Placement(nodes, false);
        hasLayout = true;
        compareWithPlacement();
    }

    /// {@return whether a layout says which nodes should hold the partition}
    public boolean hasLayout() {
        return hasLayout;
    }

    /// {@return whether a node should hold the partition, or no layout says otherwise}
    public boolean isPlacedOn(NodeId node) {
        return !hasLayout || placement.nodes().contains(node);
    }

    /// {@return whether the last configuration names the nodes that should hold the partition}
    public boolean isInPlace() {
        return isInPlace;
    }

    /// {@return whether a node does not need its replica any more}
    ///
    /// The layout wants the partition on other nodes, and the log proves that they are its members.
    /// Until then, the old replica may be needed for the takeover that completes the change (N8).
    public boolean isDispensable(NodeId node) {
        return !isPlacedOn(node) && isSettled() && !memberships.nodes().contains(node);
    }

    /// {@return whether this replica may take part in the first start of the partition}
    public boolean mayBegin() {
        return log.lastIndex() == 0 && placement.mayBeginLog();
    }

    /// {@return whether no other node holds the partition}
    ///
    /// A refusal to act would protect nothing then: no other replica could contradict this one, and
    /// none could rebuild it.
    public boolean isSole() {
        return isSole;
    }

    void reviewOwnMembership() {
        isNamed = memberships.names(self, log.storageId());
        isSole = hasNoOtherHolder();
    }

    private boolean hasNoOtherHolder() {
        if (memberships.isEmpty() && !placement.mayBeginLog()) {
            // Other nodes may have the log.
            return false;
        }
        for (NodeId member : nodes()) {
            if (!member.equals(self)) {
                return false;
            }
        }
        // A new replica may be copying the log of a time when its node was the only member (N10).
        return isNamed || (!hasLayout && placement.nodes().size() == 1);
    }

    /// {@return whether this replica counts, as far as it knows: a configuration in force names it}
    public boolean isVoter() {
        return isSole || isNamed;
    }

    /// {@return whether a configuration in force names this replica}
    public boolean isNamed() {
        return isNamed;
    }

    /// {@return whether this replica is a copy of a member, and has not been readmitted}
    public boolean isCopy() {
        UUID named = memberships.isEmpty() ? null : memberships.latest().storageId(self);
        return !isVoter() && named != null && RestoredCopy.descends(log.storageId(), named);
    }

    /// {@return whether readers may use this replica}
    ///
    /// A drained one is out of service. One that copies a recovered partition cannot judge the
    /// positions of readers before it has all forks.
    public boolean isInService() {
        boolean isDrained = !memberships.isEmpty() && memberships.confirmed().isDrained(self);
        return !isDrained && (log.promises().history() == 0 || isVoter());
    }

    /// {@return whether this replica will still be a voter after any restart}
    ///
    /// Then it is as good as one that never lost its memory: the proof that its readmission is
    /// confirmed is itself confirmed, and durable here.
    public boolean isPermanentVoter() {
        if (isSole() || (isFoundingMember && isVoter())) {
            return true;
        }
        try {
            return isVoter()
                    && storage.configuration(Math.min(log.watermark().index(), log.durableIndex()))
                            .filter(last -> last.index() > 1)
                            .flatMap(last -> storage.configuration(last.index() - 1))
                            .filter(proven ->
                                    Configuration.decode(proven.payload())
                                            .names(self, log.storageId()))
                            .isPresent();
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            if (log.repair().isWhole()) {
                log.repair().search();
            }
            return false;
        }
    }
}
