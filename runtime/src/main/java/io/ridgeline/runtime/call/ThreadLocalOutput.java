package io.ridgeline.runtime.call;

import io.ridgeline.runtime.wire.ProtoOutput;

/// Provides each reading thread with an output buffer. One per thread is enough, although there may
/// be thousands of calls, because gRPC copies a message when it is sent.
public final class ThreadLocalOutput {
    private static final int CAPACITY_BYTES = 320 << 10;
    private static final ThreadLocal<ProtoOutput> OF_THREAD =
            ThreadLocal.withInitial(() -> new ProtoOutput(CAPACITY_BYTES));

    private ThreadLocalOutput() {}

    /// {@return the buffer of the calling thread, cleared}
    public static ProtoOutput take() {
        ProtoOutput output = OF_THREAD.get();
        output.clear();
        return output;
    }
}
