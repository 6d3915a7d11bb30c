package io.ridgeline.kurrentdb.call;

import io.ridgeline.runtime.read.EventReceiver;
import io.ridgeline.runtime.read.ReadTask;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.wire.StoredEvent;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Passes one read or subscription of the store on to the client of a call. Its handlers run on any
/// thread of the node, and must not block.
final class ReadRelay<N> implements EventReceiver<N> {
    private final FrontCall call;
    private final Consumer<StoredEvent> events;
    private final Consumer<N> notices;
    private final CompletableFuture<Optional<Refusal>> end = new CompletableFuture<>();
    private long pageStart;
    private long messages;

    ReadRelay(FrontCall call, Consumer<StoredEvent> events, Consumer<N> notices) {
        this.call = call;
        this.events = events;
        this.notices = notices;
        pageStart = call.sentBytes();
    }

    /// Starts the read.
    ///
    /// @return its end, with its error if it has failed
    CompletableFuture<Optional<Refusal>> begin(Function<EventReceiver<N>, ReadTask<?>> read) {
        call.follow(() -> read.apply(this), end);
        return end;
    }

    /// Blocks until the read has ended, and the client has taken most of it.
    ///
    /// @return its error, if it has failed
    Optional<Refusal> await() {
        try {
            Optional<Refusal> failure = end.join();
            call.awaitReady();
            return failure;
        } catch (CancellationException _) {
            throw FrontCall.ended();
        }
    }

    /// {@return whether it has got beyond the first response, which may be empty}
    boolean hasProgressed() {
        return messages > 1;
    }

    @Override
    public boolean isReady() {
        return call.isReady();
    }

    @Override
    public int onEvent(StoredEvent event) {
        events.accept(event);
        return Math.toIntExact(call.sentBytes() - pageStart);
    }

    @Override
    public int onPage(String checkpoint) {
        messages++;
        long start = pageStart;
        pageStart = call.sentBytes();
        return Math.toIntExact(pageStart - start);
    }

    @Override
    public void onNotice(N notice) {
        messages++;
        notices.accept(notice);
        pageStart = call.sentBytes();
    }

    @Override
    public void onEnd(@Nullable Refusal failure) {
        end.complete(Optional.ofNullable(failure));
    }

    @Override
    public void reset() {
        call.reset();
    }
}
