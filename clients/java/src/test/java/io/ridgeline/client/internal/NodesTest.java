package io.ridgeline.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannelBuilder;
import io.ridgeline.api.v1.GetRoutingResponse;
import io.ridgeline.api.v1.PartitionCoordinator;
import io.ridgeline.api.v1.SlotRange;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The choice of the node for reads. The channels never connect.
class NodesTest {
    private final Nodes nodes =
            new Nodes(
                    List.of("a", "b", "c"),
                    address ->
                            new Node(
                                    address,
                                    ManagedChannelBuilder.forAddress("127.0.0.1", 1).build(),
                                    new OpenCalls(() -> {})));

    @AfterEach
    void close() {
        nodes.close();
    }

    private void learnCoordinators(String first, String second) {
        GetRoutingResponse.Builder routing = GetRoutingResponse.newBuilder();
        for (String node : List.of(first, second)) {
            int partition = routing.getSlotsCount();
            routing.addSlots(
                            SlotRange.newBuilder()
                                    .setCount(Slots.COUNT / 2)
                                    .setPartition(partition))
                    .addCoordinators(
                            PartitionCoordinator.newBuilder()
                                    .setPartition(partition)
                                    .setNode(node)
                                    .setAddress(node));
        }
        nodes.learn(routing.build());
    }

    private Node preferred() {
        return Objects.requireNonNull(nodes.any(System.nanoTime()));
    }

    private String next() {
        nodes.avoid(preferred());
        return preferred().address;
    }

    @Test
    void aClientThatLeavesANodeGoesToTheMainCoordinator() {
        learnCoordinators("c", "c");
        assertThat(preferred().address).isEqualTo("a");

        preferred().setShunned(true);

        assertThat(preferred().address).isEqualTo("c");
    }

    private NodeSelector readOf(int slot) {
        return NodeSelector.ofSlot(nodes, () -> {}, slot)
                .preferring(nodes.map().coordinatorOf(slot));
    }

    @Test
    void aReadGoesToTheCoordinatorOnlyIfTheUserHasNamedIt() {
        learnCoordinators("c", "learned");

        assertThat(readOf(0).next(System.nanoTime())).hasToString("c");
        assertThat(readOf(Slots.COUNT - 1).next(System.nanoTime())).hasToString("a");
    }

    @Test
    void aReadAvoidsAShunnedCoordinator() {
        learnCoordinators("c", "c");

        Objects.requireNonNull(nodes.at("c")).setShunned(true);

        assertThat(readOf(0).next(System.nanoTime())).hasToString("a");
    }

    @Test
    void aRequestThatKeepsFailingReachesAllNodes() {
        learnCoordinators("c", "c");

        assertThat(List.of(next(), next(), next())).containsExactly("c", "a", "b");
    }

    @Test
    void theOrderDecidesIfCoordinatorsAreSpread() {
        learnCoordinators("a", "c");

        assertThat(next()).isEqualTo("b");
    }
}
