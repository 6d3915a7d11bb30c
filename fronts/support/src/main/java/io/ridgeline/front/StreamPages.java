package io.ridgeline.front;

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
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.store.Store;
import java.util.concurrent.CompletionException;

/// Lists streams for one user. Unlike a read, a listing fetches no partitions from other nodes, so
/// a node that lacks some asks them as a client.
///
/// @param store has the rights of that user
public record StreamPages(Store store, ClientPool clients, Credentials credentials) {
    /// {@return the page at a token} Blocks.
    ///
    /// @throws RefusedException if it fails
    public JsonFields page(ListStreamsRequest request, String token) {
        try {
            return json(
                    new StreamLister(
                                    each ->
                                            store.command(AdminGrpc.getListStreamsMethod(), each)
                                                    .join(),
                                    request)
                            .page(token));
        } catch (CompletionException e) {
            Refusal refusal = UnaryResponses.refusal(e);
            if (refusal.code() != ErrorCode.NOT_REPLICA) {
                throw new RefusedException(refusal);
            }
        }

        try {
            return clients.use(
                    credentials,
                    client -> json(client.streams(request.getPrefix(), token, request.getLimit())));
        } catch (RidgelineException | OperationException e) {
            throw RefusedException.of(
                    ErrorCode.NOT_REPLICA,
                    "this node lacks some partitions, and cannot list their streams at other nodes: "
                            + e.getMessage());
        }
    }

    private static JsonFields json(StreamPage page) {
        return new JsonFields()
                .put("streams", page.streams(), ClientJson::of)
                .putOrNull("nextPageToken", page.nextPageToken());
    }
}
