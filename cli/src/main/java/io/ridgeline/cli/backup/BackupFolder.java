package io.ridgeline.cli.backup;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.ridgeline.api.v1.BackupFile;
import io.ridgeline.api.v1.BackupManifest;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.api.v1.TimeMark;
import io.ridgeline.api.v1.TimeMarkPage;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.cli.backup.FileCodec.Format;
import io.ridgeline.cli.backup.store.BackupStore;
import io.ridgeline.cli.backup.store.LocalStore;
import io.ridgeline.input.SystemErrors;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The files of the backups of one cluster. Each backup has a subfolder, and is complete once that
/// has a manifest. Files appear atomically, have a checksum, and change only in a [Scrub]. An empty
/// file beside the subfolder reveals the loss of all of it; backups of release 0.2 have none.
///
/// After a prune, an empty file such as `backup-000008.first` names the first backup that counts.
/// After a complete scrub, one such as `checked-8-0` has the values of [Scrubbed].
///
/// Methods throw [BackupException] for damage, and [UncheckedIOException] for other failures.
public final class BackupFolder {
    private static final Pattern SUBFOLDER =
            Pattern.compile("backup-([0-9]{6,9})(?:\\.complete|\\.first)?");

    private static final Pattern FIRST_MARKER = Pattern.compile("backup-([0-9]{6,9})\\.first");
    private static final Pattern ENTRY =
            Pattern.compile("backup-([0-9]{6,9})(\\.(?:complete|first)(?:\\.tmp)?)?");

    private static final Pattern SCRUBBED = Pattern.compile("checked-([0-9]{1,9})-([0-9]{1,19})");

    private final BackupStore store;
    private final FileCodec codec;
    private final Replacements replacements;

    /// A file with an intact checksum.
    record Content<M>(BackupFile file, M message, Format format) {}

    /// @param root a folder without encryption, which need not exist yet
    public BackupFolder(Path root) {
        this(new LocalStore(root), null);
    }

    /// @param key the key of all files; null if none is encrypted
    BackupFolder(BackupStore store, @Nullable BackupKey key) {
        this.store = store;
        this.codec = new FileCodec(key);
        this.replacements = new Replacements(store);
    }

    boolean isEncrypted() {
        return codec.encrypts();
    }

    private static String subfolder(int backup) {
        return String.format(Locale.ROOT, "backup-%06d", backup);
    }

    static String path(int backup, String name) {
        return subfolder(backup) + "/" + name;
    }

    static String manifestPath(int backup) {
        return path(backup, "manifest");
    }

    /// Creates the folder, and excludes other writers until the result is closed or the process
    /// ends. Finishes the step in which a scrub was interrupted.
    Closeable lock() throws IOException {
        Closeable lock =
                store.lock()
                        .orElseThrow(() ->
                                new BackupException(
                                        Code.BACKUP_LOCKED,
                                        "another backup is writing to " + store + "; wait for it"));
        try {
            replacements.recover();
            return lock;
        } catch (IOException | RuntimeException e) {
            try (lock) {
                throw e;
            }
        }
    }

    /// {@return the highest number of a backup, complete or not; 0 if there is none}
    int lastNumber() {
        return highest(SUBFOLDER);
    }

    /// {@return the number of the oldest backup that was not pruned}
    int firstNumber() {
        return Math.max(1, highest(FIRST_MARKER));
    }

    private int highest(Pattern names) {
        return list("").stream()
                .map(names::matcher)
                .filter(Matcher::matches)
                .mapToInt(name -> Integer.parseInt(name.group(1)))
                .max()
                .orElse(0);
    }

    /// {@return the paths of everything that belongs to the backups before one, each subfolder
    /// after its files}
    List<String> pathsBefore(int backup) {
        List<String> paths = new ArrayList<>();
        for (String name : list("").stream().sorted().toList()) {
            Matcher entry = ENTRY.matcher(name);
            if (entry.matches() && Integer.parseInt(entry.group(1)) < backup) {
                if (entry.group(2) == null) {
                    list(name).forEach(file -> paths.add(name + "/" + file));
                }
                paths.add(name);
            }
        }
        return paths;
    }

    /// Makes a full backup the first one in a single durable step, and then deletes the earlier
    /// ones.
    void deleteBefore(int backup) throws IOException {
        store.write(subfolder(backup) + ".first", new byte[0]);
        store.sync("");
        for (String path : pathsBefore(backup)) {
            store.delete(path);
        }
        store.sync("");
    }

    /// The erasures by tag that need no further scrub.
    ///
    /// @param backup the last backup that was searched for them
    /// @param ordinal the commit time of the last one; 0 if there is none
    record Scrubbed(int backup, long ordinal) {}

    Scrubbed scrubbed() {
        return list("").stream()
                .map(SCRUBBED::matcher)
                .filter(Matcher::matches)
                .map(name ->
                        new Scrubbed(
                                Integer.parseInt(name.group(1)),
                                Long.parseUnsignedLong(name.group(2))))
                .max(Comparator.comparingInt(Scrubbed::backup))
                .orElse(new Scrubbed(0, 0));
    }

    void setScrubbed(Scrubbed state) throws IOException {
        String path = "checked-" + state.backup + "-" + state.ordinal;
        List<String> earlier = list("").stream().filter(SCRUBBED.asMatchPredicate()).toList();
        if (!earlier.contains(path)) {
            store.write(path, new byte[0]);
            store.sync("");
            for (String each : earlier) {
                store.delete(each);
            }
        }
    }

    /// {@return the folders of other programs that [#deleteBefore] has left}
    List<String> foreignBefore(int backup) {
        return pathsBefore(backup).stream().filter(path -> path.contains("/")).toList();
    }

    /// {@return the replaced or deleted files of backups that the store still keeps}
    List<BackupStore.Version> earlierVersions() throws IOException {
        return store.earlierVersions().stream()
                .filter(each -> each.path().matches("(backup-[0-9]{6,9}|scrub)/[^/]+"))
                .toList();
    }

    private List<String> list(String folder) {
        try {
            return store.list(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return whether a file is certainly missing, rather than out of reach}
    boolean lacks(String path) {
        return store.lacks(path);
    }

    /// Checks a file without reading it.
    void requirePresent(BackupFile file) {
        if (store.size(file.getPath()) != file.getBytes()) {
            throw BackupException.damaged(file.getPath(), "is missing or has the wrong size");
        }
    }

    /// Checks that an interrupted attempt has used the same key, or none as well.
    void requireSameKey(int backup) {
        for (String name : list(subfolder(backup))) {
            try {
                String path = path(backup, name);
                var _ = codec.decode(path, intactBytes(path));
                return;
            } catch (BackupException e) {
                if (e.concernsKey()) {
                    throw e;
                }
            }
        }
    }

    BackupFile write(String path, MessageLite message, Format format) {
        return write(path, message.toByteArray(), format);
    }

    /// @param message an encoded one
    BackupFile write(String path, byte[] message, Format format) {
        byte[] bytes = codec.encode(path, message, format);
        try {
            store.write(path, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return describe(path, bytes);
    }

    /// Prepares the replacement of a file, which takes effect with [#replaceStaged].
    BackupFile stage(String path, MessageLite message, Format format) throws IOException {
        byte[] bytes = codec.encode(path, message.toByteArray(), format);
        replacements.stage(path, bytes);
        return describe(path, bytes);
    }

    /// Replaces all staged files in a single durable step.
    void replaceStaged() throws IOException {
        replacements.commit();
    }

    /// {@return whether a scrub has not yet overwritten all files that it has replaced}
    boolean hasUnfinishedScrub() throws IOException {
        return replacements.areCommitted();
    }

    /// {@return the paths of all files in the subfolder of a backup, sorted}
    List<String> paths(int backup) {
        return list(subfolder(backup)).stream().sorted().map(name -> path(backup, name)).toList();
    }

    /// Deletes a file of a backup durably.
    void delete(int backup, String path) throws IOException {
        store.delete(path);
        store.sync(subfolder(backup));
    }

    /// Completes a backup durably, and deletes the files of interrupted attempts that it does not
    /// use.
    Backup commit(int number, BackupManifest manifest, Format format) throws IOException {
        String subfolder = subfolder(number);
        Set<String> used =
                Backup.files(manifest).map(BackupFile::getPath).collect(Collectors.toSet());
        for (String name : store.list(subfolder)) {
            if (!used.contains(path(number, name))) {
                store.delete(path(number, name));
            }
        }
        store.sync(subfolder);
        BackupFile file = write(manifestPath(number), manifest, format);
        store.sync(subfolder);
        store.sync("");
        store.write(subfolder + ".complete", new byte[0]);
        return new Backup(number, manifest, file.getChecksum());
    }

    <M> Content<M> read(String path, Parser<M> parser) {
        byte[] bytes = intactBytes(path);
        return new Content<>(
                describe(path, bytes), parse(path, bytes, parser), FileCodec.format(bytes));
    }

    <M> Content<M> read(BackupFile file, Parser<M> parser) {
        byte[] bytes = intactBytes(file);
        return new Content<>(file, parse(file.getPath(), bytes, parser), FileCodec.format(bytes));
    }

    /// {@return whether a file has the checksum that its manifest names} Does not decode it.
    boolean isIntact(BackupFile file) {
        try {
            var _ = intactBytes(file);
            return true;
        } catch (BackupException _) {
            return false;
        }
    }

    private byte[] intactBytes(BackupFile file) {
        byte[] bytes = intactBytes(file.getPath());
        if (!describe(file.getPath(), bytes).equals(file)) {
            throw BackupException.damaged(
                    file.getPath(),
                    "belongs to another backup, unless a scrub has just replaced it");
        }
        return bytes;
    }

    private byte[] intactBytes(String path) {
        try {
            byte[] bytes = replacements.read(path);
            FileCodec.requireIntact(path, bytes);
            return bytes;
        } catch (NoSuchFileException e) {
            throw BackupException.damaged(path, "is missing");
        } catch (IOException e) {
            throw unreadable(path, e).asReadError();
        }
    }

    private <M> M parse(String path, byte[] bytes, Parser<M> parser) {
        try {
            return parser.parseFrom(codec.decode(path, bytes));
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    private static BackupException unreadable(String path, IOException cause) {
        return BackupException.damaged(
                path, "cannot be read (" + SystemErrors.explain(cause) + ")");
    }

    List<TimeMark> marks(BackupFile file) {
        return read(file, TimeMarkPage.parser()).message().getMarksList();
    }

    /// {@return the transactions in a file that no manifest needs to list}
    List<StoredTransaction> transactionsAt(String path) {
        return read(path, TransactionPage.parser()).message().getTransactionsList();
    }

    List<StoredTransaction> lateParts(BackupFile file) {
        return read(file, TransactionPage.parser()).message().getTransactionsList();
    }

    /// {@return the transactions in a file, which are decoded one by one} It does not look for
    /// gaps.
    EncodedTransactions encoded(BackupFile file) {
        return new EncodedTransactions(
                file.getPath(), codec.decode(file.getPath(), intactBytes(file)));
    }

    /// {@return the transactions in a file, which cover its range without gaps}
    List<StoredTransaction> transactions(EventFile file) {
        List<StoredTransaction> all =
                read(file.getFile(), TransactionPage.parser()).message().getTransactionsList();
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

    private static BackupFile describe(String path, byte[] bytes) {
        return BackupFile.newBuilder()
                .setPath(path)
                .setBytes(bytes.length)
                .setChecksum(FileCodec.checksum(bytes))
                .build();
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
