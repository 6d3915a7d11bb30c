package io.ridgeline.storage.file.manifest;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.BitSet;

/// The logs of a bucket that were removed or formatted. Their records count for nothing, and may be
/// erased.
///
/// @param ids the ids of the logs, which are never used again; nobody changes the set
/// @param nextSegment the first segment that is still to be compacted
/// @param lastSegment the last segment that may have entries of these logs
public record DroppedLogs(BitSet ids, long nextSegment, long lastSegment) {
    static final DroppedLogs NONE = new DroppedLogs(new BitSet(), 1, 0);

    /// {@return whether a log was dropped}
    public boolean contains(int logId) {
        return ids.get(logId);
    }

    /// {@return a copy with more logs; if any is new, compaction starts again}
    ///
    /// @param openSegment the segment that is being written
    public DroppedLogs with(BitSet more, long openSegment) {
        BitSet all = new BitSet();
        all.or(ids);
        all.or(more);
        return all.equals(ids) ? this : new DroppedLogs(all, 1, Math.max(lastSegment, openSegment));
    }

    /// {@return a copy in which one more segment is compacted}
    public DroppedLogs advance() {
        return new DroppedLogs(ids, nextSegment + 1, lastSegment);
    }

    /// {@return the end of a manifest; empty without logs, as in format version 2}
    ByteBuffer encode() {
        if (ids.isEmpty()) {
            return ByteBuffer.allocate(0);
        }
        byte[] bits = ids.toByteArray();
        ByteBuffer out = ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES + bits.length);
        return out.putLong(nextSegment).putLong(lastSegment).putInt(bits.length).put(bits).flip();
    }

    static DroppedLogs decode(ByteBuffer in) {
        if (!in.hasRemaining()) {
            return NONE;
        }
        long nextSegment = in.getLong();
        long lastSegment = in.getLong();
        return new DroppedLogs(readIds(in), nextSegment, lastSegment);
    }

    /// {@return the set of log ids at the position of a buffer: a u32 length and the bits}
    ///
    /// @throws BufferUnderflowException if the buffer ends before them
    public static BitSet readIds(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bits = new byte[length];
        in.get(bits);
        return BitSet.valueOf(bits);
    }
}
