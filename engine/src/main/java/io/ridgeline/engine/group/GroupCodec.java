package io.ridgeline.engine.group;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Encodes the values and messages of groups. Readers throw `MalformedDataException`.
public final class GroupCodec {
    private static final int NEW_TERM = 0;
    private static final int LEASE = 1;
    private static final int REMOVED = 2;

    private GroupCodec() {}

    public static void write(Report report, ByteWriter out) {
        Report.Session session = report.session();
        out.string(session.group());
        out.varint(session.groupId());
        out.u64(session.id());
        out.u64(session.previous());
        out.string(session.member());
        out.u64(report.term());
        out.varint(report.sequence());
        out.u64(report.sentAtNanos());
        out.varint(report.revision());
        flag(report.isLeaving(), out);
        out.varint(report.activity().handled());
        out.varint(report.activity().failures());
        out.varint(report.activity().eventsInFlight());
        out.varint(report.activity().busyNanos());
        list(report.ranges(), out, GroupCodec::progress);
        flag(report.parked() != null, out);
        if (report.parked() != null) {
            list(report.parked(), out, GroupCodec::parked);
        }
        attempts(report.attempts(), out);
        // A report without a profile or a load ends here.
        Report.Load load = report.activity().load();
        if (report.activity().profile().hasRemaining() || !load.equals(Report.Load.NONE)) {
            if (report.attempts().isEmpty()) {
                out.varint(0);
            }
            out.sized(report.activity().profile().duplicate());
            flag(load.isIdle(), out);
            list(load.surplus(), out, (range, _) -> out.varint(range));
        }
    }

    public static Report report(ByteReader in) {
        Report report =
                new Report(
                        new Report.Session(in.string(), in.size(), in.u64(), in.u64(), in.string()),
                        in.u64(),
                        in.size(),
                        in.u64(),
                        in.size(),
                        in.flag(),
                        new Report.Activity(
                                in.size(), in.size(), in.small(), in.size(), Report.Load.NONE),
                        list(in, GroupCodec::progress),
                        in.flag() ? list(in, GroupCodec::parked) : null,
                        attempts(in));
        if (in.remaining() == 0) {
            return report;
        }
        ByteBuffer profile = bytes(in);
        return report.with(new Report.Load(in.flag(), list(in, ByteReader::small)), profile);
    }

    private static void progress(Report.Progress progress, ByteWriter out) {
        out.varint(progress.range());
        out.varint(progress.generation());
        out.zigzag(progress.after());
        flag(progress.isResumed(), out);
        flag(progress.isReleased(), out);
        list(progress.handled(), out, (ordinal, _) -> out.varint(ordinal));
    }

    private static Report.Progress progress(ByteReader in) {
        return new Report.Progress(
                in.small(),
                in.size(),
                in.zigzag(),
                in.flag(),
                in.flag(),
                list(in, ByteReader::size));
    }

    public static void write(Directive directive, ByteWriter out) {
        out.u64(directive.session());
        switch (directive) {
            case Directive.NewTerm term -> {
                out.u8(NEW_TERM);
                out.u64(term.term());
            }
            case Directive.Removed removed -> {
                out.u8(REMOVED);
                flag(removed.isGroupFull(), out);
            }
            case Directive.Lease lease -> {
                out.u8(LEASE);
                out.u64(lease.term());
                out.u64(lease.sentAtNanos());
                out.varint(lease.confirmed());
                out.varint(lease.revision());
                flag(lease.assignment() != null, out);
                if (lease.assignment() != null) {
                    assignment(lease.assignment(), out);
                }
            }
        }
    }

    public static Directive directive(ByteReader in) {
        long session = in.u64();
        int kind = in.u8();
        return switch (kind) {
            case NEW_TERM -> new Directive.NewTerm(session, in.u64());
            case REMOVED -> new Directive.Removed(session, in.flag());
            case LEASE ->
                    new Directive.Lease(
                            session,
                            in.u64(),
                            in.u64(),
                            in.size(),
                            in.size(),
                            in.flag() ? assignment(in) : null);
            default -> throw new MalformedDataException("unknown directive " + kind);
        };
    }

    private static void assignment(Assignment assignment, ByteWriter out) {
        settings(assignment.settings(), out);
        out.sized(assignment.origin().duplicate());
        flag(assignment.usesOrigin(), out);
        out.zigzag(assignment.replayUntil());
        list(
                assignment.ranges(),
                out,
                (range, _) -> {
                    out.varint(range.index());
                    out.varint(range.generation());
                    flag(range.isRevoked(), out);
                    out.zigzag(range.after());
                    list(range.handled(), out, (ordinal, _) -> out.varint(ordinal));
                });
        list(assignment.parked(), out, GroupCodec::parked);
        replays(assignment.replays(), assignment.settings(), out);
        attempts(assignment.attempts(), out);
    }

    private static Assignment assignment(ByteReader in) {
        GroupSettings settings = settings(in);
        return new Assignment(
                settings,
                bytes(in),
                in.flag(),
                in.zigzag(),
                list(
                        in,
                        _ ->
                                new Assignment.Range(
                                        in.small(),
                                        in.size(),
                                        in.flag(),
                                        in.zigzag(),
                                        list(in, ByteReader::size))),
                list(in, GroupCodec::parked),
                replays(settings, in),
                attempts(in));
    }

    /// This encoding is stored. It comes last, where earlier releases ignore it.
    public static void attempts(Map<Integer, Attempts> byRange, ByteWriter out) {
        if (!byRange.isEmpty()) {
            out.varint(byRange.size());
        }
        byRange.forEach((range, attempts) -> {
            out.varint(range);
            list(
                    attempts.failures(),
                    out,
                    (failure, _) -> {
                        stream(failure.stream(), out);
                        out.varint(failure.ordinal());
                        out.varint(failure.count());
                    });
            out.zigzag(attempts.clearUpTo());
            out.varint(attempts.losses());
            out.zigzag(attempts.lostUpTo());
        });
    }

    public static Map<Integer, Attempts> attempts(ByteReader in) {
        Map<Integer, Attempts> byRange = new TreeMap<>();
        for (int left = in.remaining() == 0 ? 0 : in.count(1); left > 0; left--) {
            byRange.put(
                    in.small(),
                    new Attempts(
                            list(in, _ -> new Attempts.Failure(stream(in), in.size(), in.small())),
                            in.zigzag(),
                            in.small(),
                            in.zigzag()));
        }
        return byRange;
    }

    /// This encoding is stored. Earlier releases end before it.
    public static void replays(ReplayMarks marks, GroupSettings settings, ByteWriter out) {
        list(marks.ranges(), out, (ordinal, _) -> out.zigzag(ordinal));
        list(
                marks.streams().entrySet(),
                out,
                (each, _) -> {
                    stream(each.getKey(), out);
                    out.zigzag(each.getValue());
                });
        if (settings.isByEvent()) {
            list(marks.unhandled(), out, (ordinal, _) -> out.varint(ordinal));
        }
    }

    public static ReplayMarks replays(GroupSettings settings, ByteReader in) {
        if (in.remaining() == 0) {
            return ReplayMarks.NONE;
        }
        List<Long> ranges = list(in, ByteReader::zigzag);
        Map<StreamKey, Long> streams = new LinkedHashMap<>();
        for (int left = in.count(1); left > 0; left--) {
            streams.put(stream(in), in.zigzag());
        }
        return new ReplayMarks(
                ranges,
                streams,
                settings.isByEvent() ? new LinkedHashSet<>(list(in, ByteReader::size)) : Set.of());
    }

    /// This encoding is stored.
    public static void settings(GroupSettings settings, ByteWriter out) {
        constant(settings.mode(), out);
        out.sized(settings.selection().duplicate());
        out.varint(settings.attempts());
        out.varint(settings.backoffMillis());
        out.varint(settings.parkedMax());
    }

    public static GroupSettings settings(ByteReader in) {
        return new GroupSettings(
                constant(in, GroupSettings.Mode.values()),
                bytes(in),
                in.small(),
                in.small(),
                in.small());
    }

    /// This encoding is stored.
    public static void parked(ParkedStream parked, ByteWriter out) {
        stream(parked.stream(), out);
        constant(parked.state(), out);
        out.varint(parked.version());
        out.varint(parked.ordinal());
        out.varint(parked.attempts());
        out.string(parked.error());
        out.zigzag(parked.parkedMicros());
        out.varint(parked.revision());
    }

    public static ParkedStream parked(ByteReader in) {
        return new ParkedStream(
                stream(in),
                constant(in, ParkedStream.State.values()),
                in.size(),
                in.size(),
                in.small(),
                in.string(),
                in.zigzag(),
                in.size());
    }

    public static void stream(StreamKey stream, ByteWriter out) {
        out.string(stream.partitionKey());
        out.string(stream.stream());
    }

    public static StreamKey stream(ByteReader in) {
        return new StreamKey(in.string(), in.string());
    }

    /// Writes a constant of an enum whose order never changes.
    @SuppressWarnings("EnumOrdinal")
    public static void constant(Enum<?> value, ByteWriter out) {
        out.varint(value.ordinal());
    }

    public static <T> T constant(ByteReader in, T[] values) {
        return values[in.place(values.length)];
    }

    public static void flag(boolean value, ByteWriter out) {
        out.u8(value ? 1 : 0);
    }

    /// {@return a copy of bytes with a length, which does not keep the message in memory}
    public static ByteBuffer bytes(ByteReader in) {
        ByteBuffer shared = in.raw(in.count(1));
        return ByteBuffer.allocate(shared.remaining()).put(shared).flip();
    }

    public static <T> void list(
            Collection<T> values, ByteWriter out, BiConsumer<T, ByteWriter> each) {
        out.varint(values.size());
        values.forEach(value -> each.accept(value, out));
    }

    public static <T> List<T> list(ByteReader in, Function<ByteReader, T> each) {
        List<T> values = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            values.add(each.apply(in));
        }
        return values;
    }
}
