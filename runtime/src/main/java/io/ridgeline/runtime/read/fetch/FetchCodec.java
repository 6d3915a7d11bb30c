package io.ridgeline.runtime.read.fetch;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.state.SkippedEvent;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The values in the messages of fetches. The decoders throw [MalformedDataException].
final class FetchCodec {
    private static final List<Kind> KINDS = List.of(Kind.values());

    private static final int COPY_MARK = Integer.MAX_VALUE;
    private static final int OLDER_COPY_MARK = Integer.MAX_VALUE - 1;

    private FetchCodec() {}

    /// The kinds of requests. Their positions are part of the protocol.
    enum Kind {
        /// Asks for the states of partitions, and for their changes during the next seconds.
        WATCH,
        READ_INDEX,
        ENTRIES,
        TRANSACTIONS,
        STREAM,
        EVENT,
        SEARCH,
        SELECT,
        FIRST_VERSIONS,
        /// Only from log version 7 on.
        EVENT_KEYS,
        /// Asks for the next names of streams. Release 0.5 does not know it.
        STREAM_NAMES
    }

    static <T> void list(Collection<T> values, ByteWriter out, BiConsumer<T, ByteWriter> value) {
        out.varint(values.size());
        values.forEach(each -> value.accept(each, out));
    }

    static <T> List<T> list(ByteReader in, Function<ByteReader, T> value) {
        List<T> values = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            values.add(value.apply(in));
        }
        return values;
    }

    static <T> void optional(@Nullable T present, ByteWriter out, BiConsumer<T, ByteWriter> value) {
        out.u8(present == null ? 0 : 1);
        if (present != null) {
            value.accept(present, out);
        }
    }

    static void kind(Kind kind, ByteWriter out) {
        out.u8(KINDS.indexOf(kind));
    }

    static Kind kind(ByteReader in) {
        return KINDS.get(in.place(KINDS.size()));
    }

    static void partition(PartitionId partition, ByteWriter out) {
        out.varint(partition.value());
    }

    static PartitionId partition(ByteReader in) {
        return new PartitionId(in.small());
    }

    static void direction(Direction direction, ByteWriter out) {
        out.u8(direction == Direction.FORWARD ? 0 : 1);
    }

    static Direction direction(ByteReader in) {
        return in.flag() ? Direction.BACKWARD : Direction.FORWARD;
    }

    static void entry(Entry entry, ByteWriter out) {
        out.sized(entry.encoded());
    }

    static Entry entry(ByteReader in) {
        return Entry.decode(in.raw(in.small()));
    }

    static void stream(StreamKey stream, ByteWriter out) {
        out.string(stream.partitionKey());
        out.string(stream.stream());
    }

    static StreamKey stream(ByteReader in) {
        return new StreamKey(in.string(), in.string());
    }

    static void end(PartitionEnd end, ByteWriter out) {
        position(end.position(), out);
        out.zigzag(end.lastSequence());
        list(end.children(), out, FetchCodec::partition);
    }

    /// {@return the end that [#optional] has written}
    static @Nullable PartitionEnd optionalEnd(ByteReader in) {
        return in.flag()
                ? new PartitionEnd(position(in), in.zigzag(), list(in, FetchCodec::partition))
                : null;
    }

    /// Writes the parts of a state that readers use.
    static void view(PartitionView view, ByteWriter out) {
        out.varint(view.history());
        position(view.watermark(), out);
        out.zigzag(view.lastSequence());
        out.u8(view.readable() ? 1 : 0);
        list(view.skipped().all(), out, FetchCodec::skipped);
        list(withMarksOfCopies(view.forks()), out, FetchCodec::fork);
        optional(view.origin(), out, FetchCodec::origin);
        optional(view.end(), out, FetchCodec::end);
        out.varint(view.logVersion());
    }

    /// @param source the node that has sent it
    static PartitionView view(NodeId source, ByteReader in) {
        return new PartitionView(
                source,
                0,
                in.small(),
                position(in),
                in.zigzag(),
                Role.NONE,
                in.flag(),
                SkippedEvents.of(list(in, FetchCodec::skipped)),
                withoutMarksOfCopies(list(in, FetchCodec::fork)),
                QuorumInUse.UNKNOWN,
                in.flag() ? origin(in) : null,
                optionalEnd(in),
                in.small());
    }

    private static void position(LogPosition position, ByteWriter out) {
        out.varint(position.index());
        out.varint(position.epoch());
    }

    private static LogPosition position(ByteReader in) {
        return new LogPosition(in.size(), in.size());
    }

    private static void skipped(SkippedEvent event, ByteWriter out) {
        out.varint(event.sequence());
        stream(event.stream(), out);
        out.varint(event.version());
        out.uuid(event.id());
    }

    private static SkippedEvent skipped(ByteReader in) {
        return new SkippedEvent(in.size(), stream(in), in.size(), in.uuid(), "");
    }

    /// The fork of a copy is followed by a mark: a fork from a history that no position has, with
    /// the time in place of the sequence.
    private static List<Fork> withMarksOfCopies(List<Fork> forks) {
        List<Fork> marked = new ArrayList<>();
        for (Fork fork : forks) {
            marked.add(fork);
            if (fork.isOfCopy()) {
                int mark = fork.isLoss() ? OLDER_COPY_MARK : COPY_MARK;
                marked.add(new Fork(mark, fork.newHistory(), fork.timeMillis(), 0, ""));
            }
        }
        return marked;
    }

    private static List<Fork> withoutMarksOfCopies(List<Fork> marked) {
        List<Fork> forks = new ArrayList<>();
        for (Fork each : marked) {
            if (each.oldHistory() < OLDER_COPY_MARK || forks.isEmpty()) {
                forks.add(each);
            } else {
                Fork fork = forks.removeLast();
                forks.add(
                        Fork.ofCopy(
                                fork.oldHistory(),
                                fork.newHistory(),
                                fork.lastSequence(),
                                each.lastSequence(),
                                each.oldHistory() == OLDER_COPY_MARK));
            }
        }
        return forks;
    }

    private static void fork(Fork fork, ByteWriter out) {
        out.varint(fork.oldHistory());
        out.varint(fork.newHistory());
        out.zigzag(fork.lastSequence());
    }

    private static Fork fork(ByteReader in) {
        return new Fork(in.small(), in.small(), in.zigzag(), 0, "");
    }

    private static void origin(Origin origin, ByteWriter out) {
        out.uuid(origin.restoreId());
        out.zigzag(origin.lastSequence());
        list(
                origin.ancestors(),
                out,
                (ancestor, _) -> {
                    out.uuid(ancestor.cluster());
                    out.varint(ancestor.history());
                    out.zigzag(ancestor.lastSequence());
                });
        out.u8(origin.finished() ? 1 : 0);
    }

    private static Origin origin(ByteReader in) {
        return new Origin(
                in.uuid(),
                in.zigzag(),
                list(in, _ -> new Origin.Ancestor(in.uuid(), in.small(), in.zigzag())),
                in.flag());
    }
}
