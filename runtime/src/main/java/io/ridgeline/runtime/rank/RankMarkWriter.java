package io.ridgeline.runtime.rank;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Stores the marks that one reader finds. All readers find the same ones, so it does not matter
/// which of them succeeds. Thread-safe, and never blocks.
public final class RankMarkWriter {
    static final String TYPE = "$rank-mark";

    private static final int TRANSACTION_MARKS_MAX = 256;

    /// If more marks wait, the stream cannot be written, and a later reader stores them.
    private static final int WAITING_MARKS_MAX = 16_384;

    private final NodeContext context;
    private final StreamKey stream;

    /// The ordinals of the marks that may not be stored, by version. They begin at [#nextVersion].
    private final NavigableMap<Long, Long> waiting = new TreeMap<>();

    private long nextVersion;
    private boolean isWriting;

    /// @param nextVersion the number of stored marks
    RankMarkWriter(NodeContext context, StreamKey stream, long nextVersion) {
        this.context = context;
        this.stream = stream;
        this.nextVersion = nextVersion;
    }

    /// Takes the place after each event that the reader has counted, in order.
    public void onCounted(long count, long ordinal) {
        if (count % RankMark.STORED_EVERY == 0) {
            add(count / RankMark.STORED_EVERY - 1, ordinal);
            write();
        }
    }

    private synchronized void add(long version, long ordinal) {
        if (version - waiting.size() == nextVersion && waiting.size() < WAITING_MARKS_MAX) {
            waiting.put(version, ordinal);
        }
    }

    private void write() {
        long version;
        List<Long> marks;
        synchronized (this) {
            if (isWriting || waiting.isEmpty()) {
                return;
            }
            isWriting = true;
            version = nextVersion;
            marks = waiting.values().stream().limit(TRANSACTION_MARKS_MAX).toList();
        }
        CompletableFuture<?> _ =
                append(context, stream, version, TYPE, marks)
                        .whenComplete((result, _) -> onResult(result, version + marks.size()));
    }

    /// Appends events from a version on, each with a number as its data.
    static CompletableFuture<AppendResult> append(
            NodeContext context, StreamKey stream, long version, String type, List<Long> numbers) {
        List<NewEvent> events =
                numbers.stream()
                        .map(number ->
                                new NewEvent(
                                        UUID.randomUUID(),
                                        stream.stream(),
                                        type,
                                        "application/octet-stream",
                                        context.wallClock().micros(),
                                        0,
                                        List.of(),
                                        ByteBuffer.allocate(0),
                                        ByteBuffer.allocate(Long.BYTES).putLong(0, number)))
                        .toList();
        return InternalAppend.submit(
                context.partitions().ofKey(stream.partitionKey()),
                Transaction.of(stream.partitionKey(), events),
                List.of(new StreamCondition(stream, Expectation.nextVersion(version))));
    }

    /// After a failure, the next mark causes another attempt.
    private void onResult(@Nullable AppendResult result, long versionEnd) {
        synchronized (this) {
            isWriting = false;
            long stored =
                    result instanceof AppendResult.VersionConflict conflict
                            ? conflict.currentVersion() + 1
                            : result instanceof AppendResult.Appended ? versionEnd : nextVersion;
            if (stored <= nextVersion) {
                return;
            }
            nextVersion = stored;
            waiting.headMap(stored).clear();
        }
        write();
    }
}
