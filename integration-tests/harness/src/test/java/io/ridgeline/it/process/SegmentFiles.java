package io.ridgeline.it.process;

import io.ridgeline.storage.file.packed.Frames;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Searches and damages the log files of a node.
public final class SegmentFiles {
    private static final String PACKED_MAGIC = "RLP1";

    private SegmentFiles() {}

    /// Flips a bit of an ASCII text, or of the packed block that has it. This is done in place, so
    /// that the node may keep running.
    ///
    /// @return the number of segments that contained the text
    public static int damage(Path data, String text) throws IOException {
        int damaged = 0;
        for (Path bucket : list(data.resolve("storage-file"), "bucket-")) {
            for (Path segment : list(bucket, "segment-")) {
                byte[] bytes = Files.readAllBytes(segment);
                int at = offsetOf(text, bytes);
                if (at >= 0) {
                    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
                        file.seek(at);
                        file.write(bytes[at] ^ 1);
                    }
                    damaged++;
                }
            }
        }
        return damaged;
    }

    private static int offsetOf(String text, byte[] segment) {
        String stored = text(segment);
        if (!stored.startsWith(PACKED_MAGIC)) {
            return stored.indexOf(text);
        }
        return Frames.in(segment).entrySet().stream()
                .filter(frame -> text(frame.getValue()).contains(text))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(-1);
    }

    /// {@return how often an ASCII text is in the segments}
    public static long count(Path data, String text) throws IOException {
        long count = 0;
        for (Path bucket : list(data.resolve("storage-file"), "bucket-")) {
            for (Path segment : list(bucket, "segment-")) {
                count +=
                        Pattern.compile(text, Pattern.LITERAL)
                                .matcher(content(segment))
                                .results()
                                .count();
            }
        }
        return count;
    }

    /// {@return the number of packed segments}
    public static long countPacked(Path data) throws IOException {
        long count = 0;
        for (Path bucket : list(data.resolve("storage-file"), "bucket-")) {
            for (Path segment : list(bucket, "segment-")) {
                count += text(Files.readAllBytes(segment)).startsWith(PACKED_MAGIC) ? 1 : 0;
            }
        }
        return count;
    }

    private static String content(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        String stored = text(bytes);
        return stored.startsWith(PACKED_MAGIC)
                ? Frames.in(bytes).values().stream()
                        .map(SegmentFiles::text)
                        .collect(Collectors.joining())
                : stored;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static List<Path> list(Path folder, String prefix) throws IOException {
        try (Stream<Path> paths = Files.list(folder)) {
            return paths.filter(path ->
                            String.valueOf(path.getFileName()).startsWith(prefix)
                                    && !path.toString().endsWith(".new"))
                    .toList();
        }
    }
}
