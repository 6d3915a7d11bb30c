package io.ridgeline.runtime.node;

import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.spi.config.ConfigurationException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A file in the data folder that names the storage of the node.
///
/// With another storage, the node would find no data, and might found a new and empty cluster.
///
/// @param folder the data folder
/// @param storage the id of the selected storage provider
record StorageMarker(Path folder, String storage) {

    private Path file() {
        return folder.resolve("storage-type");
    }

    /// {@return the id of the storage that the data folder belongs to; empty if it is new}
    private String recorded() {
        try {
            return Files.exists(file()) ? Files.readString(file()).strip() : "";
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file(), e);
        }
    }

    /// Requires that the data folder is new, or belongs to the selected storage.
    ///
    /// @throws ConfigurationException if it belongs to another one
    void check() {
        String recorded = recorded();
        if (!recorded.isEmpty() && !recorded.equals(storage)) {
            throw new ConfigurationException(
                    ProviderKind.STORAGE.typeKey(),
                    storage,
                    "%s, which has the data of this node; to move it, see \"Change the storage\" in docs/operating/postgresql.md"
                            .formatted(recorded));
        }
    }

    /// Records the selected storage in a new data folder, once the storage has been opened.
    void write() {
        if (!recorded().isEmpty()) {
            // The disk may be full by now.
            return;
        }
        try {
            Files.writeString(file(), storage + System.lineSeparator());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file(), e);
        }
    }
}
