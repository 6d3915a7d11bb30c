package io.ridgeline.it.soak;

import io.kurrent.dbclient.CreatePersistentSubscriptionToAllOptions;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBPersistentSubscriptionsClient;
import io.kurrent.dbclient.PersistentSubscription;
import io.kurrent.dbclient.PersistentSubscriptionListener;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.SubscriptionFilter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Consumes the [Ledger] through a persistent subscription of KurrentDB's protocol.
final class PersistentConsumer extends PersistentSubscriptionListener {
    private static final String GROUP = "persistent";
    private static final int VISIT_SECONDS = 10;

    /// Each dropped connection counts as an attempt, and must not park an event.
    private static final int RETRIES = 1_000;

    private final Endpoints endpoints;
    private final Received received;

    PersistentConsumer(Endpoints endpoints, Received received) {
        this.endpoints = endpoints;
        this.received = received;
    }

    static CompletableFuture<?> create(KurrentDBClient client) {
        SubscriptionFilter filter =
                SubscriptionFilter.newBuilder().addStreamNamePrefix(Ledger.PREFIX).build();
        return KurrentDBPersistentSubscriptionsClient.from(client)
                .createToAll(
                        GROUP,
                        CreatePersistentSubscriptionToAllOptions.get()
                                .fromStart()
                                .filter(filter)
                                .maxRetryCount(RETRIES));
    }

    /// Consumes for some seconds over a new connection.
    void visit() throws Exception {
        try (KurrentDbConnection connection = new KurrentDbConnection(endpoints)) {
            PersistentSubscription subscription =
                    connection.call(client ->
                            KurrentDBPersistentSubscriptionsClient.from(client)
                                    .subscribeToAll(GROUP, this));
            TimeUnit.SECONDS.sleep(VISIT_SECONDS);
            subscription.stop();
        }
    }

    @Override
    public void onEvent(PersistentSubscription subscription, int retries, ResolvedEvent resolved) {
        received.add(resolved);
        subscription.ack(resolved);
    }
}
