package io.ridgeline.runtime.access.audit;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.ridgeline.api.v1.AuditRecord;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.spi.config.PrivateFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The file `audit.log` and its predecessor. Not thread-safe.
///
/// Each line has the id of an operation and its record, in the text format of Protocol Buffers. A
/// later line with the same id replaces the earlier one.
final class AuditFile {
    /// These answers only send the client to the node that executes its operation.
    private static final Set<String> REDIRECTS =
            Set.of(ErrorCode.NOT_COORDINATOR.name(), ErrorCode.NOT_REPLICA.name());

    /// Records that are kept beyond the limit while reading, because newer ones may turn out to be
    /// redirects.
    private static final int SPARE_RECORDS = 1_000;

    private final Path folder;
    private final Path current;
    private final Path previous;
    private final long bytesMax;

    /// @param bytesMax the size at which the file replaces its predecessor
    AuditFile(Path folder, long bytesMax) {
        this.folder = folder;
        this.bytesMax = bytesMax;
        current = folder.resolve("audit.log");
        previous = folder.resolve("audit.log.1");
        // The folder may be the root of a volume, which the node cannot close.
        PrivateFiles.restrict(current);
        PrivateFiles.restrict(previous);
    }

    /// Appends a record, which is durable afterwards.
    void append(UUID id, AuditRecord record) throws IOException {
        if (Files.exists(current) && Files.size(current) >= bytesMax) {
            Files.move(current, previous, StandardCopyOption.ATOMIC_MOVE);
        }
        try (RandomAccessFile file = new RandomAccessFile(current.toFile(), "rwd")) {

            if (file.length() == 0) {
                PrivateFiles.restrict(current);
                try (FileChannel directory = FileChannel.open(folder)) {
                    directory.force(true);
                }
            } else {
                // A crash or a full disk may have left half a line.
                file.seek(file.length() - 1);
                if (file.read() != '\n') {
                    file.write('\n');
                }
            }
            file.write((id + " " + oneLine(record) + "\n").getBytes(StandardCharsets.US_ASCII));
        }
    }

    /// {@return a message as ASCII, with all other characters and line breaks escaped}
    static String oneLine(Message message) {
        return TextFormat.printer().emittingSingleLine(true).printToString(message).strip();
    }

    /// {@return the newest records that match, oldest first}
    List<AuditRecord> read(Predicate<AuditRecord> matches, int limit) throws IOException {
        LinkedHashMap<String, AuditRecord> byId = new LinkedHashMap<>();
        for (Path file : Stream.of(previous, current).filter(Files::exists).toList()) {
            try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
                lines.forEach(line -> {
                    int start = line.indexOf(' ') + 1;
                    parse(line.substring(start))
                            .filter(matches)
                            .ifPresent(record ->
                                    byId.compute(
                                            line.substring(0, start),
                                            (_, _) ->
                                                    REDIRECTS.contains(record.getResult())
                                                            ? null
                                                            : record));
                    if (byId.size() > limit + SPARE_RECORDS) {
                        byId.pollFirstEntry();
                    }
                });
            }
        }
        return byId.values().stream().skip(Math.max(0, byId.size() - limit)).toList();
    }

    /// {@return the record; empty if the line is incomplete}
    private static Optional<AuditRecord> parse(String text) {
        AuditRecord.Builder record = AuditRecord.newBuilder();
        try {
            TextFormat.merge(text, record);
        } catch (TextFormat.ParseException _) {
            return Optional.empty();
        }
        return record.getResult().isEmpty() ? Optional.empty() : Optional.of(record.build());
    }
}
