package io.ridgeline.runtime.read.scan;

import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.position.Positions;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.PrefixParser;
import io.ridgeline.runtime.wire.QueryParser;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The events that a reader wants. Each factory throws [RefusedException] for an invalid request.
///
/// @param filter compiles the filter, or returns one that is shared
/// @param limit the maximum number of events
/// @param end null if the scan never ends, and waits for new events instead
public record ScanRequest(
        Source source,
        Start start,
        Direction direction,
        Supplier<EventFilter> filter,
        long limit,
        @Nullable End end) {

    /// The logs to read.
    public sealed interface Source {
        /// A stream, in all partitions that have had its key.
        ///
        /// @param isKeyGiven false if the request has left the partition key to its default
        record OfStream(StreamKey stream, boolean isKeyGiven) implements Source {
            public OfStream(StreamKey stream) {
                this(stream, true);
            }
        }

        /// The matches of a query, in all partitions that have had a key.
        ///
        /// @param reportsRemoved whether a read ends with the removed events that may have matched
        record OfKey(String partitionKey, Query query, boolean reportsRemoved) implements Source {
            public OfKey(String partitionKey, Query query) {
                this(partitionKey, query, false);
            }
        }

        /// One partition, without its children.
        record OfPartition(int number) implements Source {}

        /// Several partitions, merged by commit time.
        ///
        /// @param partitions empty for all
        /// @param from a further limit on the first event
        /// @param isOrdered whether the events come in the cluster order
        record Merged(List<Integer> partitions, OrderStart from, boolean isOrdered)
                implements Source {}
    }

    /// The place of the first event.
    public sealed interface Start {
        /// A version of a stream, an offset in a key, or a sequence of a partition.
        record At(long number) implements Start {}

        /// The event after a position.
        ///
        /// @param field names the position in errors
        record After(String field, Position position) implements Start {}

        /// The next event to be confirmed.
        record Next() implements Start {}
    }

    /// The end of a read: the last event that was confirmed when it began.
    ///
    /// @param isLinearizable whether the coordinator says which one that is
    /// @param field names the position in errors
    /// @param visible events that the reader has seen, and that the read must include
    public record End(boolean isLinearizable, String field, Position visible) {
        /// {@return the end that a request asks for}
        ///
        /// @param isSet false if the request names no consistency, which makes it linearizable
        public static End of(
                boolean isSet, Consistency consistency, String field, Position visible) {
            return switch (isSet ? consistency : Consistency.LINEARIZABLE) {
                case LOCAL -> new End(false, field, Position.getDefaultInstance());
                case LINEARIZABLE -> new End(true, field, Position.getDefaultInstance());
                case SESSION -> new End(false, field, visible);
                case UNRECOGNIZED ->
                        throw RefusedException.invalid("consistency", "is unknown to this server");
            };
        }
    }

    /// {@return the scan for a read of a stream}
    public static ScanRequest of(ReadStreamRequest read) {
        Direction direction = direction(read.getDirection());
        return new ScanRequest(
                stream(read.getStream(), read.getPartitionKey()),
                read.hasStartAfter()
                        ? startAfter(
                                read.getStartAfter(),
                                direction,
                                read.hasFromVersion(),
                                "from_version")
                        : at(read.hasFromVersion(), read.getFromVersion(), direction),
                direction,
                () -> EventFilter.of(PrefixParser.parse(read.getFilter())),
                limit(read.hasLimit(), read.getLimit()),
                End.of(read.hasConsistency(), read.getConsistency(), "after", read.getAfter()));
    }

    /// {@return the scan for a read of a partition}
    public static ScanRequest of(ReadPartitionRequest read) {
        Direction direction = direction(read.getDirection());
        return new ScanRequest(
                new Source.OfPartition(read.getPartition()),
                read.hasStartAfter()
                        ? startAfter(
                                read.getStartAfter(),
                                direction,
                                read.hasFromSequence(),
                                "from_sequence")
                        : at(read.hasFromSequence(), read.getFromSequence(), direction),
                direction,
                () -> EventFilter.of(PrefixParser.parse(read.getFilter())),
                limit(read.hasLimit(), read.getLimit()),
                End.of(read.hasConsistency(), read.getConsistency(), "after", read.getAfter()));
    }

    /// {@return the scan for a read of a key}
    public static ScanRequest of(ReadQueryRequest read) {
        return new ScanRequest(
                new Source.OfKey(
                        read.getPartitionKey(),
                        QueryParser.parse(read.getFilter()),
                        read.getReportsRemoved()),
                read.hasAfter()
                        ? new Start.After("after", read.getAfter())
                        : at(read.getFromSequence()),
                Direction.FORWARD,
                () -> EventFilter.of(PrefixParser.parse(read.getFilter())),
                limit(read.hasLimit(), read.getLimit()),
                End.of(read.hasConsistency(), read.getConsistency(), "visible", read.getVisible()));
    }

    /// {@return the scan for a read of several partitions}
    public static ScanRequest of(ReadAllRequest read) {
        boolean isLocal = read.hasConsistency() && read.getConsistency() == Consistency.LOCAL;
        boolean isOrdered = read.hasOrdered() ? read.getOrdered() : !isLocal;
        return new ScanRequest(
                new Source.Merged(read.getPartitionsList(), read.getStart(), isOrdered),
                new Start.After("after", read.getAfter()),
                direction(read.getDirection()),
                () -> EventFilter.of(PrefixParser.parse(read.getFilter())),
                limit(read.hasLimit(), read.getLimit()),
                End.of(read.hasConsistency(), read.getConsistency(), "visible", read.getVisible()));
    }

    /// {@return the scan for a subscription}
    public static ScanRequest of(SubscribeRequest request) {
        Supplier<EventFilter> filter =
                () -> EventFilter.of(PrefixParser.parse(request.getFilter()));
        return switch (request.getSourceCase()) {
            case STREAM -> {
                var from = request.getStream();
                Start start =
                        switch (from.getFromCase()) {
                            case END -> new Start.Next();
                            case AFTER -> new Start.After("stream.after", from.getAfter());
                            case FROM_VERSION, FROM_NOT_SET -> at(from.getFromVersion());
                        };
                yield endless(stream(from.getStream(), from.getPartitionKey()), start, filter);
            }
            case KEY -> {
                var from = request.getKey();
                Start start =
                        switch (from.getFromCase()) {
                            case END -> new Start.Next();
                            case AFTER -> new Start.After("key.after", from.getAfter());
                            case FROM_SEQUENCE, FROM_NOT_SET -> at(from.getFromSequence());
                        };
                Query query = QueryParser.parse(request.getFilter());
                yield endless(new Source.OfKey(from.getPartitionKey(), query), start, filter);
            }
            case PARTITION -> {
                var from = request.getPartition();
                Start start =
                        switch (from.getFromCase()) {
                            case END -> new Start.Next();
                            case AFTER -> new Start.After("partition.after", from.getAfter());
                            case FROM_SEQUENCE, FROM_NOT_SET -> at(from.getFromSequence());
                        };
                yield endless(new Source.OfPartition(from.getPartition()), start, filter);
            }
            case ALL -> {
                var from = request.getAll();
                boolean isOrdered = !from.hasOrdered() || from.getOrdered();
                if (from.hasEnd() && !from.getStart().getOpaqueCheckpoint().isEmpty()) {
                    throw RefusedException.invalid(
                            "all.end", "cannot be combined with an opaque_checkpoint");
                }
                if (from.getReportsTrimmed()) {
                    TrimmedEvents.requireKnownAfterTrims(
                            "all.reports_trimmed", request.getFilter());
                    if (!isOrdered) {
                        throw RefusedException.invalid("all.reports_trimmed", "needs all.ordered");
                    }
                }
                yield endless(
                        new Source.Merged(from.getPartitionsList(), from.getStart(), isOrdered),
                        from.hasEnd()
                                ? new Start.Next()
                                : new Start.After("all.after", from.getAfter()),
                        from.getReportsTrimmed() ? () -> filter.get().withTrimmed() : filter);
            }
            case SOURCE_NOT_SET ->
                    throw RefusedException.invalid("source", "set stream, key, partition or all");
        };
    }

    /// {@return a forward scan that never ends}
    public static ScanRequest endless(Source source, Start start, Supplier<EventFilter> filter) {
        return new ScanRequest(source, start, Direction.FORWARD, filter, Long.MAX_VALUE, null);
    }

    /// {@return the same scan of several partitions, with a placeholder for each deleted event}
    public ScanRequest withDeleted() {
        return new ScanRequest(
                source, start, direction, () -> filter.get().withDeleted(), limit, end);
    }

    /// {@return the stream that a request names}
    public static StreamKey streamKey(String stream, String partitionKey) {
        if (stream.isEmpty()) {
            throw RefusedException.invalid("stream", "is empty");
        }
        return new StreamKey(
                partitionKey.isEmpty() ? SystemNames.subjectOf(stream) : partitionKey, stream);
    }

    /// {@return whether the scan goes on in the children of a partition that has ended}
    boolean followsChildren() {
        return switch (source) {
            case Source.OfStream _, Source.OfKey _ -> true;
            case Source.OfPartition _ -> false;
            case Source.Merged merged -> merged.partitions().isEmpty();
        };
    }

    /// {@return whether it reads a stream or a partition key}
    public boolean isOfOneKey() {
        return source instanceof Source.OfStream || source instanceof Source.OfKey;
    }

    private static Source stream(String stream, String partitionKey) {
        return new Source.OfStream(streamKey(stream, partitionKey), !partitionKey.isEmpty());
    }

    private static Start at(long unsigned) {
        return new Start.At(Positions.saturated(unsigned));
    }

    private static Start at(boolean isSet, long unsigned, Direction direction) {
        return at(isSet ? unsigned : direction == Direction.FORWARD ? 0 : Long.MAX_VALUE);
    }

    private static Start startAfter(
            Position position, Direction direction, boolean hasNumber, String number) {
        if (direction != Direction.FORWARD) {
            throw RefusedException.invalid("start_after", "works only with direction FORWARD");
        } else if (hasNumber) {
            throw RefusedException.invalid("start_after", "cannot be combined with " + number);
        }
        return new Start.After("start_after", position);
    }

    private static Direction direction(io.ridgeline.api.v1.Direction direction) {
        return switch (direction) {
            case FORWARD -> Direction.FORWARD;
            case BACKWARD -> Direction.BACKWARD;
            case UNRECOGNIZED ->
                    throw RefusedException.invalid("direction", "is unknown to this server");
        };
    }

    private static long limit(boolean isSet, long unsigned) {
        return isSet ? Positions.saturated(unsigned) : Long.MAX_VALUE;
    }
}
