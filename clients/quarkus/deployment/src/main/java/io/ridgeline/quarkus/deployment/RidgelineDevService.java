package io.ridgeline.quarkus.deployment;

import static java.util.Objects.requireNonNull;

import io.quarkus.deployment.builditem.Startable;
import io.ridgeline.adapter.local.LocalRidgeline;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A node that Quarkus starts and stops: that of the test kit, or else a child process.
final class RidgelineDevService implements Startable {
    /// The class is named, since the extension must not bring the test kit to every application.
    static final String TEST_KIT = "io.ridgeline.testkit.internal.DevService";

    private final RidgelineBuildConfig.DevServices config;
    private final @Nullable ClassLoader testKit;
    private volatile @Nullable String servers;
    private volatile Closeable node = () -> {};

    /// @param testKit its class loader; null to run the `ridgeline` command
    RidgelineDevService(RidgelineBuildConfig.DevServices config, @Nullable ClassLoader testKit) {
        this.config = config;
        this.testKit = testKit;
    }

    @Override
    public void start() {
        Path folder = config.folder().orElse(null);
        if (testKit == null) {
            LocalRidgeline process =
                    LocalRidgeline.builder()
                            .command(config.command().orElse(null))
                            .folder(folder)
                            .settings(config.settings())
                            .start();
            node = process::close;
            servers = process.servers();
            return;
        }
        try {
            Object started =
                    testKit.loadClass(TEST_KIT)
                            .getConstructor(Path.class, Map.class)
                            .newInstance(folder, config.settings());
            node = (Closeable) started;
            servers = (String) ((Supplier<?>) started).get();
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException("cannot start Ridgeline", e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "ridgeline-testkit must have the same version as ridgeline-quarkus", e);
        }
    }

    @Override
    public String getConnectionInfo() {
        return requireNonNull(servers, "the node has not started");
    }

    @Override
    public @Nullable String getContainerId() {
        return null;
    }

    @Override
    public void close() throws IOException {
        node.close();
    }
}
