package io.ridgeline.quarkus.deployment;

import io.quarkus.runtime.annotations.ConfigPhase;
import io.quarkus.runtime.annotations.ConfigRoot;
import io.ridgeline.quarkus.SwitchConverter;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import io.smallrye.config.WithName;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The configuration that is fixed at build time. */
@ConfigMapping(prefix = "quarkus.ridgeline")
@ConfigRoot(phase = ConfigPhase.BUILD_TIME)
public interface RidgelineBuildConfig {
    /** Whether to add the health checks if the application has SmallRye Health. */
    @WithName("health.enabled")
    @WithDefault("true")
    @WithConverter(SwitchConverter.class)
    boolean healthEnabled();

    /** The node for dev mode and tests. */
    DevServices devservices();

    /** The node for dev mode and tests. */
    interface DevServices {
        /** Whether to start a node if no servers are configured. */
        @WithDefault("true")
        @WithConverter(SwitchConverter.class)
        boolean enabled();

        /**
         * The ridgeline command. By default, the node of the test kit runs if the application has
         * that dependency, and else the command on the PATH.
         */
        Optional<Path> command();

        /** A folder that keeps the events between runs. By default, they are deleted. */
        Optional<Path> folder();

        /** Configuration keys of the node, such as ridgeline.partitions. */
        Map<String, String> settings();
    }
}
