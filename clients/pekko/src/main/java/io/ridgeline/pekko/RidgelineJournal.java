package io.ridgeline.pekko;

import com.typesafe.config.Config;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.StreamHistory;
import io.ridgeline.client.VersionConflictException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.event.Logging;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/// The journal plugin `ridgeline.journal`.
///
/// The server checks the sequence number of each write, so of two actors with the same persistence
/// id only one can continue. An event that cannot be serialized is rejected. Any other problem
/// fails the write, which stops the actor. Recovery is linearizable.
public final class RidgelineJournal extends AsyncWriteJournal {
    /// Atomic writes share a transaction up to these sizes, far below the server's default limits.
    private static final int BATCH_EVENTS_MAX = 200;

    private static final int BATCH_BYTES_MAX = 512 * 1024;

    /// More missing numbers than this point to lost events rather than to rejected ones.
    private static final int GAP_EVENTS_MAX = 1_000;

    private final RidgelineClient client;
    private final Executor blocking;
    private final JournalFormat format;
    private final Replay replay;
    private final EntityOrder order = new EntityOrder();

    /// Called by Pekko with the plugin's section of the configuration.
    public RidgelineJournal(Config config) {
        RidgelineExtension extension = RidgelineExtension.get(context().system());
        client = extension.client();
        blocking = extension.blocking();
        format = new JournalFormat(context().system(), config);
        replay = new Replay(config, Logging.getLogger(context().system(), this));
    }

    /// Events of one actor with consecutive sequence numbers.
    private record Batch(String persistenceId, long firstNr, List<EventData> events) {
        boolean canTake(Batch next) {
            return next.persistenceId.equals(persistenceId)
                    && next.firstNr == firstNr + events.size()
                    && events.size() + next.events.size() <= BATCH_EVENTS_MAX
                    && bytes() + next.bytes() <= BATCH_BYTES_MAX;
        }

        long bytes() {
            return events.stream().mapToLong(EventData::sizeBytes).sum();
        }

        long expectedVersion() {
            return firstNr - 2;
        }
    }

    @Override
    public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
            Iterable<AtomicWrite> writes) {
        List<Optional<Exception>> rejections = new ArrayList<>();
        Map<String, Deque<Batch>> batchesById = new HashMap<>();
        for (AtomicWrite write : writes) {
            Batch batch =
                    new Batch(write.persistenceId(), write.lowestSequenceNr(), new ArrayList<>());
            try {
                CollectionConverters.asJava(write.payload())
                        .forEach(message -> batch.events().add(format.encode(message)));
            } catch (Exception e) {
                // Serializers throw checked exceptions without declaring them.
                rejections.add(Optional.of(e));
                continue;
            }
            rejections.add(Optional.empty());
            Deque<Batch> batches =
                    batchesById.computeIfAbsent(write.persistenceId(), id -> new ArrayDeque<>());
            if (!batches.isEmpty() && batches.getLast().canTake(batch)) {
                batches.getLast().events().addAll(batch.events());
            } else {
                batches.add(batch);
            }
        }
        CompletableFuture<?>[] written =
                batchesById.entrySet().stream()
                        .map(each -> order.submit(each.getKey(), () -> writeAll(each.getValue())))
                        .toArray(CompletableFuture<?>[]::new);
        return ScalaFutures.of(CompletableFuture.allOf(written).thenApply(done -> rejections));
    }

    /// Stops at the first failure.
    private CompletableFuture<AppendResult> writeAll(Deque<Batch> batches) {
        CompletableFuture<AppendResult> written = write(batches.remove());
        for (Batch batch : batches) {
            written = written.thenCompose(previous -> write(batch));
        }
        return written;
    }

    private CompletableFuture<AppendResult> write(Batch batch) {
        Append append = appendAfter(batch.persistenceId(), batch.expectedVersion());
        batch.events().forEach(append::event);
        return append.sendAsync()
                .exceptionallyCompose(failure -> {
                    if (ScalaFutures.unwrap(failure) instanceof VersionConflictException conflict) {
                        long missing = batch.expectedVersion() - conflict.currentVersion();
                        if (missing > 0 && missing <= GAP_EVENTS_MAX) {
                            return fillGap(batch, conflict.currentVersion())
                                    .thenCompose(filled -> append.sendAsync());
                        }
                    }
                    return CompletableFuture.failedFuture(failure);
                });
    }

    /// Pekko does not reuse the numbers of rejected events, some of which never reach the journal.
    private CompletableFuture<AppendResult> fillGap(Batch batch, long lastVersion) {
        Append placeholders = appendAfter(batch.persistenceId(), lastVersion);
        for (long version = lastVersion; version < batch.expectedVersion(); version++) {
            placeholders.event(JournalFormat.GAP, "{}");
        }
        return placeholders.sendAsync();
    }

    private Append appendAfter(String persistenceId, long lastVersion) {
        return client.append(format.stream(persistenceId))
                .partitionKey(format.key(persistenceId))
                .expect(Expect.version(lastVersion));
    }

    @Override
    public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
        Runnable trim =
                () -> {
                    if (toSequenceNr > 0) {
                        client.trim(format.stream(persistenceId))
                                .partitionKey(format.key(persistenceId))
                                .upTo(toSequenceNr - 1)
                                .send();
                    }
                };
        return ScalaFutures.of(
                order.submit(persistenceId, () -> CompletableFuture.runAsync(trim, blocking)));
    }

    @Override
    public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
        Supplier<Long> highest = () -> highestSequenceNr(persistenceId);
        return ScalaFutures.of(
                order.submit(
                        persistenceId, () -> CompletableFuture.supplyAsync(highest, blocking)));
    }

    private long highestSequenceNr(String persistenceId) {
        String stream = format.stream(persistenceId);
        long highest = client.range(stream, format.key(persistenceId)).lastVersion() + 1;
        // The entity would silently begin again without its state.
        if (highest == 0
                && format.isSpread()
                && client.range(stream, format.context()).lastVersion() >= 0) {
            throw new IllegalStateException(
                    "%s has events from before the journal \"%s\" was spread; set spread = off again, or choose a new context"
                            .formatted(persistenceId, format.context()));
        }
        return highest;
    }

    @Override
    public Future<Void> doAsyncReplayMessages(
            String persistenceId,
            long fromSequenceNr,
            long toSequenceNr,
            long max,
            Consumer<PersistentRepr> callback) {
        StreamHistory history =
                client.history(format.stream(persistenceId), format.key(persistenceId))
                        .before(toSequenceNr);
        return ScalaFutures.of(
                CompletableFuture.runAsync(
                        () ->
                                replay.run(
                                        persistenceId,
                                        history,
                                        fromSequenceNr,
                                        events ->
                                                events.filter(JournalFormat::hasPayload)
                                                        .limit(max)
                                                        .map(format::decode)
                                                        .forEachOrdered(callback)),
                        blocking));
    }
}
