package io.ridgeline.runtime.read;

import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.runtime.call.StreamingCall.Step;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.merge.MergeStart;
import io.ridgeline.runtime.read.position.CallReadIndexes;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadIndexes;
import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A read of existing events. It ends at the last event that was confirmed when it began.
final class EventsReading implements Reading {

    private final Supplier<ReadPlan> planner;
    private final ReadContext context;
    private final CallReadIndexes readIndexes;

    /// Null before the first step.
    private @Nullable ReadPlan plan;

    /// The parts that are being read, the next one first.
    private final Deque<ReadPlan.Part> active = new ArrayDeque<>();

    /// Whether the read indexes are known, and the first parts are active.
    private boolean hasBegun;

    /// Null unless the read has several partitions, and has begun.
    private @Nullable MergedRead merged;

    /// The last cursor that was used.
    private @Nullable PartitionCursor cursor;

    /// Null before the first step.
    private @Nullable LimitedWriter writer;

    /// @param planner makes a plan with the partitions that exist at that time
    EventsReading(ReadIndexes readIndexes, Supplier<ReadPlan> planner, ReadContext context) {

        this.planner = planner;
        this.context = context;
        this.readIndexes = new CallReadIndexes(readIndexes, context.wake());
    }

    private ReadPlan start(ReadPlan newPlan) {
        long deadlineNanos = context.deadlineNanos();
        writer = new LimitedWriter(newPlan, context.access());
        for (ReadPlan.Part part : newPlan.parts()) {
            Partition partition = part.partition();
            if (newPlan.latest()) {
                readIndexes.requireLatest(
                        partition,
                        part.cursor().partitionKey(),
                        part.visibleSequence(),
                        deadlineNanos);
            } else {
                readIndexes.require(partition, part.visibleSequence(), deadlineNanos);
            }
        }
        plan = newPlan;
        return newPlan;
    }

    @Override
    public Step step(ReadOutput output) {
        ReadPlan reading = plan == null ? start(planner.get()) : plan;
        if (!readIndexes.areKnown()) {
            return Step.WAIT;
        }
        if (!hasBegun) {
            if (planAgainAfterEnd(reading)) {
                return Step.MORE;
            }
            begin(reading);
        }
        if (merged != null) {
            return merged.step(output);
        }
        LimitedWriter events = Objects.requireNonNull(writer);
        while (!active.isEmpty() && !events.isAtLimit()) {
            ReadPlan.Part part = active.remove();
            if (readPage(part, events, output)) {
                active.add(part);
                return Step.MORE;
            } else if (!part.following().isEmpty()) {
                active.add(part.rest());
            }
        }
        PartitionPosition searched =
                (cursor == null ? reading.parts().getFirst().cursor() : cursor).searchedPosition();
        if (searched != null) {
            output.send(ReadResponse.newBuilder().setPosition(searched).build());
        }
        return Step.DONE;
    }

    /// Writes that were acknowledged before the read may be in children that this node did not know
    /// when it made the plan (E5).
    ///
    /// @return whether there is a new plan
    private boolean planAgainAfterEnd(ReadPlan old) {
        if (!old.latest()
                || old.scope() == ReadPlan.Scope.PARTITION
                || old.scope() == ReadPlan.Scope.SOME) {
            return false;
        }
        List<Partition> planned = old.partitions();
        List<PartitionId> ids = planned.stream().map(Partition::id).toList();
        for (Partition partition : planned) {
            PartitionEnd end = readIndexes.of(partition).end();
            if (end != null && !ids.containsAll(end.children())) {
                ReadPlan newPlan = planner.get();
                if (newPlan.partitions().equals(planned)) {
                    throw new RefusedException(ReadRefusals.awaitingChildren(partition.id()));
                }
                start(newPlan);
                return true;
            }
        }
        return false;
    }

    private void begin(ReadPlan reading) {
        hasBegun = true;
        MergeStart start = reading.merge();
        if (start == null) {
            active.addAll(reading.parts());
        } else {
            merged = new MergedRead(reading, start, readIndexes, context);
        }
    }

    @Override
    public String checkpoint() {
        return merged == null ? "" : merged.checkpoint();
    }

    @Override
    public void release() {
        if (merged != null) {
            merged.close();
        }
    }

    /// {@return whether anything was left to read}
    private boolean readPage(ReadPlan.Part part, LimitedWriter events, ReadOutput output) {
        PartitionCursor current = part.cursor();
        cursor = current;
        ReadIndex.UpTo end =
                current.partition().equals(part.partition())
                        ? readIndexes.of(part.partition())
                        : ReadIndex.UpTo.of(ConfirmedLog.readableState(current.partition()));
        return current.read(
                end,
                output.pageBytes(),
                (_, transaction, event) ->
                        output.reserve(event) && events.write(current, transaction, event, output));
    }
}
