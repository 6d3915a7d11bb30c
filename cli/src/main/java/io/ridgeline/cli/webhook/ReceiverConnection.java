package io.ridgeline.cli.webhook;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.DefaultConnectionReuseStrategy;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParser;
import org.apache.hc.core5.http.io.HttpMessageParser;
import org.apache.hc.core5.http.io.SessionInputBuffer;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.jspecify.annotations.Nullable;

/// A connection of HTTP/1.1 that writes and reads on the caller's thread. One thread uses it at a
/// time.
final class ReceiverConnection implements AutoCloseable {
    private static final int BODY_BYTES_MAX = 16 * 1024;
    private static final Duration BODY_TIME_MAX = Duration.ofSeconds(1);

    /// Firewalls forget idle connections without telling either end.
    private static final Duration IDLE_TIME_MAX = Duration.ofSeconds(30);

    private static final int BUFFER_BYTES = 8 * 1024;
    private static final Http1Config LIMITS =
            Http1Config.custom()
                    .setBufferSize(BUFFER_BYTES)
                    // A body up to this size shares a packet with its headers.
                    .setChunkSizeHint(BUFFER_BYTES)
                    .setMaxLineLength(64 * 1024)
                    .setMaxHeaderCount(256)
                    .build();

    private final SocketChannel channel;
    private final SocketDeadline deadline;
    private final HeadParser parser = new HeadParser();
    private final DefaultBHttpClientConnection http =
            new DefaultBHttpClientConnection(LIMITS, null, null, null, null, null, _ -> parser);
    private final ByteBuffer unexpected = ByteBuffer.allocate(1);
    private final byte[] part = new byte[BUFFER_BYTES];

    /// The parts of an HTTP response that matter to a sender of webhooks.
    ///
    /// @param body its beginning, if it is long, slow or broken
    record Response(int status, @Nullable String retryAfter, String body) {}

    /// Remembers the buffer of the connection, which the library shows in no other way.
    private static final class HeadParser implements HttpMessageParser<ClassicHttpResponse> {
        private final DefaultHttpResponseParser heads = new DefaultHttpResponseParser(LIMITS);
        private @Nullable SessionInputBuffer received;

        @Override
        public @Nullable ClassicHttpResponse parse(SessionInputBuffer buffer, InputStream in)
                throws IOException, HttpException {
            received = buffer;
            return heads.parse(buffer, in);
        }

        boolean hasUnreadBytes() {
            return received != null && received.length() > 0;
        }
    }

    private ReceiverConnection(SocketChannel channel, Duration timeout) {
        this.channel = channel;
        deadline = SocketDeadline.start(channel, timeout);
    }

    /// {@return a new connection}
    ///
    /// @param timeout for the lookup of the name, the connection and the handshake together
    /// @throws SocketTimeoutException after that time
    static ReceiverConnection open(ReceiverUrl url, ReceiverTls tls, Duration timeout)
            throws IOException, InterruptedException {
        ReceiverConnection connection = new ReceiverConnection(SocketChannel.open(), timeout);
        try {
            connection.connect(url, tls, timeout);
            return connection;
        } catch (IOException e) {
            connection.close();
            throw connection.deadline.explain(e);
        } catch (InterruptedException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private void connect(ReceiverUrl url, ReceiverTls tls, Duration timeout)
            throws IOException, InterruptedException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.connect(new InetSocketAddress(lookUp(url.host(), timeout), url.port()));
        Socket plain = channel.socket();
        http.bind(url.isSecure() ? tls.secure(plain, url) : plain);
    }

    /// A lookup cannot be interrupted, so it gets a thread of its own.
    private static InetAddress lookUp(String host, Duration timeout)
            throws IOException, InterruptedException {
        FutureTask<InetAddress> lookup = new FutureTask<>(() -> InetAddress.getByName(host));
        Thread.ofPlatform().daemon().name("webhook-lookup").start(lookup);
        try {
            return lookup.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            throw new SocketTimeoutException();
        } catch (ExecutionException _) {
            throw new UnknownHostException(host);
        }
    }

    /// Prepares an idle connection for another request.
    ///
    /// @return false if either end has closed it, or the receiver has sent something unasked
    boolean resume(Duration timeout) {
        if (!deadline.moveTo(timeout)) {
            return false;
        }
        try {
            channel.configureBlocking(false);
            int count = channel.read(unexpected);
            channel.configureBlocking(true);
            return count == 0 && !parser.hasUnreadBytes();
        } catch (IOException _) {
            return false;
        }
    }

    /// Sends a request. Closes the connection afterwards, unless it can take another one.
    ///
    /// @param timeout up to the end of the response's headers
    /// @throws SocketTimeoutException after that time
    Response exchange(ClassicHttpRequest request, Duration timeout) throws IOException {
        boolean isReusable = false;
        try {
            var _ = deadline.moveTo(timeout);
            boolean isSent = send(request);
            ClassicHttpResponse head = receiveHead();
            var _ = deadline.moveTo(BODY_TIME_MAX);
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            isReusable =
                    receiveBody(head, body)
                            && isSent
                            && DefaultConnectionReuseStrategy.INSTANCE.keepAlive(
                                    request, head, HttpCoreContext.create())
                            && deadline.moveTo(IDLE_TIME_MAX);
            Header retryAfter = head.getFirstHeader("Retry-After");
            return new Response(
                    head.getCode(),
                    retryAfter == null ? null : retryAfter.getValue(),
                    body.toString(StandardCharsets.UTF_8));
        } catch (HttpException e) {
            throw new IOException(e.getMessage(), e);
        } catch (IOException e) {
            throw deadline.explain(e);
        } finally {
            if (!isReusable) {
                close();
            }
        }
    }

    /// {@return whether all of a request was written} If not, there may still be a response: a
    /// receiver can refuse a large body without reading it.
    private boolean send(ClassicHttpRequest request) throws HttpException {
        try {
            http.sendRequestHeader(request);
            http.sendRequestEntity(request);
            http.flush();
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Skips interim responses, such as 103.
    private ClassicHttpResponse receiveHead() throws HttpException, IOException {
        while (true) {
            ClassicHttpResponse head = http.receiveResponseHeader();
            if (head == null) {
                throw new NoHttpResponseException("nothing was received");
            } else if (head.getCode() >= HttpStatus.SC_SUCCESS) {
                return head;
            }
        }
    }

    /// {@return whether the body was read to its end}
    private boolean receiveBody(ClassicHttpResponse head, ByteArrayOutputStream body) {
        if (head.getCode() == HttpStatus.SC_NO_CONTENT
                || head.getCode() == HttpStatus.SC_NOT_MODIFIED) {
            return true;
        }
        try {
            http.receiveResponseEntity(head);
            HttpEntity entity = head.getEntity();
            // Closing this stream would read the rest.
            InputStream in = entity == null ? InputStream.nullInputStream() : entity.getContent();
            while (body.size() < BODY_BYTES_MAX) {
                int count = in.read(part);
                if (count < 0) {
                    return true;
                }
                body.write(part, 0, count);
            }
            return false;
        } catch (HttpException | IOException _) {
            return false;
        }
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() {
        deadline.closeNow();
    }
}
