package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A feed of all partitions in the cluster order: one call to any node, which fetches the
/// partitions that it lacks.
///
/// Nodes of release 7dbcdf86 ignore the request for the order. They give themselves away by
/// messages without an opaque checkpoint, or by `NOT_REPLICA`.
public final class OrderedFeed implements Feed, FeedPolicy {
    /// A newer node can answer `NOT_REPLICA` too, at the moment when a partition leaves it.
    private static final int NOT_REPLICA_MAX = 3;

    private final SingleNodeFeed messages;
    private final int checkpointField;
    private boolean hasAnswered;
    private int notReplicas;
    private volatile boolean closed;

    OrderedFeed(FeedFactory feeds, Request request, boolean endless) {
        checkpointField =
                endless
                        ? SubscribeFrame.OPAQUE_CHECKPOINT_FIELD_NUMBER
                        : ReadResponse.OPAQUE_CHECKPOINT_FIELD_NUMBER;
        messages =
                feeds.fromSingleNode(
                        NodeSelector.any(feeds.nodes(), false), this, request, endless);
    }

    /// {@return the opaque checkpoint of a message; empty if it has none}
    public static String checkpointOf(byte[] message, int checkpointField) {
        ProtoReader reader = new ProtoReader(message, 0, message.length);
        for (int field = reader.field(); field != 0; field = reader.field()) {
            if (field == checkpointField) {
                int size = reader.size();
                return new String(message, reader.position(), size, StandardCharsets.UTF_8);
            }
            reader.skip();
        }
        return "";
    }

    @Override
    public byte @Nullable [] next() {
        byte[] message;
        try {
            // An empty message only shows that a long search is still running.
            do {
                message = messages.next();
            } while (message != null && message.length == 0);
        } catch (FailureException e) {
            throw notReplicas >= NOT_REPLICA_MAX ? upgradeRequired() : e;
        }
        if (message == null
                ? !hasAnswered && !closed
                : checkpointOf(message, checkpointField).isEmpty()) {
            throw upgradeRequired();
        }
        hasAnswered = true;
        return message;
    }

    private FailureException upgradeRequired() {
        close();
        return Failure.of(
                        ErrorCode.UPGRADE_REQUIRED,
                        Outcome.NOTHING_HAPPENED,
                        "the node runs a release without the cluster order; upgrade all nodes, and run 'ridgeline upgrade finish'")
                .toException();
    }

    @Override
    public CallOptions callOptions() {
        return LocalOnly.FETCHING;
    }

    @Override
    public boolean announcesStart() {
        return true;
    }

    @Override
    public boolean isFinal(Failure failure) {
        return !hasAnswered
                && failure.code() == ErrorCode.NOT_REPLICA
                && ++notReplicas >= NOT_REPLICA_MAX;
    }

    @Override
    public void changeNode() {
        messages.changeNode();
    }

    @Override
    public boolean caughtUp() {
        return true;
    }

    @Override
    public void close() {
        closed = true;
        messages.close();
    }
}
