package io.ridgeline.engine;

import io.ridgeline.spi.ProtocolVersions;

/// The versions of the protocol between nodes, and of the logs that they share.
///
/// Two nodes use the highest version that both speak. A log names its version in its configuration,
/// because all replicas must be able to read it forever.
public final class Protocol {
    /// The first log version whose configuration contains skipped events.
    public static final int SKIPPED_EVENTS = 2;

    /// The first log version whose members can change, and whose configuration contains suspended
    /// replicas and forks.
    public static final int MEMBERSHIP_CHANGES = 2;

    /// The first log version whose configuration can contain an `Origin`.
    public static final int RESTORES = 2;

    /// The first version in which a node accepts a forwarded `QueryCondition`.
    public static final int QUERY_CONDITIONS = 3;

    /// The first log version that can contain trims and purged events.
    public static final int TRIMS = 3;

    /// The first version with `TransactionStep`s, and with locks in the log.
    public static final int LOCKS = 4;

    /// The first version in which partitions can be split and merged.
    public static final int SPLITS = 5;

    /// The first version with commit times in the log, and with closed times.
    public static final int COMMIT_TIMES = 6;

    /// The first version with tombstones, and with conditions that ignore trimmed events.
    public static final int TOMBSTONES = 6;

    /// The first log version that can contain erasures and erased entries.
    public static final int ERASURES = 6;

    /// The first version in which the metadata of streams limits their events, and in which the
    /// cluster's own records can be checked for losses.
    public static final int SAFE_DELETION = 7;

    /// The first log version with the snapshots of clients, which older nodes neither hide nor
    /// erase.
    public static final int SNAPSHOTS = 7;

    /// The first log version whose nodes all tell clients the number of a stream's skipped events.
    public static final int SKIP_COUNTS = 7;

    /// The first log version with timers, which older nodes neither hide nor fire.
    public static final int TIMERS = 8;

    /// From this version on, a node without logs may copy a whole bucket of another one.
    public static final int BUCKET_COPIES = 8;

    /// The first log version whose groups have owners, which older nodes neither check nor keep.
    public static final int GROUP_OWNERS = 9;

    /// From this log version on, nodes enforce registered schemas by default.
    public static final int ENFORCED_SCHEMAS = 9;

    /// The first version in which the prefix of a group can stand for all tenants.
    public static final int ANY_TENANT = 9;

    /// The supported versions. A release that raises the highest one keeps the one before, so that
    /// nodes can be upgraded one after the other.
    public static final ProtocolVersions VERSIONS = new ProtocolVersions(1, 9);

    private Protocol() {}
}
