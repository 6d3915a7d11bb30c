package io.ridgeline.cli.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.ridgeline.admin.SystemErrors;
import io.ridgeline.api.v1.BackupFile;
import io.ridgeline.api.v1.BackupManifest;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.api.v1.TimeMark;
import io.ridgeline.api.v1.TimeMarkPage;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.cli.backup.BackupException.Code;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The files of the backups of one cluster. Each backup has a subfolder, and is complete once that
/// has a manifest. Files appear atomically, have a checksum, and never change. An empty file beside
/// the subfolder reveals the loss of all of it; backups of release 7dbcdf86 have none.
///
/// Methods throw [BackupException] for damage, and [UncheckedIOException] for other failures.
public final class BackupFolder {
    private static final int HEADER_BYTES = Format.FIRST.header().length;
    private static final int CHECKSUM_BYTES = 32;
    private static final Pattern SUBFOLDER = Pattern.compile("backup-([0-9]{6,9})(?:\\.complete)?");

    private final Path root;

    /// The format of a file. A release refuses those that it does not know.
    enum Format {
        FIRST(1),
        WITH_COMMIT_TIMES(2);

        private final int number;

        Format(int number) {
            this.number = number;
        }

        private byte[] header() {
            return ("ridgeline backup " + number + "\n").getBytes(StandardCharsets.US_ASCII);
        }
    }

    /// A file with an intact checksum.
    record Content<M>(BackupFile file, M message) {}

    /// @param root the folder, which need not exist yet
    public BackupFolder(Path root) {
        this.root = root.toAbsolutePath();
    }

    static String path(int backup, String name) {
        return String.format(Locale.ROOT, "backup-%06d/%s", backup, name);
    }

    static String manifestPath(int backup) {
        return path(backup, "manifest");
    }

    /// Creates the folder for its owner alone, and excludes other writers until the result is
    /// closed or the process ends.
    Closeable lock() throws IOException {
        if (!Files.isDirectory(root)) {
            // Fails with the reason if something else is in its place.
            int _ = lastNumber();
            Files.createDirectories(root);
            Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwx------"));
            sync(root.resolve(".."));
        }
        FileChannel file =
                FileChannel.open(
                        root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (file.tryLock() == null) {
            file.close();
            throw new BackupException(
                    Code.BACKUP_LOCKED, "another backup is writing to " + root + "; wait for it");
        }
        return file;
    }

    /// {@return the highest number of a backup, complete or not; 0 if there is none}
    int lastNumber() {
        try (Stream<Path> children = Files.list(root)) {
            return children.map(child -> SUBFOLDER.matcher(child.getFileName().toString()))
                    .filter(Matcher::matches)
                    .mapToInt(name -> Integer.parseInt(name.group(1)))
                    .max()
                    .orElse(0);
        } catch (NoSuchFileException e) {
            return 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return whether a file is certainly missing, rather than out of reach}
    boolean lacks(String path) {
        return Files.notExists(root.resolve(path));
    }

    /// Checks a file without reading it.
    void requirePresent(BackupFile file) {
        if (root.resolve(file.getPath()).toFile().length() != file.getBytes()) {
            throw BackupException.damaged(file.getPath(), "is missing or has the wrong size");
        }
    }

    BackupFile write(String path, MessageLite message, Format format) {
        Path temporary = root.resolve(path + ".tmp");
        MessageDigest digest = sha256();
        try {
            Files.createDirectories(temporary.getParent());
            byte[] checksum;
            try (FileOutputStream file = new FileOutputStream(temporary.toFile())) {
                OutputStream out =
                        new DigestOutputStream(new BufferedOutputStream(file, 1 << 16), digest);
                out.write(format.header());
                message.writeTo(out);
                out.flush();
                checksum = digest.digest();
                file.write(checksum);
                file.getFD().sync();
            }
            Path target = Files.move(temporary, root.resolve(path), StandardCopyOption.ATOMIC_MOVE);
            return describe(path, Files.size(target), checksum);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Completes a backup durably, and deletes the files of interrupted attempts that it does not
    /// use.
    Backup commit(int number, BackupManifest manifest, Format format) throws IOException {
        Path subfolder = Files.createDirectories(root.resolve(path(number, "")));
        Set<Path> used =
                Backup.files(manifest)
                        .map(file -> root.resolve(file.getPath()))
                        .collect(Collectors.toSet());
        try (Stream<Path> files = Files.list(subfolder)) {
            for (Path unused : files.filter(file -> !used.contains(file)).toList()) {
                Files.delete(unused);
            }
        }
        sync(subfolder);
        BackupFile file = write(manifestPath(number), manifest, format);
        sync(subfolder);
        sync(root);
        Files.write(Path.of(subfolder + ".complete"), new byte[0]);
        return new Backup(number, manifest, file.getChecksum());
    }

    private static void sync(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder)) {
            channel.force(true);
        }
    }

    <M> Content<M> read(String path, Parser<M> parser) {
        try {
            byte[] bytes = Files.readAllBytes(root.resolve(path));
            int end = bytes.length - CHECKSUM_BYTES;
            if (end < HEADER_BYTES) {
                throw BackupException.damaged(path, "is truncated");
            }
            MessageDigest digest = sha256();
            digest.update(bytes, 0, end);
            byte[] checksum = digest.digest();
            if (!Arrays.equals(checksum, 0, CHECKSUM_BYTES, bytes, end, bytes.length)) {
                throw BackupException.damaged(path, "has a wrong checksum");
            } else if (Stream.of(Format.values())
                    .noneMatch(format ->
                            Arrays.equals(
                                    format.header(), 0, HEADER_BYTES, bytes, 0, HEADER_BYTES))) {
                throw new BackupException(
                        Code.BACKUP_MISMATCH,
                        path + " has an unknown format; use the release that wrote it");
            }
            return new Content<>(
                    describe(path, bytes.length, checksum),
                    parser.parseFrom(bytes, HEADER_BYTES, end - HEADER_BYTES));
        } catch (NoSuchFileException e) {
            throw BackupException.damaged(path, "is missing");
        } catch (IOException e) {
            throw BackupException.damaged(path, "cannot be read (" + SystemErrors.explain(e) + ")");
        }
    }

    private <M> M read(BackupFile file, Parser<M> parser) {
        Content<M> content = read(file.getPath(), parser);
        if (!content.file().equals(file)) {
            throw BackupException.damaged(file.getPath(), "belongs to another backup");
        }
        return content.message();
    }

    List<TimeMark> marks(BackupFile file) {
        return read(file, TimeMarkPage.parser()).getMarksList();
    }

    List<StoredTransaction> lateParts(BackupFile file) {
        return read(file, TransactionPage.parser()).getTransactionsList();
    }

    /// {@return the transactions in a file, which cover its range without gaps}
    List<StoredTransaction> transactions(EventFile file) {
        List<StoredTransaction> all =
                read(file.getFile(), TransactionPage.parser()).getTransactionsList();
        long next = file.getFirstSequence();
        for (StoredTransaction each : all) {
            if (each.getFirstSequence() != next) {
                break;
            }
            next = each.getLastSequence() + 1;
        }
        if (next != file.getLastSequence() + 1) {
            throw BackupException.damaged(file.getFile().getPath(), "lacks event " + next);
        }
        return all;
    }

    private static BackupFile describe(String path, long bytes, byte[] checksum) {
        return BackupFile.newBuilder()
                .setPath(path)
                .setBytes(bytes)
                .setChecksum(ByteString.copyFrom(checksum))
                .build();
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
