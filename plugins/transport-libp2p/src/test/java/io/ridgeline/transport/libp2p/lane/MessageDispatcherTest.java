package io.ridgeline.transport.libp2p.lane;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.spi.transport.MessageHandler;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Runs the tasks of the executor manually, to control the order of events.
class MessageDispatcherTest {
    private static final NodeId PEER = new NodeId("p");

    private final List<String> events = new ArrayList<>();
    private final Deque<Runnable> tasks = new ArrayDeque<>();

    private final MessageHandler handler =
            new MessageHandler() {
                @Override
                public void onMessage(NodeId from, Lane lane, ByteBuffer message) {
                    events.add(lane + " " + message.get(0));
                    if (message.get(0) == 13) {
                        throw new IllegalStateException("bug in a handler");
                    }
                }

                @Override
                public void onConnected(NodeId peer) {
                    events.add("+");
                }

                @Override
                public void onDisconnected(NodeId peer) {
                    events.add("-");
                }
            };

    private MessageDispatcher dispatcher() {
        return new MessageDispatcher(new PeerNotifier(PEER, handler), tasks::add);
    }

    private void run() {
        for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
            next.run();
        }
    }

    private void add(MessageDispatcher dispatcher, Lane lane, int number) {
        dispatcher.add(
                lane,
                ByteBuffer.wrap(new byte[] {(byte) number}),
                () -> events.add("handled " + number));
    }

    private static CompletableFuture<@Nullable Void> now() {
        return CompletableFuture.completedFuture(null);
    }

    @Test
    void aConnectionThatEndsBeforeTheFirstCallIsNotReported() {
        MessageDispatcher dispatcher = dispatcher();
        add(dispatcher, Lane.CONTROL, 1);
        dispatcher.begin(now());
        add(dispatcher, Lane.CONTROL, 2);
        dispatcher.end();
        add(dispatcher, Lane.CONTROL, 3);
        assertThat(events).isEmpty();
        assertThat(dispatcher.done().toCompletableFuture()).isNotDone();

        run();

        assertThat(events).isEmpty();
        assertThat(dispatcher.done().toCompletableFuture()).isCompleted();
    }

    @Test
    void receivedMessagesAreHandledBeforeTheDispatcherIsDone() {
        MessageDispatcher dispatcher = dispatcher();
        var _ = dispatcher.done().thenRun(() -> events.add("done"));
        dispatcher.begin(now());
        run();
        add(dispatcher, Lane.CONTROL, 1);
        add(dispatcher, Lane.CONTROL, 2);
        dispatcher.end();
        add(dispatcher, Lane.CONTROL, 3);
        run();

        assertThat(events)
                .containsExactly("+", "CONTROL 1", "handled 1", "CONTROL 2", "handled 2", "done");
    }

    @Test
    void anExceptionInTheHandlerDoesNotStopLaterMessages() {
        MessageDispatcher dispatcher = dispatcher();
        dispatcher.begin(now());
        add(dispatcher, Lane.BULK, 13);
        add(dispatcher, Lane.BULK, 2);
        run();

        assertThat(events).containsExactly("+", "BULK 13", "handled 13", "BULK 2", "handled 2");
    }

    @Test
    void theNextConnectionStartsAfterThePreviousOneIsDone() {
        MessageDispatcher first = dispatcher();
        first.begin(now());
        run();
        MessageDispatcher second = dispatcher();
        second.begin(first.done());
        add(second, Lane.CONTROL, 2);
        run();
        assertThat(events).containsExactly("+");

        add(first, Lane.CONTROL, 1);
        first.end();
        run();
        second.end();
        run();

        assertThat(events)
                .containsExactly("+", "CONTROL 1", "handled 1", "+", "CONTROL 2", "handled 2");
    }

    @Test
    void aDispatcherThatNeverStartedIsDoneImmediately() {
        MessageDispatcher dispatcher = dispatcher();
        dispatcher.end();
        run();

        assertThat(events).isEmpty();
        assertThat(dispatcher.done().toCompletableFuture()).isCompleted();
    }
}
