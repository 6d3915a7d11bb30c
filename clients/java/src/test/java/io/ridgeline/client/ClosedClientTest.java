package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Short calls of a client that is closed before their answer.
class ClosedClientTest {
    @Test
    void aCallInFlightAndALaterOneFail() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            RidgelineClient client =
                    RidgelineClient.builder()
                            .servers("127.0.0.1:" + silent.getLocalPort())
                            .timeout(Duration.ofHours(1))
                            .build();
            CompletableFuture<?> inFlight =
                    CompletableFuture.supplyAsync(
                            () -> client.groups().list(), task -> new Thread(task).start());
            try (Socket connection = silent.accept()) {
                assertThat(connection.getInputStream().read()).isNotNegative();

                client.close();
            }

            assertThatThrownBy(() -> inFlight.get(30, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(RidgelineException.class);
            assertThatThrownBy(() -> client.groups().list())
                    .hasMessageContaining("the client was closed");
        }
    }
}
