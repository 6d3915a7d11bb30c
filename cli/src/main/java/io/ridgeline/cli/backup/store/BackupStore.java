package io.ridgeline.cli.backup.store;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Keeps the files of a backup folder. Paths are relative to it, with `/` between names, and the
/// empty path is the folder itself. Thread-safe.
///
/// An [IOException] concerns one file. A store that is out of reach as a whole throws
/// [java.io.UncheckedIOException], which says nothing about its files.
public interface BackupStore extends Closeable {
    /// Creates the folder if necessary, and excludes other writers until the result is closed or
    /// the process ends.
    ///
    /// @return empty if another writer is at work
    Optional<Closeable> lock() throws IOException;

    /// {@return the names of the files and subfolders in a folder; none if it does not exist}
    List<String> list(String folder) throws IOException;

    /// {@return whether a file is certainly missing, rather than out of reach}
    boolean lacks(String path);

    /// {@return the size of a file that existed when the lock was taken; 0 if it is missing}
    long size(String path);

    /// {@return the content of a file}
    ///
    /// @throws java.nio.file.NoSuchFileException if it is missing
    byte[] read(String path) throws IOException;

    /// Creates or replaces a file atomically. It is durable after [#sync] of its folder.
    void write(String path, byte[] content) throws IOException;

    /// Deletes a file or an empty folder, if it exists. A folder with content stays.
    void delete(String path) throws IOException;

    /// Makes the changes in a folder durable.
    void sync(String folder) throws IOException;

    /// The content that a file had before it was replaced or deleted.
    ///
    /// @param deletion destroys it
    record Version(String path, Runnable deletion) {}

    /// {@return the earlier versions of all files that the store keeps}
    ///
    /// @throws IOException if it keeps versions, but does not list them
    default List<Version> earlierVersions() throws IOException {
        return List.of();
    }

    /// {@return the limits of the store that the calls so far have revealed, for the user}
    default List<String> warnings() {
        return List.of();
    }
}
