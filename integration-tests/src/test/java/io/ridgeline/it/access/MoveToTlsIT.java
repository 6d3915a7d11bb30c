package io.ridgeline.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.restassured.RestAssured;
import io.restassured.specification.RequestSpecification;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.it.process.Certificates;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The steps of `docs/operating/tls.md`, from a cluster of the previous release with logins and
/// without TLS.
@Tag("slow")
@Processes
class MoveToTlsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String MESH = "ridgeline.tls.mesh";

    private final Path folder = TestEnvironment.folder(MoveToTlsIT.class, "cluster");
    private final Certificates certificates = new Certificates(folder, "shop");
    private final Path users = folder.resolve("users.properties");
    private final String token = Cli.addUser(folder, users, "admin", "--role", "admin");

    @Test
    void aClusterUpgradesAndMovesToTlsWhileClientsWrite() {
        Path previous = TestEnvironment.previousReleaseOrSkip();
        try (LocalCluster cluster =
                LocalCluster.of(
                        folder,
                        3,
                        launcher ->
                                launcher.release(previous)
                                        .with("ridgeline.partitions", "2")
                                        .with("ridgeline.host", "0.0.0.0")
                                        .with("ridgeline.auth.users", users.toString()))) {
            String[] addresses = cluster.addresses().split(",", -1);
            for (int number : cluster.numbers()) {
                cluster.launcher(number).with("ridgeline.advertise", addresses[number - 1]);
            }
            cluster.start();

            Writer encrypted;
            try (Writer plain = new Writer("plain", client(cluster).token(token).build())) {
                UnaryOperator<Node.Launcher> upgrade =
                        node -> node.release(null).with(MESH, "true");
                restart(cluster, 1, upgrade);
                plain.awaitProgress();
                // The others take the first two steps in one restart.
                for (int number : new int[] {2, 3}) {
                    restart(cluster, number, node -> certificates.configure(upgrade.apply(node)));
                    plain.awaitProgress();
                    awaitConsole("http", cluster.node(2));
                }
                restart(cluster, 1, certificates::configure);
                plain.awaitProgress();
                awaitConsole("https", cluster.node(1));
                requireLoginWithCertificate(cluster);
                encrypted =
                        new Writer(
                                "encrypted",
                                client(cluster).token(token).tls(certificates.authority()).build());
            }
            try (encrypted) {
                for (int number : cluster.numbers()) {
                    restart(cluster, number, node -> node.without(MESH));
                    encrypted.awaitProgress();
                    awaitConsole("https", cluster.node(3));
                }
            }

            try (RidgelineClient plain = client(cluster).token(token).failFast().build()) {
                assertThatThrownBy(() -> plain.append("late").event("Happened", "{}").send())
                        .isInstanceOf(RidgelineException.class);
            }
            assertThatThrownBy(() -> management("http", cluster.node(1)).get("/q/health/live"))
                    .isInstanceOf(IOException.class);
        }
    }

    private static RidgelineClient.Builder client(LocalCluster cluster) {
        return RidgelineClient.builder().servers(cluster.addresses()).timeout(PATIENCE);
    }

    private static void restart(
            LocalCluster cluster, int number, UnaryOperator<Node.Launcher> change) {
        cluster.terminate(number);
        cluster.setLauncher(number, change.apply(cluster.launcher(number)));
        cluster.restart(number);
    }

    /// The certificate of a client must reach the login on a port that also takes plain calls.
    private void requireLoginWithCertificate(LocalCluster cluster) {
        Cli cli = Cli.inThisJvm(folder, cluster.node(1).port());
        Outcome outcome =
                cli.run(
                        "status",
                        "--ca",
                        certificates.authority().toString(),
                        "--cert",
                        certificates.clientCertificate().toString(),
                        "--key",
                        certificates.clientKey().toString());
        assertThat(outcome.err()).contains("no user has the certificate");
        Outcome http =
                Command.bash(
                                folder,
                                "curl -s --noproxy '*' --cacert $1 --cert $2 --key $3 $4",
                                certificates.authority().toString(),
                                certificates.clientCertificate().toString(),
                                certificates.clientKey().toString(),
                                "https://localhost:%d/v1/events"
                                        .formatted(cluster.node(1).managementPort()))
                        .run();
        assertThat(http.out()).contains("no user has the certificate");
    }

    private RequestSpecification management(String scheme, Node node) {
        return RestAssured.given()
                .relaxedHTTPSValidation()
                .baseUri(scheme + "://127.0.0.1")
                .port(node.managementPort())
                .header("Authorization", "Bearer " + token);
    }

    /// Waits until the console of a node gets answers from all nodes.
    private void awaitConsole(String scheme, Node node) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> {
                    JsonNode answer =
                            Outcome.parse(
                                    management(scheme, node)
                                            .header("X-Ridgeline-Console", "true")
                                            .body("{}")
                                            .post("/console/api/nodes")
                                            .then()
                                            .statusCode(200)
                                            .extract()
                                            .asString());
                    assertThat(answer.get("failures")).isEmpty();
                    assertThat(answer.get("items")).hasSize(3);
                });
    }

    /// Appends to a stream until it is closed, and fails then if an append has failed or was lost.
    private static final class Writer implements AutoCloseable {
        private final RidgelineClient client;
        private final AtomicLong written = new AtomicLong();
        private final CompletableFuture<Void> running;
        private volatile boolean isEnding;

        Writer(String stream, RidgelineClient client) {
            this.client = client;
            running = CompletableFuture.runAsync(() -> write(stream), Thread::startVirtualThread);
        }

        private void write(String stream) {
            for (long next = 0; !isEnding; next = written.incrementAndGet()) {
                client.append(stream)
                        .expect(next == 0 ? Expect.noStream() : Expect.version(next - 1))
                        .event("Happened", "{}")
                        .send();
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
        }

        void awaitProgress() {
            long before = written.get();
            await().atMost(PATIENCE).until(() -> running.isDone() || written.get() > before);
        }

        @Override
        public void close() {
            isEnding = true;
            try (client) {
                running.join();
            }
        }
    }
}
