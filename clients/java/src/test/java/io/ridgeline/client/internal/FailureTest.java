package io.ridgeline.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailureTest {

    /// gRPC reports this status if the connection closes while it writes the request.
    @Test
    void aConnectionThatClosesDuringARequestIsATransientFailure() {
        Status status =
                Status.UNKNOWN
                        .withDescription("channel closed")
                        .withCause(new ClosedChannelException());

        Failure failure = Failure.of(status, null, true);

        assertThat(failure.code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(failure.isTransient()).isTrue();
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    /// Two appends failed for good with this status while a node was stopped for an upgrade.
    @Test
    void aCallThatOutlivesTheExecutorOfAStoppingNodeIsATransientFailure() {
        // What Vert.x throws, in the words of Quarkus.
        Throwable thrown = catchThrowable(() -> new ArrayList<>().get(0));
        Status status =
                Status.UNKNOWN.withDescription(
                        thrown.getClass().getName() + " - " + thrown.getMessage());

        Failure failure = Failure.of(status, new Metadata(), true);

        assertThat(failure.code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(failure.isTransient()).isTrue();
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    /// For example, the port for health checks.
    @Test
    void anAnswerOfAnotherServiceIsReportedAsSuch() {
        for (Status status :
                List.of(
                        Status.UNIMPLEMENTED.withDescription("HTTP status code 404 headers: …"),
                        Status.UNIMPLEMENTED.withDescription("Method not found"),
                        Status.UNKNOWN.withDescription("HTTP status code 200 headers: …"))) {
            assertThat(Failure.of(status, null, true).message())
                    .contains("not that for clients of a Ridgeline node")
                    .doesNotContain("headers", "Method");
        }
        assertThat(
                        Failure.of(
                                        Status.DEADLINE_EXCEEDED.withDescription("CallOptions"),
                                        null,
                                        true)
                                .message())
                .isEqualTo("no answer in time");
    }

    @Test
    void everyErrorCodeOfTheApiIsKnown() {
        List<String> codes =
                Stream.of(io.ridgeline.api.v1.ErrorCode.values())
                        .filter(code ->
                                code != io.ridgeline.api.v1.ErrorCode.ERROR_CODE_UNSPECIFIED)
                        .map(Enum::name)
                        .toList();

        assertThat(Stream.of(ErrorCode.values()).map(Enum::name)).containsAll(codes);
    }

    @Test
    void theStatusTellsTheKindOfAnErrorWhoseCodeIsNotKnown() {
        assertThat(laterError(Status.INVALID_ARGUMENT).code()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(laterError(Status.INVALID_ARGUMENT).outcome())
                .isEqualTo(Outcome.NOTHING_HAPPENED);
        assertThat(laterError(Status.UNAVAILABLE).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    private static Failure laterError(Status status) {
        ErrorInfo info =
                ErrorInfo.newBuilder()
                        .setDomain("ridgeline")
                        .setReason("OF_A_LATER_RELEASE")
                        .build();
        StatusRuntimeException thrown =
                StatusProto.toStatusRuntimeException(
                        com.google.rpc.Status.newBuilder()
                                .setCode(status.getCode().value())
                                .addDetails(Any.pack(info))
                                .build());
        return Failure.of(thrown.getStatus(), thrown.getTrailers(), true);
    }

    @Test
    void anUnknownErrorOfTheServerIsNotALostConnection() {
        assertThat(Failure.of(Status.UNKNOWN.withDescription("?"), null, true).code())
                .isEqualTo(ErrorCode.UNRECOGNIZED);
    }
}
