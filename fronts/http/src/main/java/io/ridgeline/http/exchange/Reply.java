package io.ridgeline.http.exchange;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http2.Http2Error;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.ErrorCode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ConnectionBase;
import java.nio.charset.StandardCharsets;

/// Sends the response to one request. Confined to the event loop of that request.
public final class Reply {
    /// Tells an `EventSource` to reconnect after a second.
    public static final String RECONNECT = "retry: 1000\n\n";

    /// The time for which a client may go on sending a body that was refused. Closing at once could
    /// destroy the response before the client has read it.
    private static final long LINGER_MILLIS = 2_000;

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Context context;
    private final TransferLimiter limiter;
    private boolean isEventStream;
    private boolean isOver;
    private boolean isReset;
    private boolean resetsOnClose;

    /// @param limiter limits the bytes that the client has not taken yet
    public Reply(HttpServerRequest request, Context context, TransferLimiter limiter) {
        this.request = request;
        this.response = request.response();
        this.context = context;
        this.limiter = limiter;
    }

    /// Sets a header. Its value must not be a user's text.
    public Reply header(CharSequence name, String value) {
        response.putHeader(name, value);
        return this;
    }

    /// Sets the media type of the body.
    public Reply type(String mediaType) {
        isEventStream = mediaType.equals(MediaTypes.EVENT_STREAM);
        if (!isEventStream) {
            return header(HttpHeaders.CONTENT_TYPE, mediaType);
        }
        // Otherwise nginx holds events back, and libraries take the text for ISO 8859-1.
        return header("X-Accel-Buffering", "no")
                .header(HttpHeaders.CONTENT_TYPE, mediaType + "; charset=utf-8");
    }

    /// Sends a whole response with an object.
    public void send(int status, JsonFields json) {
        type(MediaTypes.JSON).send(status, utf8(json + "\n"));
    }

    /// Sends a whole response without a body.
    public void send(int status) {
        send(status, new byte[0]);
    }

    /// Sends a whole response.
    public void send(int status, byte[] body) {
        if (isOpen()) {
            response.setStatusCode(status);
            end(body);
        }
    }

    /// Sends a part of the body.
    ///
    /// @return completes when the socket has taken it
    Future<Void> write(byte[] part) {
        if (!isOpen()) {
            return Future.failedFuture("the response is over");
        } else if (!response.headWritten()) {
            response.setChunked(true);
            if (request.version() == HttpVersion.HTTP_1_0 && !isEventStream) {
                resetOnClose(true);
            }
        }
        return limit(part, response.write(Buffer.buffer(part)));
    }

    /// Sends the last part of the body.
    void end(byte[] part) {
        if (!isOpen()) {
            return;
        }
        isOver = true;
        if (request.version() != HttpVersion.HTTP_2 && !response.headWritten() && hasUnreadBody()) {
            header(HttpHeaders.CONNECTION, "close");
            context.owner()
                    .setTimer(
                            LINGER_MILLIS,
                            _ -> {
                                if (!request.isEnded()) {
                                    abort();
                                }
                            });
        }
        if (!request.isEnded()) {
            request.resume();
        }
        if (resetsOnClose) {
            limit(part, response.write(Buffer.buffer(part)))
                    .onSuccess(_ -> {
                        resetOnClose(false);
                        response.end();
                    });
        } else {
            // Vert.x leaves out the body by itself only in HTTP/1.
            limit(part, isBodiless() ? response.end() : response.end(Buffer.buffer(part)));
        }
    }

    /// In HTTP/1.0, which nginx speaks by default, closing the connection marks the end of the
    /// body. So until the kernel has all of it, any close must be a reset, even that of a killed
    /// process.
    private void resetOnClose(boolean resets) {
        resetsOnClose = resets;
        Channel channel = ((ConnectionBase) request.connection()).channel();
        if (channel.isActive()) {
            channel.config().setOption(ChannelOption.SO_LINGER, resets ? 0 : -1);
        }
    }

    /// {@return whether the client wants only the status and the headers}
    boolean isBodiless() {
        return request.method().equals(HttpMethod.HEAD);
    }

    private boolean hasUnreadBody() {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return !request.isEnded()
                && (length == null
                        ? request.headers().contains(HttpHeaders.TRANSFER_ENCODING)
                        : !length.equals("0"));
    }

    /// Sends an error. If the body has begun, the error follows it, and the response is then broken
    /// off, so that no client takes it for complete.
    public void fail(Throwable failure) {
        Problem problem = Problem.of(failure);
        if (!isOpen()) {
            return;
        }
        // An EventSource gives up for good after any status but 200.
        if (response.headWritten() || (isEventStream && problem.isTemporary() && !isBodiless())) {
            String json = problem.json();
            write(
                            utf8(
                                    isEventStream
                                            ? RECONNECT + "event: problem\ndata: " + json + "\n\n"
                                            : json + "\n"))
                    .onComplete(_ -> abort());
            isOver = true;
            return;
        }
        response.headers().remove(HttpHeaders.ETAG);
        if (problem.isTemporary()) {
            header(HttpHeaders.RETRY_AFTER, Long.toString(problem.retryAfterSeconds()));
        } else if (problem.refusal().code() == ErrorCode.UNAUTHENTICATED) {
            header("WWW-Authenticate", "Bearer");
        }
        type("application/problem+json").send(problem.status(), utf8(problem.json() + "\n"));
    }

    /// Breaks the response off, and drops the bytes that the client has not taken.
    void abort() {
        isOver = true;
        if (request.version() == HttpVersion.HTTP_2 && !response.ended() && !isReset) {
            // The other requests of the connection go on, unless this does not free the bytes.
            isReset = true;
            response.reset(Http2Error.INTERNAL_ERROR.code());
        } else {
            // Vert.x would first wait for the client to take everything.
            var _ = ((ConnectionBase) request.connection()).channelHandlerContext().close();
        }
    }

    private boolean isOpen() {
        return !isOver && !response.closed();
    }

    private Future<Void> limit(byte[] part, Future<Void> written) {
        if (!written.isComplete()) {
            TransferLimiter.Transfer transfer =
                    limiter.begin(_ -> context.runOnContext(_ -> abort()));
            transfer.add(part.length);
            written.onComplete(_ -> transfer.release());
        }
        return written;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
