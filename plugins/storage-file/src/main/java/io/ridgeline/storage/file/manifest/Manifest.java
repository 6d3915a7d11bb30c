package io.ridgeline.storage.file.manifest;

import io.ridgeline.spi.storage.StorageException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The files of a bucket that are in use, and the entries that no sorted run contains although
/// recovery does not read their segments any more.
///
/// @param hashSeed the seed of the hashes in the bucket's indexes
/// @param segments the segments in order, including the preallocated one
/// @param runs the numbers of the sorted runs, oldest entries first
/// @param nextRun the number of the next run
/// @param scanFrom the first segment that recovery has to read; all entries in earlier segments are
///   in a run, or in `unflushed`
/// @param provenEnd every batch that begins before this location is known to be durable
/// @param unflushed entries in segments before `scanFrom` that are in no run
/// @param repairs new locations of entries whose first location is damaged
/// @param dropped the logs that were removed or formatted
public record Manifest(
        long hashSeed,
        List<Segment> segments,
        List<Integer> runs,
        int nextRun,
        long scanFrom,
        long provenEnd,
        List<EntryLocation> unflushed,
        List<EntryLocation> repairs,
        DroppedLogs dropped) {
    /// The name of the file.
    public static final String NAME = "manifest";

    private static final int FIXED_BYTES = 64;
    private static final int LOCATION_BYTES = 45;

    public Manifest {
        segments = List.copyOf(segments);
        runs = List.copyOf(runs);
        unflushed = List.copyOf(unflushed);
        repairs = List.copyOf(repairs);
    }

    /// A file of the log.
    ///
    /// @param number the number in the bucket, from 1
    /// @param salt a random number that tells the file from all others
    public record Segment(long number, long salt) {
        /// The beginning of each segment's file name.
        public static final String PREFIX = "segment-";

        private static final Pattern FILE_NAME =
                Pattern.compile(PREFIX + "([0-9]{8}|[1-9][0-9]{8,17})-([0-9a-f]{16})");

        /// {@return the segment whose file has a name; empty if no segment can have it}
        public static Optional<Segment> ofName(String name) {
            Matcher parts = FILE_NAME.matcher(name);
            if (!parts.matches()) {
                return Optional.empty();
            }
            return Optional.of(
                    new Segment(
                            Long.parseLong(parts.group(1)),
                            Long.parseUnsignedLong(parts.group(2), 16)));
        }

        /// {@return the name of the file}
        public String name() {
            return String.format(Locale.ROOT, "%s%08d-%016x", PREFIX, number, salt);
        }

        /// {@return the path of the file in the folder of a bucket}
        public String path(String folder) {
            return folder + "/" + name();
        }
    }

    /// {@return a manifest without runs that lists these segments}
    static Manifest ofSegments(long hashSeed, List<Segment> segments) {
        return new Manifest(
                hashSeed, segments, List.of(), 1, 1, 0, List.of(), List.of(), DroppedLogs.NONE);
    }

    /// {@return a copy with other segments}
    public Manifest withSegments(List<Segment> newSegments) {
        return new Manifest(
                hashSeed,
                newSegments,
                runs,
                nextRun,
                scanFrom,
                provenEnd,
                unflushed,
                repairs,
                dropped);
    }

    /// {@return a copy with other runs}
    public Manifest withRuns(List<Integer> newRuns) {
        return new Manifest(
                hashSeed, segments, newRuns, nextRun, scanFrom, provenEnd, unflushed, repairs,
                dropped);
    }

    /// {@return a copy without runs, so that recovery reads all segments and rebuilds the index}
    public Manifest withoutRuns() {
        return new Manifest(
                hashSeed, segments, List.of(), nextRun, 1, provenEnd, List.of(), repairs, dropped);
    }

    /// {@return a copy with another number for the next run}
    public Manifest withNextRun(int newNextRun) {
        return new Manifest(
                hashSeed,
                segments,
                runs,
                newNextRun,
                scanFrom,
                provenEnd,
                unflushed,
                repairs,
                dropped);
    }

    /// {@return a copy in which at least the batches before a location are known to be durable}
    public Manifest withProvenEnd(long location) {
        return new Manifest(
                hashSeed,
                segments,
                runs,
                nextRun,
                scanFrom,
                Math.max(provenEnd, location),
                unflushed,
                repairs,
                dropped);
    }

    /// {@return a copy with other dropped logs}
    public Manifest withDropped(DroppedLogs newDropped) {
        return new Manifest(
                hashSeed,
                segments,
                runs,
                nextRun,
                scanFrom,
                provenEnd,
                unflushed,
                repairs,
                newDropped);
    }

    /// {@return the content of a file}
    public ByteBuffer encode() {
        ByteBuffer droppedLogs = dropped.encode();
        ByteBuffer out =
                ByteBuffer.allocate(
                        FIXED_BYTES
                                + segments.size() * 2 * Long.BYTES
                                + runs.size() * Integer.BYTES
                                + (unflushed.size() + repairs.size()) * LOCATION_BYTES
                                + droppedLogs.remaining());
        out.putLong(hashSeed).putInt(nextRun).putLong(scanFrom).putLong(provenEnd);
        out.putInt(segments.size());
        for (Segment segment : segments) {
            out.putLong(segment.number).putLong(segment.salt);
        }
        out.putInt(runs.size());
        runs.forEach(out::putInt);
        putLocations(out, unflushed);
        putLocations(out, repairs);
        return out.put(droppedLogs).flip();
    }

    private static void putLocations(ByteBuffer out, List<EntryLocation> locations) {
        out.putInt(locations.size());
        for (EntryLocation entry : locations) {
            out.putInt(entry.logId()).putLong(entry.index()).putLong(entry.location());
            out.putInt(entry.length()).putInt(entry.eventCount()).putLong(entry.firstSequence());
            out.putLong(entry.epoch()).put((byte) entry.kind());
        }
    }

    /// {@return the manifest that the content of a file encodes}
    ///
    /// @throws StorageException of kind `DAMAGED` if it is malformed
    public static Manifest decode(ByteBuffer in) {
        try {
            return read(in);
        } catch (BufferUnderflowException e) {
            throw new StorageException(
                    StorageException.Kind.DAMAGED,
                    "the manifest of a bucket ends too early, although its checksum is right",
                    e);
        }
    }

    private static Manifest read(ByteBuffer in) {
        long hashSeed = in.getLong();
        int nextRun = in.getInt();
        long scanFrom = in.getLong();
        long provenEnd = in.getLong();
        List<Segment> segments = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            segments.add(new Segment(in.getLong(), in.getLong()));
        }
        List<Integer> runs = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            runs.add(in.getInt());
        }
        List<EntryLocation> unflushed = getLocations(in);
        List<EntryLocation> repairs = getLocations(in);
        DroppedLogs dropped = DroppedLogs.decode(in);
        return new Manifest(
                hashSeed, segments, runs, nextRun, scanFrom, provenEnd, unflushed, repairs,
                dropped);
    }

    private static List<EntryLocation> getLocations(ByteBuffer in) {
        List<EntryLocation> locations = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            locations.add(
                    new EntryLocation(
                            in.getInt(),
                            in.getLong(),
                            in.getLong(),
                            in.getInt(),
                            in.getInt(),
                            in.getLong(),
                            in.getLong(),
                            in.get()));
        }
        return locations;
    }
}
