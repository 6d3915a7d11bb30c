package io.ridgeline.client.internal;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.ridgeline.api.forms.ErrorKinds;
import io.ridgeline.api.v1.Error;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.io.IOException;
import java.io.Serializable;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A failed call as a value. It becomes an exception only where one is thrown.
///
/// @param code the reason
/// @param outcome whether any attempt so far may have taken effect
/// @param message for people
/// @param details for programs, by the names that the API documents
public record Failure(ErrorCode code, Outcome outcome, String message, Map<String, String> details)
        implements Serializable {
    private static final String DOMAIN = "ridgeline";

    /// Replaces the text of gRPC, which describes its own internals.
    private static final String SILENCE = "no answer in time";

    private static final String NOT_OURS =
            "the server does not know this call: it is an older release, or the address is not that"
                    + " for clients of a Ridgeline node (port 8080 unless configured)";

    /// The beginning of gRPC's text about an answer that is not from a gRPC server.
    private static final String HTTP_ANSWER = "HTTP status code";

    /// The text with which a stopping node can end an open call. Vert.x removes the event loop from
    /// its list before it closes the gRPC server, and its executor still reads that list.
    private static final String STOPPED_EXECUTOR =
            "java.lang.IndexOutOfBoundsException - Index 0 out of bounds for length 0";

    /// Copies the details.
    public Failure {
        details = Map.copyOf(details);
    }

    public static Failure of(ErrorCode code, Outcome outcome, String message) {
        return new Failure(code, outcome, message, Map.of());
    }

    public static Failure of(Error error) {
        ErrorCode code = codeNamed(error.getCode().name());
        return of(code, false, error.getMessage(), error.getMetadataMap());
    }

    /// Returns the failure of a call.
    ///
    /// @param sent whether the server may have seen the request
    public static Failure of(Status status, @Nullable Metadata trailers, boolean sent) {
        @Nullable ErrorInfo info = errorInfo(status, trailers);
        String message =
                status.getDescription() == null ? status.getCode().name() : status.getDescription();
        if (info != null) {
            ErrorCode named = codeNamed(info.getReason());
            // The status tells the kind of an error whose code only later releases know.
            ErrorCode code = named == ErrorCode.UNRECOGNIZED ? statusCode(status) : named;
            return of(code, sent, message, info.getMetadataMap());
        }
        if (status.getCode() == Status.Code.UNKNOWN && message.equals(STOPPED_EXECUTOR)) {
            return of(ErrorCode.UNAVAILABLE, sent, "the node has stopped", Map.of());
        }
        @Nullable Throwable cause = status.getCause();
        if (cause != null && cause.getMessage() != null) {
            // gRPC's own text, "io exception", does not help.
            message = cause.getMessage();
        }
        message = aboutTls(message, cause);
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            message = SILENCE;
        } else if (status.getCode() == Status.Code.UNIMPLEMENTED
                || (status.getCode() != Status.Code.UNAVAILABLE
                        && message.startsWith(HTTP_ANSWER))) {
            message = NOT_OURS;
        }
        return of(statusCode(status), sent, message, Map.of());
    }

    /// Explains failures of connections on which only one side uses TLS, or that cannot be trusted.
    private static String aboutTls(String message, @Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException) {
                return "the server's certificate has expired (%s); renew it"
                        .formatted(cause.getMessage());
            } else if (cause instanceof CertificateNotYetValidException) {
                return "the server's certificate is not valid yet (%s); check the clocks"
                        .formatted(cause.getMessage());
            }
        }
        if (message.startsWith("not an SSL/TLS record")) {
            return "the server does not use TLS";
        } else if (message.contains("PKIX path")) {
            return "the server's certificate is not from an authority that this client trusts (command line: RIDGELINE_CA)";
        } else if (message.startsWith("Network closed") || message.contains("reset by peer")) {
            return "the server closed the connection; it may have stopped, or, if it uses TLS, this client must do so, too (command line: RIDGELINE_CA or --tls)";
        }
        return message;
    }

    private static Failure of(
            ErrorCode code, boolean sent, String message, Map<String, String> details) {
        Outcome outcome =
                code == ErrorCode.UNAVAILABLE && sent ? Outcome.UNKNOWN : outcomeOfAttempt(code);
        return new Failure(code, outcome, message, details);
    }

    private static ErrorCode statusCode(Status status) {
        return switch (status.getCode()) {
            // gRPC reports INTERNAL and CANCELLED for streams that were reset. OK is the
            // end of a call that should have continued.
            case OK, UNAVAILABLE, CANCELLED, INTERNAL, ABORTED -> ErrorCode.UNAVAILABLE;
            // A request that gRPC wrote to a connection that was closing.
            case UNKNOWN ->
                    status.getCause() instanceof IOException
                            ? ErrorCode.UNAVAILABLE
                            : ErrorCode.UNRECOGNIZED;
            case DEADLINE_EXCEEDED -> ErrorCode.TIMEOUT;
            case INVALID_ARGUMENT, OUT_OF_RANGE -> ErrorCode.INVALID_REQUEST;
            case NOT_FOUND -> ErrorCode.NOT_FOUND;
            // Without details from Ridgeline, this is the server's limit on the size of a
            // message.
            case RESOURCE_EXHAUSTED -> ErrorCode.TOO_LARGE;
            case DATA_LOSS -> ErrorCode.DAMAGED;
            default -> ErrorCode.UNRECOGNIZED;
        };
    }

    private static @Nullable ErrorInfo errorInfo(Status status, @Nullable Metadata trailers) {
        if (trailers == null) {
            return null;
        }
        com.google.rpc.@Nullable Status rich = StatusProto.fromStatusAndTrailers(status, trailers);
        if (rich == null) {
            return null;
        }
        for (Any detail : rich.getDetailsList()) {
            if (detail.is(ErrorInfo.class)) {
                try {
                    ErrorInfo info = detail.unpack(ErrorInfo.class);
                    if (info.getDomain().equals(DOMAIN)) {
                        return info;
                    }
                } catch (InvalidProtocolBufferException e) {
                    return null;
                }
            }
        }
        return null;
    }

    private static ErrorCode codeNamed(String name) {
        for (ErrorCode code : ErrorCode.values()) {
            if (code.name().equals(name)) {
                return code;
            }
        }
        return ErrorCode.UNRECOGNIZED;
    }

    /// {@return whether there was no answer, rather than an answer that reports a timeout}
    boolean isSilence() {
        return code == ErrorCode.TIMEOUT && message.equals(SILENCE);
    }

    Failure with(Outcome other) {
        return outcome == other ? this : new Failure(code, other, message, details);
    }

    Failure with(String otherMessage) {
        return new Failure(code, outcome, otherMessage, details);
    }

    /// {@return the delay before a retry that the server asks for, in milliseconds; 0 without one}
    long retryAfterMillis() {
        return parse(details.getOrDefault("retry_after_millis", ""), 0);
    }

    /// {@return the partition that failed; null if the server did not name it}
    @Nullable Integer partition() {
        try {
            return Integer.parseUnsignedInt(details.getOrDefault("partition", ""));
        } catch (NumberFormatException e) {
            return null;
        }
    }

    public long number(String detail, long otherwise) {
        return parse(details.getOrDefault(detail, ""), otherwise);
    }

    private static long parse(String text, long otherwise) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }

    /// {@return whether the caller lacks a login or a right}
    boolean isDenied() {
        return code == ErrorCode.UNAUTHENTICATED || code == ErrorCode.PERMISSION_DENIED;
    }

    /// {@return whether the server refused a call before it read any request}
    boolean isOfWholeCall() {
        return isDenied() || code == ErrorCode.WRONG_CLUSTER;
    }

    /// {@return whether the same request may succeed later, here or at another node}
    boolean isTransient() {
        // The client gets past these two by joining again, or by choosing another node.
        return ErrorKinds.isTemporary(code.name())
                || code == ErrorCode.ASSIGNMENT_LOST
                || code == ErrorCode.WRONG_CLUSTER;
    }

    /// {@return whether the attempt that a server answered with this code may have taken effect}
    private static Outcome outcomeOfAttempt(ErrorCode code) {
        return ErrorKinds.hasUnknownOutcome(code.name())
                ? Outcome.UNKNOWN
                : Outcome.NOTHING_HAPPENED;
    }
}
