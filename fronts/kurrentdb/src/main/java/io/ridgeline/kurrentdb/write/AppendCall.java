package io.ridgeline.kurrentdb.write;

import io.kurrent.dbclient.proto.shared.Shared;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.AppendReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.AppendResp;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.call.RequestHandler;
import io.ridgeline.kurrentdb.event.Events;
import io.ridgeline.kurrentdb.event.ExpectedRevision;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves `Append`: a message with the options, and then one for each event.
public final class AppendCall implements RequestHandler {
    private static final Shared.Empty EMPTY = Shared.Empty.getDefaultInstance();

    private final FrontCall call;
    private final EventBudget budget;

    /// Null before the first message.
    private @Nullable Write write;

    private boolean isSubmitted;

    /// The refusal of a request that is still arriving.
    private @Nullable RefusedException refusal;

    /// Creates the handler of a call.
    public AppendCall(FrontCall call) {
        this.call = call;
        budget = new EventBudget(call.requestMemory(), call.config().limits());
    }

    @Override
    public void onMessage(byte[] message) {
        try {
            if (refusal == null) {
                add(message);
            }
        } catch (RefusedException e) {
            // The Go client shows only "EOF" if the call ends while it is still sending.
            refusal = e;
            write = null;
            budget.close();
        }
        call.requestNext();
    }

    @Override
    public void onRefused(RefusedException later) {
        throw refusal == null ? later : refusal;
    }

    private void add(byte[] message) {
        AppendReq request = Require.parsed(AppendReq.parser(), message);
        if (write != null) {
            write.events().add(budget.add(eventOf(write.stream(), request)));
        } else if (request.hasOptions()) {
            AppendReq.Options options = request.getOptions();
            write =
                    new Write(
                            StreamName.of(options.getStreamIdentifier()),
                            ExpectedRevision.ofField(
                                    options.getExpectedStreamRevisionCase().getNumber(),
                                    options.getRevision()),
                            new ArrayList<>());
        } else {
            throw RefusedException.invalid("options", "must come before the events");
        }
    }

    @Override
    public void onLastMessage() {
        if (write == null) {
            throw new RefusedException(Refusal.missingRequest());
        }
        new Writer(call.store(), call.deadline()).begin(List.of(write), this::answer);
        isSubmitted = true;
    }

    private void answer(Supplier<WriteResult> result) {
        try (budget) {
            call.send(
                    switch (result.get()) {
                        case WriteResult.Written written -> success(written);
                        case WriteResult.Conflict conflict ->
                                wrongRevision(conflict.write().expected(), conflict.current());
                    });
        }
        call.finish();
    }

    @Override
    public void onEnded() {
        if (!isSubmitted) {
            budget.close();
        }
    }

    private static NewEvent.Builder eventOf(StreamName stream, AppendReq request) {
        if (!request.hasProposedMessage()) {
            throw RefusedException.invalid(
                    "proposed_message", "is missing; only events follow the options");
        }
        AppendReq.ProposedMessage message = request.getProposedMessage();
        return Events.proposed(stream, message.getId(), message.getMetadataMap())
                .setData(message.getData())
                .setMetadata(message.getCustomMetadata());
    }

    private static AppendResp success(WriteResult.Written written) {
        AppendResp.Success.Builder success =
                AppendResp.Success.newBuilder().setNoStream(EMPTY).setNoPosition(EMPTY);
        if (written.revision() >= 0) {
            success.setCurrentRevision(written.revision());
        }
        if (written.position() > 0) {
            success.setPosition(
                    AppendResp.Position.newBuilder()
                            .setCommitPosition(written.position())
                            .setPreparePosition(written.position()));
        }
        return AppendResp.newBuilder().setSuccess(success).build();
    }

    private static AppendResp wrongRevision(ExpectedRevision expected, long current) {
        AppendResp.WrongExpectedVersion.Builder wrong =
                AppendResp.WrongExpectedVersion.newBuilder();
        if (current >= 0) {
            wrong.setCurrentRevision(current);
        } else {
            wrong.setCurrentNoStream(EMPTY);
        }
        if (expected.isExact()) {
            wrong.setExpectedRevision(expected.value());
        } else if (expected.equals(ExpectedRevision.NO_STREAM)) {
            wrong.setExpectedNoStream(EMPTY);
        } else {
            wrong.setExpectedStreamExists(EMPTY);
        }
        return AppendResp.newBuilder().setWrongExpectedVersion(wrong).build();
    }
}
