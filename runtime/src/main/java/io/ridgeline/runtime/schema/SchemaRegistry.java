package io.ridgeline.runtime.schema;

import io.ridgeline.api.v1.ListSchemasRequest;
import io.ridgeline.api.v1.ListSchemasResponse;
import io.ridgeline.api.v1.RegisterSchemaRequest;
import io.ridgeline.api.v1.RegisterSchemaResponse;
import io.ridgeline.api.v1.ResumeSchemasResponse;
import io.ridgeline.api.v1.SetCompatibilityRequest;
import io.ridgeline.api.v1.SetCompatibilityResponse;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.provider.InstalledProvider;
import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.schema.SchemaFormat;
import io.ridgeline.spi.schema.SchemaFormatProvider;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// The schema registry as one node sees it, and its life cycle. Thread-safe.
public final class SchemaRegistry {

    /// The schemas of a type apply to its events in all streams.
    private static final String CHANGE = "change schemas";

    private static final int CHANGES_MAX = 4;

    /// The number of the largest schemas that stay parsed.
    private static final int LARGEST_PARSED_MAX = 2;

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(3);

    private final BlockingCalls changes = new BlockingCalls("changes of schemas", CHANGES_MAX);
    private final BlockingCalls listings = new BlockingCalls("listings of schemas", 32);
    private final SchemaValidator.Mode mode;
    private final NodeContext context;
    private final RegistryStream stream;
    private final RegistryCache cache;
    private final SchemaValidator validator;
    private final long schemaHeapBytesMax;

    private volatile boolean isDamaged;
    private volatile SchemaFormats formats = new SchemaFormats(Map.of(), 0);

    /// @param validation `auto`, `off`, `warn` or `enforce`
    /// @param memory the memory for appends that wait for their check. The schemas that are being
    ///   registered may together be as large
    public SchemaRegistry(
            NodeContext context, ReadService reads, String validation, MemoryShare memory) {
        this.context = context;
        schemaHeapBytesMax = memory.limitBytes() / CHANGES_MAX;
        stream = new RegistryStream(context, reads, this::reload);
        cache = new RegistryCache(stream::read, context.threads());
        mode = SchemaValidator.Mode.valueOf(validation.toUpperCase(Locale.ROOT));
        validator =
                new SchemaValidator(
                        mode,
                        stream::isUpgradeFinished,
                        cache,
                        () -> formats,
                        memory,
                        context.threads());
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
        formats = new SchemaFormats(created, LARGEST_PARSED_MAX * schemaHeapBytesMax);
    }

    /// {@return an installed format}
    public Optional<SchemaFormat> format(String id) {
        return formats.find(id);
    }

    /// Keeps the copy of the registry up to date, once the node has opened its partitions.
    public void start() {
        context.threads()
                .timer("schema-check")
                .repeat(CHECK_INTERVAL, CHECK_INTERVAL, this::checkForDamage);
        if (mode != SchemaValidator.Mode.OFF) {
            cache.startPolling();
        }
    }

    private void reload() {
        RegistryState _ = cache.refresh().exceptionally(_ -> RegistryState.EMPTY).join();
    }

    private void checkForDamage() {
        try {
            isDamaged = stream.isDamagedHere();
        } catch (RefusedException _) {
            // An unreadable partition has a finding of its own.
            isDamaged = false;
        }
    }

    /// {@return whether the registry may have lost a record} Only the node that coordinates it
    /// tells.
    public boolean isDamaged() {
        return isDamaged;
    }

    /// Accepts a damaged registry as it is.
    public CompletableFuture<ResumeSchemasResponse> resume(CallAccess caller) {
        caller.requireOperatorOfAllStreams(CHANGE);
        return changes.run(() -> commands().resume());
    }

    /// {@return the check of appends}
    public SchemaValidator validator() {
        return validator;
    }

    /// Registers a schema, or checks that it could be.
    public CompletableFuture<RegisterSchemaResponse> register(
            RegisterSchemaRequest request, CallAccess caller) {
        if (!request.getDryRun()) {
            caller.requireOperatorOfAllStreams(CHANGE);
        }
        return changes.run(() -> commands().register(request));
    }

    /// Sets the rule for later schemas of a type.
    public CompletableFuture<SetCompatibilityResponse> setCompatibility(
            SetCompatibilityRequest request, CallAccess caller) {
        caller.requireOperatorOfAllStreams(CHANGE);
        return changes.run(() -> commands().setCompatibility(request));
    }

    /// {@return the selected schemas}
    public CompletableFuture<ListSchemasResponse> list(
            ListSchemasRequest request, CallAccess caller) {
        caller.requireAnyRole("ListSchemas");
        return listings.run(() -> commands().list(request));
    }

    private SchemaCommands commands() {
        if (!context.hasPartitions()) {
            throw new RefusedException(Refusal.starting());
        }
        return new SchemaCommands(cache, stream, formats, schemaHeapBytesMax, context.wallClock());
    }
}
