package io.ridgeline.runtime.node;

import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.spi.config.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.jboss.logging.Logger;

/// A file beside the configuration that names the data folder. It records that the node has had
/// data, so that a missing volume is not taken for a first start.
record FoundingMarker(NodeConfiguration configuration) {
    private static final Logger LOG = Logger.getLogger(FoundingMarker.class);

    private Optional<Path> file() {
        return configuration
                .fileThatSets("ridgeline.data")
                .map(file -> file.resolveSibling(file.getFileName() + ".cluster"));
    }

    /// @throws ConfigurationException if the node has had data, unless it is told to found a
    ///   cluster
    void requireFirstStart() {
        Optional<Path> marker = file().filter(Files::exists);
        if (marker.isPresent() && !configuration.isSet("ridgeline.found")) {
            throw new ConfigurationException(
                    "the data folder %s is empty, but %s shows that this node has had data; mount its volume or correct ridgeline.data, or delete that file to found a new, empty cluster"
                            .formatted(configuration.dataFolder().toAbsolutePath(), marker.get()));
        }
    }

    /// Records the cluster of the node, if the folder of the configuration can be written.
    void write(UUID cluster) {
        Optional<Path> marker =
                file().filter(Files::notExists)
                        .filter(_ -> !configuration.isSet("ridgeline.found"));
        try {
            if (marker.isPresent()) {
                Files.writeString(marker.get(), cluster + System.lineSeparator());
            }
        } catch (IOException _) {
            LOG.infof(
                    "cannot write %s, so this node would take a missing volume for a first start; set ridgeline.found=false",
                    marker.get());
        }
    }
}
