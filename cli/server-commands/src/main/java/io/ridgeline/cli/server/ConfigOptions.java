package io.ridgeline.cli.server;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that choose a configuration.
public final class ConfigOptions {
    /// The options that set keys, in order.
    public final List<Setting> settings = new ArrayList<>();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The configuration file. Default: conf/ridgeline.properties.")
    public @Nullable File file;

    @Option(
            names = "-D",
            paramLabel = "KEY=VALUE",
            description = "Set any key, as in -Dridgeline.partitions=8; 'config show' lists them.")
    void set(String keyAndValue) {
        settings.add(new Setting("-D", keyAndValue));
    }
}
