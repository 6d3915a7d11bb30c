package io.ridgeline.runtime.refusal;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.ridgeline.api.v1.Error;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.StorageException;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// An error of the API. It either ends a call, or is the result of one append in an `AppendStream`
/// call.
///
/// @param code the kind of error
/// @param message what happened and what to do next, for people
/// @param metadata details for programs
public record Refusal(ErrorCode code, String message, SortedMap<String, String> metadata) {
    private static final String DOMAIN = "ridgeline";

    /// Has the code for clients that cannot easily parse the details of a status.
    private static final Metadata.Key<String> CODE =
            Metadata.Key.of("ridgeline-error", Metadata.ASCII_STRING_MARSHALLER);

    public Refusal {
        metadata = Collections.unmodifiableSortedMap(new TreeMap<>(metadata));
    }

    /// {@return an error with metadata}
    public static Refusal of(ErrorCode code, String message, Map<String, String> metadata) {
        return new Refusal(code, message, new TreeMap<>(metadata));
    }

    /// {@return an error without metadata}
    public static Refusal of(ErrorCode code, String message) {
        return of(code, message, Map.of());
    }

    /// {@return the error for a request that can never succeed}
    ///
    /// @param field the path of the invalid field in the request
    public static Refusal invalid(String field, String problem) {
        return of(ErrorCode.INVALID_REQUEST, field + ": " + problem, Map.of("field", field));
    }

    /// {@return the error for a call that ended before it sent a request}
    public static Refusal missingRequest() {
        return invalid("message", "the call has no request");
    }

    /// {@return the error for requests that arrive before the node has opened its partitions}
    public static Refusal starting() {
        return of(ErrorCode.NOT_READY, "the node is starting");
    }

    /// {@return the error for requests that arrive while the node shuts down}
    public static Refusal stopping() {
        return of(ErrorCode.NOT_READY, "the node is stopping");
    }

    /// {@return the error that sends a long call away from a node that is sick or behind}
    public static Refusal unfit(NodeId node, String evidence) {
        return of(
                ErrorCode.NOT_READY,
                "node %s is not well: %s; continue at another node".formatted(node, evidence));
    }

    /// {@return the error for a request that exceeds a limit}
    ///
    /// @param field the path of the field in the request
    /// @param limit the configuration key of the limit, or `fixed`
    /// @param unit the unit of both numbers, such as `bytes`
    public static Refusal tooLarge(
            String field, String limit, String unit, long found, long allowed) {
        return of(
                ErrorCode.TOO_LARGE,
                "%s: %d %s, the limit%s is %d"
                        .formatted(
                                field,
                                found,
                                unit,
                                limit.equals("fixed") ? "" : " " + limit,
                                allowed),
                Map.of(
                        "field",
                        field,
                        "limit",
                        limit,
                        unit,
                        Long.toString(found),
                        "max",
                        Long.toString(allowed)));
    }

    /// {@return the error for a request that exceeds a limit on queued work}
    public static Refusal overloaded(String limit, long retryAfterMillis) {
        return of(
                        ErrorCode.OVERLOADED,
                        "the node is overloaded (limit: "
                                + limit
                                + "); nothing was written, try again later")
                .with("limit", limit)
                .with("retry_after_millis", Math.max(1, retryAfterMillis));
    }

    /// {@return the error for a read that the storage could not serve}
    public static Refusal storageFailed(StorageException failure) {
        return of(
                failure.kind() == StorageException.Kind.DAMAGED
                        ? ErrorCode.DAMAGED
                        : ErrorCode.NOT_READY,
                String.valueOf(failure.getMessage()));
    }

    /// {@return this error with a further detail}
    public Refusal with(String key, Object value) {
        return with(Map.of(key, value.toString()));
    }

    /// {@return this error with further details}
    public Refusal with(Map<String, String> details) {
        SortedMap<String, String> all = new TreeMap<>(metadata);
        all.putAll(details);
        return new Refusal(code, message, all);
    }

    /// {@return this error with the partition that it is about}
    public Refusal in(PartitionId partition) {
        return with("partition", partition);
    }

    /// {@return the error as a part of a response}
    public Error toError() {
        return Error.newBuilder()
                .setCode(code)
                .setMessage(message)
                .putAllMetadata(metadata)
                .build();
    }

    /// {@return the error as a gRPC status with details}
    public StatusRuntimeException toException() {
        Metadata trailers = new Metadata();
        trailers.put(CODE, code.name());
        return StatusProto.toStatusRuntimeException(
                com.google.rpc.Status.newBuilder()
                        .setCode(statusCode(code).value())
                        .setMessage(message)
                        .addDetails(
                                Any.pack(
                                        ErrorInfo.newBuilder()
                                                .setDomain(DOMAIN)
                                                .setReason(code.name())
                                                .putAllMetadata(metadata)
                                                .build()))
                        .build(),
                trailers);
    }

    /// Ends a call with this error.
    ///
    /// @param close closes the call with a status and trailers
    public void end(BiConsumer<Status, Metadata> close) {
        StatusRuntimeException failure = toException();
        Metadata trailers = failure.getTrailers();
        close.accept(failure.getStatus(), trailers == null ? new Metadata() : trailers);
    }

    /// {@return its gRPC status}
    public Status.Code statusCode() {
        return statusCode(code);
    }

    /// {@return the gRPC status of an error code}
    static Status.Code statusCode(ErrorCode code) {
        return switch (code) {
            case VERSION_CONFLICT,
                    QUERY_CONFLICT,
                    CONDITION_TOO_WIDE,
                    UPGRADE_REQUIRED,
                    WRONG_CLUSTER,
                    COMMAND_REFUSED,
                    GROUP_BLOCKED,
                    STREAM_DELETED,
                    SCHEMA_INCOMPATIBLE,
                    WOULD_LOSE_REDUNDANCY ->
                    Status.Code.FAILED_PRECONDITION;
            case EVENT_ID_CONFLICT -> Status.Code.ALREADY_EXISTS;
            case INVALID_REQUEST, TOO_LARGE, SCHEMA_MISMATCH -> Status.Code.INVALID_ARGUMENT;
            case NOT_FOUND -> Status.Code.NOT_FOUND;
            case ASSIGNMENT_LOST -> Status.Code.ABORTED;
            case NOT_COORDINATOR,
                    LOCKED,
                    NOT_REPLICA,
                    QUORUM_UNAVAILABLE,
                    INDETERMINATE,
                    NOT_READY,
                    CIRCUIT_OPEN ->
                    Status.Code.UNAVAILABLE;
            case OVERLOADED, STORAGE_FULL -> Status.Code.RESOURCE_EXHAUSTED;
            case TIMEOUT -> Status.Code.DEADLINE_EXCEEDED;
            case DAMAGED -> Status.Code.DATA_LOSS;
            case HISTORY_MISMATCH, POSITION_INVALID -> Status.Code.OUT_OF_RANGE;
            case UNKNOWN_METHOD -> Status.Code.UNIMPLEMENTED;
            case UNAUTHENTICATED -> Status.Code.UNAUTHENTICATED;
            case PERMISSION_DENIED -> Status.Code.PERMISSION_DENIED;
            case INTERNAL, ERROR_CODE_UNSPECIFIED, UNRECOGNIZED -> Status.Code.INTERNAL;
        };
    }

    /// {@return the error that a part of a response describes}
    public static Refusal from(Error error) {
        return of(error.getCode(), error.getMessage(), error.getMetadataMap());
    }
}
