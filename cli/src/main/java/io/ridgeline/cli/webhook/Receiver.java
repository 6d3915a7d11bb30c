package io.ridgeline.cli.webhook;

import io.ridgeline.cli.command.InputFiles;
import io.ridgeline.cli.output.TerminalText;
import io.ridgeline.cli.webhook.Answer.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// Posts signed messages to a URL. Thread-safe.
///
/// The status alone decides the outcome. The body only explains it, so a long, slow or broken one
/// is cut off.
public final class Receiver {
    private static final int BODY_BYTES_MAX = 16 * 1024;
    private static final long BODY_MILLIS_MAX = 1_000;

    /// The node keeps 500 characters, including the status.
    private static final int TEXT_CHARS_MAX = 300;

    private final ReceiverUrl url;
    private final SigningSecrets secrets;
    private final Duration timeout;
    private final HttpClient http;

    /// @param timeout from the start of a request to the end of the answer's headers
    /// @param authority trusted certificates in PEM; null for those that the JVM trusts
    public Receiver(
            ReceiverUrl url, SigningSecrets secrets, Duration timeout, @Nullable Path authority)
            throws IOException {
        this.url = url;
        this.secrets = secrets;
        this.timeout = timeout;
        HttpClient.Builder builder =
                HttpClient.newBuilder()
                        // Some servers fail on the upgrade to HTTP/2.
                        .version(HttpClient.Version.HTTP_1_1)
                        .followRedirects(HttpClient.Redirect.NEVER)
                        .connectTimeout(timeout.dividedBy(2));
        http = (authority == null ? builder : builder.sslContext(trusting(authority))).build();
    }

    private static SSLContext trusting(Path file) throws IOException {
        byte[] pem = InputFiles.text(file).getBytes(StandardCharsets.UTF_8);
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate each :
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(pem))) {
                store.setCertificateEntry("ca" + store.size(), each);
            }
            if (store.size() == 0) {
                throw new CertificateException("none");
            }
            TrustManagerFactory trust =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException _) {
            throw new FileSystemException(
                    file.toString(), null, "has no valid certificates in PEM");
        }
    }

    /// Sends a message once, and waits for the outcome.
    public Answer send(WebhookMessage message) throws InterruptedException {
        CompletableFuture<HttpResponse.ResponseInfo> head = new CompletableFuture<>();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        CountDownLatch hasBody = new CountDownLatch(1);
        WatchedBody sent =
                new WatchedBody(
                        HttpRequest.BodyPublishers.ofByteArray(message.body()),
                        new AtomicBoolean());
        CompletableFuture<HttpResponse<Void>> exchange =
                http.sendAsync(
                        request(message, sent),
                        info -> {
                            head.complete(info);
                            return HttpResponse.BodySubscribers.ofByteArrayConsumer(part -> {
                                if (body.size() < BODY_BYTES_MAX) {
                                    part.ifPresent(body::writeBytes);
                                } else {
                                    hasBody.countDown();
                                }
                            });
                        });
        var _ =
                exchange.whenComplete((_, failure) -> {
                    if (failure != null) {
                        head.completeExceptionally(failure);
                    }
                    hasBody.countDown();
                });
        try {
            HttpResponse.ResponseInfo info = head.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            var _ = hasBody.await(BODY_MILLIS_MAX, TimeUnit.MILLISECONDS);
            return answer(info, body.toString(StandardCharsets.UTF_8));
        } catch (TimeoutException _) {
            if (!sent.hasBegun().get()) {
                // The timeout for connecting does not cover the lookup of the name.
                return new Answer(Kind.UNREACHABLE, "the attempt to connect has timed out", null);
            }
            // Count an attempt, so that an event on which the receiver hangs gets parked.
            return new Answer(
                    Kind.REJECTED,
                    "no answer within %d ms (--request-timeout)".formatted(timeout.toMillis()),
                    null);
        } catch (ExecutionException e) {
            // The JDK refuses a 204 that announces a body, and tells only by this text.
            if (String.valueOf(e.getMessage()).contains("with 204 response")) {
                return new Answer(Kind.ACCEPTED, "status 204", null);
            }
            return new Answer(
                    Kind.UNREACHABLE, explain(Objects.requireNonNullElse(e.getCause(), e)), null);
        } finally {
            // Closes the connection, unless the exchange is complete.
            exchange.cancel(true);
        }
    }

    /// Notes whether a connection was ready to take the body.
    private record WatchedBody(HttpRequest.BodyPublisher bytes, AtomicBoolean hasBegun)
            implements HttpRequest.BodyPublisher {
        @Override
        public long contentLength() {
            return bytes.contentLength();
        }

        @Override
        public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
            hasBegun.set(true);
            bytes.subscribe(subscriber);
        }
    }

    /// No header contains text of an event.
    private HttpRequest request(WebhookMessage message, HttpRequest.BodyPublisher body) {
        long now = Instant.now().getEpochSecond();
        HttpRequest.Builder request =
                HttpRequest.newBuilder(url.uri())
                        .header("Content-Type", message.mediaType() + "; charset=utf-8")
                        .header("User-Agent", "ridgeline")
                        .header("webhook-id", message.id())
                        .header("webhook-timestamp", Long.toString(now))
                        .header(
                                "webhook-signature",
                                secrets.sign(message.id(), now, message.body()))
                        .POST(body);
        url.login().ifPresent(login -> request.header("Authorization", "Basic " + login));
        return request.build();
    }

    private Answer answer(HttpResponse.ResponseInfo info, String body) {
        Kind kind = Kind.of(info.statusCode());
        String detail =
                info.statusCode() / 100 == 3
                        ? "redirects are not followed; put the final address into --url"
                        : kind == Kind.ACCEPTED ? "" : printable(body);
        return new Answer(
                kind,
                "status " + info.statusCode() + (detail.isEmpty() ? "" : ": " + detail),
                info.headers()
                        .firstValue("Retry-After")
                        .map(header -> Answer.parseRetryAfter(header, Instant.now()))
                        .orElse(null));
    }

    private String explain(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String cause = printable(Objects.toString(failure.getMessage(), root.toString()));
        return switch (failure) {
            case HttpConnectTimeoutException _ -> "the attempt to connect has timed out";
            case ConnectException _ ->
                    root instanceof UnresolvedAddressException
                            ? "the host name is unknown"
                            : "no connection is accepted";
            case SSLException _ -> "TLS has failed; check --url and --receiver-ca: " + cause;
            default -> "the connection has ended without a valid answer: " + cause;
        };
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
