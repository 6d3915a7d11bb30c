package io.ridgeline.runtime.context;

import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.spi.transport.Transport;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Sends the features' messages to other nodes, and knows the receiver of each type. Thread-safe.
public final class PeerMessages {
    private final Map<PeerMessageType, BiConsumer<NodeId, ByteBuffer>> receivers =
            new ConcurrentHashMap<>();
    private volatile @Nullable Transport transport;
    private final Set<NodeId> withNewTypes = ConcurrentHashMap.newKeySet();

    /// Sets the only receiver of a type. Until then, its messages are dropped.
    ///
    /// @param receiver gets the sender and the whole message, on a thread of the transport, so it
    ///   must not block
    public void register(PeerMessageType type, BiConsumer<NodeId, ByteBuffer> receiver) {
        if (receivers.putIfAbsent(type, receiver) != null) {
            throw new IllegalStateException(type + " has a receiver already");
        }
    }

    /// Passes a message to its receiver.
    public void deliver(PeerMessageType type, NodeId from, ByteBuffer message) {
        BiConsumer<NodeId, ByteBuffer> receiver = receivers.get(type);
        if (receiver != null) {
            receiver.accept(from, message);
        }
    }

    /// Notes whether a node knows the types from [PeerMessageType#STREAM_KEYS] on, which release
    /// 0.5 does not.
    public void setKnowsNewTypes(NodeId node, boolean answers) {
        boolean _ = answers ? withNewTypes.add(node) : withNewTypes.remove(node);
    }

    /// {@return whether a node knows the types from [PeerMessageType#STREAM_KEYS] on}
    public boolean knowsNewTypes(NodeId node) {
        return withNewTypes.contains(node);
    }

    /// Sends messages with a transport from now on.
    public void attach(Transport created) {
        transport = created;
    }

    /// Sends a short message at once, if the node is connected.
    public void send(NodeId to, ByteBuffer message) {
        boolean _ = send(to, Lane.CONTROL, message);
    }

    /// {@return false if the message was dropped}
    public boolean send(NodeId to, Lane lane, ByteBuffer message) {
        Transport attached = transport;
        if (attached == null) {
            return false;
        }
        boolean accepted = attached.send(to, lane, message);
        attached.flush();
        return accepted;
    }
}
