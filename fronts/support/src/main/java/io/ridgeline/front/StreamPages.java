package io.ridgeline.front;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.ridgeline.admin.OperationException;
import io.ridgeline.admin.json.ClientJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.StreamPage;
import io.ridgeline.client.internal.StreamLister;
import io.ridgeline.runtime.access.Credentials;
import io.ridgeline.runtime.refusal.Refusal;

/// Lists streams for one user. Unlike a read, a listing fetches no partitions from other nodes, so
/// a node that lacks some asks them as a client.
///
/// @param local calls this node as that user
public record StreamPages(Channel local, ClientPool clients, Credentials credentials) {
    /// {@return the page at a token} Blocks.
    ///
    /// @throws StatusRuntimeException with a [Refusal]
    public JsonFields page(ListStreamsRequest request, String token) {
        try {
            return json(
                    new StreamLister(AdminGrpc.newBlockingStub(local)::listStreams, request)
                            .page(token));
        } catch (StatusRuntimeException e) {
            if (Refusal.from(e).code() != ErrorCode.NOT_REPLICA) {
                throw e;
            }
        }
        // Quarkus has kept the cancelled context of the local call, which the client's calls would
        // inherit.
        Context previous = Context.ROOT.attach();
        try {
            return clients.use(
                    credentials,
                    client -> json(client.streams(request.getPrefix(), token, request.getLimit())));
        } catch (RidgelineException | OperationException e) {
            throw Refusal.of(
                            ErrorCode.NOT_REPLICA,
                            "this node lacks some partitions, and cannot list their streams at other nodes: "
                                    + e.getMessage())
                    .toException();
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    private static JsonFields json(StreamPage page) {
        return new JsonFields()
                .put("streams", page.streams(), ClientJson::of)
                .putOrNull("nextPageToken", page.nextPageToken());
    }
}
