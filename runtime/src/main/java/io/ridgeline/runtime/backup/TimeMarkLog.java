package io.ridgeline.runtime.backup;

import io.ridgeline.api.v1.ListTimeMarksRequest;
import io.ridgeline.api.v1.TimeMark;
import io.ridgeline.api.v1.TimeMarkPage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// The time marks that releases up to 0.5.0 have left in a node's data folder, in numbered files.
/// They place the events without commit times, so backups collect them.
///
/// Records have a fixed size, so damage costs only the records that it hits. Their checksum covers
/// the id of the cluster, which hides the marks of an earlier cluster in the same folder.
///
/// Layout of a record: u64 time, u32 partition, u32 history, u64 last sequence, u64 previous
/// sequence, u32 CRC32C.
final class TimeMarkLog {
    static final int RECORD_BYTES = 36;
    private static final int CHECKSUM_OFFSET = RECORD_BYTES - Integer.BYTES;
    private static final Pattern FILE_NAME = Pattern.compile("[1-9][0-9]{0,17}");

    private final Path folder;
    private final byte[] cluster;

    TimeMarkLog(Path folder, UUID cluster) {
        this.folder = folder;
        this.cluster = cluster.toString().getBytes(StandardCharsets.UTF_8);
    }

    /// {@return the requested marks of the first file that has any}
    TimeMarkPage read(ListTimeMarksRequest request) throws IOException {
        TimeMarkPage.Builder page = TimeMarkPage.newBuilder();
        for (long number : numbers().tailSet(request.getPageToken())) {
            if (page.getMarksCount() > 0) {
                return page.setNextPageToken(number).build();
            }
            byte[] bytes = Files.readAllBytes(file(number));
            ByteBuffer in = ByteBuffer.wrap(bytes);
            for (int start = 0; start + RECORD_BYTES <= bytes.length; start += RECORD_BYTES) {
                if (in.getLong(start) >= request.getFromMillis()
                        && in.getInt(start + CHECKSUM_OFFSET) == checksum(bytes, start)) {
                    in.position(start);
                    page.addMarks(
                            TimeMark.newBuilder()
                                    .setTimeMillis(in.getLong())
                                    .setPartition(in.getInt())
                                    .setHistory(in.getInt())
                                    .setLastSequence(in.getLong())
                                    .setPreviousSequence(in.getLong()));
                }
            }
        }
        return page.build();
    }

    private int checksum(byte[] bytes, int start) {
        CRC32C crc = new CRC32C();
        crc.update(cluster);
        crc.update(bytes, start, CHECKSUM_OFFSET);
        return (int) crc.getValue();
    }

    private Path file(long number) {
        return folder.resolve(Long.toString(number));
    }

    private SortedSet<Long> numbers() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(FILE_NAME.asMatchPredicate())
                    .map(Long::valueOf)
                    .collect(Collectors.toCollection(TreeSet::new));
        } catch (NoSuchFileException _) {
            return new TreeSet<>();
        }
    }
}
