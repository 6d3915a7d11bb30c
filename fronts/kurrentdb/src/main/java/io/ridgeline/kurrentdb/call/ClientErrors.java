package io.ridgeline.kurrentdb.call;

import com.google.protobuf.Any;
import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.kurrentdb.event.ExpectedRevision;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Errors in the form that KurrentDB clients turn into their own exceptions. Most look at the
/// trailer `exception`. The Python client looks for phrases in the message instead.
public final class ClientErrors {
    private static final Metadata.Key<String> OWN_CODE =
            Metadata.Key.of("ridgeline-error", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private ClientErrors() {}

    /// {@return the error for a refusal of the store} It keeps the status and Ridgeline's details.
    public static StatusRuntimeException of(Refusal refusal) {
        StatusRuntimeException plain = refusal.toException();
        Metadata trailers = Objects.requireNonNull(plain.getTrailers());
        if (refusal.code() == ErrorCode.STREAM_DELETED) {
            return streamDeleted(refusal.metadata().getOrDefault("stream", ""));
        } else if (refusal.code() == ErrorCode.PERMISSION_DENIED) {
            put(trailers, "exception", "access-denied");
        } else if (bytesMaxOf(refusal) > 0) {
            put(trailers, "exception", "maximum-append-size-exceeded");
            put(trailers, "maximum-append-size", Integer.toString(bytesMaxOf(refusal)));
        }
        return plain;
    }

    /// Removes the details of a refusal from the trailers of its status. The Python client ignores
    /// the status if there are details that it does not know.
    static void removeOwnDetails(Metadata trailers) {
        if (trailers.containsKey(OWN_CODE)) {
            trailers.discardAll(DETAILS);
        }
    }

    /// {@return an error that clients know by name}
    ///
    /// @param status with the message
    /// @param exception the name, such as `stream-deleted`
    /// @param details further trailers, such as `stream-name`
    public static StatusRuntimeException of(
            Status status, String exception, Map<String, String> details) {
        Metadata trailers = new Metadata();
        put(trailers, "exception", exception);
        details.forEach((key, value) -> put(trailers, key, value));
        return status.asRuntimeException(trailers);
    }

    /// {@return the error for a feature of KurrentDB that Ridgeline lacks}
    ///
    /// @param message names the alternative
    public static RefusedException unsupported(String message) {
        return RefusedException.of(ErrorCode.UNKNOWN_METHOD, message);
    }

    /// {@return the refusal of a deleted stream, as the store makes it}
    public static RefusedException deleted(StreamName stream) {
        return RefusedException.of(
                ErrorCode.STREAM_DELETED,
                "stream \"" + stream.name() + "\" is deleted",
                Map.of("stream", stream.name()));
    }

    private static StatusRuntimeException streamDeleted(String stream) {
        return of(
                Status.FAILED_PRECONDITION.withDescription(
                        "Event stream '" + stream + "' is deleted."),
                "stream-deleted",
                Map.of("stream-name", stream));
    }

    /// {@return the error for a delete whose stream is not as expected}
    ///
    /// @param current the revision of the stream; -1 if it does not exist
    public static StatusRuntimeException wrongExpectedVersion(
            StreamName stream, ExpectedRevision expected, long current) {
        Map<String, String> details = new HashMap<>();
        details.put("stream-name", stream.name());
        details.put("expected-version", Long.toString(expected.value()));
        if (current >= 0) {
            details.put("actual-version", Long.toString(current));
        }
        return of(
                Status.FAILED_PRECONDITION.withDescription(
                        describeWrongRevision(stream, expected, current)),
                "wrong-expected-version",
                details);
    }

    /// {@return the message for a stream that is not as expected} The Python client parses it.
    public static String describeWrongRevision(
            StreamName stream, ExpectedRevision expected, long current) {
        return "Refused with WrongExpectedVersion. Stream: %s, Expected version: %d, Actual version: %d"
                .formatted(stream.name(), expected.value(), current);
    }

    /// {@return the limit on the bytes of an append that a refusal is about; else 0}
    public static int bytesMaxOf(Refusal refusal) {
        Map<String, String> details = refusal.metadata();
        boolean isAboutSize =
                refusal.code() == ErrorCode.TOO_LARGE
                        && details.getOrDefault("limit", "")
                                .matches("ridgeline\\.limits\\.(event|transaction)-bytes");
        return isAboutSize
                ? Math.clamp(Long.parseLong(details.getOrDefault("max", "0")), 0, Integer.MAX_VALUE)
                : 0;
    }

    /// {@return a status with one detail, as batch appends and version 2 of the protocol send it}
    ///
    /// @param type the full name of the detail's message, which `Any.pack` would find by reflection
    public static com.google.rpc.Status withDetail(
            Status.Code code, String message, String type, MessageLite detail) {
        return com.google.rpc.Status.newBuilder()
                .setCode(code.value())
                .setMessage(message)
                .addDetails(
                        Any.newBuilder()
                                .setTypeUrl("type.googleapis.com/" + type)
                                .setValue(detail.toByteString()))
                .build();
    }

    /// Replaces the characters that HTTP/2 does not allow in a header.
    private static void put(Metadata trailers, String key, String value) {
        trailers.put(
                Metadata.Key.of(key, Metadata.ASCII_STRING_MARSHALLER),
                value.replaceAll("[^ -~]|^ | $", "?"));
    }
}
