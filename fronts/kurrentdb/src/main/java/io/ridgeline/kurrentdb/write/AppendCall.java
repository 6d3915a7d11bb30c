package io.ridgeline.kurrentdb.write;

import io.grpc.Deadline;
import io.kurrent.dbclient.proto.shared.Shared;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.AppendReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.AppendResp;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.event.Events;
import io.ridgeline.kurrentdb.event.ExpectedRevision;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.ArrayList;
import java.util.List;

/// Serves `Append`: a message with the options, and then one for each event.
public final class AppendCall {
    private static final Shared.Empty EMPTY = Shared.Empty.getDefaultInstance();

    private AppendCall() {}

    /// Appends the events once the client has sent all of them.
    public static void serve(FrontCall call) {
        Deadline complete = call.requestDeadline();
        AppendReq first = call.request(AppendReq.parser());
        if (!first.hasOptions()) {
            throw RefusedException.invalid("options", "must come before the events");
        }
        AppendReq.Options options = first.getOptions();
        StreamName stream = StreamName.of(options.getStreamIdentifier());
        ExpectedRevision expected =
                ExpectedRevision.ofField(
                        options.getExpectedStreamRevisionCase().getNumber(), options.getRevision());
        try (EventBudget budget = new EventBudget(call.requestMemory(), call.config().limits())) {
            List<NewEvent> events = new ArrayList<>();
            for (AppendReq next = call.receiveRest(AppendReq.parser(), complete);
                    next != null;
                    next = call.receiveRest(AppendReq.parser(), complete)) {
                events.add(budget.add(eventOf(stream, next)));
            }
            call.send(
                    switch (new Writer(call.store(), call.deadline())
                            .append(new Write(stream, expected, events))) {
                        case WriteResult.Written written -> success(written);
                        case WriteResult.Conflict conflict ->
                                wrongRevision(expected, conflict.current());
                    });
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
