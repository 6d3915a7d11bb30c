package io.ridgeline.runtime.read.fetch;

import io.ridgeline.engine.message.QueryCodec;
import io.ridgeline.engine.request.ReadIndexRequest.Level;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.call.ReadFailures;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.fetch.FetchCodec.Kind;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadIndexes;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Answers the fetches of other nodes from the replicas of this one. Thread-safe.
///
/// A request is a [Kind] and its arguments. Those about one partition begin with its number, and
/// those that read its log go on with the history and the last index. An answer is a flag for
/// success, and then the result or an `Error` message.
final class FetchServer {
    /// Keeps an answer within the size of a message, unless it is a single transaction.
    private static final int PAGE_BYTES_MAX = 256 << 10;

    /// A `char` has up to three bytes in UTF-8.
    private static final int PAGE_CHARS_MAX = PAGE_BYTES_MAX / 3;

    private final NodeContext context;
    private final LocalPartitions partitions;
    private final ReadIndexes readIndexes;
    private final ViewPublisher views;

    FetchServer(NodeContext context, ReadIndexes readIndexes, ViewPublisher views) {
        this.context = context;
        this.partitions = new LocalPartitions(context);
        this.readIndexes = readIndexes;
        this.views = views;
    }

    /// Writes the answer to a request. Blocks.
    void answer(ByteReader in, ByteWriter out) {
        ByteWriter result = new ByteWriter(256);
        try {
            write(FetchCodec.kind(in), in, result);
            out.u8(1);
            out.raw(result.finish());
        } catch (RuntimeException | Error e) {
            out.u8(0);
            out.raw(ByteBuffer.wrap(ReadFailures.report(e).toError().toByteArray()));
        }
    }

    private void write(Kind kind, ByteReader in, ByteWriter out) {
        if (kind == Kind.WATCH) {
            context.requireNotStopping();
            views.watch(new NodeId(in.string()), FetchCodec.list(in, FetchCodec::partition), out);
            return;
        }
        Partition partition = partitions.requireReadable(partitions.partition(in.small()));
        int history = in.small();
        if (kind == Kind.READ_INDEX) {
            writeReadIndex(partition, history, in, out);
            return;
        }
        read(kind, confirmed(partition, history, in.size()), in, out);
    }

    /// The caller may have its index from another replica.
    private static ConfirmedLog confirmed(Partition partition, int history, long lastIndex) {
        PartitionView state = ConfirmedLog.readableState(partition);
        if (state.history() != history || state.watermark().index() < lastIndex) {
            throw new RefusedException(PartitionRefusals.unreadable(partition.id()));
        }
        return ConfirmedLog.of(partition, state).upTo(lastIndex);
    }

    private static void read(Kind kind, ConfirmedLog log, ByteReader in, ByteWriter out) {
        switch (kind) {
            case ENTRIES -> writePage(log.entries(in.size(), pageBytes(in)), out);
            case TRANSACTIONS ->
                    writePage(
                            log.transactions(in.zigzag(), FetchCodec.direction(in), pageBytes(in)),
                            out);
            case STREAM ->
                    writePage(
                            log.stream(
                                    FetchCodec.stream(in),
                                    in.zigzag(),
                                    FetchCodec.direction(in),
                                    pageBytes(in)),
                            out);
            case SELECT ->
                    writePage(
                            log.select(
                                    new Selection(in.strings(), QueryCodec.decode(in)),
                                    in.zigzag(),
                                    FetchCodec.direction(in),
                                    pageBytes(in)),
                            out);
            case SEARCH -> {
                Search.Page page =
                        log.search(
                                new Search(in.string(), QueryCodec.decode(in), in.zigzag()),
                                pageBytes(in));
                List<Entry> sent = writePage(page.candidates(), out);
                boolean isWhole = sent.size() == page.candidates().size();
                out.zigzag(
                        isWhole
                                ? page.lastSequence()
                                : sent.getLast().transaction().lastSequence());
                out.varint(page.examined());
                out.u8(isWhole && page.isLast() ? 1 : 0);
            }
            case EVENT -> {
                Optional<EventLocation> found =
                        in.flag() ? log.event(in.string(), in.uuid()) : log.event(in.uuid());
                FetchCodec.optional(
                        found.orElse(null),
                        out,
                        (location, _) -> {
                            FetchCodec.entry(location.entry(), out);
                            out.varint(location.place());
                        });
            }
            case EVENT_KEYS -> out.strings(log.keysOfEvent(in.uuid()));
            case FIRST_VERSIONS ->
                    FetchCodec.list(
                            log.firstVersions(Set.copyOf(FetchCodec.list(in, FetchCodec::stream)))
                                    .entrySet(),
                            out,
                            (first, _) -> {
                                FetchCodec.stream(first.getKey(), out);
                                out.varint(first.getValue());
                            });
            case STREAM_NAMES ->
                    FetchCodec.optional(
                            log.streams(in.string(), FetchCodec.stream(in), in.small())
                                    .orElse(null),
                            out,
                            FetchServer::writeNames);
            case WATCH, READ_INDEX -> throw new IllegalArgumentException("not a read: " + kind);
        }
    }

    /// Writes the names that fit into a page, and a flag for whether any are left out.
    private static void writeNames(List<StreamKey> names, ByteWriter out) {
        int count = 0;
        for (int chars = 0; count < names.size() && chars < PAGE_CHARS_MAX; count++) {
            chars += names.get(count).partitionKey().length() + names.get(count).stream().length();
        }
        FetchCodec.list(names.subList(0, count), out, FetchCodec::stream);
        out.u8(count < names.size() ? 1 : 0);
    }

    private static int pageBytes(ByteReader in) {
        return Math.min(in.small(), PAGE_BYTES_MAX);
    }

    /// Leaves out a large transaction at the end of a page, which becomes the next page.
    ///
    /// @return the entries that were written
    private static List<Entry> writePage(List<Entry> page, ByteWriter out) {
        boolean isTooLarge =
                page.size() > 1
                        && page.stream().mapToLong(Entry::lengthBytes).sum() > 2L * PAGE_BYTES_MAX;
        List<Entry> sent = isTooLarge ? page.subList(0, page.size() - 1) : page;
        FetchCodec.list(sent, out, FetchCodec::entry);
        return sent;
    }

    private void writeReadIndex(Partition partition, int history, ByteReader in, ByteWriter out) {
        long timeoutNanos = in.size();
        Level level =
                in.flag()
                        ? new Level.Session(history, in.zigzag())
                        : new Level.Linearizable(in.flag() ? in.string() : null);
        // A shard that has stopped does not answer.
        ReadIndex stopped = new ReadIndex.Refused(PartitionRefusals.unreadable(partition.id()));
        long waitNanos = timeoutNanos + TimeUnit.SECONDS.toNanos(1);
        ReadIndex.UpTo upTo =
                readIndexes
                        .requestPublished(partition, level, timeoutNanos)
                        .completeOnTimeout(stopped, waitNanos, TimeUnit.NANOSECONDS)
                        .join()
                        .orThrow();
        views.write(List.of(partition), out);
        out.varint(upTo.index());
        out.zigzag(upTo.lastSequence());
        FetchCodec.optional(upTo.end(), out, FetchCodec::end);
    }
}
