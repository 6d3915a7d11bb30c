package io.ridgeline.engine.context;

import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Which nodes are alive, as far as this shard can tell from heartbeats and connections.
///
/// It decides when something is tried, never whether it is safe.
public interface FailureDetector {

    /// {@return whether messages of the node arrive here; true for this node}
    boolean isAlive(NodeId node);

    /// {@return whether messages arrive in both directions; true for this node}
    boolean isInContact(NodeId node);

    /// {@return whether there is a connection to another node, as far as is known}
    boolean isConnected(NodeId node);

    /// {@return whether another node has reported that its last sync was slow or failed}
    boolean isDiskSlow(NodeId node);

    /// {@return whether another node has lately reported that it copies the bucket as a whole}
    boolean isCopying(NodeId node);

    /// {@return whether a node, which may be this one, should leave coordinating to others}
    boolean isSick(NodeId node);

    /// {@return whether a node, which may be this one, is in the zone that should coordinate}
    boolean isPreferred(NodeId node);

    /// {@return whether one node should rather coordinate than another one, if both are well} The
    /// preferred zone comes first, and then the age.
    default boolean comesBefore(Incarnation one, Incarnation other) {
        boolean isPreferred = isPreferred(one.node());
        return isPreferred == isPreferred(other.node()) ? one.compareTo(other) < 0 : isPreferred;
    }

    /// {@return the other nodes whose disk has no space for new events}
    Set<NodeId> fullPeers();

    /// {@return whether the leadership claims of a node are known: it has told all of them, or has
    /// been silent for long enough}
    boolean claimsKnown(NodeId node);

    /// {@return the versions that the newest incarnation of a node speaks; null if it has not told
    /// them}
    @Nullable ProtocolVersions versionsOf(NodeId node);

    /// {@return the newest incarnation of a node that was heard; null if there is none}
    @Nullable Incarnation incarnationOf(NodeId node);
}
