package io.ridgeline.runtime.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.transport.Lane;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/// Node `a` asks itself, which takes the same steps as a request to another node.
class PeerRequestsTest {
    private static final NodeId A = new NodeId("a");
    private static final Duration LONG = Duration.ofMinutes(1);

    private final NodeContext context =
            new NodeContext(
                    A, WallClock.SYSTEM, new NodeThreads(), () -> null, new Addresses(_ -> ""));
    private final PeerRequests<String> requests =
            new PeerRequests<>(
                    context,
                    PeerMessageType.SCHEMAS,
                    Lane.BULK,
                    PeerRequestsTest::onRequest,
                    (from, in) -> from + ": " + in.string());

    private static PeerRequests.Answer onRequest(ByteReader in) {
        String question = in.string();
        return out -> {
            if (question.equals("refuse")) {
                throw new RefusedException(Refusal.stopping());
            }
            out.string(question + "!");
            return !question.equals("ignore");
        };
    }

    @Test
    void anAnswerReachesItsRequest() {
        assertThat(requests.ask(A, LONG, out -> out.string("hello")).join()).isEqualTo("a: hello!");
    }

    @Test
    void aRefusalKeepsItsReason() {
        assertThatThrownBy(requests.ask(A, LONG, out -> out.string("refuse"))::join)
                .cause()
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("the node is stopping");
    }

    @Test
    void aRequestWithoutAnAnswerTimesOut() {
        assertThatThrownBy(
                        requests.ask(A, Duration.ofMillis(20), out -> out.string("ignore"))::join)
                .hasCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void aNodeThatIsNotConnectedIsNotAwaited() {
        assertThatThrownBy(requests.ask(new NodeId("b"), LONG, out -> out.string("hello"))::join)
                .hasMessageContaining("not connected");
    }

    @Test
    void aTypeHasOneReceiver() {
        assertThatThrownBy(() ->
                        context.peerMessages().register(PeerMessageType.SCHEMAS, (_, _) -> {}))
                .isInstanceOf(IllegalStateException.class);
    }
}
