package io.ridgeline.server.dev;

import io.quarkus.runtime.ImageMode;
import io.ridgeline.cli.server.DevSyntax;
import io.ridgeline.server.command.Settings;
import io.ridgeline.server.command.UsageException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The checked arguments of `ridgeline dev`.
///
/// @param data the folder of the cluster
/// @param nodes the number of nodes; empty for that of the existing cluster, or 3 for a new one
/// @param basePort the first port; empty for the ports of the existing cluster, or 8080 for a new
///   one
/// @param json whether to print results and errors as JSON
/// @param tls whether to create a certificate and encrypt the connections of clients
/// @param settings configuration keys for all nodes
record DevArguments(
        Path data,
        OptionalInt nodes,
        OptionalInt basePort,
        boolean json,
        boolean tls,
        SortedMap<String, String> settings) {
    private static final int NODES_MAX = 7;

    DevArguments {
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
    }

    /// @throws UsageException if a value is not valid
    static DevArguments of(DevSyntax line, boolean json) {
        SortedMap<String, String> settings =
                ImageMode.current().isNativeImage() ? properties() : new TreeMap<>();
        settings.putAll(Settings.properties(line.settings));
        return new DevArguments(
                line.data == null ? Path.of("cluster") : line.data.toPath(),
                number("--nodes", line.nodes, 1, NODES_MAX),
                number("--base-port", line.basePort, 0, 65_000),
                json,
                line.tls,
                settings);
    }

    /// A native executable removes `-Dkey=value` from its arguments and sets the system properties
    /// itself.
    private static SortedMap<String, String> properties() {
        SortedMap<String, String> found = new TreeMap<>();
        System.getProperties()
                .forEach((key, value) -> {
                    if (key.toString().startsWith("ridgeline.") && !key.equals(DevCommand.SCRIPT)) {
                        found.put(key.toString(), value.toString());
                    }
                });
        return found;
    }

    private static OptionalInt number(String name, @Nullable String value, int min, int max) {
        if (value == null) {
            return OptionalInt.empty();
        }
        try {
            int number = Integer.parseInt(value);
            if (number >= min && number <= max) {
                return OptionalInt.of(number);
            }
        } catch (NumberFormatException _) {
            // Reported below.
        }
        throw new UsageException(
                name + " " + value + ": expected a number from " + min + " to " + max);
    }
}
