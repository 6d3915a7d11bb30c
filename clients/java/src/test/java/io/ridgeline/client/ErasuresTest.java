package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.EraseResponse;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Erasures while the client's first node is down. They visit every partition, so they can take
/// seconds on a busy cluster.
class ErasuresTest {
    private final InMemoryEventStore store = new InMemoryEventStore();
    private final FakeServer dead = new FakeServer(store, "n1");
    private final FakeServer live = new FakeServer(store, "n2");

    /// The time that each attempt has left to the live node.
    private final List<Duration> granted = new CopyOnWriteArrayList<>();

    private volatile boolean answers = true;

    @BeforeEach
    void start() {
        live.serve(
                new ErasureGrpc.ErasureImplBase() {
                    @Override
                    public void erase(EraseRequest request, StreamObserver<EraseResponse> call) {
                        granted.add(
                                Duration.ofMillis(
                                        Context.current()
                                                .getDeadline()
                                                .timeRemaining(TimeUnit.MILLISECONDS)));
                        if (answers) {
                            call.onNext(EraseResponse.getDefaultInstance());
                            call.onCompleted();
                        }
                    }
                });
        dead.close();
    }

    @AfterEach
    void stop() {
        live.close();
    }

    private RidgelineClient connect(Duration timeout) {
        return RidgelineClient.builder()
                .servers(dead.address() + "," + live.address())
                .timeout(timeout)
                .build();
    }

    @Test
    void aNodeGetsAllTheTimeThatIsLeft() {
        try (RidgelineClient client = connect(Duration.ofHours(3))) {
            client.erasures().erase(Erase.stream("ann"));
            assertThat(client.erasures().preview(Erase.stream("ann")).events()).isZero();
        }

        assertThat(granted).hasSize(2).allMatch(time -> time.toHours() >= 2);
    }

    @Test
    void aTimeoutIsNotBlamedOnTheNodeThatIsDown() {
        answers = false;
        try (RidgelineClient client = connect(Duration.ofSeconds(5))) {
            assertThatThrownBy(() -> client.erasures().erase(Erase.stream("ann")))
                    .isInstanceOfSatisfying(
                            RidgelineException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.TIMEOUT));
        }
    }
}
