package io.ridgeline.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.InvalidRequestException;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs several single-node clusters with the same founding facts.
@Tag("ci")
class ClusterIdentityIT {
    private static final int EVENTS = 300;

    private final Path folder = TestEnvironment.folder(ClusterIdentityIT.class, "nodes");

    /// As through a tunnel: the address that the first node advertises leads the client to another
    /// cluster.
    @Test
    void aClientWritesOnlyToTheClusterThatAnsweredFirst() {
        try (Node other = Node.on(folder.resolve("other")).start();
                Node node =
                        Node.on(folder.resolve("node"))
                                .with("ridgeline.advertise", "127.0.0.1:" + other.port())
                                .start()) {
            Position position = Position.START;
            try (RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port())) {
                for (int i = 0; i < EVENTS; i++) {
                    position = client.append("s" + i % 50).event("T", "{}").send().position();
                }
            }
            assertThat(StoredEvents.of(other.events()).size()).isZero();
            assertThat(StoredEvents.of(node.events()).size()).isEqualTo(EVENTS);
            Position stored = position;
            try (RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + other.port());
                    Subscription subscription =
                            client.subscribe(Source.all()).after(stored).start(event -> {})) {
                assertThatThrownBy(() -> subscription.done().get(60, TimeUnit.SECONDS))
                        .cause()
                        .isInstanceOfSatisfying(
                                InvalidRequestException.class,
                                refused ->
                                        assertThat(refused.code())
                                                .isEqualTo(ErrorCode.HISTORY_MISMATCH));
            }
        }
    }

    @Test
    void aNodeIsReachedAtAnIpv6Address() {
        Node.Launcher launcher = Node.on(folder.resolve("six")).with("ridgeline.host", "::1");
        try (Node node = launcher.start()) {
            String address = "[::1]:" + node.port();
            try (RidgelineClient client = RidgelineClient.connect(address)) {
                client.append("a").event("T", "{}").send();
                assertThat(Admin.of(client).status().members().getFirst().clientAddress())
                        .isEqualTo(address);
            }
            Outcome read =
                    Command.ridgeline(
                                    folder,
                                    "read",
                                    "--stream",
                                    "a",
                                    "--json",
                                    "--server",
                                    "localhost:1," + address)
                            .run();
            assertThat(read.exit()).as("%s", read).isZero();
            assertThat(read.out().lines()).hasSize(1);
        }
    }
}
