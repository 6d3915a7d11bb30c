package io.ridgeline.simulation.checker;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Certainty;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An append as the client intends it: one set of events and conditions, however often it is sent.
public final class Operation {
    /// One request for the append, sent to one node.
    public static final class Attempt {
        private final long publishedIndex;
        private final long localEpoch;
        private @Nullable AppendResult result;

        private Attempt(long publishedIndex, long localEpoch) {
            this.publishedIndex = publishedIndex;
            this.localEpoch = localEpoch;
        }

        /// {@return the epoch in which the node coordinated the partition; 0 if it did not}
        public long localEpoch() {
            return localEpoch;
        }

        /// {@return the highest watermark that any node had published when the attempt began}
        long publishedIndex() {
            return publishedIndex;
        }

        /// {@return the answer, or null if there is none yet}
        public @Nullable AppendResult result() {
            return result;
        }

        void answer(AppendResult answer) {
            if (result != null) {
                throw new Violation("one answer", "first " + result + ", then " + answer);
            }
            result = answer;
        }
    }

    private final int number;
    private final boolean variant;
    private final PartitionId partition;
    private final String partitionKey;
    private final List<NewEvent> events;
    private final List<AppendCondition> conditions;
    private final Transaction content;
    private final List<Attempt> attempts = new ArrayList<>(2);
    private @Nullable Entry chosen;

    /// Set for a part of a transaction over several keys.
    private @Nullable Runnable onChosen;

    Operation(
            int number,
            PartitionId partition,
            String partitionKey,
            List<NewEvent> events,
            List<AppendCondition> conditions,
            boolean variant) {
        this.variant = variant;
        this.number = number;
        this.partition = partition;
        this.partitionKey = partitionKey;
        this.events = List.copyOf(events);
        this.conditions = List.copyOf(conditions);
        this.content = Transaction.of(partitionKey, events);
    }

    Attempt begin(long publishedIndex, long localEpoch) {
        Attempt attempt = new Attempt(publishedIndex, localEpoch);
        attempts.add(attempt);
        return attempt;
    }

    /// {@return a new transaction with the events, for one attempt}
    public Transaction transaction() {
        return Transaction.of(partitionKey, events);
    }

    /// {@return the number of the operation, in the order in which clients began them}
    public int number() {
        return number;
    }

    /// {@return whether it reuses event ids of another operation for different events}
    public boolean isVariant() {
        return variant;
    }

    /// {@return the partition}
    public PartitionId partition() {
        return partition;
    }

    /// {@return the partition key of its streams}
    public String partitionKey() {
        return partitionKey;
    }

    /// {@return its events}
    public List<NewEvent> events() {
        return events;
    }

    /// {@return its conditions}
    public List<AppendCondition> conditions() {
        return conditions;
    }

    /// {@return whether it is a trim}
    public boolean isTrim() {
        return content.isTrim();
    }

    /// {@return the streams whose tombstones must stop it}
    List<StreamKey> closingStreams() {
        return (isTrim() ? List.of(Trim.of(content).stream()) : content.streams())
                .stream()
                        .map(stream ->
                                new StreamKey(partitionKey, stream.stream().replace("$$", "")))
                        .toList();
    }

    boolean isStoredAs(Transaction stored) {
        return (isTrim() && stored.isTrim())
                ? Trim.of(content).equals(Trim.of(stored))
                : content.sameContent(stored);
    }

    Transaction content() {
        return content;
    }

    /// {@return the entry that contains it, once that entry is chosen}
    public @Nullable Entry chosen() {
        return chosen;
    }

    /// {@return whether a node has acknowledged it, even if the answer was lost on its way}
    public boolean isAcknowledged() {
        return attempts.stream()
                .anyMatch(attempt -> attempt.result instanceof AppendResult.Appended);
    }

    /// {@return the answers of the nodes so far, including those that were lost on their way}
    public List<AppendResult> results() {
        return attempts.stream().flatMap(attempt -> Stream.ofNullable(attempt.result)).toList();
    }

    void choose(Entry entry) {
        chosen = entry;
        if (onChosen != null) {
            onChosen.run();
        }
    }

    void markAsPart(Runnable whenChosen) {
        onChosen = whenChosen;
    }

    /// {@return whether it is a part of a transaction over several keys, which must not be sent
    /// alone}
    public boolean isPart() {
        return onChosen != null;
    }

    /// {@return whether every attempt was answered with a result that means "nothing happened"}
    boolean isRefused() {
        for (Attempt attempt : attempts) {
            @Nullable AppendResult result = attempt.result;
            if (result == null
                    || result instanceof AppendResult.Appended
                    || result.certainty() == Certainty.UNKNOWN) {
                return false;
            }
        }
        return !attempts.isEmpty();
    }

    @Override
    public String toString() {
        return "operation %d (%s, partition %s, %d events)"
                .formatted(number, partitionKey, partition, events.size());
    }
}
