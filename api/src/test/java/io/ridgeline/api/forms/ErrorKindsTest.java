package io.ridgeline.api.forms;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.ErrorCode;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The kinds name their codes as text, so these tests tie them to the API.
class ErrorKindsTest {
    @Test
    void theTemporaryErrorsPassWithoutAnOperator() {
        assertThat(
                        Stream.of(ErrorCode.values())
                                .filter(code -> ErrorKinds.isTemporary(code.name())))
                .containsExactlyInAnyOrder(
                        ErrorCode.NOT_COORDINATOR,
                        ErrorCode.NOT_REPLICA,
                        ErrorCode.NOT_READY,
                        ErrorCode.QUORUM_UNAVAILABLE,
                        ErrorCode.CIRCUIT_OPEN,
                        ErrorCode.LOCKED,
                        ErrorCode.OVERLOADED,
                        ErrorCode.TIMEOUT,
                        ErrorCode.INDETERMINATE);
    }

    @Test
    void aBugOrAnUnknownCodeLeavesTheOutcomeOpen() {
        assertThat(
                        Stream.of(ErrorCode.values())
                                .filter(code -> ErrorKinds.hasUnknownOutcome(code.name())))
                .containsExactlyInAnyOrder(
                        ErrorCode.TIMEOUT,
                        ErrorCode.INDETERMINATE,
                        ErrorCode.INTERNAL,
                        ErrorCode.UNRECOGNIZED);
    }
}
