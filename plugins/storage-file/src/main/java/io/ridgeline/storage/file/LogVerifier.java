package io.ridgeline.storage.file;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.storage.file.manifest.DroppedLogs;
import io.ridgeline.storage.file.segment.LogScan;
import io.ridgeline.storage.file.segment.Records;
import io.ridgeline.storage.file.segment.SegmentHeader;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Verifies that each record of a log follows from the records before it.
final class LogVerifier implements LogScan.Visitor {
    private static final long UNKNOWN = -1;

    /// The state of a partition after the last record.
    static final class PartitionState {
        final PartitionId partition;
        int logId;
        @Nullable UUID storageId;
        LogPosition last = LogPosition.NONE;
        long nextSequence;
        @Nullable HardState hardState;

        PartitionState(PartitionId partition) {
            this.partition = partition;
        }
    }

    private final String folder;
    private final DroppedLogs dropped;
    private final List<String> notes;
    private final List<String> problems;
    private final SortedMap<PartitionId, PartitionState> states = new TreeMap<>();

    /// The partitions whose current records belong to a dropped log.
    private final Set<PartitionId> ignored = new HashSet<>();

    /// Whether records before the current one are missing, so that the states may be outdated.
    private boolean isAfterGap;

    private long entries;
    private long events;

    /// @param notes the list to which normal observations are added
    /// @param problems the list to which problems are added
    LogVerifier(String folder, DroppedLogs dropped, List<String> notes, List<String> problems) {
        this.folder = folder;
        this.dropped = dropped;
        this.notes = notes;
        this.problems = problems;
    }

    Collection<PartitionState> partitions() {
        return states.values();
    }

    long entries() {
        return entries;
    }

    long events() {
        return events;
    }

    private PartitionState state(PartitionId partition) {
        return states.computeIfAbsent(partition, PartitionState::new);
    }

    private void beginLog(PartitionId partition, int logId) {
        if (dropped.contains(logId)) {
            ignored.add(partition);
        } else {
            ignored.remove(partition);
        }
    }

    @Override
    public void header(SegmentHeader header) {
        boolean isFirst = states.isEmpty();
        for (SegmentHeader.Partition partition : header.partitions()) {
            beginLog(partition.partition(), partition.logId());
            if (ignored.contains(partition.partition())) {
                continue;
            }
            PartitionState state = state(partition.partition());
            if (!isFirst && !isAfterGap) {
                verifyHeader(header.number(), state, partition);
            }
            state.logId = partition.logId();
            state.storageId = partition.storageId();
            state.last = partition.last();
            state.nextSequence = partition.nextSequence();
            state.hardState = partition.hardState();
        }
        isAfterGap = false;
    }

    private void verifyHeader(long segment, PartitionState state, SegmentHeader.Partition header) {
        String where = folder + ": segment " + segment + ", partition " + state.partition;
        if (!header.storageId().equals(state.storageId)) {
            notes.add(where + " became blank, with storage id " + header.storageId());
            return;
        }
        // After a truncation, the epoch is unknown.
        boolean isEpochKnown = state.last.epoch() != 0 || state.last.index() == 0;
        boolean isSame =
                isEpochKnown
                        ? header.last().equals(state.last)
                        : header.last().index() == state.last.index();
        if (!isSame || header.logId() != state.logId) {
            problems.add(where + " begins at " + header.last() + " instead of " + state.last);
        }
        if (state.hardState != null && !header.hardState().equals(state.hardState)) {
            problems.add(where + " has " + header.hardState() + " instead of " + state.hardState);
        }
    }

    @Override
    public void record(ByteBuffer bytes, int at, int length, long location) {
        int kind = Records.kind(bytes, at);
        if (kind == Records.PADDING) {
            return;
        }
        PartitionId partition = Records.partition(bytes, at);
        if (kind == Records.FORMAT) {
            beginLog(partition, Records.format(bytes, at).logId());
        }
        if (ignored.contains(partition)) {
            return;
        }
        PartitionState state = state(partition);
        switch (kind) {
            case Records.HARD_STATE -> state.hardState = Records.hardState(bytes, at);
            case Records.TRUNCATE -> {
                state.last = new LogPosition(Records.index(bytes, at), 0);
                state.nextSequence = UNKNOWN;
            }
            case Records.FORMAT -> {
                Records.Format format = Records.format(bytes, at);
                state.logId = format.logId();
                state.storageId = format.storageId();
                state.last = LogPosition.NONE;
                state.nextSequence = 0;
                state.hardState = null;
            }
            default -> verifyEntry(state, bytes, at, length);
        }
    }

    private void verifyEntry(PartitionState state, ByteBuffer bytes, int at, int length) {
        byte[] copy = new byte[length];
        bytes.get(at, copy);
        Entry entry;
        int count;
        try {
            entry = Entry.decode(ByteBuffer.wrap(copy));
            count = entry.eventCount();
        } catch (MalformedDataException e) {
            problems.add(folder + ": partition " + state.partition + ": " + e.getMessage());
            return;
        }
        entries++;
        events += count;
        if (entry.index() <= state.last.index()) {
            notes.add(folder + ": " + entry + " was repaired");
            return;
        }
        String where = folder + ": partition " + state.partition + ": " + entry;
        if (!isAfterGap
                && (entry.index() != state.last.index() + 1
                        || entry.epoch() < state.last.epoch())) {
            problems.add(where + " follows " + state.last);
        }
        if (count > 0) {
            long first = entry.transaction().firstSequence();
            if (!isAfterGap && state.nextSequence != UNKNOWN && first != state.nextSequence) {
                problems.add(
                        where + " has sequence " + first + " instead of " + state.nextSequence);
            }
            state.nextSequence = first + count;
        }
        state.last = entry.position();
    }

    @Override
    public void gap(boolean withControls, String where) {
        problems.add(
                "%s: durable data cannot be read%s (%s)"
                        .formatted(
                                folder, withControls ? ", perhaps hard states, too" : "", where));
        isAfterGap = true;
    }

    /// Verifies the last batch, which the scan has not passed on.
    void verifyUnproven(LogScan.End end) {
        @Nullable ByteBuffer body = end.unproven() == null ? null : end.unproven().body();
        int at = 0;
        while (body != null && at < body.limit()) {
            int length = Records.length(body, at, body.limit());
            record(body, at, length, 0);
            at += length;
        }
    }
}
