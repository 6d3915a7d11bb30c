package io.ridgeline.runtime.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.wire.RecordingServerCall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/// Calls on a node that stops.
@NullMarked
class StreamingCallTest {
    private final RecordingServerCall<String> call = new RecordingServerCall<>();
    private final List<Runnable> queue = new ArrayList<>();
    private boolean shutDown;
    private int released;

    private final StreamingCall<String> streaming =
            new StreamingCall<>(
                    call,
                    task -> {
                        if (shutDown) {
                            throw new RejectedExecutionException();
                        }
                        queue.add(task);
                    },
                    new UnreadResponses(new MemoryShare(1_000))) {
                @Override
                protected Step step() {
                    return Step.MORE;
                }

                @Override
                protected void release() {
                    released++;
                }
            };

    @Test
    void aNewCallIsRefusedWhileTheNodeStops() {
        shutDown = true;

        streaming.onHalfClose();

        assertRefusedBecauseTheNodeStops();
    }

    @Test
    void aCallInProgressIsEndedWhenTheNodeStops() {
        streaming.onHalfClose();
        shutDown = true;

        queue.removeFirst().run();

        assertRefusedBecauseTheNodeStops();
    }

    private void assertRefusedBecauseTheNodeStops() {
        assertThat(call.closed)
                .extracting(Status::getCode)
                .containsExactly(Status.Code.UNAVAILABLE);
        assertThat(call.closed.getFirst().getDescription()).contains("the node is stopping");
        assertThat(released).isEqualTo(1);
    }
}
