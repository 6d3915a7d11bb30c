package io.ridgeline.transport.libp2p.host;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A bidirectional stream of bytes for one protocol. A connection carries many streams.
///
/// All methods must be called on the connection's event loop, see [P2pConnection#execute].
public interface P2pStream {

    P2pConnection connection();

    /// Replaces the reader.
    void setReader(StreamReader reader);

    /// Queues data. The caller must not use the buffers any more. Accepts data even if
    /// [#isWritable] is `false`, so the writer has to check it first.
    ///
    /// @return completes after the last byte has been handed to the connection
    CompletionStage<@Nullable Void> write(ByteBuffer... data);

    /// {@return whether the queue is below its high-water mark}
    boolean isWritable();

    /// Sets the callback for [#isWritable] becoming `true` again.
    void onWritable(Runnable action);

    /// Closes the outbound direction after the queued data.
    void closeWrite();

    /// Closes both directions immediately, and drops queued data.
    void reset(String reason);

    /// Tells that received data has been processed, so that the peer may send more.
    void consumed(int bytes);

    /// {@return completes when both directions are closed; fails after a reset}
    CompletionStage<@Nullable Void> closeFuture();
}
