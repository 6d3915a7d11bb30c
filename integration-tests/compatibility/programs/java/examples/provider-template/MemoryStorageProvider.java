package com.example.plugin;

import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.EventStorageProvider;
import io.ridgeline.spi.storage.VerificationReport;
import java.util.List;

/// A storage that forgets everything when the node stops, for tests and demonstrations. In a
/// cluster, the other replicas bring a restarted node up to date.
public final class MemoryStorageProvider implements EventStorageProvider {
    @Override
    public String id() {
        return "memory";
    }

    @Override
    public int spiMajor() {
        return 2;
    }

    @Override
    public List<ConfigKey> keys() {
        return List.of(
                new ConfigKey(
                        "size", "64M", "Memory for events. Once it is used, appends are refused."));
    }

    @Override
    public EventStorage create(ProviderContext context) {
        return new MemoryStorage(context.node(), context.config().memorySize("size"));
    }

    @Override
    public EventStorage repair(ProviderContext context, boolean dryRun) {
        throw nothingStored();
    }

    @Override
    public VerificationReport verify(ProviderContext context) {
        throw nothingStored();
    }

    private static ConfigurationException nothingStored() {
        return new ConfigurationException(
                "the storage \"memory\" has no data while its node is not running");
    }
}
