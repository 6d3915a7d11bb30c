package io.ridgeline.runtime.store;

import io.ridgeline.runtime.read.EventReceiver;
import io.ridgeline.runtime.read.ReadTask;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.StoredEvent;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Receives a read that has at most one result, and so never waits for its client.
final class SingleResult<N, T> implements EventReceiver<N> {
    private final @Nullable Function<StoredEvent, T> ofEvent;
    private final @Nullable Function<N, T> ofNotice;
    private final CompletableFuture<Optional<T>> result = new CompletableFuture<>();
    private Optional<T> found = Optional.empty();

    private SingleResult(
            @Nullable Function<StoredEvent, T> ofEvent, @Nullable Function<N, T> ofNotice) {
        this.ofEvent = ofEvent;
        this.ofNotice = ofNotice;
    }

    /// {@return the result of a read}
    ///
    /// @param ofEvent null unless the result is an event
    /// @param ofNotice null unless the result is a notice
    static <N, T> CompletableFuture<Optional<T>> of(
            @Nullable Function<StoredEvent, T> ofEvent,
            @Nullable Function<N, T> ofNotice,
            Function<EventReceiver<N>, ReadTask<?>> start) {
        SingleResult<N, T> receiver = new SingleResult<>(ofEvent, ofNotice);
        ReadTask<?> task = start.apply(receiver);
        return receiver.result.whenComplete((_, _) -> task.close());
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public int onEvent(StoredEvent event) {
        found = Optional.of(Objects.requireNonNull(ofEvent).apply(event));
        return 0;
    }

    @Override
    public int onPage(String checkpoint) {
        return 0;
    }

    @Override
    public void onNotice(N notice) {
        if (ofNotice != null) {
            found = Optional.of(ofNotice.apply(notice));
        }
    }

    @Override
    public void onEnd(@Nullable Refusal failure) {
        if (failure == null) {
            result.complete(found);
        } else {
            result.completeExceptionally(new RefusedException(failure));
        }
    }

    @Override
    public void reset() {
        // It holds no responses.
    }
}
