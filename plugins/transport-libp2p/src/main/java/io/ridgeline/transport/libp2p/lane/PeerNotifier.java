package io.ridgeline.transport.libp2p.lane;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.spi.transport.MessageHandler;
import java.nio.ByteBuffer;

/// Calls the message handler for one peer, across all of its connections.
final class PeerNotifier {
    private static final System.Logger LOG = System.getLogger(PeerNotifier.class.getName());

    private final NodeId peer;
    private final MessageHandler handler;
    private volatile boolean connected;

    PeerNotifier(NodeId peer, MessageHandler handler) {
        this.peer = peer;
        this.handler = handler;
    }

    void onConnected() {
        connected = true;
        call(() -> handler.onConnected(peer));
    }

    void onMessage(Lane lane, ByteBuffer message) {
        call(() -> handler.onMessage(peer, lane, message));
    }

    /// Has no effect unless the handler considers the peer connected.
    void onDisconnected() {
        if (connected) {
            connected = false;
            call(() -> handler.onDisconnected(peer));
        }
    }

    /// An exception loses one message, as the network may, and does not stop the others.
    private void call(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "internal error in the message handler for node " + peer + "; continuing",
                    e);
        }
    }
}
