package io.ridgeline.http.group;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.context.PeerRequests;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.transport.Lane;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/// Passes the requests of members to the nodes at which they have joined. Thread-safe.
///
/// An answer is a u8 for its kind, and then a `Batch`, an `Error` or nothing.
final class MemberRelay {
    private static final int NOTHING = 0;
    private static final int BATCH = 1;
    private static final int ERROR = 2;
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    private final PeerRequests<Future<Optional<ConsumeResponse.Batch>>> requests;

    /// @param local serves the requests that other nodes pass on
    MemberRelay(
            NodeContext node,
            Function<MemberRequest, Future<Optional<ConsumeResponse.Batch>>> local) {
        requests =
                new PeerRequests<>(
                        node,
                        PeerMessageType.HTTP_MEMBER,
                        Lane.BULK,
                        (in, reply) ->
                                local.apply(MemberRequest.decode(in))
                                        .onComplete(result ->
                                                reply.accept(out -> {
                                                    encode(result, out);
                                                    return true;
                                                })),
                        (_, in) -> decode(in));
    }

    /// {@return the answer of another node} If that does not answer, the client must join again.
    Future<Optional<ConsumeResponse.Batch>> send(NodeId node, MemberRequest request) {
        Duration timeout =
                ANSWER_TIMEOUT.plusMillis(
                        request.kind() == MemberRequest.Kind.FETCH ? request.number() : 0);
        return Future.fromCompletionStage(requests.ask(node, timeout, request::encode))
                .compose(answer -> answer, _ -> Future.failedFuture(Members.lost(request.group())));
    }

    private static void encode(
            AsyncResult<Optional<ConsumeResponse.Batch>> result, ByteWriter out) {
        if (result.failed()) {
            out.u8(ERROR);
            out.raw(
                    Problem.of(result.cause())
                            .refusal()
                            .toError()
                            .toByteString()
                            .asReadOnlyByteBuffer());
        } else {
            out.u8(result.result().isPresent() ? BATCH : NOTHING);
            result.result()
                    .ifPresent(batch -> out.raw(batch.toByteString().asReadOnlyByteBuffer()));
        }
    }

    private static Future<Optional<ConsumeResponse.Batch>> decode(ByteReader in) {
        try {
            return switch (in.u8()) {
                case BATCH ->
                        Future.succeededFuture(
                                Optional.of(ConsumeResponse.Batch.parseFrom(in.rest())));
                case ERROR ->
                        Future.failedFuture(
                                new Problem(
                                        Refusal.from(
                                                io.ridgeline.api.v1.Error.parseFrom(in.rest()))));
                default -> Future.succeededFuture(Optional.empty());
            };
        } catch (InvalidProtocolBufferException e) {
            return Future.failedFuture(e);
        }
    }
}
