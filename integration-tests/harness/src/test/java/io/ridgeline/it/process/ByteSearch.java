package io.ridgeline.it.process;

import io.airlift.compress.zstd.ZstdInputStream;
import io.ridgeline.storage.file.packed.Frames;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Finds a text in everything that nodes and backups have stored.
public final class ByteSearch {
    private static final byte[] COMPRESSED =
            "ridgeline backup 2\n\0".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_BYTES = 32;

    private ByteSearch() {}

    /// {@return the paths of the files below a folder that contain one of some texts, also in
    /// packed segments}
    public static List<String> inFiles(Path folder, String... texts) {
        return inFiles(folder, texts, Frames::withContent);
    }

    /// {@return the same for the unpacked files of backups}
    public static List<String> inBackups(Path folder, String... texts) {
        return inFiles(folder, texts, ByteSearch::unpacked);
    }

    private static List<String> inFiles(Path folder, String[] texts, UnaryOperator<byte[]> unpack) {
        while (true) {
            try (Stream<Path> paths = Files.walk(folder)) {
                List<String> found = new ArrayList<>();
                for (Path file : paths.filter(Files::isRegularFile).toList()) {
                    String content =
                            new String(
                                    unpack.apply(Files.readAllBytes(file)),
                                    StandardCharsets.ISO_8859_1);
                    if (Stream.of(texts).anyMatch(content::contains)) {
                        found.add(file.toString());
                    }
                }
                return found;
            } catch (IOException | UncheckedIOException e) {
                // A running node may have renamed a file.
                if (!Files.isDirectory(folder)
                        || !(e instanceof NoSuchFileException
                                || e.getCause() instanceof NoSuchFileException)) {
                    throw new IllegalStateException(e);
                }
            }
        }
    }

    private static byte[] unpacked(byte[] file) {
        if (Arrays.mismatch(file, COMPRESSED) != COMPRESSED.length) {
            return file;
        }
        try (InputStream in =
                new ZstdInputStream(
                        new ByteArrayInputStream(
                                file,
                                COMPRESSED.length,
                                file.length - COMPRESSED.length - CHECKSUM_BYTES))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return the tables of a node's schema whose dump contains one of some texts, plain or as
    /// bytes}
    public static List<String> inTables(Map<String, String> settings, String... texts) {
        String hasText =
                Stream.of(texts)
                        .flatMap(text ->
                                Stream.of(
                                        text,
                                        HexFormat.of()
                                                .formatHex(text.getBytes(StandardCharsets.UTF_8))))
                        .map(form -> "strpos(t::text, '%s') > 0".formatted(form.replace("'", "''")))
                        .reduce("false", (others, one) -> others + " OR " + one);
        try {
            List<String> found = new ArrayList<>();
            for (String table :
                    TestDatabase.query(
                                    settings,
                                    "SELECT string_agg(tablename, ' ') FROM pg_tables WHERE schemaname = current_schema()")
                            .split(" ", -1)) {
                String count =
                        TestDatabase.query(
                                settings,
                                "SELECT count(*) FROM %s t WHERE %s".formatted(table, hasText));
                if (!count.equals("0")) {
                    found.add("table " + table);
                }
            }
            return found;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
