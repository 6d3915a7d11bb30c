package io.ridgeline.runtime.read;

import io.grpc.ServerCall;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.engine.PartitionEnd;
import io.ridgeline.engine.query.ParentsFirstOrder;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.refusal.ReadRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A read of existing events. It ends at the last event that was confirmed when it began.
final class ReadCall<Q> extends StreamingCall<Q> {
    private static final int READ_RESPONSE_EVENTS = 1;

    /// A search without results shows at this interval that it is still running.
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ReadService reads;
    private final Function<Q, ReadPlan> planner;
    private final CallAccess access = CallAccess.current();
    private final long deadlineNanos;
    private final int pageBytes;
    private volatile @Nullable Q request;
    private volatile @Nullable ReadPlan plan;
    private volatile @Nullable Refusal refusal;
    private final CallReadIndexes readIndexes;

    /// The parts that are being read, the next one first.
    private final Deque<ReadPlan.Part> active = new ArrayDeque<>();

    /// Null until the read indexes are known.
    private @Nullable ParentsFirstOrder order;

    /// The last cursor that was used.
    private @Nullable PartitionCursor cursor;

    /// The number of events that the limit still allows.
    private long left;

    private long sentNanos = System.nanoTime();

    /// The output buffer of the thread that runs the current step.
    private ProtoOutput out = new ProtoOutput(0);

    ReadCall(
            ServerCall<Q, EncodedMessage> call,
            ReadService reads,
            Function<Q, ReadPlan> planner,
            long deadlineNanos) {
        super(call, reads.executor(), reads.unreadResponses());
        this.reads = reads;
        this.planner = planner;
        this.deadlineNanos = deadlineNanos;
        this.pageBytes = reads.pageBytes();
        this.readIndexes = new CallReadIndexes(reads.readIndexes(), this::wake);
        // A second message, which the method does not allow, must be noticed.
        call.request(2);
    }

    @Override
    public void onMessage(Q received) {
        try {
            request = received;
            start(planner.apply(received));
        } catch (RefusedException e) {
            refusal = e.refusal();
        }
    }

    private void start(ReadPlan newPlan) {
        left = newPlan.limit();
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
    }

    @Override
    Step step() {
        Refusal refused = refusal;
        if (refused != null) {
            throw new RefusedException(refused);
        }
        if (!readIndexes.areKnown()) {
            return Step.WAIT;
        }
        ReadPlan reading = plan;
        if (reading == null) {
            throw new RefusedException(Refusal.missingRequest());
        }
        if (order == null) {
            if (planAgainAfterEnd(reading)) {
                return Step.MORE;
            }
            order =
                    new ParentsFirstOrder(
                            reading.partitions().stream().map(Partition::id).toList(), false);
            activateReady(reading, order);
        }
        while (!active.isEmpty() && left > 0) {
            ReadPlan.Part part = active.remove();
            if (readPage(reading, part)) {
                active.add(part);
                return Step.MORE;
            } else if (!part.following().isEmpty()) {
                active.add(part.rest());
            } else {
                onFinished(reading, order, part.partition());
            }
        }
        PartitionPosition searched =
                (cursor == null ? reading.parts().getFirst().cursor() : cursor).searchedPosition();
        if (searched != null) {
            send(ReadResponse.newBuilder().setPosition(searched));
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
                ReadPlan newPlan = planner.apply(Objects.requireNonNull(request));
                if (newPlan.partitions().equals(planned)) {
                    throw new RefusedException(ReadRefusals.awaitingChildren(partition.id()));
                }
                start(newPlan);
                return true;
            }
        }
        return false;
    }

    private void activateReady(ReadPlan reading, ParentsFirstOrder order) {
        Set<PartitionId> ready = Set.copyOf(order.takeReady(reads.lineage(), _ -> true));
        reading.parts().stream()
                .filter(part -> ready.contains(part.partition().id()))
                .forEach(active::add);
    }

    /// {@return whether anything was left to read}
    private boolean readPage(ReadPlan reading, ReadPlan.Part part) {
        PartitionCursor current = part.cursor();
        cursor = current;
        ReadIndex.UpTo end =
                current.partition() == part.partition()
                        ? readIndexes.of(part.partition())
                        : ReadIndex.UpTo.of(CallReadIndexes.readable(current.partition()));
        out = ThreadLocalOutput.take();
        boolean any =
                current.read(
                        end,
                        pageBytes,
                        (_, transaction, event) ->
                                accept(current, reading.filter(), transaction, event));
        if (out.length() > 0 || (any && System.nanoTime() - sentNanos > PROGRESS_NANOS)) {
            sentNanos = System.nanoTime();
            send(out.toMessage());
        }
        if (!any && !part.following().isEmpty()) {
            // A log that was just deleted for a rebuild seems empty, and the read must not go on
            // without it.
            CallReadIndexes.readable(current.partition());
        }
        return any;
    }

    private void onFinished(ReadPlan reading, ParentsFirstOrder order, Partition partition) {
        PartitionEnd end = readIndexes.of(partition).end();
        if (end != null
                && (reading.scope() == ReadPlan.Scope.SOME
                        || reading.scope() == ReadPlan.Scope.ALL)) {
            CallReadIndexes.readable(partition);
            send(ReadResponse.newBuilder().setEnded(PartitionEnds.toMessage(partition.id(), end)));
            order.onFinished(partition.id(), end);
            activateReady(reading, order);
        }
    }

    private void send(ReadResponse.Builder response) {
        send(EncodedMessage.of(response.build().toByteArray()));
    }

    private boolean accept(
            PartitionCursor cursor, EventFilter filter, Transaction transaction, Events event) {
        if (cursor.write(out, READ_RESPONSE_EVENTS, access, filter, transaction, event)) {
            left--;
        }
        if (out.length() >= pageBytes) {
            send(out.toMessage());
            out.clear();
        }
        return left > 0 && !isStepFull();
    }
}
