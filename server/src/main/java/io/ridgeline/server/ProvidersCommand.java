package io.ridgeline.server;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.provider.InstalledProvider;
import java.util.List;

/// The command `providers`.
final class ProvidersCommand {
    private ProvidersCommand() {}

    /// Prints the plugins that a node with this configuration could use, and marks those that it
    /// does use.
    static int run(NodeConfiguration configuration, boolean json) {
        List<InstalledProvider> providers = configuration.installedProviders();
        if (json) {
            for (InstalledProvider each : providers) {
                System.out.println(
                        new JsonFields()
                                .put("kind", each.kind().key())
                                .put("id", each.id())
                                .put("version", each.version())
                                .put("origin", each.origin())
                                .put("active", configuration.isSelected(each)));
            }
            return 0;
        }
        int ids = providers.stream().mapToInt(each -> each.id().length()).max().orElse(1);
        int versions = providers.stream().mapToInt(each -> version(each).length()).max().orElse(1);
        String row = "%-6s  %-9s  %-" + ids + "s  %-" + Math.max(7, versions) + "s  %s%n";
        System.out.printf(row, "", "KIND", "ID", "VERSION", "ORIGIN");
        for (InstalledProvider each : providers) {
            System.out.printf(
                    row,
                    configuration.isSelected(each) ? "active" : "",
                    each.kind().key(),
                    each.id(),
                    version(each),
                    each.origin());
        }
        return 0;
    }

    private static String version(InstalledProvider provider) {
        return provider.version().isEmpty() ? "unknown" : provider.version();
    }
}
