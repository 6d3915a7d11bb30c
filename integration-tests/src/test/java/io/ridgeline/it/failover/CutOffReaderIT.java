package io.ridgeline.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.AppendResult;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import io.ridgeline.it.chaos.NetworkProxy;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Readers of all partitions know only the address of a node that loses its peers. Of three nodes,
/// it holds all partitions, and goes silent. Of four, it lacks some, and refuses the calls.
@Tag("ci")
class CutOffReaderIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int ROUND_EVENTS = 40;

    private final List<UUID> written = new ArrayList<>();
    private final List<RidgelineClient> clients = new ArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();

    private record Subscriber(String name, Subscription subscription, List<UUID> seen) {}

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void readersMoveToANodeThatReachesItsPeers(int nodes) {
        try (NetworkProxy network = new NetworkProxy();
                LocalCluster cluster =
                        LocalCluster.of(
                                        TestEnvironment.folder(CutOffReaderIT.class, "of" + nodes),
                                        nodes,
                                        network::link,
                                        launcher -> launcher)
                                .start()) {
            cluster.logOnFailure(() -> readAcrossACut(cluster, network, nodes));
        } finally {
            clients.forEach(RidgelineClient::close);
        }
    }

    private void readAcrossACut(LocalCluster cluster, NetworkProxy network, int alone) {
        Node cutOff = cluster.node(alone);
        RidgelineClient writer = connect(cluster.node(1));
        appendRound(writer);
        subscribe("ordered, before the cut", cutOff, SubscriptionBuilder::ordered);
        subscribe("unordered, before the cut", cutOff, SubscriptionBuilder::unordered);
        awaitAllEvents();

        for (int other = 1; other < alone; other++) {
            network.cut(alone, other);
            network.cut(other, alone);
        }
        appendRound(writer);
        awaitAllEvents();

        // The node ends only the subscriptions that are open when it notices the cut.
        subscribe("ordered, after the cut", cutOff, SubscriptionBuilder::ordered);
        subscribe("unordered, after the cut", cutOff, SubscriptionBuilder::unordered);
        appendRound(writer);
        awaitAllEvents();

        try (Stream<RecordedEvent> ordered = connect(cutOff).read(Source.all()).stream();
                Stream<RecordedEvent> unordered =
                        connect(cutOff).read(Source.all()).unordered().stream()) {
            assertThat(ordered.map(RecordedEvent::id)).containsExactlyElementsOf(written);
            assertThat(unordered.map(RecordedEvent::id))
                    .containsExactlyInAnyOrderElementsOf(written);
        }
        assertThat(connect(cutOff).get(written.getLast())).isPresent();
        assertThat(connect(cutOff).get(new UUID(1, 2))).isEmpty();
    }

    private RidgelineClient connect(Node node) {
        clients.add(RidgelineClient.connect("127.0.0.1:" + node.port()));
        return clients.getLast();
    }

    private void appendRound(RidgelineClient writer) {
        for (int i = 0; i < ROUND_EVENTS; i++) {
            AppendResult result = writer.append("s-" + i).event("Written", "{}").send();
            written.addAll(result.eventIds());
        }
    }

    /// Each subscriber has a client of its own, so that it learns nothing from the others.
    private void subscribe(String name, Node node, UnaryOperator<SubscriptionBuilder> how) {
        List<UUID> seen = new CopyOnWriteArrayList<>();
        Subscription subscription =
                how.apply(connect(node).subscribe(Source.all()))
                        .start(event -> seen.add(event.id()));
        subscribers.add(new Subscriber(name, subscription, seen));
    }

    private void awaitAllEvents() {
        for (Subscriber each : subscribers) {
            Awaitility.await(each.name())
                    .atMost(PATIENCE)
                    .until(() ->
                            each.seen().size() >= written.size()
                                    || each.subscription().done().isDone());
            assertThat(each.subscription().done()).as(each.name()).isNotDone();
            assertThat(each.seen()).as(each.name()).containsExactlyInAnyOrderElementsOf(written);
        }
    }
}
