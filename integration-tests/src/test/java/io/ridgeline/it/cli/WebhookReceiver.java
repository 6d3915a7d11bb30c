package io.ridgeline.it.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.standardwebhooks.Webhook;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.http.HttpHeaders;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// A server on the loopback interface that records webhooks, and answers them as a test says.
final class WebhookReceiver implements AutoCloseable {
    /// @param number counts from 1
    record Request(int number, String target, Headers headers, String body) {
        String header(String name) {
            return Objects.requireNonNull(headers.getFirst(name), name);
        }

        /// {@return whether the official library of Standard Webhooks accepts it}
        boolean isSignedWith(String secret) {
            try {
                new Webhook(secret).verify(body, HttpHeaders.of(headers, (_, _) -> true));
                return true;
            } catch (Exception _) {
                return false;
            }
        }
    }

    /// Answers a request. Without an answer, the connection is closed.
    interface Script {
        void answer(Request request, HttpExchange exchange) throws Exception;
    }

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    /// @param server bound, but not started
    WebhookReceiver(HttpServer server, Script script) {
        this.server = server;
        server.setExecutor(threads);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        script.answer(record(exchange), exchange);
                    } catch (Exception e) {
                        throw new IOException(e);
                    }
                });
        server.start();
    }

    private synchronized Request record(HttpExchange exchange) throws IOException {
        Request request =
                new Request(
                        requests.size() + 1,
                        exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                        exchange.getRequestHeaders(),
                        new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        requests.add(request);
        return request;
    }

    static void reply(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        if (bytes.length > 0) {
            exchange.getResponseBody().write(bytes);
        }
    }

    List<Request> requests() {
        return List.copyOf(requests);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}
