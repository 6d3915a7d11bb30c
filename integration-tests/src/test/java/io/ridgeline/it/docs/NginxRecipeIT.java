package io.ridgeline.it.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.it.process.Certificates;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Nginx;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three nodes behind nginx, with the configuration of the manual.
@Tag("ci")
@Tag("slow")
class NginxRecipeIT {
    private static final Path PAGE = TestEnvironment.root().resolve("docs/operating/nginx.md");
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /// More than the 128 calls that nginx allows on a connection by default.
    private static final int SUBSCRIPTIONS = 150;

    private final Path folder = TestEnvironment.folder(NginxRecipeIT.class, "cluster");
    private final Certificates certificates =
            new Certificates(TestEnvironment.folder(NginxRecipeIT.class, "tls"), "client");
    private final List<Integer> proxyPorts =
            IntStream.range(0, 3).mapToObj(_ -> FreePorts.tcp()).toList();

    @Test
    void largeAppendsAndManySubscriptionsContinueWhenTheCoordinatorDies() throws IOException {
        Path users = folder.resolve("users.properties");
        String token = Cli.addUser(folder, users, "shop", "--role", "admin");
        try (LocalCluster cluster =
                LocalCluster.of(
                        folder,
                        3,
                        node ->
                                certificates
                                        .configure(node)
                                        .with("ridgeline.auth.users", users.toString())
                                        .trusting(certificates.authority())
                                        .loggingIn(token))) {
            for (int number : cluster.numbers()) {
                cluster.setLauncher(
                        number,
                        cluster.launcher(number).with("ridgeline.advertise", proxy(number)));
            }
            cluster.start();
            try (Command.Running _ = nginx(cluster);
                    RidgelineClient client =
                            RidgelineClient.builder()
                                    .servers(proxy(1))
                                    .tls(certificates.authority())
                                    .token(token)
                                    .timeout(PATIENCE)
                                    .build()) {
                List<RecordedEvent> delivered = new CopyOnWriteArrayList<>();
                List<Subscription> subscriptions =
                        IntStream.range(0, SUBSCRIPTIONS)
                                .mapToObj(_ ->
                                        client.subscribe(Source.stream("small"))
                                                .start(delivered::add))
                                .toList();
                String large = "\"" + "x".repeat(900_000) + "\"";
                client.append("large").event("A", large).event("B", large).event("C", large).send();
                client.append("small").event("Before", "{}").send();
                await().atMost(PATIENCE).until(() -> delivered.size() == SUBSCRIPTIONS);

                cluster.kill(
                        cluster.coordinatorOf(
                                client.end(Source.stream("small")).partitions().firstKey()));
                client.append("small").event("After", "{}").send();

                await().atMost(PATIENCE).until(() -> delivered.size() == 2 * SUBSCRIPTIONS);
                assertThat(client.read(Source.stream("large")).stream())
                        .extracting(RecordedEvent::dataText)
                        .containsExactly(large, large, large);
                subscriptions.forEach(Subscription::close);
            }
        }
    }

    private String proxy(int number) {
        return "localhost:" + proxyPorts.get(number - 1);
    }

    private Command.Running nginx(LocalCluster cluster) throws IOException {
        Path home = Files.createDirectories(folder.resolve("nginx"));
        Files.writeString(
                home.resolve("ridgeline-grpc.conf"),
                CodeBlock.of(PAGE, "nginx shared")
                        .replace("/etc/nginx/tls/proxy.pem", certificates.certificate().toString())
                        .replace("/etc/nginx/tls/proxy.key", certificates.key().toString())
                        .replace(
                                "/etc/nginx/tls/ridgeline-ca.pem",
                                certificates.authority().toString()));
        String servers = CodeBlock.of(PAGE, "nginx servers");
        for (int number : cluster.numbers()) {
            servers =
                    servers.replace(
                                    "listen 844" + number,
                                    "listen 127.0.0.1:" + proxyPorts.get(number - 1))
                            .replace(
                                    "db" + number + ".example.org:8080",
                                    "localhost:" + cluster.node(number).port());
        }
        return Nginx.start(home, servers);
    }
}
