package io.ridgeline.runtime.read.log;

import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;

/// A storage that returns one entry for each query, and the state of its partition. The log has one
/// stream, with one event in each entry.
public final class FakeReplica implements LogReader {
    public static final StreamKey STREAM = new StreamKey("s", "s");
    public static final int EVENTS = 40;
    static final PartitionId PARTITION = new PartitionId(0);

    public enum Fault {
        /// The engine has not published the deletion yet.
        DELETED,
        /// A blank replica is readable while it catches up.
        HALF_REBUILT,
        DELETED_TWICE,
        RECOVERED;

        public boolean isReadableAfterwards() {
            return this == HALF_REBUILT || this == DELETED_TWICE;
        }

        public void strike(FakeReplica replica) {
            switch (this) {
                case DELETED -> replica.delete();
                case HALF_REBUILT -> {
                    replica.delete();
                    replica.fill(0, EVENTS / 2);
                }
                case DELETED_TWICE -> {
                    HALF_REBUILT.strike(replica);
                    HALF_REBUILT.strike(replica);
                }
                case RECOVERED -> replica.fill(1, EVENTS);
            }
        }
    }

    public final Partition partition = QuietLoop.withLog(PARTITION, this);
    Runnable duringNextRead = () -> {};

    /// The number of entries that a forward query returns.
    public int pageEntries = 1;

    /// The first version that trims have left.
    public long firstVersion;

    private long size;
    private int reads;

    public FakeReplica() {
        fill(0, EVENTS);
    }

    public void fill(int history, long events) {
        size = events;
        QuietLoop.publish(partition, history, events);
    }

    public void delete() {
        QuietLoop.announceDeletion(partition);
        size = 0;
    }

    public int reads() {
        return reads;
    }

    private void onRead() {
        reads++;
        Runnable fault = duringNextRead;
        duringNextRead = () -> {};
        fault.run();
    }

    @Override
    public List<Entry> entries(long firstIndex, long lastIndex, int bytesMax) {
        return transactions(firstIndex - 1, Direction.FORWARD, lastIndex, bytesMax);
    }

    @Override
    public List<Entry> transactions(
            long sequence, Direction direction, long lastIndex, int bytesMax) {
        onRead();
        long end = Math.min(size, lastIndex);
        long first = direction == Direction.FORWARD ? sequence : Math.min(sequence, end - 1);
        return LongStream.iterate(first, each -> each + 1)
                .limit(direction == Direction.FORWARD ? pageEntries : 1)
                .filter(found -> found >= 0 && found < end)
                .mapToObj(FakeReplica::entry)
                .toList();
    }

    @Override
    public List<Entry> stream(
            StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
        return transactions(version, direction, stream.equals(STREAM) ? lastIndex : 0, bytesMax);
    }

    @Override
    public Search.Page search(Search search, long lastIndex, int bytesMax) {
        return search.partitionKey().equals(STREAM.partitionKey())
                ? LogReader.super.search(search, lastIndex, bytesMax)
                : Search.Page.END;
    }

    @Override
    public Optional<EventLocation> event(String partitionKey, UUID id, long lastIndex) {
        return event(id, lastIndex);
    }

    @Override
    public Optional<EventLocation> event(UUID id, long lastIndex) {
        onRead();
        return Optional.empty();
    }

    @Override
    public Optional<List<StreamKey>> streams(
            String prefix, StreamKey after, long lastIndex, int countMax) {
        onRead();
        return Optional.empty();
    }

    @Override
    public Map<StreamKey, Long> firstVersions(Set<StreamKey> streams, long lastIndex) {
        return firstVersion > 0
                ? Map.of(STREAM, firstVersion)
                : LogReader.super.firstVersions(streams, lastIndex);
    }

    @Override
    public boolean mayHaveTrims() {
        onRead();
        return true;
    }

    static Entry entry(long sequence) {
        ByteBuffer none = ByteBuffer.allocate(0);
        Transaction transaction =
                Transaction.of(
                        "s",
                        List.of(
                                new NewEvent(
                                        new UUID(0, sequence),
                                        "s",
                                        "T",
                                        "",
                                        0,
                                        0,
                                        List.of(),
                                        none,
                                        none)));
        transaction.assign(sequence, new long[] {sequence});
        return Entry.of(PARTITION, new LogPosition(sequence + 1, 1), transaction);
    }

    public static StoredEvent event(long sequence) {
        Transaction transaction = entry(sequence).transaction();
        return new StoredEvent(PARTITION, 0, transaction, transaction.firstEvent(), false);
    }
}
