package com.example.accounts;

import io.ridgeline.client.EventHandler;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// A projection: the balances of all accounts, in a file.
///
/// The file also has the position up to which events are included. Both are replaced together, so
/// each event counts exactly once, wherever the program stops. With a database, write both in one
/// transaction.
public final class Balances implements EventHandler {
    private final Path file;
    private final Map<String, Long> balances = new TreeMap<>();
    private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
    private Position position = Position.START;
    private long eventsSeen;

    /// Loads the balances and their position, if the file exists.
    public Balances(Path file) throws IOException {
        this.file = file;
        if (Files.exists(file)) {
            List<String> lines = Files.readAllLines(file);
            position = Position.parse(lines.get(0));
            for (String line : lines.subList(1, lines.size())) {
                int space = line.indexOf(' ');
                balances.put(line.substring(space + 1), Long.parseLong(line.substring(0, space)));
            }
        }
    }

    /// Starts to follow all accounts, from the last checkpoint on.
    public Subscription start(RidgelineClient client) {
        Subscription subscription =
                client.subscribe(Source.all())
                        .ordered()
                        .streamPrefix(Accounts.STREAM_PREFIX)
                        .after(position)
                        .start(this);
        subscription.done().whenComplete((ended, failure) -> {
            if (failure != null) {
                caughtUp.completeExceptionally(failure);
            }
        });
        return subscription;
    }

    @Override
    public void onEvent(RecordedEvent event) {
        long change = Account.NEW.apply(event).balance();
        balances.merge(event.stream(), change, Long::sum);
        eventsSeen++;
    }

    @Override
    public void onCheckpoint(Position checkpoint) {
        save(checkpoint);
    }

    @Override
    public void onCaughtUp(Position checkpoint) {
        save(checkpoint);
        caughtUp.complete(null);
    }

    private void save(Position checkpoint) {
        List<String> lines = new ArrayList<>();
        lines.add(checkpoint.toString());
        balances.forEach((stream, balance) -> lines.add(balance + " " + stream));
        try {
            Path next = Files.write(file.resolveSibling(file.getFileName() + ".new"), lines);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // ends the subscription
        }
    }

    /// Waits until the events that existed at the start are included.
    public void awaitCaughtUp() {
        caughtUp.join();
    }

    @Override
    public String toString() {
        return balances + " after " + eventsSeen + " new events";
    }
}
