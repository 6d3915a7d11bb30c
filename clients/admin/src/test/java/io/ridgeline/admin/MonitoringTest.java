package io.ridgeline.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.GetNodeDetailsRequest;
import io.ridgeline.api.v1.ListLocksRequest;
import io.ridgeline.api.v1.ListLocksResponse;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class MonitoringTest {
    @AutoClose private final FakeServer server = new FakeServer(new InMemoryEventStore(), "n1");

    /// A node that has just started can be this slow, and `--timeout` did not help.
    @Test
    void nodesThatAreAllTooSlowAreAskedAgain() {
        server.serve(new SlowAdmin(2));
        try (RidgelineClient client = connect(Duration.ofMinutes(1))) {
            Monitoring.Answers<?> answers = Admin.of(client).monitoring().locks();

            assertThat(answers.byNode()).containsOnlyKeys("n1");
            assertThat(answers.failures()).isEmpty();
        }
    }

    @Test
    void theTimeoutOfTheClientEndsTheAttempts() {
        server.serve(new SlowAdmin(Integer.MAX_VALUE));
        try (RidgelineClient client = connect(Duration.ofMillis(500))) {
            assertThatThrownBy(Admin.of(client).monitoring()::locks)
                    .isInstanceOfSatisfying(
                            RidgelineException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.TIMEOUT));
        }
    }

    private RidgelineClient connect(Duration timeout) {
        return RidgelineClient.builder().servers(server.address()).timeout(timeout).build();
    }

    private static final class SlowAdmin extends AdminGrpc.AdminImplBase {
        private final AtomicInteger timeoutsLeft;

        SlowAdmin(int timeouts) {
            timeoutsLeft = new AtomicInteger(timeouts);
        }

        @Override
        public void getNodeDetails(
                GetNodeDetailsRequest request, StreamObserver<NodeDetails> answers) {
            answers.onNext(NodeDetails.newBuilder().setNode("n1").build());
            answers.onCompleted();
        }

        @Override
        public void listLocks(ListLocksRequest request, StreamObserver<ListLocksResponse> answers) {
            if (timeoutsLeft.getAndDecrement() > 0) {
                answers.onError(Status.DEADLINE_EXCEEDED.asException());
            } else {
                answers.onNext(ListLocksResponse.getDefaultInstance());
                answers.onCompleted();
            }
        }
    }
}
