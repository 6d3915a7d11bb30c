package io.ridgeline.http.exchange;

import com.fasterxml.jackson.core.JsonGenerator;
import io.ridgeline.api.forms.JsonText;
import io.ridgeline.runtime.read.EventReceiver;
import io.ridgeline.runtime.read.ReadTask;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.wire.StoredEvent;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Turns a read or subscription into a body. The thread that reads also writes the text, and goes
/// on only when the socket has taken it, so a slow client slows down its read, and nothing else.
///
/// @param <N> the messages besides events
public final class StreamedResponse<N> implements EventReceiver<N> {
    /// A read is held back up to this size, so that an early error still has its own status.
    private static final int HELD_BYTES_MAX = 16 << 10;

    /// The text of a body. Each part ends with a line break.
    public interface Format<N> {
        /// Writes an event.
        void writeEvent(StoredEvent event, JsonGenerator out) throws IOException;

        /// Ends the events of a page.
        ///
        /// @param checkpoint the opaque checkpoint after them; may be empty
        void endPage(String checkpoint, JsonGenerator out) throws IOException;

        /// Writes a message between pages.
        void writeNotice(N notice, JsonGenerator out) throws IOException;

        /// Writes the end of the body.
        void finish(JsonGenerator out) throws IOException;

        /// {@return whether the client waits for each part}
        boolean isLive();
    }

    /// Writes a text, which may contain JSON.
    @FunctionalInterface
    public interface Text {
        /// Writes it.
        void write(JsonGenerator out) throws IOException;

        /// {@return a text as UTF-8}
        static byte[] bytes(Text text) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (JsonGenerator out = generator(bytes)) {
                text.write(out);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes.toByteArray();
        }

        private static JsonGenerator generator(ByteArrayOutputStream bytes) throws IOException {
            return JsonText.FACTORY.createGenerator(bytes).setRootValueSeparator(null);
        }
    }

    private final Exchange exchange;
    private final Format<N> format;
    private final Promise<Void> done = Promise.promise();

    /// The number of parts that the socket has not taken.
    private final AtomicInteger unwritten = new AtomicInteger();

    /// Confined to the event loop.
    private @Nullable ReadTask<?> task;

    // Used by the thread that runs a step of the task.
    private ByteArrayOutputStream text = new ByteArrayOutputStream();
    private @Nullable JsonGenerator page;
    private int heldBytes;

    private StreamedResponse(Exchange exchange, Format<N> format) {
        this.exchange = exchange;
        this.format = format;
    }

    /// Sends a read or subscription as the body, as fast as the client takes it.
    ///
    /// @return completes when the body has ended; fails if the read does
    public static <N> Future<Void> send(
            Exchange exchange, Format<N> format, Function<EventReceiver<N>, ReadTask<?>> read) {
        StreamedResponse<N> body = new StreamedResponse<>(exchange, format);
        body.task = read.apply(body);
        exchange.onEnd(body::cancel);
        return body.done.future();
    }

    private void cancel() {
        done.tryComplete();
        Objects.requireNonNull(task).close();
    }

    @Override
    public boolean isReady() {
        return unwritten.get() == 0;
    }

    @Override
    public int onEvent(StoredEvent event) {
        return write(out -> format.writeEvent(event, out));
    }

    @Override
    public int onPage(String checkpoint) {
        int bytes = write(out -> format.endPage(checkpoint, out));
        sendPart();
        return bytes;
    }

    @Override
    public void onNotice(N notice) {
        write(out -> format.writeNotice(notice, out));
        sendPart();
    }

    @Override
    public void onEnd(@Nullable Refusal failure) {
        if (failure != null) {
            whileOpen(() -> done.fail(new Problem(failure)));
            return;
        }
        write(format::finish);
        endText();
        byte[] last = take();
        whileOpen(() -> {
            done.complete();
            exchange.reply().end(last);
        });
    }

    @Override
    public void reset() {
        exchange.execute(() -> {
            cancel();
            exchange.reply().abort();
        });
    }

    /// {@return the size of the current page}
    private int write(Text more) {
        try {
            if (page == null) {
                page = Text.generator(text);
            }
            more.write(page);
            return text.size() + page.getOutputBuffered() - heldBytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Gives the buffers of the generator back, so that an idle subscription holds none.
    private void endText() {
        try {
            Objects.requireNonNull(page).close();
            page = null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] take() {
        byte[] part = text.toByteArray();
        text = new ByteArrayOutputStream();
        heldBytes = 0;
        return part;
    }

    private void sendPart() {
        endText();
        Reply reply = exchange.reply();
        if (reply.isBodiless()) {
            // The status is known, and the rest of the read could be endless.
            unwritten.incrementAndGet();
            whileOpen(() -> {
                cancel();
                reply.send(200);
            });
        } else if (text.size() == 0 || (!format.isLive() && text.size() < HELD_BYTES_MAX)) {
            heldBytes = text.size();
        } else {
            byte[] part = take();
            unwritten.incrementAndGet();
            whileOpen(() -> reply.write(part).onComplete(_ -> onWritten(), _ -> cancel()));
        }
    }

    private void onWritten() {
        if (unwritten.decrementAndGet() == 0) {
            Objects.requireNonNull(task).wake();
        }
    }

    private void whileOpen(Runnable action) {
        exchange.execute(() -> {
            try {
                if (!done.future().isComplete()) {
                    action.run();
                }
            } catch (RuntimeException e) {
                done.tryFail(e);
            }
        });
    }
}
