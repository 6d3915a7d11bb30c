package io.ridgeline.engine.group.leader;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;

/// The changes of all groups, as the events of one stream.
///
/// An event is: u8 format 1; the varint version of the first event that a reader needs;
/// [records][GroupRecords]. From time to time, the next events repeat all groups as a snapshot,
/// after which the earlier ones are not needed.
public final class GroupLog {
    private static final int FORMAT = 1;

    /// An event ends after the group that exceeds this size.
    private static final int EVENT_BYTES = 256 << 10;

    /// A leader reads about this much at its start, beside three snapshots.
    private static final int CHANGES_BYTES = 256 << 10;

    /// The cost of reading an event, as a size.
    private static final int EVENT_COST_BYTES = 256;

    private final Map<String, Group> groups;

    /// The names of the groups whose revision is not stored, even of deleted ones.
    private final NavigableSet<String> revised = new TreeSet<>();

    private final NavigableSet<String> progressed = new TreeSet<>();

    /// The groups that the current snapshot lacks.
    private final NavigableSet<String> uncopied = new TreeSet<>();

    /// The rest of the records of one group, which did not fit into the last event.
    private final Deque<ByteBuffer> overflow = new ArrayDeque<>();

    private long nextVersion;
    private long firstNeeded;
    private long snapshotVersion = -1;
    private long snapshotBytes;
    private long bytesSinceSnapshot;

    GroupLog(Map<String, Group> groups) {
        this.groups = groups;
    }

    /// {@return the version of the first event that is needed to know the state after an event}
    public static long firstNeeded(ByteBuffer event) {
        return header(new ByteReader(event.duplicate()));
    }

    private static long header(ByteReader in) {
        int format = in.u8();
        if (format != FORMAT) {
            throw new MalformedDataException(
                    "the consumer groups have format %d, expected %d".formatted(format, FORMAT));
        }
        return in.size();
    }

    void load(List<ByteBuffer> events, long end, Group.Context context) {
        ParkedEventRecords parts = new ParkedEventRecords();
        for (ByteBuffer event : events) {
            bytesSinceSnapshot += event.remaining() + EVENT_COST_BYTES;
            ByteReader in = new ByteReader(event.duplicate());
            firstNeeded = header(in);
            while (in.remaining() > 0) {
                GroupRecords.read(in, groups, context, parts);
            }
        }
        groups.values().forEach(group -> group.parked().takeUnsaved());
        nextVersion = end;
    }

    long nextVersion() {
        return nextVersion;
    }

    void onRevised(String group) {
        revised.add(group);
    }

    void onProgress(String group) {
        progressed.add(group);
    }

    /// {@return whether something must be stored before the next answer}
    boolean hasRevisions() {
        return !revised.isEmpty() || !overflow.isEmpty();
    }

    /// {@return whether something should be stored with the next checkpoint}
    boolean hasProgress() {
        return !progressed.isEmpty() || !uncopied.isEmpty();
    }

    void beginSnapshot() {
        snapshotVersion = nextVersion;
        snapshotBytes = 0;
        uncopied.addAll(groups.keySet());
    }

    /// {@return the next event} It counts as stored: a leader whose write fails is discarded.
    ByteBuffer next() {
        if (snapshotVersion < 0
                && overflow.isEmpty()
                && bytesSinceSnapshot > CHANGES_BYTES + 2 * snapshotBytes) {
            beginSnapshot();
        }
        ByteWriter records = new ByteWriter(256);
        writeOverflow(records);
        for (NavigableSet<String> names : List.of(revised, progressed, uncopied)) {
            while (!names.isEmpty() && records.position() < EVENT_BYTES) {
                write(names.first(), records);
                writeOverflow(records);
            }
        }
        bytesSinceSnapshot += records.position() + EVENT_COST_BYTES;
        if (snapshotVersion >= 0 && uncopied.isEmpty() && overflow.isEmpty()) {
            firstNeeded = snapshotVersion;
            snapshotVersion = -1;
            bytesSinceSnapshot = 0;
        }
        ByteWriter event = new ByteWriter(records.position() + 16);
        event.u8(FORMAT);
        event.varint(firstNeeded);
        event.raw(records.finish());
        nextVersion++;
        return event.finish();
    }

    private void writeOverflow(ByteWriter out) {
        while (!overflow.isEmpty() && out.position() < EVENT_BYTES) {
            out.raw(overflow.remove());
        }
    }

    private void write(String name, ByteWriter out) {
        boolean isRevised = revised.remove(name);
        boolean isCopied = uncopied.remove(name);
        progressed.remove(name);
        Group group = groups.get(name);
        if (group == null) {
            GroupRecords.writeDeleted(name, out);
            return;
        }
        List<ByteBuffer> parts =
                group.settings().isByEvent()
                        ? ParkedEventRecords.split(group.parkedEvents().takeUnsaved(isCopied))
                        : List.of();
        for (ByteBuffer part : parts.subList(0, Math.max(0, parts.size() - 1))) {
            ByteWriter early = new ByteWriter(part.remaining() + 128);
            GroupRecords.writeParkedEvents(name, part, early);
            overflow.add(early.finish());
        }
        ByteWriter together = new ByteWriter(256);
        SortedSet<StreamKey> streams = group.parked().takeUnsaved();
        if (isCopied) {
            streams.addAll(group.parked().all().keySet());
        }
        if (isRevised || isCopied) {
            GroupRecords.writeGroup(group, together);
        }
        GroupRecords.writeProgress(group, streams, together);
        if (!parts.isEmpty()) {
            GroupRecords.writeParkedEvents(name, parts.getLast(), together);
        }
        overflow.add(together.finish());
        snapshotBytes += isCopied ? overflow.stream().mapToLong(ByteBuffer::remaining).sum() : 0;
    }
}
