package io.ridgeline.kurrentdb.call;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The node's own API for one call of a client. Its methods block, and throw [RefusedException].
///
/// @param call the call on whose behalf the node is asked
/// @param channel has the rights of that call
public record LocalStore(FrontCall call, Channel channel) {
    /// {@return the response to one attempt}
    public <Q, R> R unary(MethodDescriptor<Q, R> method, Q request, Deadline deadline) {
        try {
            return ClientCalls.blockingUnaryCall(
                    channel, method, CallOptions.DEFAULT.withDeadline(deadline), request);
        } catch (StatusRuntimeException e) {
            throw new RefusedException(Refusal.from(e));
        }
    }

    /// {@return the response to a request that is safe to repeat} Rides out a takeover.
    ///
    /// @param clientDeadline null for none
    public <Q, R> R retried(
            MethodDescriptor<Q, R> method, Q request, @Nullable Deadline clientDeadline) {
        Retries retries = new Retries(call, clientDeadline);
        return retries.run(() -> unary(method, request, retries.deadline()));
    }

    /// {@return the versions of a stream, with every write that was acknowledged before}
    ///
    /// @param clientDeadline null for none
    /// @throws RefusedException also if the stream has a tombstone
    public GetBoundsResponse bounds(StreamName stream, @Nullable Deadline clientDeadline) {
        GetBoundsResponse bounds =
                retried(
                        EventStoreGrpc.getGetBoundsMethod(),
                        GetBoundsRequest.newBuilder()
                                .setPartitionKey(stream.partitionKey())
                                .setStream(stream.name())
                                .build(),
                        clientDeadline);
        if (bounds.getDeleted()) {
            throw ClientErrors.deleted(stream);
        }
        return bounds;
    }

    /// Passes the responses of a read or subscription on, each once the client has read the one
    /// before. Rides out a takeover.
    ///
    /// @param request asks for the events after those that were passed on; null if there are none
    public <Q, R> void relay(
            MethodDescriptor<Q, R> method, Supplier<@Nullable Q> request, Consumer<R> relay) {
        Retries retries = new Retries(call, call.deadline());
        for (Q next = request.get(); next != null; next = request.get()) {
            Responses<R> responses = new Responses<>(call, channel, method, next);
            try (responses) {
                while (responses.passNext(relay)) {
                    call.awaitReady();
                }
                return;
            } catch (RefusedException e) {
                // The first response may be empty, and precede the same failure again.
                if (responses.count() > 1) {
                    retries = new Retries(call, call.deadline());
                }
                retries.pauseOrThrow(e);
            }
        }
    }
}
