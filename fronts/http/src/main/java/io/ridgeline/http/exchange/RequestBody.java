package io.ridgeline.http.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.call.RequestLimiter;
import io.ridgeline.runtime.refusal.Refusal;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.util.Map;

/// Receives the body of a request into direct memory, and has it parsed. Confined to the event loop
/// of its request.
public final class RequestBody {
    /// Larger bodies would delay the other connections of the event loop.
    private static final int PARSED_INLINE_BYTES_MAX = 32 << 10;

    /// Parses a body. It must not keep the bytes.
    @FunctionalInterface
    public interface Parser<T> {
        /// {@return the value of the body}
        T parse(ByteBuf body) throws IOException;
    }

    /// The maximum size of a body.
    ///
    /// @param origin explains it, for errors
    public record Limit(int bytes, String origin) {
        /// The limit for bodies without events.
        public static final Limit SMALL = new Limit(128 << 10, "for bodies without events");
    }

    private final Limit limit;
    private final long declaredLength;
    private final TransferLimiter.Transfer transfer;
    private final Promise<ByteBuf> received = Promise.promise();
    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
    private int length;

    private RequestBody(
            Exchange exchange, TransferLimiter limiter, Limit limit, long declaredLength) {
        this.limit = limit;
        this.declaredLength = declaredLength;

        transfer = limiter.begin(problem -> exchange.execute(() -> received.tryFail(problem)));
    }

    /// @param largeBodies a single thread, since a parser needs several times the size of a body on
    ///   the heap
    static <T> Future<T> read(
            Exchange exchange,
            TransferLimiter limiter,
            WorkerExecutor largeBodies,
            Limit limit,
            Parser<T> parser) {
        HttpServerRequest request = exchange.request();
        String encoding = request.getHeader(HttpHeaders.CONTENT_ENCODING);
        if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
            throw new Problem(
                    415,
                    Refusal.invalid(
                            "Content-Encoding",
                            "is '" + encoding + "'; send the body uncompressed"));
        }
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        long declared =
                length == null
                        ? -1
                        : Parameters.wholeNumber("Content-Length", length, Long.MAX_VALUE);
        if (declared > limit.bytes()) {
            throw tooLarge(limit);
        }
        RequestBody body = new RequestBody(exchange, limiter, limit, declared);
        Runnable cutOff =
                () -> {
                    if (!body.received.future().isComplete()) {
                        body.received.fail(
                                Problem.invalid("body", "is cut off; nothing was written"));
                    }
                };
        exchange.onEnd(cutOff);
        request.handler(body::add)
                .exceptionHandler(_ -> cutOff.run())
                .endHandler(_ -> {
                    body.transfer.onComplete();
                    body.received.tryComplete(body.bytes);
                });
        if ("100-continue".equalsIgnoreCase(request.getHeader(HttpHeaders.EXPECT))) {
            exchange.response().writeContinue();
        }
        request.resume();
        return body.received
                .future()
                .compose(bytes ->
                        bytes.readableBytes() > PARSED_INLINE_BYTES_MAX
                                ? largeBodies.executeBlocking(() -> parser.parse(bytes), false)
                                : parse(parser, bytes))
                .andThen(_ -> {
                    body.bytes.release();
                    body.transfer.release();
                });
    }

    private static <T> Future<T> parse(Parser<T> parser, ByteBuf bytes) {
        try {
            return Future.succeededFuture(parser.parse(bytes));
        } catch (IOException e) {
            return Future.failedFuture(e);
        }
    }

    private void add(Buffer chunk) {
        if (received.future().isComplete()) {
            return;
        } else if (chunk.length() > limit.bytes() - length) {
            received.fail(tooLarge(limit));
            return;
        }
        int capacity = bytes.capacity();
        length += chunk.length();
        if (length == declaredLength && capacity == 0 && length <= PARSED_INLINE_BYTES_MAX) {
            // The whole body is here, and is parsed at once.
            bytes = Unpooled.wrappedBuffer(chunk.getBytes());
        } else {
            bytes =
                    capacity == 0
                            ? ByteBufAllocator.DEFAULT.directBuffer(
                                    Math.max(1, length), limit.bytes())
                            : bytes;
            bytes.writeBytes(chunk.getBytes());
        }
        if (!transfer.add(bytes.capacity() - capacity)) {
            received.fail(new Problem(RequestLimiter.overloaded()));
        }
    }

    private static Problem tooLarge(Limit limit) {
        return new Problem(
                Refusal.of(
                        ErrorCode.TOO_LARGE,
                        "body: more than %d bytes, the limit %s"
                                .formatted(limit.bytes(), limit.origin()),
                        Map.of("field", "body", "max", Integer.toString(limit.bytes()))));
    }
}
