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

    /// The first log version whose configuration can contain an end entry.
    public static final int SPLITS = 5;

    /// The first version with commit times in the log, and with closed times.
    public static final int COMMIT_TIMES = 6;

    /// The first log version whose groups have owners, which older nodes neither check nor keep.
    public static final int GROUP_OWNERS = 9;

    /// From this log version on, nodes enforce registered schemas by default.
    public static final int ENFORCED_SCHEMAS = 9;

    /// The first version in which the prefix of a group can stand for all tenants.
    public static final int ANY_TENANT = 9;

    /// The first log version whose coordinators keep rule F6, and whose configuration can contain a
    /// recovery without loss.
    public static final int LOSSLESS_RECOVERY = 9;

    /// The first version whose nodes keep the preferred zone of a layout.
    public static final int PREFERRED_ZONE = 9;

    /// The versions of the last release and of this one. A log with an older version can be read,
    /// and its coordinator raises it to the lower one before it appends anything else (V4).
    public static final ProtocolVersions VERSIONS = new ProtocolVersions(8, 9);

    private Protocol() {}
}
