package io.ridgeline.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class DisconnectsTest {
    @Test
    @Timeout(120)
    void aStepThatWaitsForItsNodeFailsWhenTheBrowserLeaves() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        CompletableFuture<Object> result = new CompletableFuture<>();
        Vertx vertx = Vertx.vertx();
        try (ServerSocket silentNode = new ServerSocket(0, 10, loopback);
                RidgelineClient client =
                        RidgelineClient.builder()
                                .servers("localhost:" + silentNode.getLocalPort())
                                .timeout(Duration.ofHours(1))
                                .readTimeout(Duration.ofHours(1))
                                .build()) {
            Runnable step =
                    () -> {
                        try {
                            result.complete(
                                    ScanStep.forward(
                                            client.read(Source.all()).afterOrdinal(0),
                                            _ -> Optional.empty()));
                        } catch (RuntimeException e) {
                            result.complete(ConsoleError.of(e).code());
                        }
                    };
            CompletableFuture<Boolean> started = new CompletableFuture<>();
            Router router = Router.router(vertx);
            router.route()
                    .handler(context -> {
                        Disconnects.interrupt(Thread.startVirtualThread(step), context);
                        started.complete(true);
                    });
            int port =
                    vertx.createHttpServer()
                            .requestHandler(router)
                            .listen(0, loopback.getHostAddress())
                            .toCompletionStage()
                            .toCompletableFuture()
                            .get()
                            .actualPort();

            try (Socket browser = new Socket(loopback, port)) {
                browser.getOutputStream()
                        .write(
                                "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                        .getBytes(StandardCharsets.US_ASCII));
                assertThat(started.get()).isTrue();
                assertThat(result).isNotDone();
            }
            assertThat(result.get()).isEqualTo(ErrorCode.CANCELLED);
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().get();
        }
    }
}
