package io.ridgeline.cli.output;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.admin.json.JsonLines;
import io.ridgeline.client.RecordedEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Prints events as [JsonLines] does, and in their order, but formats long runs of them on other
/// threads. Only the caller writes to the stream. Not thread-safe.
public final class EventLines {
    private static final int CHUNK_BYTES = 128 << 10;
    private static final int CHUNKS_MAX = 4;

    private final OutputStream out;
    private final JsonLines direct;
    private final Queue<CompletableFuture<ByteArrayOutputStream>> formatting = new ArrayDeque<>();
    private List<RecordedEvent> waiting = new ArrayList<>();
    private int waitingBytes;

    /// Creates a printer that never flushes its stream.
    public EventLines(OutputStream out) {
        this.out = out;
        direct = new JsonLines(out);
    }

    public void event(RecordedEvent event) {
        waiting.add(event);
        waitingBytes += event.sizeBytes();
        if (waitingBytes >= CHUNK_BYTES) {
            int bytes = waitingBytes;
            List<RecordedEvent> chunk = takeWaiting();
            formatting.add(
                    CompletableFuture.supplyAsync(
                            () -> format(chunk, bytes), Thread::startVirtualThread));
            // The heap is too small for several copies of very large events.
            writeUntil(bytes > CHUNKS_MAX * CHUNK_BYTES ? 0 : CHUNKS_MAX - 1);
        }
    }

    /// Prints another object after the events so far.
    public void print(JsonFields object) {
        flush();
        direct.print(object);
        direct.flush();
    }

    /// Writes all events so far to the stream.
    public void flush() {
        writeUntil(0);
        try {
            takeWaiting().forEach(direct::event);
        } finally {
            direct.flush();
        }
    }

    private List<RecordedEvent> takeWaiting() {
        List<RecordedEvent> events = waiting;
        waiting = new ArrayList<>();
        waitingBytes = 0;
        return events;
    }

    private static ByteArrayOutputStream format(List<RecordedEvent> events, int bytes) {
        ByteArrayOutputStream text = new ByteArrayOutputStream(2 * bytes);
        JsonLines lines = new JsonLines(text);
        events.forEach(lines::event);
        lines.flush();
        return text;
    }

    /// A chunk that fails stays in the queue, so that no later event is printed after a gap.
    private void writeUntil(int chunksLeft) {
        try {
            while (formatting.size() > chunksLeft) {
                formatting.element().join().writeTo(out);
                var _ = formatting.remove();
            }
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
