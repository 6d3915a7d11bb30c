package io.ridgeline.engine.coordinator;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.transport.Lane;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The progress of one other replica in the coordinator's epoch.
public final class Progress {
    final NodeId node;

    /// The storage id under which the replica answers; null before its first answer.
    @Nullable UUID storageId;

    /// The last index that is durable there.
    long acked;

    /// The last round that it has answered.
    long round = -1;

    /// The index of the next entry to be sent.
    long next;

    /// The index before the first entry that was sent since `next` was last set. Entries up to it
    /// are not in flight, even if they are not acknowledged.
    long base;

    /// The index of the last large transaction, which was sent on the lane for bulk data.
    long largeIndex;

    /// The start time of the newest incarnation that has acknowledged entries; shows a restart.
    long startedAt;

    /// Whether it keeps up and gets entries as they are appended. If not, it asks for pages.
    boolean level = true;

    /// Whether only one message may be in flight, until one is acknowledged.
    boolean probing;

    /// Whether its process or connection is new, so that it must be asked where its log ends.
    boolean probe;

    /// Whether it has reported entries that wait for repair.
    boolean damaged;

    /// Whether it has acknowledged nothing although entries were sent again several times.
    boolean stalled;

    /// The time since which it has been in contact and kept up; the largest number if it does not.
    long steadySince = Long.MAX_VALUE;

    LogPosition sentWatermark = LogPosition.NONE;

    /// The time at which the watermark is sent by itself; the largest number if it is not due.
    long confirmAt = Long.MAX_VALUE;

    long resendAt = Long.MAX_VALUE;
    long resendNanos;

    /// The messages in flight, oldest first.
    private final Deque<SentEntries> inFlight = new ArrayDeque<>();

    private long bytesInFlight;

    /// {@return the last index that is durable there}
    public long acked() {
        return acked;
    }

    /// {@return the storage id under which the replica answers; null before its first answer}
    public @Nullable UUID storageId() {
        return storageId;
    }

    /// {@return whether all entries up to an index are durable there, or within the window}
    boolean hasCaughtUp(long index) {
        return storageId != null
                && acked > 0
                && (acked >= index || (level && acked >= base && next > index));
    }

    private record SentEntries(long lastIndex, long bytes) {}

    Progress(NodeId node, long next) {
        this.node = node;
        goTo(next);
    }

    /// The watermark is sent.
    void sentWatermark(LogPosition watermark) {
        sentWatermark = watermark;
        confirmAt = Long.MAX_VALUE;
    }

    /// Continues at an index; nothing is in flight.
    void goTo(long index) {
        next = index;
        base = index - 1;
        inFlight.clear();
        bytesInFlight = 0;
    }

    /// The next entries are sent.
    void sent(List<Entry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).lengthBytes();
        }
        next += entries.size();
        inFlight.addLast(new SentEntries(next - 1, bytes));
        bytesInFlight += bytes;
    }

    /// The log is durable there up to an index.
    void acknowledged(long index) {
        acked = index;
        for (SentEntries first = inFlight.peekFirst();
                first != null && first.lastIndex() <= index;
                first = inFlight.peekFirst()) {
            bytesInFlight -= inFlight.removeFirst().bytes();
        }
    }

    /// {@return the number of bytes in flight}
    long bytesInFlight() {
        return bytesInFlight;
    }

    /// {@return the index before the first entry in flight}
    long settled() {
        return Math.max(acked, base);
    }

    /// {@return the lane for the next write: that of a large entry until it is acknowledged}
    Lane lane() {
        return acked < largeIndex ? Lane.BULK : Lane.REPLICATION;
    }

    /// {@return whether an answer is awaited}
    boolean isOutstanding() {
        return probe || acked < next - 1;
    }
}
