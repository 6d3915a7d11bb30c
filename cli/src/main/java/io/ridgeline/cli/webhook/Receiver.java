package io.ridgeline.cli.webhook;

import io.ridgeline.cli.output.TerminalText;
import io.ridgeline.cli.webhook.Answer.Kind;
import io.ridgeline.cli.webhook.ReceiverConnection.Response;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import javax.net.ssl.SSLException;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.jspecify.annotations.Nullable;

/// Posts signed messages to a URL. Thread-safe.
///
/// The status alone decides the outcome. The body only explains it, so a long, slow or broken one
/// is cut off.
public final class Receiver {
    /// The node keeps 500 characters, including the status.
    private static final int TEXT_CHARS_MAX = 300;

    private final ReceiverUrl url;
    private final SigningSecrets secrets;
    private final Duration timeout;
    private final ReceiverTls tls;

    /// At most one for each calling thread; the last one used comes first.
    private final Deque<ReceiverConnection> idle = new ConcurrentLinkedDeque<>();

    /// @param timeout from the start of a request to the end of the answer's headers
    /// @param authority trusted certificates in PEM; null for those that the JVM trusts
    public Receiver(
            ReceiverUrl url, SigningSecrets secrets, Duration timeout, @Nullable Path authority)
            throws IOException {
        this.url = url;
        this.secrets = secrets;
        this.timeout = timeout;
        tls = new ReceiverTls(authority);
    }

    /// Sends a message once, and waits for the outcome.
    public Answer send(WebhookMessage message) throws InterruptedException {
        ClassicHttpRequest request = request(message);
        long beganNanos = System.nanoTime();
        ReceiverConnection connection;
        try {
            connection = connection();
        } catch (IOException e) {
            return unreachable(e);
        }
        try {
            Response response =
                    connection.exchange(
                            request, timeout.minusNanos(System.nanoTime() - beganNanos));
            if (connection.isOpen()) {
                idle.push(connection);
            }
            return answer(response);
        } catch (SocketTimeoutException _) {
            // Count an attempt, so that an event on which the receiver hangs gets parked.
            return new Answer(
                    Kind.REJECTED,
                    "no answer within %d ms (--request-timeout)".formatted(timeout.toMillis()),
                    null);
        } catch (IOException e) {
            return unreachable(e);
        }
    }

    private ReceiverConnection connection() throws IOException, InterruptedException {
        for (ReceiverConnection each = idle.poll(); each != null; each = idle.poll()) {
            if (each.resume(timeout)) {
                return each;
            }
            each.close();
        }
        return ReceiverConnection.open(url, tls, timeout.dividedBy(2));
    }

    /// No header contains text of an event.
    private ClassicHttpRequest request(WebhookMessage message) {
        long now = Instant.now().getEpochSecond();
        ClassicHttpRequest request = new BasicClassicHttpRequest("POST", null, null, url.target());
        request.addHeader("Host", url.hostHeader());
        request.addHeader("Content-Length", Integer.toString(message.body().length));
        request.addHeader("Content-Type", message.mediaType() + "; charset=utf-8");
        request.addHeader("User-Agent", "ridgeline");
        request.addHeader("webhook-id", message.id());
        request.addHeader("webhook-timestamp", Long.toString(now));
        request.addHeader("webhook-signature", secrets.sign(message.id(), now, message.body()));
        url.login().ifPresent(login -> request.addHeader("Authorization", "Basic " + login));
        request.setEntity(new ByteArrayEntity(message.body(), null));
        return request;
    }

    private Answer answer(Response response) {
        Kind kind = Kind.of(response.status());
        String detail =
                response.status() / 100 == 3
                        ? "redirects are not followed; put the final address into --url"
                        : kind == Kind.ACCEPTED ? "" : printable(response.body());
        String retryAfter = response.retryAfter();
        return new Answer(
                kind,
                "status " + response.status() + (detail.isEmpty() ? "" : ": " + detail),
                retryAfter == null ? null : Answer.parseRetryAfter(retryAfter, Instant.now()));
    }

    private Answer unreachable(IOException failure) throws InterruptedException {
        if (Thread.interrupted()) {
            // The interrupt has closed the connection.
            throw new InterruptedException();
        }
        String cause = printable(Objects.toString(failure.getMessage(), failure.toString()));
        String text =
                switch (failure) {
                    case SocketTimeoutException _ -> "the attempt to connect has timed out";
                    case UnknownHostException _ -> "the host name is unknown";
                    case ConnectException _, NoRouteToHostException _ ->
                            "no connection is accepted";
                    case SSLException _ ->
                            "TLS has failed; check --url and --receiver-ca: " + cause;
                    default -> "the connection has ended without a valid answer: " + cause;
                };
        return new Answer(Kind.UNREACHABLE, text, null);
    }

    /// {@return the beginning of a receiver's text, on one line}
    private String printable(String text) {
        String line = TerminalText.escapeLine(url.redact(text).replaceAll("(?U)\\s+", " ").strip());
        return line.codePointCount(0, line.length()) <= TEXT_CHARS_MAX
                ? line
                : line.substring(0, line.offsetByCodePoints(0, TEXT_CHARS_MAX)) + "…";
    }

    /// {@return the scheme, host and port}
    @Override
    public String toString() {
        return url.toString();
    }
}
