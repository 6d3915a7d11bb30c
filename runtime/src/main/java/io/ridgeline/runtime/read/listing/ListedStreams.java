package io.ridgeline.runtime.read.listing;

import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.api.v1.StreamSummary;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Entry;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A page of the list of streams while it is being filled, and the work that it has cost.
final class ListedStreams {
    /// The size of the entries after which a page ends, including those of lookups.
    private static final int WORK_BYTES_MAX = 16 << 20;

    /// Ends a page on slow storage before its client gives up.
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private final int limit;
    private final long startNanos = System.nanoTime();
    private final ListStreamsResponse.Builder response = ListStreamsResponse.newBuilder();
    private long workBytes;

    ListedStreams(int limit) {
        this.limit = limit;
    }

    int limit() {
        return limit;
    }

    ListStreamsResponse.Builder response() {
        return response;
    }

    boolean isFull() {
        return response.getStreamsCount() == limit;
    }

    void addWork(int bytes) {
        workBytes += bytes;
    }

    boolean hasWorkedEnough() {
        return workBytes >= WORK_BYTES_MAX || System.nanoTime() - startNanos >= NANOS_MAX;
    }

    /// Looks up the last event of a stream, and adds its summary. Blocks on the storage.
    void add(KeyPartitions ofKey, StreamKey stream) {
        long ownerIndex = ofKey.owner().published().watermark().index();
        for (Partition each : ofKey.all().reversed()) {
            Optional<Entry> last = ofKey.logOf(each, ownerIndex).last(stream);
            if (last.isPresent()) {
                add(ofKey.owner(), stream, last.get(), ofKey.firstVersion(stream, ownerIndex));
                return;
            }
        }
        // An index can keep the name of a stream whose events were given up. Otherwise the name is
        // from before a rebuild.
        if (ofKey.all().stream().allMatch(each -> each.published().history() == 0)) {
            throw new RefusedException(PartitionRefusals.unreadable(ofKey.owner().id()));
        }
    }

    private void add(Partition owner, StreamKey stream, Entry last, long firstVersion) {
        addWork(last.lengthBytes());
        StreamSummary.Builder summary = summaryOf(owner, stream);
        int place = last.transaction().streams().indexOf(stream);
        Events event = last.transaction().events();
        while (event.next()) {
            if (event.streamPlace() == place) {
                summary.setLastVersion(event.version())
                        .setEvents(Math.max(0, event.version() + 1 - firstVersion))
                        .setLastChangeMicros(event.createdMicros());
            }
        }
        response.addStreams(summary);
    }

    /// Adds a stream if it has never had an event. Blocks on the storage.
    void addIfUnwritten(KeyPartitions ofKey, StreamKey stream) {
        if (ofKey.nextVersion(stream, ofKey.owner().published().watermark().index()) == 0) {
            response.addStreams(summaryOf(ofKey.owner(), stream));
        }
    }

    private static StreamSummary.Builder summaryOf(Partition owner, StreamKey stream) {
        return StreamSummary.newBuilder()
                .setStream(stream.stream())
                .setPartitionKey(stream.partitionKey())
                .setPartition(owner.id().value());
    }
}
