package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A feed of all partitions in the cluster order: one call to any node, which fetches the
/// partitions that it lacks.
///
/// Nodes of release 0.2 ignore the request for the order. They give themselves away by messages
/// without an opaque checkpoint, or by `NOT_REPLICA`.
public final class OrderedFeed implements Feed, FeedPolicy {
    /// A newer node can answer `NOT_REPLICA` too, at the moment when a partition leaves it.
    private static final int NOT_REPLICA_MAX = 3;

    private final ClusterMapRefresher refresher;
    private final SingleNodeFeed messages;
    private final int checkpointField;
    private final boolean isGuaranteed;
    private boolean hasAnswered;
    private int eventsWithoutOrdinal;
    private int notReplicas;
    private volatile boolean closed;

    /// @param isGuaranteed false for a backward read without checkpoints, in which the ordinals of
    ///   the events are checked instead
    OrderedFeed(FeedFactory feeds, Request request, boolean endless, boolean isGuaranteed) {
        this.isGuaranteed = isGuaranteed;
        refresher = feeds.refresher();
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
        if (isFromOlderNode(message)) {
            throw upgradeRequired();
        }
        if (!hasAnswered && message != null) {
            refresher.refreshIfUnknown();
        }
        hasAnswered = true;
        return message;
    }

    /// @param message null at the end
    private boolean isFromOlderNode(byte @Nullable [] message) {
        if (message == null) {
            return isGuaranteed && !hasAnswered && !closed;
        } else if (isGuaranteed) {
            return checkpointOf(message, checkpointField).isEmpty();
        }
        ProtoReader reader = new ProtoReader(message, 0, message.length);
        for (int field = reader.field(); field != 0; field = reader.field()) {
            if (field == ReadResponse.EVENTS_FIELD_NUMBER) {
                int size = reader.size();
                if (hasOrdinal(
                        new ProtoReader(message, reader.position(), reader.position() + size))) {
                    return false;
                }
                eventsWithoutOrdinal++;
                reader.advance(size);
            } else {
                reader.skip();
            }
        }
        // The oldest event can have the ordinal 0, which is not sent.
        return eventsWithoutOrdinal > 1;
    }

    private static boolean hasOrdinal(ProtoReader event) {
        for (int field = event.field(); field != 0; field = event.field()) {
            if (field == RecordedEvent.ORDINAL_FIELD_NUMBER) {
                return true;
            }
            event.skip();
        }
        return false;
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
        return isGuaranteed;
    }

    @Override
    public boolean isFinal(Failure failure) {
        return !hasAnswered
                && failure.code() == ErrorCode.NOT_REPLICA
                && !failure.details().containsKey("unreachable")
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
