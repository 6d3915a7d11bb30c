package io.ridgeline.runtime.schema;

import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.provider.InstalledProvider;
import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.schema.SchemaFormat;
import io.ridgeline.spi.schema.SchemaFormatProvider;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The schema registry as one node sees it, and its life cycle. Thread-safe.
public final class SchemaRegistry implements AutoCloseable {
    /// The first byte of its messages between nodes.
    public static final int MESSAGE_KIND = 0x53;

    private final SchemaValidator.Mode mode;
    private final RegistryCache cache = new RegistryCache(this::read);
    private final SchemaValidator validator;

    private volatile SchemaFormats formats = new SchemaFormats(Map.of());
    private volatile @Nullable RegistryStream stream;

    /// @param validation `off`, `warn` or `enforce`
    /// @param memory the memory for appends that wait for their check
    public SchemaRegistry(String validation, MemoryShare memory) {
        mode = SchemaValidator.Mode.valueOf(validation.toUpperCase(Locale.ROOT));
        validator = new SchemaValidator(mode, cache, () -> formats, memory);
    }

    /// Creates all installed formats. Called once, before [#start].
    public void createFormats(NodeConfiguration configuration) {
        Map<String, SchemaFormat> created = new TreeMap<>();
        for (InstalledProvider each : configuration.installedProviders()) {
            if (each.kind() == ProviderKind.SCHEMA) {
                created.put(
                        each.id(),
                        configuration
                                .provider(each, SchemaFormatProvider.class)
                                .create(SchemaFormatProvider::create));
            }
        }
        formats = new SchemaFormats(created);
    }

    /// Connects the registry to its partition.
    ///
    /// @param sender sends a message to another node, and returns false if it was dropped
    /// @param addresses the address at which clients reach a node, as host:port; empty if unknown
    public void start(
            NodeId self,
            Supplier<PartitionTable> partitions,
            ReadService reads,
            BiPredicate<NodeId, ByteBuffer> sender,
            Function<NodeId, String> addresses) {
        stream = new RegistryStream(self, partitions, reads, sender, addresses);
        if (mode != SchemaValidator.Mode.OFF) {
            cache.startPolling();
        }
    }

    /// Handles a message of another node, without blocking. Called after [#start].
    public void onMessage(NodeId from, ByteBuffer message) {
        stream().onMessage(from, message);
    }

    /// {@return the check of appends}
    public SchemaValidator validator() {
        return validator;
    }

    /// {@return the commands of the API}
    ///
    /// @throws RefusedException before the start
    public SchemaCommands commands() {
        return new SchemaCommands(cache, stream(), formats);
    }

    private RegistryPage read(RegistryPage.Request request) {
        return stream().read(request);
    }

    private RegistryStream stream() {
        RegistryStream started = stream;
        if (started == null) {
            throw new RefusedException(Refusal.starting());
        }
        return started;
    }

    @Override
    public void close() {
        cache.close();
    }
}
