package io.ridgeline.kurrentdb.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.kurrentdb.event.ExpectedRevision;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.refusal.Refusal;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientErrorsTest {
    @Test
    void aDeletedStreamHasTheTrailerAndThePhraseThatClientsLookFor() {
        StatusRuntimeException error =
                ClientErrors.of(ClientErrors.deleted(new StreamName("bär ")).refusal());

        assertThat(error.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(error.getStatus().getDescription()).isEqualTo("Event stream 'bär ' is deleted.");
        assertThat(trailers(error))
                .isEqualTo(Map.of("exception", "stream-deleted", "stream-name", "b?r?"));
    }

    @Test
    void aDenialKeepsItsCode() {
        assertThat(trailers(ClientErrors.of(Refusal.of(ErrorCode.PERMISSION_DENIED, "no"))))
                .isEqualTo(
                        Map.of(
                                "exception",
                                "access-denied",
                                "ridgeline-error",
                                "PERMISSION_DENIED"));
    }

    @ParameterizedTest
    @CsvSource({"event-bytes,10", "transaction-bytes,10", "name-bytes,", "transaction-events,"})
    void onlyLimitsOnContentAreTheMaximumAppendSize(String limit, String size) {
        Refusal refusal = Refusal.tooLarge("events", "ridgeline.limits." + limit, "bytes", 11, 10);

        assertThat(trailers(ClientErrors.of(refusal)).get("maximum-append-size")).isEqualTo(size);
    }

    @Test
    void aMissingStreamHasNoActualVersion() {
        StreamName stream = new StreamName("a");

        assertThat(trailers(ClientErrors.wrongExpectedVersion(stream, new ExpectedRevision(3), -1)))
                .isEqualTo(
                        Map.of(
                                "exception",
                                "wrong-expected-version",
                                "stream-name",
                                "a",
                                "expected-version",
                                "3"));
        assertThat(
                        trailers(
                                ClientErrors.wrongExpectedVersion(
                                        stream, ExpectedRevision.NO_STREAM, 0)))
                .containsEntry("actual-version", "0");
    }

    /// {@return the trailers that are text}
    private static Map<String, String> trailers(StatusRuntimeException error) {
        Metadata trailers = Objects.requireNonNull(error.getTrailers());
        Map<String, String> texts = new TreeMap<>();
        for (String key : trailers.keys()) {
            if (!key.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                texts.put(
                        key,
                        Objects.requireNonNull(
                                trailers.get(
                                        Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER))));
            }
        }
        return texts;
    }
}
