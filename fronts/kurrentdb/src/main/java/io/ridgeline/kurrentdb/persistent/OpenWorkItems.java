package io.ridgeline.kurrentdb.persistent;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.RecordedEvent;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.function.Predicate;

/// The open events of a consumer of a work queue. Each is a batch of its own, so its verdict is an
/// answer at once.
final class OpenWorkItems implements Unanswered {
    /// @param isFirst whether it is the first event, or older than the one before
    private record Item(
            ByteString id, long batch, long generation, long sentAtNanos, boolean isFirst) {}

    private final OpenIds ids;
    private final Predicate<RecordedEvent> isBeforeStart;

    /// The oldest first.
    private final SequencedSet<Item> open = new LinkedHashSet<>();

    /// The events that were not sent, since their ids are reserved. They go back to the group once
    /// these are free, so no content waits here.
    private final List<Item> waiting = new ArrayList<>();

    private final List<ConsumeRequest.Ack> answers = new ArrayList<>();
    private long lastOrdinal = Long.MAX_VALUE;

    /// @param isBeforeStart selects events that count as handled
    OpenWorkItems(OpenIds ids, Predicate<RecordedEvent> isBeforeStart) {
        this.ids = ids;
        this.isBeforeStart = isBeforeStart;
    }

    @Override
    public List<RecordedEvent> open(ConsumeResponse.Batch batch, long nowNanos) {
        RecordedEvent event = batch.getEvents(0);
        Item item =
                new Item(
                        event.getId(),
                        batch.getId(),
                        batch.getGeneration(),
                        nowNanos,
                        event.getOrdinal() < lastOrdinal);
        if (isBeforeStart.test(event)) {
            answer(item, Verdict.HANDLED, "");
            return List.of();
        } else if (!ids.reserve(item.id, event.getOrdinal())) {
            waiting.add(item);
            return List.of();
        }
        open.add(item);
        lastOrdinal = event.getOrdinal();
        return List.of(event);
    }

    @Override
    public void settle(ByteString id, Verdict verdict, String reason) {
        var _ = ids.onAnswered(id);
        open.stream()
                .filter(item -> item.id.equals(id))
                .findFirst()
                .ifPresent(item -> answer(item, verdict, reason));
    }

    private void answer(Item item, Verdict verdict, String reason) {
        open.remove(item);
        ConsumeRequest.Ack.Builder ack = unhandled(item);
        if (verdict == Verdict.HANDLED) {
            ack.setHandled(1);
        } else {
            ack.setError(reason).setPark(verdict == Verdict.PARK);
        }
        answers.add(ack.build());
    }

    private static ConsumeRequest.Ack.Builder unhandled(Item item) {
        return ConsumeRequest.Ack.newBuilder().setBatch(item.batch).setGeneration(item.generation);
    }

    @Override
    public OptionalLong openSinceNanos() {
        return open.isEmpty() ? OptionalLong.empty() : OptionalLong.of(open.getFirst().sentAtNanos);
    }

    @Override
    public void failUnsettled(long sentUpToNanos, String reason) {
        while (!open.isEmpty() && sentUpToNanos - open.getFirst().sentAtNanos >= 0) {
            ids.onClosed(open.getFirst().id);
            answer(open.getFirst(), Verdict.RETRY, reason);
        }
    }

    @Override
    public List<ConsumeRequest.Ack> takeAnswers() {
        waiting.removeIf(item -> ids.isFree(item.id) && answers.add(unhandled(item).build()));
        List<ConsumeRequest.Ack> due = List.copyOf(answers);
        answers.clear();
        return due;
    }

    /// A busy consumer always leaves with open events. But an event that ends its consumers soon is
    /// the oldest one, so the next consumer gets it first, or after newer events of its own.
    @Override
    public Departure leave() {
        return new Departure(takeAnswers(), !open.isEmpty() && open.getFirst().isFirst);
    }
}
