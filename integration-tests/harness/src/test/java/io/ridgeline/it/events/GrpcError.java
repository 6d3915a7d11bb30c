package io.ridgeline.it.events;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Map;
import org.assertj.core.api.Assertions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;

/// The error of a failed call: the gRPC status and Ridgeline's machine-readable details.
///
/// @param status the gRPC status code
/// @param code the name of an `ErrorCode`; empty if the error does not come from a node
/// @param metadata the details
/// @param message the readable message
public record GrpcError(
        Status.Code status, String code, Map<String, String> metadata, String message) {

    /// {@return the error in an exception}
    public static GrpcError of(Throwable failure) {
        Status.Code status = Status.fromThrowable(failure).getCode();
        com.google.rpc.@Nullable Status details = StatusProto.fromThrowable(failure);
        String message = String.valueOf(failure.getMessage());
        if (details != null) {
            for (Any detail : details.getDetailsList()) {
                if (detail.is(ErrorInfo.class)) {
                    ErrorInfo info = unpack(detail);
                    Assertions.assertThat(info.getDomain()).isEqualTo("ridgeline");
                    return new GrpcError(status, info.getReason(), info.getMetadataMap(), message);
                }
            }
        }
        return new GrpcError(status, "", Map.of(), message);
    }

    /// {@return the error of a call that must fail}
    public static GrpcError by(ThrowingCallable call) {
        return of(Assertions.catchThrowableOfType(StatusRuntimeException.class, call));
    }

    private static ErrorInfo unpack(Any detail) {
        try {
            return detail.unpack(ErrorInfo.class);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
