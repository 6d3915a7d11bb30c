package io.ridgeline.engine.group.leader;

import io.ridgeline.engine.group.Attempts;
import io.ridgeline.engine.group.GroupAccess;
import io.ridgeline.engine.group.GroupCodec;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.ReplayMarks;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The stored form of groups. A record is: u8 kind; the group's name; the fields with their length,
/// so that later releases can add some.
final class GroupRecords {
    private static final int GROUP = 1;
    private static final int CHECKPOINTS = 2;
    private static final int PARKED = 3;
    private static final int UNPARKED = 4;
    private static final int DELETED = 5;
    private static final int PARKED_EVENTS = 6;

    private GroupRecords() {}

    /// Writes the settings, the members and their ranges. Further fields follow unless they have
    /// their defaults.
    static void writeGroup(Group group, ByteWriter out) {
        int start = begin(GROUP, group.name(), out);
        out.varint(group.id());
        GroupCodec.settings(group.settings, out);
        out.sized(group.origin.duplicate());
        out.string(group.pauseReason);
        out.varint(group.revision);
        GroupCodec.list(
                group.members.values(),
                out,
                (member, _) -> {
                    out.u64(member.session);
                    out.string(member.name());
                });
        writeRuns(
                group.ranges,
                range -> List.of(range.hold, range.owner, range.generation),
                out,
                range -> {
                    GroupCodec.constant(range.hold, out);
                    out.u64(range.owner);
                    out.varint(range.generation);
                });
        boolean hasGap = !group.gap.isEmpty() || !group.access.isOpen();
        boolean hasReplays = !group.replays.equals(ReplayMarks.NONE) || hasGap;
        if (!group.skipped.isEmpty() || !group.usesOrigin || hasReplays) {
            GroupCodec.list(group.skipped, out, (ordinal, _) -> out.varint(ordinal));
        }
        if (!group.usesOrigin || hasReplays) {
            GroupCodec.flag(group.usesOrigin, out);
        }
        if (hasReplays) {
            GroupCodec.replays(group.replays, group.settings, out);
        }
        if (hasGap) {
            out.string(group.gap);
        }
        if (!group.access.isOpen()) {
            out.string(group.access.owner());
            out.strings(group.access.grants());
        }
        out.endSized(start);
    }

    /// Writes the checkpoints, and the state of some streams.
    static void writeProgress(Group group, Collection<StreamKey> streams, ByteWriter out) {
        int start = begin(CHECKPOINTS, group.name(), out);
        long lowest = group.checkpoint();
        out.zigzag(group.replayUntil);
        out.zigzag(lowest);
        writeRuns(
                group.ranges, range -> range.after, out, range -> out.varint(range.after - lowest));
        GroupCodec.attempts(group.attempts(_ -> true), out);
        out.endSized(start);
        for (StreamKey stream : streams) {
            ParkedStream parked = group.parked().all().get(stream);
            start = begin(parked == null ? UNPARKED : PARKED, group.name(), out);
            if (parked == null) {
                GroupCodec.stream(stream, out);
            } else {
                GroupCodec.parked(parked, out);
            }
            out.endSized(start);
        }
    }

    /// Writes one of the [parts][ParkedEventRecords] of a change to the parked events.
    static void writeParkedEvents(String name, ByteBuffer part, ByteWriter out) {
        int start = begin(PARKED_EVENTS, name, out);
        out.raw(part);
        out.endSized(start);
    }

    static void writeDeleted(String name, ByteWriter out) {
        out.endSized(begin(DELETED, name, out));
    }

    private static int begin(int kind, String name, ByteWriter out) {
        out.u8(kind);
        out.string(name);
        return out.beginSized();
    }

    /// Writes neighbouring ranges with equal values once, after their number.
    private static void writeRuns(
            List<HashRange> ranges,
            Function<HashRange, Object> value,
            ByteWriter out,
            Consumer<HashRange> write) {
        for (int first = 0, end = 0; first < ranges.size(); first = end) {
            Object shared = value.apply(ranges.get(first));
            while (end < ranges.size() && value.apply(ranges.get(end)).equals(shared)) {
                end++;
            }
            out.varint(end - first);
            write.accept(ranges.get(first));
        }
    }

    private static void readRuns(
            List<HashRange> ranges, ByteReader in, Supplier<Consumer<HashRange>> read) {
        for (int first = 0; first < ranges.size(); ) {
            int end = first + in.place(ranges.size() - first + 1);
            ranges.subList(first, end).forEach(read.get());
            first = end;
        }
    }

    /// Applies the next record. One of an unknown group is ignored: it precedes a snapshot of that
    /// group.
    static void read(
            ByteReader log,
            Map<String, Group> groups,
            Group.Context context,
            ParkedEventRecords parts) {
        int kind = log.u8();
        String name = log.string();
        ByteReader in = new ByteReader(log.raw(log.count(1)));
        Group group = groups.get(name);
        if (kind == GROUP) {
            groups.put(name, readGroup(name, group, in, context));
        } else if (kind == PARKED_EVENTS) {
            parts.read(name, group, in);
        } else if (group != null) {
            switch (kind) {
                case CHECKPOINTS -> readCheckpoints(group, in);
                case PARKED -> group.parked().put(GroupCodec.parked(in));
                case UNPARKED -> group.parked().remove(GroupCodec.stream(in));
                case DELETED -> groups.remove(name);
                default ->
                        throw new MalformedDataException(
                                "unknown record %d of group %s".formatted(kind, name));
            }
        }
    }

    private static Group readGroup(
            String name, @Nullable Group known, ByteReader in, Group.Context context) {
        long id = in.size();
        GroupSettings settings = GroupCodec.settings(in);
        Group group =
                known != null && known.id() == id ? known : new Group(context, name, id, settings);
        group.settings = settings;
        group.origin = GroupCodec.bytes(in);
        group.pauseReason = in.string();
        group.revision = in.size();
        group.members.clear();
        GroupCodec.list(in, _ -> new MemberState(in.u64(), in.string()))
                .forEach(member -> group.members.put(member.session, member));
        readRuns(
                group.ranges,
                in,
                () -> {
                    HashRange.Hold hold = GroupCodec.constant(in, HashRange.Hold.values());
                    long owner = in.u64();
                    long generation = in.size();
                    return range -> {
                        range.assign(owner, generation);
                        range.hold = hold;
                    };
                });
        group.skipped = in.remaining() > 0 ? GroupCodec.list(in, ByteReader::size) : List.of();
        group.usesOrigin = in.remaining() == 0 || in.flag();
        group.replays = GroupCodec.replays(settings, in);
        group.gap = in.remaining() > 0 ? in.string() : "";
        group.access =
                in.remaining() > 0 ? new GroupAccess(in.string(), in.strings()) : GroupAccess.OPEN;
        return group;
    }

    private static void readCheckpoints(Group group, ByteReader in) {
        group.replayUntil = in.zigzag();
        long lowest = in.zigzag();
        readRuns(
                group.ranges,
                in,
                () -> {
                    long after = lowest + in.size();
                    return range -> range.after = after;
                });
        group.ranges.forEach(range -> range.attempts = Attempts.NONE);
        GroupCodec.attempts(in)
                .forEach((index, attempts) -> group.ranges.get(index).attempts = attempts);
    }
}
