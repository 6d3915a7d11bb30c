package io.ridgeline.quarkus.deployment;

import static java.util.Objects.requireNonNull;

import io.quarkus.deployment.builditem.Startable;
import io.ridgeline.adapter.local.LocalRidgeline;
import org.jspecify.annotations.Nullable;

/// A node in a child process, which Quarkus starts and stops.
final class RidgelineDevService implements Startable {
    private final RidgelineBuildConfig.DevServices config;
    private volatile @Nullable LocalRidgeline node;

    RidgelineDevService(RidgelineBuildConfig.DevServices config) {
        this.config = config;
    }

    @Override
    public void start() {
        node =
                LocalRidgeline.builder()
                        .command(config.command().orElse(null))
                        .folder(config.folder().orElse(null))
                        .settings(config.settings())
                        .start();
    }

    @Override
    public String getConnectionInfo() {
        return requireNonNull(node, "the node has not started").servers();
    }

    @Override
    public @Nullable String getContainerId() {
        return null;
    }

    @Override
    public void close() {
        if (node != null) {
            node.close();
        }
    }
}
