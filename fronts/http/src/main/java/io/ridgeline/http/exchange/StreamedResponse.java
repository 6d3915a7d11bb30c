package io.ridgeline.http.exchange;

import com.fasterxml.jackson.core.JsonGenerator;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.ridgeline.admin.json.JsonText;
import io.ridgeline.runtime.refusal.Refusal;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/// Turns the responses of a call into a body. It asks for the next one only when the socket has
/// taken the last, so a slow client slows down its call, and nothing else.
public final class StreamedResponse<R> extends ClientCall.Listener<R> {
    /// A read is held back up to this size, so that an early error still has its own status.
    private static final int HELD_BYTES_MAX = 16 << 10;

    /// The text of a body. Each part ends with a line break.
    public interface Format<R> {
        /// Writes a response of the call.
        void write(R response, JsonGenerator out) throws IOException;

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
            try (JsonGenerator out = JsonText.FACTORY.createGenerator(bytes)) {
                out.setRootValueSeparator(null);
                text.write(out);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes.toByteArray();
        }
    }

    private final ClientCall<?, R> call;
    private final Reply reply;
    private final Format<R> format;
    private final Promise<Void> done = Promise.promise();
    private byte[] held = {};

    StreamedResponse(ClientCall<?, R> call, Reply reply, Format<R> format) {
        this.call = call;
        this.reply = reply;
        this.format = format;
    }

    Future<Void> done() {
        return done.future();
    }

    void cancel() {
        if (done.tryComplete()) {
            call.cancel("the HTTP client has gone", null);
        }
    }

    @Override
    public void onMessage(R response) {
        if (done.future().isComplete()) {
            return;
        } else if (reply.isBodiless()) {
            // The status is known, and the rest of the call could be endless.
            cancel();
            reply.send(200);
            return;
        }
        try {
            byte[] part = afterHeld(out -> format.write(response, out));
            if (part.length == 0 || (!format.isLive() && part.length < HELD_BYTES_MAX)) {
                held = part;
                call.request(1);
            } else {
                reply.write(part).onComplete(_ -> call.request(1), _ -> cancel());
            }
        } catch (RuntimeException e) {
            done.tryFail(e);
            call.cancel("internal error in the HTTP API", e);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        if (done.future().isComplete()) {
            return;
        } else if (status.isOk()) {
            done.complete();
            reply.end(afterHeld(format::finish));
            return;
        }
        RuntimeException failure = status.asRuntimeException(trailers);
        if (Refusal.isRefusal(failure) || !reply.hasBegun()) {
            done.fail(failure);
        } else {
            // The node has reset the call, and needs its memory.
            done.complete();
            reply.abort();
        }
    }

    private byte[] afterHeld(Text text) {
        byte[] more = Text.bytes(text);
        if (held.length == 0) {
            return more;
        }
        byte[] all = ByteBuffer.allocate(held.length + more.length).put(held).put(more).array();
        held = new byte[0];
        return all;
    }
}
