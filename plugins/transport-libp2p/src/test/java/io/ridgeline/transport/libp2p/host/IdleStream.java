package io.ridgeline.transport.libp2p.host;

import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A stream that drops all output, for tests of a reader. It has no connection, so a reader that
/// asks for one, to close it, gets a [MalformedException].
public final class IdleStream implements P2pStream {
    @Override
    public P2pConnection connection() {
        throw new MalformedException("the reader closes the connection");
    }

    @Override
    public void setReader(StreamReader reader) {}

    @Override
    public CompletionStage<@Nullable Void> write(ByteBuffer... data) {
        return new CompletableFuture<>();
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void onWritable(Runnable action) {}

    @Override
    public void closeWrite() {}

    @Override
    public void reset(String reason) {}

    @Override
    public void consumed(int bytes) {}

    @Override
    public CompletionStage<@Nullable Void> closeFuture() {
        return new CompletableFuture<>();
    }
}
