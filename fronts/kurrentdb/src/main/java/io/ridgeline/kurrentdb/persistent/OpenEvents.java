package io.ridgeline.kurrentdb.persistent;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.RecordedEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Turns the acknowledgements of single events, in any order, into the answers to batches. Not
/// thread-safe.
///
/// A batch is answered once the consumer has settled all its events, and only up to its first
/// failure. The group sends the rest again, so their verdicts are kept: the consumer gets an event
/// again only if it has failed.
final class OpenEvents implements Unanswered {
    private static final class Sent {
        final ByteString id;
        final String stream;
        final String partitionKey;

        /// Null until the event is settled.
        @Nullable Verdict verdict;

        String reason = "";

        Sent(RecordedEvent event) {
            id = event.getId();
            stream = event.getStream();
            partitionKey = event.getPartitionKey();
        }

        boolean hasFailed() {
            return verdict == Verdict.RETRY || verdict == Verdict.PARK;
        }

        boolean isInStreamOf(Sent other) {
            return stream.equals(other.stream) && partitionKey.equals(other.partitionKey);
        }
    }

    private final int attempts;
    private final OpenIds ids;
    private final Predicate<RecordedEvent> isBeforeStart;

    /// The events that the consumer has got, and whose verdict the group has not, by ordinal.
    private final Map<Long, Sent> sent = new LinkedHashMap<>();

    /// The events of the open batch, up to a failure that is already known.
    private final SequencedMap<Long, Sent> open = new LinkedHashMap<>();

    /// The ordinals of those sent events that the consumer wants retried, until their id is sent
    /// again. A second answer with that id can only mean the same delivery.
    private final Map<ByteString, Long> nacked = new HashMap<>();

    /// Set if no event of the batch could be sent, since this id of its first one is reserved.
    private @Nullable ByteString awaitedId;

    private long batchId;
    private long generation;
    private int attempt;
    private long openedAtNanos;

    /// @param attempts the number of failures after which the group parks a stream
    /// @param isBeforeStart selects events that count as handled
    OpenEvents(int attempts, OpenIds ids, Predicate<RecordedEvent> isBeforeStart) {
        this.attempts = attempts;
        this.ids = ids;
        this.isBeforeStart = isBeforeStart;
    }

    @Override
    public List<RecordedEvent> open(ConsumeResponse.Batch batch, long nowNanos) {
        openedAtNanos = nowNanos;
        if (batch.getGeneration() != generation) {
            // The group may have been reset, so earlier verdicts do not count.
            forget(_ -> true);
        }
        batchId = batch.getId();
        generation = batch.getGeneration();
        attempt = batch.getAttempt();
        List<RecordedEvent> unsent = new ArrayList<>();
        for (RecordedEvent event : batch.getEventsList()) {
            Sent known = sent.get(event.getOrdinal());
            if (known == null && isBeforeStart.test(event)) {
                known = new Sent(event);
                known.verdict = Verdict.HANDLED;
            } else if (known == null && !ids.reserve(event.getId(), event.getOrdinal())) {
                awaitedId = open.isEmpty() ? event.getId() : null;
                break;
            }
            Sent each = known == null ? new Sent(event) : known;
            sent.put(event.getOrdinal(), each);
            open.put(event.getOrdinal(), each);
            if (known == null) {
                nacked.remove(each.id);
                unsent.add(event);
            } else if (each.hasFailed()) {
                break;
            }
        }
        return unsent;
    }

    /// The verdict replaces a retry, which may be that of a timeout.
    @Override
    public void settle(ByteString id, Verdict verdict, String reason) {
        long ordinal = ids.onAnswered(id).orElse(nacked.getOrDefault(id, -1L));
        Sent found = sent.get(ordinal);
        if (found != null && (found.verdict == null || found.verdict == Verdict.RETRY)) {
            found.verdict = verdict;
            found.reason = reason;
            if (verdict == Verdict.RETRY) {
                nacked.put(id, ordinal);
            }
        }
    }

    @Override
    public void failUnsettled(long sentUpToNanos, String reason) {
        for (Sent each : awaited()) {
            if (each.verdict == null) {
                each.verdict = Verdict.RETRY;
                each.reason = reason;
                ids.onClosed(each.id);
            }
        }
    }

    /// {@return the events that the answer to the batch depends on}
    private Collection<Sent> awaited() {
        return awaitedId == null
                ? open.values()
                : sent.values().stream()
                        .filter(each -> each.verdict == null && each.id.equals(awaitedId))
                        .toList();
    }

    @Override
    public OptionalLong openSinceNanos() {
        return awaited().isEmpty() ? OptionalLong.empty() : OptionalLong.of(openedAtNanos);
    }

    @Override
    public List<ConsumeRequest.Ack> takeAnswers() {
        boolean isDue = awaitedId == null ? isSettled() : ids.isFree(awaitedId);
        return isDue ? List.of(answer()) : List.of();
    }

    /// A consumer that has not answered the first event of its batch may have died of that batch.
    /// Otherwise the answer brings the next consumer closer to such an event.
    @Override
    public Departure leave() {
        if (open.isEmpty()) {
            return new Departure(List.of(), false);
        }
        ConsumeRequest.Ack answer = answer();
        boolean isEmpty = answer.getHandled() == 0 && !answer.hasError();
        return new Departure(isEmpty ? List.of() : List.of(answer), isEmpty);
    }

    /// {@return whether the open batch has a verdict on each event, or up to one that is to be
    /// parked} The latter must not wait for later events, or a replay would miss it.
    boolean isSettled() {
        for (Sent each : open.values()) {
            if (each.verdict == null) {
                return false;
            } else if (each.verdict == Verdict.PARK) {
                return true;
            } else if (each.hasFailed()) {
                break;
            }
        }
        return !open.isEmpty() && open.values().stream().allMatch(each -> each.verdict != null);
    }

    /// Closes the open batch.
    ///
    /// @return the answer, up to the first event that is not handled
    ConsumeRequest.Ack answer() {
        ConsumeRequest.Ack.Builder ack =
                ConsumeRequest.Ack.newBuilder().setBatch(batchId).setGeneration(generation);
        for (Map.Entry<Long, Sent> entry : open.entrySet()) {
            Sent each = entry.getValue();
            sent.remove(entry.getKey());
            if (each.verdict != Verdict.HANDLED) {
                if (each.hasFailed()) {
                    fail(each, ack);
                }
                break;
            }
            ack.setHandled(ack.getHandled() + 1);
        }
        nacked.values().retainAll(sent.keySet());
        open.clear();
        awaitedId = null;
        return ack.build();
    }

    private void fail(Sent failed, ConsumeRequest.Ack.Builder ack) {
        ack.setError(failed.reason).setPark(failed.verdict == Verdict.PARK || attempt >= attempts);
        if (ack.getPark()) {
            // The later events of the stream follow the failed one when it is replayed.
            forget(failed::isInStreamOf);
        }
    }

    private void forget(Predicate<Sent> isForgotten) {
        sent.values().stream()
                .filter(isForgotten.and(each -> each.verdict == null))
                .forEach(each -> ids.onClosed(each.id));
        sent.values().removeIf(isForgotten);
    }
}
