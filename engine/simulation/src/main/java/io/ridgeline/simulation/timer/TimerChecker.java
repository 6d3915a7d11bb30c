package io.ridgeline.simulation.timer;

import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.engine.timer.TimerRecord;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/// Follows the timers in the chosen logs: each fires once or is cancelled, and none fires early.
final class TimerChecker {
    /// The type of the events of timers, whose metadata is the id of their timer.
    static final String DUE = "due";

    private final Map<UUID, BooleanSupplier> isTimeOf = new HashMap<>();
    private final Map<StreamKey, TimerRecord> pending = new LinkedHashMap<>();
    private final Set<UUID> armed = new HashSet<>();
    private final Set<StreamKey> deleted = new HashSet<>();
    private long lastOrdinal = -1;
    private long resumedOrdinal = -1;
    private int fired;

    /// Announces a timer.
    ///
    /// @param isTime tells whether it may fire
    void expect(UUID id, BooleanSupplier isTime) {
        isTimeOf.put(id, isTime);
    }

    /// {@return the ordinal up to which paused timers may fire from now on}
    long resume() {
        resumedOrdinal = lastOrdinal;
        return resumedOrdinal;
    }

    Collection<TimerRecord> pending() {
        return pending.values();
    }

    int fired() {
        return fired;
    }

    void onChosen(Entry entry) {
        Transaction transaction = entry.transaction();
        lastOrdinal = Math.max(lastOrdinal, transaction.lastTime());
        if (transaction.isTrim() && Trim.firstVersion(transaction) == Trim.DELETED) {
            deleted.add(Trim.of(transaction).stream());
            pending.values().removeIf(timer -> deleted.contains(timer.subject()));
        }
        for (Events event = transaction.events(); event.next(); ) {
            StreamKey stream = transaction.streams().get(event.streamPlace());
            switch (event.type()) {
                case TimerStreams.SET ->
                        onSet(
                                Objects.requireNonNull(
                                        TimerRecord.of(entry.partition(), transaction, event)));
                case TimerStreams.CANCELLED -> pending.remove(stream);
                case DUE -> onFired(transaction, event);
                default -> {}
            }
        }
    }

    private void onSet(TimerRecord timer) {
        require(armed.add(timer.id()), "a repeat arms no timer", timer);
        require(!deleted.contains(timer.subject()), "tombstones are final", timer);
        pending.put(timer.records(), timer);
    }

    private void onFired(Transaction transaction, Events event) {
        TimerRecord timer = pending.remove(transaction.streams().getLast());
        if (timer == null || !timer.setting().metadata().equals(event.metadata())) {
            throw new Violation(
                    "only pending timers fire", transaction.streams() + " has the timer " + timer);
        }
        require(
                Objects.requireNonNull(isTimeOf.get(timer.id())).getAsBoolean(),
                "no timer fires early",
                timer);
        require(
                !timer.setting().isPaused() || timer.commitTime() <= resumedOrdinal,
                "paused timers wait",
                timer);
        fired++;
    }

    private static void require(boolean holds, String promise, TimerRecord timer) {
        if (!holds) {
            throw new Violation(promise, timer.toString());
        }
    }
}
