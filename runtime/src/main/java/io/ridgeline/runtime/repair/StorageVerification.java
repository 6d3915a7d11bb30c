package io.ridgeline.runtime.repair;

import io.ridgeline.runtime.cluster.PersistentNodeState;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.EventStorageProvider;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.VerificationReport;
import java.util.stream.Stream;

/// Verifies the data of a node that is not running, and changes nothing.
public final class StorageVerification {
    private StorageVerification() {}

    /// Lets the storage verify its data, and checks that this release can read the record of the
    /// cluster, which is opaque to the storage.
    ///
    /// @throws StorageException if a running node uses the data, or if it has an unknown version
    public static VerificationReport run(NodeConfiguration configuration) {
        var selected = configuration.provider(ProviderKind.STORAGE, EventStorageProvider.class);
        VerificationReport report = selected.call(EventStorageProvider::verify);
        if (!report.problems().isEmpty()) {
            return report;
        }
        EventStorage dryRun;
        try {
            dryRun = selected.call((provider, context) -> provider.repair(context, true));
        } catch (StorageException | ConfigurationException e) {
            // A read-only database, for example, can be verified but not opened.
            return withNote(report, "the record of the cluster was not checked: " + e.getMessage());
        }
        try (dryRun) {
            var _ = PersistentNodeState.storedRecord(dryRun, configuration.dataFolder());
        }
        return report;
    }

    private static VerificationReport withNote(VerificationReport report, String note) {
        return new VerificationReport(
                report.buckets(),
                report.partitions(),
                report.entries(),
                report.events(),
                report.bytes(),
                Stream.concat(report.notes().stream(), Stream.of(note)).toList(),
                report.problems());
    }
}
