package io.ridgeline.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Holds back the events of an [AppendAcross] until all of them have arrived, for a subscription to
/// [Source#all] without a filter. Later events of the same partition keys wait, too, so each key
/// keeps its order.
///
/// ```java
/// WholeTransactions whole = WholeTransactions.resume(client, storedCheckpoint, handler);
/// client.subscribe(Source.all()).after(whole.start()).start(whole);
/// ```
///
/// The parts of a transaction are close together in the cluster order, so few events wait, however
/// long the replay is. Each instance serves one subscription. Store only the checkpoints of the
/// [Handler]: those of the subscription lie beyond the events that wait.
public final class WholeTransactions implements EventHandler {
    private static final String SEPARATOR = ";";

    /// Handles the events that [WholeTransactions] passes on, on the thread of the subscription. An
    /// exception ends the subscription.
    public interface Handler {
        /// Handles all events of a transaction over several keys, or any other single event.
        void onEvents(List<RecordedEvent> events);

        /// Handles a checkpoint. Store it together with the data derived from the events so far.
        ///
        /// @param checkpoint the text to pass to [WholeTransactions#resume]. It has a position, and
        ///   the places of the events before it that are still held back
        default void onCheckpoint(String checkpoint) {}

        /// Called when partitions have held up an ordered subscription for seconds, and again when
        /// that changes. See [EventHandler#onStalled].
        ///
        /// @param partitions the partitions for which the subscription waits; empty once it
        ///   continues
        default void onStalled(List<Integer> partitions) {}

        /// Handles the events of a transaction whose other events have not arrived within the
        /// [limits][WholeTransactions#limits]. Their partition may be unavailable, or they were
        /// trimmed, skipped, or lost in a restore. By default, this ends the subscription.
        default void onIncomplete(List<RecordedEvent> events) {
            throw new IllegalStateException(
                    "the other parts of a transaction have not arrived: " + events);
        }
    }

    /// Events that are handled together.
    private static final class Group {
        final @Nullable TransactionTag transaction;
        final List<RecordedEvent> events = new ArrayList<>();
        final Set<String> keys = new LinkedHashSet<>();
        final long sinceNanos = System.nanoTime();

        Group(@Nullable TransactionTag transaction) {
            this.transaction = transaction;
        }

        boolean isComplete() {
            return transaction == null || events.size() == transaction.events();
        }
    }

    private final Handler handler;
    private final Position start;
    private final Map<TransactionTag, Group> transactions = new LinkedHashMap<>();
    private final Map<String, Deque<Group>> byKey = new HashMap<>();
    private long heldBytes;
    private long heldBytesMax = 64 << 20;
    private Duration patience = Duration.ofMinutes(1);
    private boolean isCaughtUp;

    WholeTransactions(Position start, Handler handler) {
        this.start = start;
        this.handler = handler;
    }

    /// Creates an instance that continues from a checkpoint. Blocks to read the events that were
    /// held back at that checkpoint.
    ///
    /// @param checkpoint from [Handler#onCheckpoint]; empty for the beginning
    /// @throws IllegalArgumentException if the text is not a checkpoint
    public static WholeTransactions resume(
            RidgelineClient client, String checkpoint, Handler handler) {
        List<Position> positions =
                Stream.of(checkpoint.split(SEPARATOR, -1)).map(Position::parse).toList();
        WholeTransactions whole = new WholeTransactions(positions.get(0), handler);
        for (Position held : positions.subList(1, positions.size())) {
            held.partitions()
                    .forEach((partition, place) ->
                            client.read(Source.partition(partition))
                                    .processStreams()
                                    .from(place.sequence())
                                    .atLeast(whole.start)
                                    .first()
                                    .filter(event -> event.sequence() == place.sequence())
                                    .ifPresent(whole::onEvent));
        }
        return whole;
    }

    /// {@return the position after which the subscription must start}
    public Position start() {
        return start;
    }

    /// Sets the limits beyond which the oldest incomplete transaction goes to
    /// [Handler#onIncomplete]. Both are checked at checkpoints. Call it before the subscription
    /// starts.
    ///
    /// @param bytesMax the maximum size of all held events, in bytes; 64 MiB by default
    /// @param wait the time that a transaction may take once the subscription has caught up; one
    ///   minute by default
    public WholeTransactions limits(long bytesMax, Duration wait) {
        heldBytesMax = bytesMax;
        patience = wait;
        return this;
    }

    @Override
    public void onEvent(RecordedEvent event) {
        TransactionTag transaction = TransactionTag.of(event).orElse(null);
        String key = event.partitionKey();
        if (transaction == null && !byKey.containsKey(key)) {
            handler.onEvents(List.of(event));
            return;
        }
        Group group =
                transaction == null
                        ? new Group(null)
                        : transactions.computeIfAbsent(transaction, Group::new);
        group.events.add(event.detach());
        heldBytes += event.sizeBytes();
        if (group.keys.add(key)) {
            byKey.computeIfAbsent(key, any -> new ArrayDeque<>()).add(group);
        }
        if (group.isComplete() && isNext(group)) {
            deliver(group);
        }
    }

    /// {@return whether nothing precedes a group in any of its keys}
    private boolean isNext(Group group) {
        return group.keys.stream().allMatch(key -> queue(key).peek() == group);
    }

    private Deque<Group> queue(String key) {
        return Objects.requireNonNull(byKey.get(key));
    }

    /// Delivers a group, and those that have waited only for it.
    private void deliver(Group first) {
        Deque<Group> ready = new ArrayDeque<>(List.of(first));
        while (!ready.isEmpty()) {
            Group group = ready.remove();
            transactions.remove(group.transaction);
            heldBytes -= group.events.stream().mapToLong(RecordedEvent::sizeBytes).sum();
            if (group.isComplete()) {
                handler.onEvents(group.events);
            } else {
                handler.onIncomplete(group.events);
            }
            for (String key : group.keys) {
                queue(key).remove(group);
                Group next = queue(key).peek();
                if (next == null) {
                    byKey.remove(key);
                } else if (next.isComplete() && isNext(next)) {
                    ready.add(next);
                }
            }
        }
    }

    @Override
    public void onCaughtUp(Position position) {
        isCaughtUp = true;
        onCheckpoint(position);
    }

    @Override
    public void onStalled(List<Integer> partitions) {
        handler.onStalled(partitions);
    }

    @Override
    public void onCheckpoint(Position position) {
        giveUpOldest();
        StringBuilder checkpoint = new StringBuilder(position.toString());
        byKey.values().stream()
                .flatMap(Deque::stream)
                .distinct()
                .flatMap(group -> group.events.stream())
                // The order of each key: a child has a higher number than its parents.
                .sorted(
                        Comparator.comparingInt(RecordedEvent::partition)
                                .thenComparingLong(RecordedEvent::sequence))
                .forEach(held ->
                        checkpoint
                                .append(SEPARATOR)
                                .append(held.partition())
                                .append(':')
                                .append(held.history())
                                .append(':')
                                .append(held.sequence()));
        handler.onCheckpoint(checkpoint.toString());
    }

    private void giveUpOldest() {
        while (!transactions.isEmpty()) {
            // A part that was added after a restore can be out of order, so that none is next.
            Group oldest =
                    transactions.values().stream()
                            .filter(this::isNext)
                            .findFirst()
                            .orElse(transactions.values().iterator().next());
            if (heldBytes <= heldBytesMax
                    && !(isCaughtUp
                            && System.nanoTime() - oldest.sinceNanos >= patience.toNanos())) {
                return;
            }
            deliver(oldest);
        }
    }
}
