package io.ridgeline.runtime.erasure;

import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.group.leader.ParkedErrors;
import io.ridgeline.runtime.read.AdapterSnapshots;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Selects the events in other streams that can repeat the content of erased ones: the errors of
/// parked streams, the records of timers, and the snapshots of the adapters. Its methods and
/// selectors block.
///
/// @param logs those of all partitions
record DerivedEvents(List<LogView> logs) {
    /// {@return the errors with which groups have parked some streams} A trimmed error loses the
    /// name of its stream with its space, but backups still have it, so all those are included.
    static Selector errorsOf(Set<StreamKey> streams) {
        Set<ByteBuffer> names =
                streams.stream().map(ParkedErrors::nameOf).collect(Collectors.toSet());
        return Selector.inStreams(
                Set.of(ParkedErrors.STREAM),
                error -> error.isPurged() || names.contains(error.metadata()));
    }

    /// {@return the errors whose events are erased} A handler can report one after the erasure.
    Selector errorsOfErased() {
        Map<StreamKey, Boolean> hasNotices = new ConcurrentHashMap<>();
        return Selector.inStreams(
                Set.of(ParkedErrors.STREAM),
                error -> {
                    if (error.isErased() || error.isPurged()) {
                        return false;
                    }
                    StreamKey parked = ParkedErrors.streamOf(error);
                    StreamKey notices =
                            new StreamKey(parked.partitionKey(), NoticeStreams.of(parked.stream()));
                    return hasNotices.computeIfAbsent(notices, this::exists)
                            && ofKey(parked.partitionKey())
                                    .anyMatch(log -> isErased(log, ParkedErrors.ordinalOf(error)));
                });
    }

    private static boolean isErased(LogView log, long ordinal) {
        long sequence = log.confirmed().lastUpTo(ordinal, log.lastSequence());
        for (Entry entry : log.confirmed().transactions(sequence, Direction.BACKWARD, 1)) {
            for (Events event = entry.transaction().events(); event.next(); ) {
                if (Ordinals.of(log.partition().id(), entry.transaction(), event.place())
                        == ordinal) {
                    return event.isErased();
                }
            }
        }
        return false;
    }

    /// {@return the records that set the timers that have appended some events} They have the tags
    /// and the metadata of these events, but other ids.
    Selector timersOf(Selector events) {
        Map<StreamKey, Set<Long>> versions = new HashMap<>();
        forEach(
                events,
                (transaction, _) -> {
                    if (endsTimer(transaction)) {
                        versions.computeIfAbsent(
                                        transaction.streams().getLast(), _ -> new HashSet<>())
                                .add(endedVersion(transaction));
                    }
                });
        return inTransactionsOf(
                versions.keySet(),
                (transaction, event) ->
                        versions.getOrDefault(
                                        transaction.streams().get(event.streamPlace()), Set.of())
                                .contains(event.version()));
    }

    /// {@return the events that some timers have appended}
    Selector eventsOf(Selector timers) {
        Map<StreamKey, Set<Long>> versions = new HashMap<>();
        forEach(
                timers,
                (transaction, record) ->
                        versions.computeIfAbsent(
                                        transaction.streams().get(record.streamPlace()),
                                        _ -> new HashSet<>())
                                .add(record.version()));
        return inTransactionsOf(
                versions.keySet(),
                (transaction, event) ->
                        endsTimer(transaction)
                                && SystemNames.isClientStream(event.stream())
                                && versions.getOrDefault(transaction.streams().getLast(), Set.of())
                                        .contains(endedVersion(transaction)));
    }

    private void forEach(Selector selector, BiConsumer<Transaction, Events> receiver) {
        for (LogView log : selector.among(logs)) {
            selector.search(
                    log,
                    (transaction, event) -> {
                        receiver.accept(transaction, event);
                        return true;
                    });
        }
    }

    private static Selector inTransactionsOf(
            Set<StreamKey> streams, BiPredicate<Transaction, Events> isWanted) {
        Selector all = Selector.inStreams(streams, _ -> true);
        return new Selector(all.keys(), isWanted, all.scan());
    }

    private static boolean endsTimer(Transaction transaction) {
        return TimerStreams.isIn(transaction) && transaction.types().contains(TimerStreams.ENDED);
    }

    /// The record that ends a timer directly follows the one that has set it.
    private static long endedVersion(Transaction ending) {
        return ending.firstVersion(ending.streams().size() - 1) - 1;
    }

    /// {@return the snapshots of some streams} The adapters for Axon 4 and Pekko keep those of
    /// `CONTEXT/ID` in `CONTEXT-snapshots/ID`, which is its own partition key.
    ///
    /// @param except streams of snapshots to leave out
    Selector snapshotsOf(Collection<StreamKey> streams, Set<StreamKey> except) {
        Set<StreamKey> snapshots = new HashSet<>();
        for (StreamKey stream : streams) {
            contextOf(stream)
                    .map(context ->
                            context + "-snapshots" + stream.stream().substring(context.length()))
                    .ifPresent(name -> snapshots.add(new StreamKey(name, name)));
        }
        snapshots.removeIf(except::contains);
        return Selector.inStreams(snapshots, DerivedEvents::isSnapshot);
    }

    private Optional<String> contextOf(StreamKey stream) {
        String name = stream.stream();
        if (name.startsWith(stream.partitionKey() + "/")) {
            return Optional.of(stream.partitionKey());
        }
        // The stream of a spread journal is its own key. Beside an ordinary journal, it is a
        // namesake.
        int slash = name.indexOf('/');
        return slash > 0 && name.equals(stream.partitionKey())
                ? Optional.of(name.substring(0, slash))
                        .filter(context -> !exists(new StreamKey(context, name)))
                : Optional.empty();
    }

    /// Other programs may use such names, too. A replaced snapshot loses its marks with its space,
    /// but backups still have it.
    private static boolean isSnapshot(Events event) {
        return event.isPurged() || AdapterSnapshots.contains(event);
    }

    private boolean exists(StreamKey stream) {
        return ofKey(stream.partitionKey())
                .anyMatch(log -> log.confirmed().last(stream).isPresent());
    }

    private Stream<LogView> ofKey(String key) {
        return logs.stream().filter(log -> log.hasKey(key));
    }
}
