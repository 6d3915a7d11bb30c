package io.ridgeline.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SendOrderTest {
    private final InMemoryEventStore store = new InMemoryEventStore();
    private final FakeServer server = new FakeServer(store, "n1");
    private final RidgelineClient client = RidgelineClient.connect(server.address());
    private final SendOrder order = new SendOrder();

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private static PendingAppend<?> pending(String stream) {
        return new PendingAppend(
                new EncodedAppend(new byte[0], 0), Slots.slotOf(stream), System.nanoTime()) {
            @Override
            protected void onAppended(byte[] message, int offset, int length) {}

            @Override
            protected void onFailed(Failure failure) {}

            @Override
            protected boolean isLastingConflict(String conflicting, long currentVersion) {
                return false;
            }
        };
    }

    @Test
    void anAppendToAnotherNodeWaitsForEarlierOnesOfItsKey() {
        PendingAppend<?> first = pending("a");
        PendingAppend<?> second = pending("a");
        PendingAppend<?> other = pending("a");
        PendingAppend<?> behind = pending("a");
        assertThat(order.mayGo(first, "n1")).isTrue();
        assertThat(order.mayGo(second, "n1")).isTrue();
        assertThat(order.mayGo(other, "n2")).isFalse();
        assertThat(order.mayGo(behind, "n1")).as("would overtake").isFalse();
        assertThat(order.mayGo(pending("b"), "n2")).as("of another key").isTrue();
        assertThat(order.leave(first)).isEmpty();
        assertThat(order.leave(first)).as("again").isEmpty();
        assertThat(order.leave(second)).containsExactly(other, behind);
        assertThat(order.mayGo(other, "n2")).isTrue();
    }

    /// Appends of more than 1 MiB are sent in a call of their own.
    @Test
    void appendsOfAllSizesTakeEffectInCallOrder() {
        Random random = new Random(7);
        int count = 150;
        List<CompletableFuture<?>> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int size = random.nextInt(8) == 0 ? 1_048_000 + random.nextInt(1_200) : 10;
            results.add(
                    client.append("a").event("T" + i, "\"" + "x".repeat(size) + "\"").sendAsync());
        }
        results.forEach(CompletableFuture::join);
        assertThat(server.appendRequests()).as("that travelled alone").isNotEmpty();
        assertThat(store.stream("", "a").stream().map(it -> it.getType()))
                .containsExactlyElementsOf(
                        IntStream.range(0, count).mapToObj(i -> "T" + i).toList());
    }
}
