package io.ridgeline.simulation.plan;

/// The kinds of faults and of operator actions. `target` and `other` are the nodes of a [Fault].
///
/// The names are part of the random seed of a plan, so renaming one changes the runs of all seeds.
public enum FaultKind {
    /// The process of target is killed, and restarts at the end of the fault. The page cache
    /// survives.
    CRASH,
    /// The power of target fails, which loses a random part of the unsynced writes. It restarts at
    /// the end of the fault.
    POWER_LOSS,
    /// The power of all nodes fails at once.
    POWER_LOSS_ALL,
    /// Target is stopped in a planned way, and restarted.
    STOP,
    /// All nodes are stopped in a planned way and restarted, one after the other.
    ROLLING_RESTART,
    /// The process of target is paused.
    PAUSE,
    /// Messages from target to other are lost.
    CUT_ONE_WAY,
    /// Messages between target and other are lost.
    CUT,
    /// Target is cut off from all other nodes.
    ISOLATE,
    /// Target and other are cut off from the rest.
    MINORITY,
    /// Target receives nothing, but can send.
    DEAF,
    /// Target can receive, but nothing that it sends arrives.
    MUTE,
    /// The nodes are split into two halves, and only target can talk to both.
    BRIDGE,
    /// Each node can talk to two neighbours only.
    RING,
    /// The link between target and other fails and recovers repeatedly.
    FLAP,
    /// Messages from target are slow.
    SLOW_LINKS,
    /// Syncs of target are slow.
    SLOW_DISK,
    /// Syncs of target do not end.
    STALLED_DISK,
    /// The next sync of target fails. The process restarts later.
    SYNC_ERROR,
    /// The disk of target is full.
    DISK_FULL,
    /// Bits flip in a confirmed entry on the disk of target.
    DAMAGE_CONFIRMED,
    /// Bits flip in any entry on the disk of target, including the last one. The process restarts.
    DAMAGE_ANY,
    /// Bits flip in one copy of a hard state on the disk of target.
    DAMAGE_HARD_STATE,
    /// A saved watermark of target is lost.
    DAMAGE_WATERMARK,
    /// Target gets an empty disk.
    WIPE,
    /// The wall clock of target jumps, which matters at its next start.
    CLOCK_JUMP,
    /// The coordinator of a partition is asked to transfer it to other.
    TRANSFER,
    /// Target takes over a partition, whether or not its coordinator agrees.
    FORCED_TRANSFER,
    /// The write quorum and the takeover quorum of a partition change.
    CHANGE_QUORUM,
    /// Some messages from target to other are held, and arrive several epochs later.
    HOLD,
    /// All takeover requests to target are held until its disk has been wiped (C9).
    HOLD_PAST_WIPE,
    /// An operator hides an event.
    SKIP_EVENT,
    /// Target is put back to the previous release, which does not know the newest log version, and
    /// upgraded again at the end of the fault.
    PREVIOUS_RELEASE,
    /// A partition is placed on other nodes.
    MOVE_PARTITION,
    /// An operator lets a partition use the newest log version.
    FINISH_UPGRADE,
    /// An operator drains the replica on other, and returns it at the end of the fault.
    DRAIN_REPLICA,
    /// An operator rebuilds the replica on other.
    REBUILD_REPLICA;

    boolean changesMembers() {
        return this == MOVE_PARTITION || this == DRAIN_REPLICA || this == REBUILD_REPLICA;
    }

    public boolean destroysData() {
        return switch (this) {
            case DAMAGE_CONFIRMED,
                    DAMAGE_ANY,
                    DAMAGE_HARD_STATE,
                    DAMAGE_WATERMARK,
                    WIPE,
                    HOLD_PAST_WIPE ->
                    true;
            default -> false;
        };
    }
}
