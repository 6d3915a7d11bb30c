package io.ridgeline.kurrentdb.write;

import com.google.protobuf.Timestamp;
import io.grpc.Deadline;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.BatchAppendReq;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.event.Events;
import io.ridgeline.kurrentdb.event.ExpectedRevision;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.refusal.RefusedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One append of a `BatchAppend` call, which may arrive in several messages. If one of them is
/// refused, it drops the rest, since clients expect exactly one response.
final class BatchedAppend implements AutoCloseable {
    /// Keeps the far deadlines that stand for "none" from overflowing.
    private static final long DEADLINE_SECONDS_MAX = TimeUnit.DAYS.toSeconds(365);

    private final BatchResponses responses;
    private final EventBudget budget;
    private final Deadline completeBy;
    private final @Nullable Deadline deadline;
    private @Nullable Write write;
    private @Nullable RefusedException refusal;

    /// @param first the message with the options; pass it to [#add], too
    BatchedAppend(FrontCall call, BatchAppendReq first) {
        BatchAppendReq.Options options = first.getOptions();
        responses = new BatchResponses(first.getCorrelationId(), options);
        budget = new EventBudget(call.requestMemory(), call.config().limits());
        completeBy = call.requestDeadline();
        deadline = deadlineOf(options);
        try {
            write =
                    new Write(
                            StreamName.of(options.getStreamIdentifier()),
                            ExpectedRevision.ofField(
                                    options.getExpectedStreamPositionCase().getNumber(),
                                    options.getStreamPosition()),
                            new ArrayList<>());
        } catch (RefusedException e) {
            refusal = e;
        }
    }

    private static @Nullable Deadline deadlineOf(BatchAppendReq.Options options) {
        if (options.hasDeadline()) {
            return after(options.getDeadline().getSeconds(), options.getDeadline().getNanos());
        } else if (options.hasDeadline21100()) {
            Instant now = Instant.now();
            Timestamp time = options.getDeadline21100();
            return after(
                    time.getSeconds() - now.getEpochSecond(),
                    (long) time.getNanos() - now.getNano());
        }
        return null;
    }

    private static Deadline after(long seconds, long nanos) {
        return Deadline.after(
                TimeUnit.SECONDS.toNanos(
                                Math.clamp(seconds, -DEADLINE_SECONDS_MAX, DEADLINE_SECONDS_MAX))
                        + nanos,
                TimeUnit.NANOSECONDS);
    }

    /// Takes the events of a message.
    void add(BatchAppendReq request) {
        if (write == null) {
            return;
        }
        try {
            for (BatchAppendReq.ProposedMessage message : request.getProposedMessagesList()) {
                write.events()
                        .add(
                                budget.add(
                                        Events.proposed(
                                                        write.stream(),
                                                        message.getId(),
                                                        message.getMetadataMap())
                                                .setData(message.getData())
                                                .setMetadata(message.getCustomMetadata())));
            }
        } catch (RefusedException e) {
            refusal = e;
            write = null;
            budget.close();
        }
    }

    /// {@return the complete append}
    ///
    /// @throws RefusedException if it is invalid, or late
    Write toWrite() {
        if (deadline != null && deadline.isExpired()) {
            throw RefusedException.of(
                    ErrorCode.TIMEOUT,
                    "the deadline of the append had passed when it arrived; nothing was written. Allow more time, and check the clocks");
        } else if (write == null) {
            throw Objects.requireNonNull(refusal);
        }
        return write;
    }

    BatchResponses responses() {
        return responses;
    }

    /// {@return the time by which its last message must arrive}
    Deadline completeBy() {
        return completeBy;
    }

    /// {@return the client's deadline for the response; null for none}
    @Nullable Deadline deadline() {
        return deadline;
    }

    /// {@return the memory that it takes}
    long bytes() {
        return budget.takenBytes();
    }

    @Override
    public void close() {
        budget.close();
    }
}
