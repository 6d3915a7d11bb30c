package io.ridgeline.it.soak;

import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.WrongExpectedVersionException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/// KurrentDB's Java client for one thread. It is replaced after each failure, so that it chooses a
/// node anew.
final class KurrentDbConnection implements AutoCloseable {
    private final Endpoints endpoints;
    private KurrentDBClient client;

    KurrentDbConnection(Endpoints endpoints) {
        this.endpoints = endpoints;
        client = KurrentDBClient.create(endpoints.kurrentDb());
    }

    /// Repeats a call until it succeeds. The client does not tell temporary errors from others, so
    /// only a conflict ends the attempts early.
    <T> T call(Function<KurrentDBClient, CompletableFuture<T>> call) throws Exception {
        return Activities.persistently(() -> {
            try {
                return call.apply(client).get(1, TimeUnit.MINUTES);
            } catch (ExecutionException | TimeoutException e) {
                if (e.getCause() instanceof WrongExpectedVersionException) {
                    throw e;
                }
                close();
                client = KurrentDBClient.create(endpoints.kurrentDb());
                throw new IOException(e);
            }
        });
    }

    @Override
    public void close() {
        var _ = client.shutdown();
    }
}
