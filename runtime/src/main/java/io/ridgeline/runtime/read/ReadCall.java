package io.ridgeline.runtime.read;

import io.grpc.ServerCall;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.engine.EngineEvent.Transfer.Step;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A read of existing events. It ends at the last event that was confirmed when it began.
final class ReadCall<Q> extends StreamingCall<Q> {
    private static final int READ_RESPONSE_EVENTS = 1;

    /// A search without results shows at this interval that it is still running.
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Function<Q, ReadPlan> planner;
    private final CallAccess access = CallAccess.current();
    private final long deadlineNanos;
    private final int pageBytes;
    private volatile @Nullable ReadPlan plan;
    private volatile @Nullable Refusal refusal;
    private final CallReadIndexes readIndexes;

    /// The index of the part to read next.
    private int nextPart;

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
        this.planner = planner;
        this.deadlineNanos = deadlineNanos;
        this.pageBytes = reads.pageBytes();
        this.readIndexes = new CallReadIndexes(reads.readIndexes(), this::wake);
        // A second message, which the method does not allow, must be noticed.
        call.request(2);
    }

    @Override
    public void onMessage(Q request) {
        try {
            ReadPlan newPlan = planner.apply(request);
            left = newPlan.limit();
            requestReadIndexes(newPlan);
            plan = newPlan;
        } catch (RefusedException e) {
            refusal = e.refusal();
        }
    }

    private void requestReadIndexes(ReadPlan newPlan) {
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
        int parts = reading.parts().size();
        for (int tried = 0; tried < parts && left > 0; tried++) {
            int index = (nextPart + tried) % parts;
            ReadPlan.Part part = reading.parts().get(index);
            out = ThreadLocalOutput.take();
            boolean any =
                    part.cursor()
                            .read(
                                    readIndexes.of(part.partition()),
                                    pageBytes,
                                    (_, transaction, event) ->
                                            accept(
                                                    part.cursor(),
                                                    reading.filter(),
                                                    transaction,
                                                    event));
            if (out.length() > 0 || (any && System.nanoTime() - sentNanos > PROGRESS_NANOS)) {
                sentNanos = System.nanoTime();
                send(out.toMessage());
            }
            if (any) {
                nextPart = (index + 1) % parts;
                return Step.MORE;
            }
        }
        for (ReadPlan.Part part : reading.parts()) {
            PartitionPosition searched = part.cursor().searchedPosition();
            if (searched != null) {
                send(
                        EncodedMessage.of(
                                ReadResponse.newBuilder()
                                        .setPosition(searched)
                                        .build()
                                        .toByteArray()));
            }
        }
        return Step.DONE;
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
