package io.ridgeline.cli.backup;

import io.ridgeline.cli.backup.store.BackupStore;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A redo log that replaces several files of a folder in one step.
///
/// The new files wait in the subfolder `scrub`. The empty file `scrub.committed` puts them all into
/// effect: while it exists, readers prefer them, and the next writer copies them to their places.
/// Without it, they mean nothing. So readers never have to write.
///
/// Reads are thread-safe. All other methods need the lock of the folder.
final class Replacements {
    private static final String FOLDER = "scrub";
    private static final String MARKER = "scrub.committed";

    /// Replaces the `/` of a path in the name of its replacement.
    private static final String SEPARATOR = "_";

    private final BackupStore store;
    private volatile @Nullable Boolean isCommitted;

    Replacements(BackupStore store) {
        this.store = store;
    }

    private static String replacementOf(String path) {
        return FOLDER + "/" + path.replace("/", SEPARATOR);
    }

    /// {@return whether replacements are in effect, but possibly not at their places}
    boolean areCommitted() throws IOException {
        Boolean known = isCommitted;
        if (known == null) {
            known = store.list("").contains(MARKER);
            isCommitted = known;
        }
        return known;
    }

    /// {@return the content of a file, or of its committed replacement}
    byte[] read(String path) throws IOException {
        if (areCommitted()) {
            try {
                return store.read(replacementOf(path));
            } catch (NoSuchFileException _) {
                // It has none, or a writer has finished meanwhile.
            }
        }
        return store.read(path);
    }

    /// Stores the next content of a file in the subfolder of a backup.
    void stage(String path, byte[] content) throws IOException {
        store.write(replacementOf(path), content);
    }

    /// Replaces the files durably.
    void commit() throws IOException {
        store.sync(FOLDER);
        store.sync("");
        store.write(MARKER, new byte[0]);
        recover();
    }

    /// Finishes the committed replacements, and discards all others.
    void recover() throws IOException {
        isCommitted = null;
        List<String> entries = store.list("");
        List<String> names = entries.contains(FOLDER) ? store.list(FOLDER) : List.of();
        if (entries.contains(MARKER)) {
            // Its writer may have been killed before it was durable.
            store.sync("");
            copy(names);
            store.delete(MARKER);
        }
        if (entries.contains(FOLDER)) {
            // The marker must not return with the replacements of a later step.
            store.sync("");
            for (String name : names) {
                store.delete(FOLDER + "/" + name);
            }
            store.delete(MARKER + ".tmp");
            store.delete(FOLDER);
            store.sync("");
        }
    }

    private void copy(List<String> names) throws IOException {
        SortedSet<String> subfolders = new TreeSet<>();
        for (String name : names) {
            String[] parts = name.split(SEPARATOR, 2);
            if (parts.length == 2 && parts[0].startsWith("backup-")) {
                store.write(parts[0] + "/" + parts[1], store.read(FOLDER + "/" + name));
                subfolders.add(parts[0]);
            }
        }
        for (String subfolder : subfolders) {
            store.sync(subfolder);
        }
    }
}
