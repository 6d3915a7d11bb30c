package io.ridgeline.runtime.monitoring;

import io.ridgeline.api.v1.HealthFinding;

/// The kinds of problems that a node reports, causes before their effects. Each has an alert and a
/// runbook.
enum HealthCode {
    DISK_STALLED(
            true,
            "Check the disk of this node. If it stays stalled, stop the node; the other replicas continue without it."),
    PARTITION_STOPPED(true, "Run 'ridgeline status' for the remedy."),
    PARTITION_UNAVAILABLE(
            true,
            "Start the missing nodes. If they are lost for good, see 'ridgeline partition recover --help'."),
    STUCK_EVENTS(
            true,
            "Run 'ridgeline partition list' to find the replicas that lag, and check their disks and connections."),
    HOST_SICK(
            false,
            "Check the disk and its free space, the network and the neighbours of this host, or replace it. The finding ends by itself once the host is well."),
    DISK_SLOW(
            false,
            "Move any coordinators that it still has away with 'ridgeline partition transfer --from NODE --to NODE', then check or replace the disk."),
    DISK_FILLING(false, "Enlarge the disk, or move replicas away with 'ridgeline node add'."),
    BUCKET_SATURATED(
            false,
            "Unless an import, a restore or a rebuild is running, spread the load with 'ridgeline balance' or further nodes, or restore a backup into a new cluster with more buckets."),
    NODE_UNREACHABLE(
            false,
            "Start the node or repair the network. If it is lost for good, run 'ridgeline node replace'."),
    QUORUM_REDUCED(
            false,
            "Start or replace the missing nodes, or raise the write quorum with 'ridgeline partition quorum'."),
    ZONE_AT_RISK(
            false,
            "Bring back any missing zone, and run 'ridgeline balance'. If the finding stays, add nodes or zones, or raise the write quorum."),
    REPLICA_LAGGING(
            false, "Check the disk and the log of this node, then run 'ridgeline partition sync'."),
    CONFIRMATION_GAP(
            false,
            "Check the connection from this node to the coordinator, which 'ridgeline partition list' names."),
    ORDER_STALLED(
            false,
            "Restore the quorum of these partitions. Writers and other readers of the remaining partitions are not affected."),
    SUBSCRIBER_STALLED(
            false,
            "Find its host with 'ridgeline subscribers --stalled', and check or restart that application."),
    GROUP_STOPPED(
            false,
            "Find the errors with 'ridgeline group parked NAME', and retry or skip the streams. If the group is paused, then run 'ridgeline group resume NAME'."),
    GROUP_GAP(
            false,
            "Repair what depends on the deleted events, and run 'ridgeline group resume NAME --accept-gap'."),
    GROUP_MEMBER_BUSY(
            false,
            "Find the member with 'ridgeline group show NAME'. If its handler hangs, restart it; other members then take over."),
    GROUP_STALLED(
            false,
            "Run 'ridgeline group show NAME', and start or check the members. Delete a group that is not needed."),
    SCHEMAS_DAMAGED(
            false,
            "Check 'ridgeline schema list', register the missing schemas with --schema-id, and run 'ridgeline schema resume'."),
    TIMERS_PAUSED(
            false,
            "Check the clock and 'ridgeline timer list --due', cancel the timers that must not fire, and run 'ridgeline timer resume'."),
    TIMERS_OVERDUE(
            false,
            "Check the other findings, and 'ridgeline timer list --due'. A backlog ends by itself."),
    RETENTION_PAUSED(
            false,
            "Check the clock, 'ridgeline retention list' and 'ridgeline group list', and run 'ridgeline retention resume'."),
    RETENTION_STALLED(
            false,
            "Let the group catch up, or delete it. To delete events that it has not handled, set the rule with --ignore-groups, or trim with --force."),
    GROUP_STREAMS_PARKED(
            false,
            "Find the errors with 'ridgeline group parked NAME', fix the handler, and run 'ridgeline group retry NAME --all'."),
    GROUP_WITHOUT_OWNER(
            false,
            "Run 'ridgeline group claim NAME --owner USER' with the user of its application, after 'ridgeline upgrade finish'."),
    LINK_REVISIONS_CHANGED(
            false,
            "Rebuild the projections that have stored such a revision before the loss. This finding ends after a day."),
    SLOW_READERS(
            false,
            "Find them with 'ridgeline subscribers'. The node disconnects them if others need the memory."),
    POSITION_ROUNDED(
            false,
            "Make that program keep positions as 64-bit integers or as text, and check whether it has missed events."),
    PREFIX_WITH_STAR(
            false,
            "Unless the names really have that *, delete the group, rule or user, and create it again without the *."),
    USERS_FILE_INVALID(
            false,
            "Correct the file, or its owner and mode. The node reads it again within seconds."),
    USERS_DIFFER(
            false,
            "Copy the same file to all nodes, or remove the user everywhere with 'ridgeline user remove'."),
    PROVIDER_KEYS_UNAVAILABLE(
            false,
            "Check ridgeline.auth.jwt.keys, and that this node can reach the identity provider."),
    CERTIFICATE_EXPIRING(
            false,
            "Replace the files of ridgeline.tls.certificate and ridgeline.tls.key. The node needs no restart."),
    CLOCK_OFFSET(
            false,
            "Synchronise the clock with NTP. No effect comes before its cause, but commit times and restores to a point in time may be off."),
    COMMIT_TIMES_AHEAD(
            false,
            "Synchronise the clocks of all nodes with NTP. Commit times never go back, but lose a sixteenth of the time that passes until they are right.");

    private final boolean critical;
    private final String nextStep;

    HealthCode(boolean critical, String nextStep) {
        this.critical = critical;
        this.nextStep = nextStep;
    }

    HealthFinding finding(String node, String message) {
        return HealthFinding.newBuilder()
                .setCode(name())
                .setCritical(critical)
                .setNode(node)
                .setMessage(message)
                .setNextStep(nextStep)
                .build();
    }
}
