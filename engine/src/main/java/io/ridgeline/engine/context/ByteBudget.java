package io.ridgeline.engine.context;

/// The memory for one purpose, which all partitions of a shard share. It bounds the memory of a
/// node with any number of partitions.
public final class ByteBudget {
    private final long maxBytes;
    private long usedBytes;

    /// @param maxBytes the size of the budget
    public ByteBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// {@return whether a number of bytes is free}
    public boolean fits(long bytes) {
        return usedBytes + bytes <= maxBytes;
    }

    /// {@return whether more bytes are in use than the budget has}
    public boolean isExceeded() {
        return usedBytes > maxBytes;
    }

    /// Uses bytes, even if they do not fit.
    public void take(long bytes) {
        usedBytes += bytes;
    }

    /// Frees bytes.
    public void release(long bytes) {
        usedBytes -= bytes;
    }

    /// {@return the number of bytes in use}
    public long usedBytes() {
        return usedBytes;
    }
}
