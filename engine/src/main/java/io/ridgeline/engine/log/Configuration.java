package io.ridgeline.engine.log;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.context.NodeClock;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.SkippedEvent;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.quorum.Quorum;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The payload of a configuration entry: all members that count, the quorums, the version of the
/// log, the events that readers do not see, the replicas out of service, and the forks.
///
/// Layout: u8 log version; varint number of members, each a string and 16 bytes of storage id;
/// varint W, varint T, varint log version; varint number of slot ranges, 0; a flag for a
/// [LosslessRecovery]. From log version 2 on: varint number of skipped events, each a varint
/// sequence, a string partition key, a string stream, a varint version, 16 bytes of id and a string
/// reason; varint number of suspensions, each a string node, 16 bytes of storage id and a flag;
/// varint number of forks, each two varint histories, a zigzag sequence, a u64 time and a string
/// reason. Only in a restored partition: 16 bytes of restore id, a zigzag sequence, varint number
/// of ancestors, each 16 bytes of cluster id, a varint history and a zigzag sequence; a flag.
///
/// From log version 9 on, the first flag may be set. A varint number, a varint epoch, a zigzag
/// sequence and a flag then follow it. From log version 5 on, a flag and, if it is set, an
/// [EndEntry] come next. From log version 6 on, the payload ends with a u64 time, which is not part
/// of this record.
///
/// The log version is there twice, because the first release refuses other numbers than 1 in the
/// first place only. If it read a newer configuration, its next one would lack what it does not
/// know.
///
/// @param members sorted by node
/// @param logVersion the version of the log from this entry on
/// @param skipped all skipped events, so that the last configuration is complete (S1)
/// @param forks all last-resort recoveries, oldest first
/// @param origin null unless the partition was restored from a backup
/// @param endEntry null unless the partition has ended
/// @param recovery the last recovery without loss; null if there was none
public record Configuration(
        List<Member> members,
        Quorum quorum,
        int logVersion,
        SkippedEvents skipped,
        List<Suspension> suspensions,
        List<Fork> forks,
        @Nullable Origin origin,
        @Nullable EndEntry endEntry,
        @Nullable LosslessRecovery recovery) {
    private static final int SKIPPED_BYTES_MIN = 21;
    private static final int SUSPENSION_BYTES_MIN = 19;
    private static final int FORK_BYTES_MIN = 12;
    private static final int ANCESTOR_BYTES_MIN = 18;

    public Configuration {
        members = members.stream().sorted(Comparator.comparing(Member::node)).toList();
        suspensions = List.copyOf(suspensions);
        forks = List.copyOf(forks);
        if (members.size() != quorum.replicas()) {
            throw new IllegalArgumentException(
                    members.size() + " members with a quorum of " + quorum.replicas());
        }
    }

    /// Creates the first configuration of a log.
    public Configuration(List<Member> members, Quorum quorum, int logVersion) {
        this(
                members,
                quorum,
                logVersion,
                SkippedEvents.NONE,
                List.of(),
                List.of(),
                null,
                null,
                null);
    }

    /// {@return the storage id under which a node counts; null if it is no member}
    public @Nullable UUID storageId(NodeId node) {
        for (Member member : members) {
            if (member.node().equals(node)) {
                return member.storageId();
            }
        }
        return null;
    }

    /// {@return whether a node counts under a storage id}
    public boolean names(NodeId node, UUID storageId) {
        return storageId.equals(storageId(node));
    }

    /// {@return whether every finished upgrade has raised the version of this log} If so, an old
    /// version shows that the operator has not given up the earlier release yet.
    public boolean followsUpgrades(PartitionId partition) {
        return !partition.isSystem() && endEntry == null;
    }

    /// {@return the members that a tally counts}
    public List<Member> counted(Tally tally) {
        return members.stream()
                .filter(member -> tally.of(member.node(), member.storageId()) >= 0)
                .toList();
    }

    /// {@return the number of members that every confirmed entry is on, as long as this is the last
    /// configuration that the others know; 0 if no such number is promised} (F6)
    ///
    /// It takes quorums of three. Smaller ones must be able to replace a dead member without it.
    int copiesPromised() {
        int copies = Math.min(quorum.write(), quorum.takeover());
        return copies >= 3 && copies < quorum.replicas() ? copies : 0;
    }

    /// {@return the number of these members that must have the next configuration, and the entries
    /// after it until it is confirmed}
    ///
    /// They are part of every takeover quorum (C10). More are needed if the next write quorum could
    /// do without the members that survive the loss of a zone (F6).
    public int neededToConfirm(Configuration next) {
        int inEveryTakeover = quorum.replicas() - quorum.takeover() + 1;
        boolean isSameQuorum =
                quorum.equals(next.quorum)
                        && members.stream().allMatch(each -> next.storageId(each.node()) != null);
        return isSameQuorum ? inEveryTakeover : Math.max(inEveryTakeover, copiesPromised());
    }

    /// {@return whether this configuration is in force alone from the moment that it is appended
    /// after another one} (F2, F5)
    boolean supersedes(Configuration before) {
        return !forks.equals(before.forks) || recoveryEpoch() != before.recoveryEpoch();
    }

    private long recoveryEpoch() {
        return recovery == null ? 0 : recovery.epoch();
    }

    /// {@return the same configuration, in which a recovery without loss is not open any more}
    public Configuration closingRecovery() {
        return recovery == null
                ? this
                : withRecovery(
                        new LosslessRecovery(
                                recovery.number(),
                                recovery.epoch(),
                                recovery.lastSharedSequence(),
                                false));
    }

    /// {@return the same configuration with another storage id for a node}
    public Configuration readmitting(NodeId node, UUID storageId) {
        List<Member> changed = new ArrayList<>(members);
        changed.replaceAll(
                member -> member.node().equals(node) ? new Member(node, storageId) : member);
        return withMembers(changed, quorum).resuming(node);
    }

    /// {@return the suspension of a node; null if it is in service}
    public @Nullable Suspension suspension(NodeId node) {
        for (Suspension suspension : suspensions) {
            if (suspension.node().equals(node)) {
                return suspension;
            }
        }
        return null;
    }

    /// {@return whether a node is out of service until an operator returns it}
    public boolean isDrained(NodeId node) {
        Suspension suspension = suspension(node);
        return suspension != null && !suspension.rebuild();
    }

    /// {@return whether the next configuration may name a replica}
    public boolean admits(NodeId node, UUID storageId) {
        Suspension suspension = suspension(node);
        return suspension == null
                || (suspension.rebuild() && !suspension.storageId().equals(storageId));
    }

    /// {@return the same configuration with a replica out of service}
    public Configuration suspending(Suspension suspension) {
        Configuration revoked = readmitting(suspension.node(), Member.NO_STORAGE);
        List<Suspension> more = new ArrayList<>(revoked.suspensions);
        more.add(suspension);
        return new Configuration(
                revoked.members,
                quorum,
                logVersion,
                skipped,
                more,
                forks,
                origin,
                endEntry,
                recovery);
    }

    /// {@return the same configuration without the suspension of a node}
    public Configuration resuming(NodeId node) {
        List<Suspension> others =
                suspensions.stream().filter(each -> !each.node().equals(node)).toList();
        return new Configuration(
                members, quorum, logVersion, skipped, others, forks, origin, endEntry, recovery);
    }

    /// {@return the first configuration of a new history, which has a single member}
    public Configuration forking(Member survivor, Fork fork) {
        return new Configuration(
                        List.of(survivor),
                        new Quorum(1, 1, 1),
                        logVersion,
                        skipped,
                        List.of(),
                        forks,
                        origin,
                        endEntry,
                        recovery)
                .closingRecovery()
                .withFork(fork);
    }

    /// {@return the same members in a new history}
    public Configuration withFork(Fork fork) {
        List<Fork> more = new ArrayList<>(forks);
        more.add(fork);
        return new Configuration(
                members,
                quorum,
                Math.max(logVersion, Protocol.MEMBERSHIP_CHANGES),
                skipped,
                suspensions,
                more,
                origin,
                endEntry,
                recovery);
    }

    /// {@return the same configuration with other members}
    public Configuration withMembers(List<Member> others, Quorum otherQuorum) {
        return new Configuration(
                others,
                otherQuorum,
                logVersion,
                skipped,
                suspensions,
                forks,
                origin,
                endEntry,
                recovery);
    }

    /// {@return the same members with another quorum}
    public Configuration withQuorum(Quorum other) {
        return withMembers(members, other);
    }

    /// {@return the same members with another log version}
    public Configuration withLogVersion(int other) {
        return new Configuration(
                members, quorum, other, skipped, suspensions, forks, origin, endEntry, recovery);
    }

    /// {@return the same members with the origin and the skipped events of a backup}
    public Configuration restoring(Origin other, SkippedEvents otherSkipped) {
        return new Configuration(
                members,
                quorum,
                logVersion,
                otherSkipped,
                suspensions,
                forks,
                other,
                endEntry,
                recovery);
    }

    /// {@return the same members with another skipped event}
    public Configuration skipping(SkippedEvent event) {
        return new Configuration(
                members,
                quorum,
                logVersion,
                skipped.with(event),
                suspensions,
                forks,
                origin,
                endEntry,
                recovery);
    }

    /// {@return the same configuration as an end entry}
    public Configuration withEndEntry(EndEntry by) {
        return new Configuration(
                members, quorum, logVersion, skipped, suspensions, forks, origin, by, recovery);
    }

    /// {@return the same configuration as that of a recovery without loss}
    public Configuration withRecovery(LosslessRecovery other) {
        return new Configuration(
                members, quorum, logVersion, skipped, suspensions, forks, origin, endEntry, other);
    }

    /// {@return the payload}
    public ByteBuffer encode() {
        ByteWriter out = new ByteWriter(64 + members.size() * 48);
        out.u8(logVersion);
        out.varint(members.size());
        for (Member member : members) {
            out.string(member.node().name());
            out.uuid(member.storageId());
        }
        out.varint(quorum.write());
        out.varint(quorum.takeover());
        out.varint(logVersion);
        out.varint(0);
        out.u8(recovery == null ? 0 : 1);
        if (recovery != null) {
            out.varint(recovery.number());
            out.varint(recovery.epoch());
            out.zigzag(recovery.lastSharedSequence());
            out.u8(recovery.isOpen() ? 1 : 0);
        }
        if (logVersion >= Protocol.SPLITS) {
            out.u8(endEntry == null ? 0 : 1);
            if (endEntry != null) {
                endEntry.encode(out);
            }
        }
        if (logVersion >= Protocol.SKIPPED_EVENTS) {
            out.varint(skipped.all().size());
            for (SkippedEvent event : skipped.all()) {
                out.varint(event.sequence());
                out.string(event.stream().partitionKey());
                out.string(event.stream().stream());
                out.varint(event.version());
                out.uuid(event.id());
                out.string(event.reason());
            }
        }
        if (logVersion >= Protocol.MEMBERSHIP_CHANGES) {
            out.varint(suspensions.size());
            for (Suspension suspension : suspensions) {
                out.string(suspension.node().name());
                out.uuid(suspension.storageId());
                out.u8(suspension.rebuild() ? 1 : 0);
            }
            out.varint(forks.size());
            for (Fork fork : forks) {
                out.varint(fork.oldHistory());
                out.varint(fork.newHistory());
                out.zigzag(fork.lastSequence());
                out.u64(fork.timeMillis());
                out.string(fork.reason());
            }
        }
        if (origin != null) {
            out.uuid(origin.restoreId());
            out.zigzag(origin.lastSequence());
            out.varint(origin.ancestors().size());
            for (Origin.Ancestor ancestor : origin.ancestors()) {
                out.uuid(ancestor.cluster());
                out.varint(ancestor.history());
                out.zigzag(ancestor.lastSequence());
            }
            out.u8(origin.finished() ? 1 : 0);
        }
        if (logVersion >= Protocol.COMMIT_TIMES) {
            out.u64(0);
        }
        return out.finish();
    }

    /// {@return the payload with the time at which it is appended} Its successors in the log, and
    /// those of the children, get later times (O11).
    public ByteBuffer encode(NodeClock clock) {
        return logVersion < Protocol.COMMIT_TIMES ? encode() : encodeAt(clock.assign(1));
    }

    /// {@return the payload with a time, if its log version has one}
    ByteBuffer encodeAt(long time) {
        ByteBuffer payload = encode();
        return logVersion < Protocol.COMMIT_TIMES
                ? payload
                : payload.putLong(payload.limit() - Long.BYTES, time);
    }

    /// {@return the time in a payload; 0 if it has none}
    public static long timeOf(ByteBuffer payload) {
        int version = payload.get(payload.position());
        return version < Protocol.COMMIT_TIMES || version > Protocol.VERSIONS.max()
                ? 0
                : payload.getLong(payload.limit() - Long.BYTES);
    }

    /// {@return the configuration in a payload}
    ///
    /// @throws MalformedDataException if it is damaged; not if its log version is unknown, because
    ///   all versions begin alike (V3)
    public static Configuration decode(ByteBuffer payload) {
        ByteReader in = new ByteReader(payload);
        in.u8();
        int count = in.count(18);
        List<Member> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(new Member(new NodeId(in.string()), in.uuid()));
        }
        Quorum quorum = new Quorum(count, in.small(), in.small());
        int logVersion = in.small();
        if (logVersion < Protocol.SKIPPED_EVENTS || logVersion > Protocol.VERSIONS.max()) {
            return new Configuration(members, quorum, logVersion);
        }
        in.small();
        LosslessRecovery recovery =
                in.flag()
                        ? new LosslessRecovery(in.small(), in.size(), in.zigzag(), in.flag())
                        : null;
        EndEntry endEntry = logVersion >= Protocol.SPLITS && in.flag() ? EndEntry.decode(in) : null;
        return new Configuration(
                members,
                quorum,
                logVersion,
                skipped(in),
                suspensions(in),
                forks(in),
                origin(in),
                endEntry,
                recovery);
    }

    private static SkippedEvents skipped(ByteReader in) {
        int count = in.count(SKIPPED_BYTES_MIN);
        List<SkippedEvent> events = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            events.add(
                    new SkippedEvent(
                            in.size(),
                            new StreamKey(in.string(), in.string()),
                            in.size(),
                            in.uuid(),
                            in.string()));
        }
        return SkippedEvents.of(events);
    }

    private static List<Suspension> suspensions(ByteReader in) {
        List<Suspension> suspensions = new ArrayList<>();
        for (int left = in.count(SUSPENSION_BYTES_MIN); left > 0; left--) {
            suspensions.add(new Suspension(new NodeId(in.string()), in.uuid(), in.flag()));
        }
        return suspensions;
    }

    private static List<Fork> forks(ByteReader in) {
        List<Fork> forks = new ArrayList<>();
        for (int left = in.count(FORK_BYTES_MIN); left > 0; left--) {
            forks.add(new Fork(in.small(), in.small(), in.zigzag(), in.u64(), in.string()));
        }
        return forks;
    }

    private static @Nullable Origin origin(ByteReader in) {
        if (in.remaining() <= Long.BYTES) {
            return null;
        }
        UUID restoreId = in.uuid();
        long lastSequence = in.zigzag();
        List<Origin.Ancestor> ancestors = new ArrayList<>();
        for (int left = in.count(ANCESTOR_BYTES_MIN); left > 0; left--) {
            ancestors.add(new Origin.Ancestor(in.uuid(), in.small(), in.zigzag()));
        }
        return new Origin(restoreId, lastSequence, ancestors, in.flag());
    }
}
