package io.ridgeline.client.internal;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

/// The subscriptions and group members of a client that have not ended. Thread-safe.
public final class Receivers {
    private final Set<Receiver> open = ConcurrentHashMap.newKeySet();

    /// Runs handlers for the events of a cluster.
    public interface Receiver {
        /// Stops receiving, and waits for the running handlers.
        ///
        /// @throws TimeoutException if one does not end in time
        void leaveCluster(Duration timeout) throws InterruptedException, TimeoutException;

        /// Begins anew if it has left.
        ///
        /// @param isNew false if the cluster was not replaced after all
        void joinCluster(boolean isNew);
    }

    /// Keeps a receiver until it has ended.
    public void add(Receiver receiver, CompletableFuture<?> ended) {
        open.add(receiver);
        var unused = ended.whenComplete((none, failure) -> open.remove(receiver));
    }

    /// Makes all leave.
    public void leaveCluster(Duration timeout) throws InterruptedException, TimeoutException {
        for (Receiver each : open) {
            each.leaveCluster(timeout);
        }
    }

    /// Makes all that have left join again, and then throws the first refusal.
    public void joinCluster(boolean isNew) {
        RuntimeException first = null;
        for (Receiver each : open) {
            try {
                each.joinCluster(isNew);
            } catch (RuntimeException e) {
                first = first == null ? e : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
