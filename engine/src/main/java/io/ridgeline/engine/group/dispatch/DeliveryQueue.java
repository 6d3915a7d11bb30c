package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.spi.event.StreamKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The events of a member that wait or are in flight. A stream is in at most one batch at a time,
/// so a member that handles each batch in order keeps the order of each stream (G1). In a group by
/// event, the events of a stream overtake each other (G15).
final class DeliveryQueue {
    private static final int BATCH_BYTES = 1 << 20;

    /// A batch that is not answered yet.
    record InFlight(long generation, long sentAtNanos, List<PendingEvent> events) {}

    private record Delayed(PendingEvent event, long untilNanos) {}

    /// The knowledge about events that the queue lacks.
    interface Owner {
        /// {@return the highest ordinal that is a replay in the stream of an event}
        long replayUntil(PendingEvent event);

        /// {@return whether an event was removed since it was read} The owner has then passed it.
        boolean passesIfRemoved(PendingEvent event);

        /// {@return whether an event was removed since it was read, and has no placeholder yet}
        boolean isRemoved(PendingEvent event);

        /// {@return the host's count of removals}
        long removals();

        /// {@return the host's count of removals before the present read}
        long removalsBeforeRead();
    }

    private final Owner owner;
    private final boolean isShared;
    private final boolean isByEvent;
    private final int batchesMax;
    private final Deque<PendingEvent> waiting = new ArrayDeque<>();
    private final SequencedMap<Long, InFlight> inFlight = new LinkedHashMap<>();

    /// The streams in flight; unused with one batch at a time.
    private final Set<StreamKey> busy = new HashSet<>();

    /// The streams with a failed event, and the time of its next attempt.
    private final Map<StreamKey, Delayed> retries = new LinkedHashMap<>();

    /// In a group by event: the failed events, by the time of their next attempt.
    private final Queue<Delayed> delayed =
            new PriorityQueue<>((one, other) ->
                    one.untilNanos == other.untilNanos
                            ? Long.compare(one.event.ordinal, other.event.ordinal)
                            : Long.signum(one.untilNanos - other.untilNanos));

    /// The highest id of a batch that was answered.
    private long lastAnswered;

    /// The count of removals when the failed events were last checked.
    private long checkedRemovals;

    private long bytes;
    private long catchUpBytes;

    /// Whether the last search found nothing to send, and nothing has changed since.
    private boolean isBlocked;

    DeliveryQueue(Owner owner, GroupSettings settings, int batchesMax) {
        this.owner = owner;
        isShared = settings.isShared();
        isByEvent = settings.isByEvent();
        this.batchesMax = isShared ? batchesMax : 1;
    }

    long bytes() {
        return bytes;
    }

    long catchUpBytes() {
        return catchUpBytes;
    }

    void add(PendingEvent event) {
        event.removals = owner.removalsBeforeRead();
        waiting.add(event);
        count(event, 1);
        isBlocked = false;
    }

    /// Releases the memory of an event that has left the queue.
    void forget(PendingEvent event) {
        count(event, -1);
    }

    private void count(PendingEvent event, int sign) {
        long change = (long) sign * event.bytes();
        bytes += change;
        catchUpBytes += event.isCatchUp ? change : 0;
    }

    /// {@return the events of the next batch, which is then in flight; empty if none can be sent}
    List<PendingEvent> send(long id, long generation, int eventsMax, long nowNanos) {
        endPausesOfRemoved(nowNanos);
        if (retries.values().removeIf(each -> nowNanos - each.untilNanos >= 0)) {
            isBlocked = false;
        }
        putBackDue(nowNanos);
        if (isBlocked || freePlaces() <= 0 || waiting.isEmpty() || isolated() != null) {
            return List.of();
        }
        // A few events are spread over all free threads of the member.
        List<PendingEvent> events =
                take(Math.min(eventsMax, Math.ceilDiv(waiting.size(), freePlaces())));
        isBlocked = events.isEmpty();
        if (!isBlocked) {
            inFlight.put(id, new InFlight(generation, nowNanos, events));
            if (batchesMax > 1 && !isByEvent) {
                events.forEach(event -> busy.add(event.stream));
            }
        }
        return events;
    }

    /// {@return the number of further batches that the member takes}
    int freePlaces() {
        return batchesMax - inFlight.size();
    }

    /// {@return the events of a group by event that only wait for a free place}
    Stream<PendingEvent> sendable() {
        return waiting.stream().filter(event -> !event.range.isRevoked);
    }

    /// {@return the ranges with an event that waits for its next attempt, or whose batch a later
    /// one has overtaken}
    BitSet laggingRanges() {
        BitSet lagging = new BitSet();
        delayed.forEach(each -> lagging.set(each.event.range.index));
        inFlight.forEach((id, batch) -> {
            if (id < lastAnswered) {
                batch.events().forEach(event -> lagging.set(event.range.index));
            }
        });
        return lagging;
    }

    /// A stream does not wait for an event that nobody will get again.
    private void endPausesOfRemoved(long nowNanos) {
        long removals = retries.isEmpty() && delayed.isEmpty() ? checkedRemovals : owner.removals();
        if (removals != checkedRemovals) {
            retries.replaceAll((_, each) ->
                    owner.isRemoved(each.event) ? new Delayed(each.event, nowNanos) : each);
            for (Delayed each :
                    delayed.stream().filter(each -> owner.isRemoved(each.event)).toList()) {
                delayed.remove(each);
                delayed.add(new Delayed(each.event, nowNanos));
            }
            checkedRemovals = removals;
        }
    }

    /// {@return whether a stream waits for its next attempt}
    boolean isDelayed(StreamKey stream) {
        return retries.containsKey(stream);
    }

    private void putBackDue(long nowNanos) {
        List<PendingEvent> due = new ArrayList<>();
        while (!delayed.isEmpty() && nowNanos - delayed.element().untilNanos >= 0) {
            due.add(delayed.remove().event);
            isBlocked = false;
        }
        putBack(due);
    }

    private List<PendingEvent> take(int eventsMax) {
        List<PendingEvent> taken = new ArrayList<>(eventsMax);
        List<PendingEvent> passed = new ArrayList<>();
        try {
            take(eventsMax, taken, passed);
        } catch (RuntimeException e) {
            // The check for a removal has failed, and no checkpoint may pass these events (G2).
            putBack(taken);
            throw e;
        } finally {
            putBack(passed);
        }
        return taken;
    }

    private void take(int eventsMax, List<PendingEvent> taken, List<PendingEvent> passed) {
        int limit = eventsMax;
        for (int size = 0; taken.size() < limit && size < BATCH_BYTES && !waiting.isEmpty(); ) {
            PendingEvent event = waiting.element();
            boolean waits =
                    event.range.isRevoked || isIn(busy, event) || isIn(retries.keySet(), event);
            if (waits ? !isShared : !fits(event, taken)) {
                break;
            }
            waiting.remove();
            if (waits) {
                passed.add(event);
                continue;
            }
            taken.add(event);
            if (owner.passesIfRemoved(event)) {
                taken.removeLast();
            } else {
                size += event.payload.length;
                limit = Math.min(limit, event.range.attempts.batchEventsMax(event.ordinal));
            }
        }
    }

    private boolean fits(PendingEvent event, List<PendingEvent> batch) {
        RangeAttempts attempts = event.range.attempts;
        if (batch.isEmpty()) {
            return inFlight.isEmpty() || !attempts.isolates(event.ordinal);
        }
        // A batch has one ordinal for its replays, that of its first event.
        boolean seemsReplay = event.ordinal <= owner.replayUntil(batch.getFirst());
        return batch.size() < attempts.batchEventsMax(event.ordinal)
                && seemsReplay == (event.ordinal <= owner.replayUntil(event));
    }

    /// {@return the event in flight that must be the only one; null if there is none}
    @Nullable PendingEvent isolated() {
        PendingEvent first =
                inFlight.size() == 1 ? inFlight.firstEntry().getValue().events().getFirst() : null;
        return first != null && first.range.attempts.isolates(first.ordinal) ? first : null;
    }

    private static boolean isIn(Set<StreamKey> streams, PendingEvent event) {
        return !streams.isEmpty() && streams.contains(event.stream);
    }

    @Nullable InFlight inFlight(long id) {
        return inFlight.get(id);
    }

    /// Ends a batch. The caller puts back or forgets each of its events.
    void onAnswered(long id) {
        InFlight batch = Objects.requireNonNull(inFlight.remove(id));
        lastAnswered = Math.max(lastAnswered, id);
        if (batchesMax > 1) {
            batch.events().forEach(event -> busy.remove(event.stream));
        }
        isBlocked = false;
    }

    /// Lets events be the next ones.
    void putBack(List<PendingEvent> events) {
        events.reversed().forEach(waiting::addFirst);
    }

    /// Holds back the next event: with its stream, or with everything in an exclusive group.
    void delay(PendingEvent event, long nowNanos, long pauseNanos) {
        long untilNanos = nowNanos + pauseNanos;
        // It may have been removed while it was in flight.
        checkedRemovals = Math.min(checkedRemovals, event.removals);
        if (isByEvent) {
            waiting.remove(event);
            delayed.add(new Delayed(event, untilNanos));
        } else {
            retries.put(event.stream, new Delayed(event, untilNanos));
        }
    }

    /// Forgets the next event.
    void dropFirst(PendingEvent event) {
        waiting.remove(event);
        forget(event);
    }

    /// Forgets some of the events that wait.
    void drop(Predicate<PendingEvent> dropped) {
        waiting.stream().filter(dropped).forEach(this::forget);
        waiting.removeIf(dropped);
        delayed.stream().map(Delayed::event).filter(dropped).forEach(this::forget);
        delayed.removeIf(each -> dropped.test(each.event));
        retries.values().removeIf(each -> dropped.test(each.event));
        isBlocked = false;
    }

    /// Gives up all batches in flight.
    void abandon() {
        inFlight.values().forEach(batch -> putBack(batch.events()));
        inFlight.clear();
        retries.clear();
        delayed.forEach(each -> waiting.add(each.event));
        delayed.clear();
    }

    /// Visits all events that are not handled.
    void forEach(Consumer<PendingEvent> action) {
        waiting.forEach(action);
        delayed.forEach(each -> action.accept(each.event));
        forEachInFlight(action);
    }

    void forEachInFlight(Consumer<PendingEvent> action) {
        inFlight.values().forEach(batch -> batch.events().forEach(action));
    }

    /// {@return the indexes of the ranges that have an event in flight}
    BitSet rangesInFlight() {
        BitSet ranges = new BitSet();
        forEachInFlight(event -> ranges.set(event.range.index));
        return ranges;
    }

    int eventsInFlight() {
        return inFlight.values().stream().mapToInt(batch -> batch.events().size()).sum();
    }

    /// {@return the age of the oldest batch in flight; 0 without one}
    long busyNanos(long nowNanos) {
        return inFlight.isEmpty() ? 0 : nowNanos - inFlight.firstEntry().getValue().sentAtNanos();
    }

    /// {@return the time until the next attempt; `Long.MAX_VALUE` if no event has failed}
    long nanosUntilRetry(long nowNanos) {
        if (!delayed.isEmpty()) {
            return delayed.element().untilNanos - nowNanos;
        }
        return retries.values().stream()
                .mapToLong(each -> each.untilNanos - nowNanos)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
