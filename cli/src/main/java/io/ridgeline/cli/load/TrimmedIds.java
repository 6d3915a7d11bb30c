package io.ridgeline.cli.load;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Collects the ids of trimmed events, which only the placeholders in a subscription show.
final class TrimmedIds implements EventHandler {
    private final Map<EarlierInputs.Name, List<UUID>> ids = new HashMap<>();
    private final CompletableFuture<Position> caughtUp = new CompletableFuture<>();

    private TrimmedIds() {}

    /// {@return the ids of the trimmed events of each stream, oldest first} Blocks.
    static Map<EarlierInputs.Name, List<UUID>> of(
            RidgelineClient client, Collection<EarlierInputs.Name> streams) {
        TrimmedIds found = new TrimmedIds();
        if (streams.isEmpty()) {
            return found.ids;
        }
        SubscriptionBuilder builder = client.subscribe(Source.all()).reportTrimmed();
        for (EarlierInputs.Name name : streams) {
            found.ids.put(name, new ArrayList<>());
            builder.streamPrefix(Prefixes.of(name.stream()));
        }
        try (Subscription subscription = builder.start(found)) {
            CompletableFuture.anyOf(found.caughtUp, subscription.done()).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        return found.ids;
    }

    @Override
    public void onEvent(RecordedEvent event) {
        List<UUID> ofStream = ids.get(new EarlierInputs.Name(event.partitionKey(), event.stream()));
        if (ofStream != null && event.isTrimmed() && !caughtUp.isDone()) {
            ofStream.add(event.id());
        }
    }

    @Override
    public void onCaughtUp(Position position) {
        caughtUp.complete(position);
    }
}
