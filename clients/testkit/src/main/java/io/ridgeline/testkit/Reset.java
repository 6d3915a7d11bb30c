package io.ridgeline.testkit;

import io.ridgeline.client.ClientHooks;
import io.ridgeline.client.RidgelineClient;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One replacement of a store. All clients leave the old store before it ends, and all move to the
/// new one, even if one of them fails to.
final class Reset {
    private final Runnable replaceStore;
    private boolean isReplaced;
    private @Nullable RuntimeException firstFailure;

    Reset(Runnable replaceStore) {
        this.replaceStore = replaceStore;
    }

    void run(List<RidgelineClient> clients) {
        move(clients);
        if (firstFailure != null) {
            throw firstFailure;
        }
    }

    private void move(List<RidgelineClient> clients) {
        if (clients.isEmpty()) {
            replaceStore.run();
            isReplaced = true;
            return;
        }
        try {
            ClientHooks.of(clients.get(0))
                    .startAfresh(() -> move(clients.subList(1, clients.size())));
        } catch (RuntimeException e) {
            // For the clients further out, an exception means that the old store is still there.
            if (!isReplaced) {
                throw e;
            }
            firstFailure = firstFailure == null ? e : firstFailure;
        }
    }
}
