package io.ridgeline.client.internal;

import io.ridgeline.client.ClientObserver;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RecordedEvent;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The observers of a client. One that throws an exception is dropped, so that it fails no call.
/// Thread-safe.
public final class Observers implements ClientObserver {
    private static final System.Logger LOG = System.getLogger(Observers.class.getName());

    private final CopyOnWriteArrayList<ClientObserver> all = new CopyOnWriteArrayList<>();

    public void add(ClientObserver observer) {
        all.add(observer);
    }

    @Override
    public void onAppend(int events, long nanos, @Nullable ErrorCode failure) {
        tell(observer -> observer.onAppend(events, nanos, failure));
    }

    @Override
    public void onRead(long events, long nanos, @Nullable ErrorCode failure) {
        tell(observer -> observer.onRead(events, nanos, failure));
    }

    @Override
    public void onSubscriptionBatch(
            String name, List<RecordedEvent> handled, long nanos, boolean hasFailed) {
        tell(observer -> observer.onSubscriptionBatch(name, handled, nanos, hasFailed));
    }

    @Override
    public void onGroupBatch(
            String group, List<RecordedEvent> handled, long nanos, boolean hasFailed) {
        tell(observer -> observer.onGroupBatch(group, handled, nanos, hasFailed));
    }

    private void tell(Consumer<ClientObserver> call) {
        for (ClientObserver observer : all) {
            try {
                call.accept(observer);
            } catch (RuntimeException e) {
                all.remove(observer);
                LOG.log(
                        System.Logger.Level.ERROR,
                        "the observer "
                                + observer
                                + " has failed, and gets no further measurements",
                        e);
            }
        }
    }
}
