package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Uses two servers. The first one is the preferred one, and the second one coordinates.
class AppendAcrossTest {
    private final InMemoryEventStore store = new InMemoryEventStore();
    private final FakeServer first = new FakeServer(store, "n1");
    private final FakeServer second = new FakeServer(store, "n2");
    private final RidgelineClient client =
            RidgelineClient.connect(first.address() + "," + second.address());

    @BeforeEach
    void learnTheCoordinator() {
        first.refuse(request ->
                Optional.of(
                        InMemoryEventStore.error(
                                ErrorCode.NOT_COORDINATOR,
                                "not I",
                                Map.of("coordinator_address", second.address()))));
        client.append("x").event("T", "1").send();
    }

    @AfterEach
    void close() {
        client.close();
        first.close();
        second.close();
    }

    private void transfer() {
        client.appendAcross(client.append("x").event("T", "1"), client.append("y").event("T", "1"))
                .send();
    }

    @Test
    void aTransactionGoesToTheCoordinatorOfItsFirstKey() {
        transfer();

        assertThat(first.appendRequests()).isEmpty();
        assertThat(second.appendRequests()).hasSize(2);
    }

    @Test
    void anotherNodeTakesItIfTheCoordinatorIsGone() {
        second.close();

        transfer();

        assertThat(first.appendRequests()).hasSize(2);
    }
}
