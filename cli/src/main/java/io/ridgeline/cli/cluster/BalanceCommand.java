package io.ridgeline.cli.cluster;

import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.LayoutUpdate;
import io.ridgeline.admin.OperationContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "balance", description = "Spread replicas and coordinators evenly over the nodes.")
public final class BalanceCommand extends LayoutChangeCommand {
    @Option(
            names = "--prefer-zone",
            paramLabel = "ZONE",
            description = "From now on, keep the coordinators in this zone while it is healthy.")
    @Nullable String zone;

    @Option(
            names = "--prefer-no-zone",
            description = "Spread the coordinators over all zones again.")
    boolean prefersNone;

    @Override
    LayoutChange change() {
        if (zone != null && (prefersNone || zone.isEmpty())) {
            throw usage("either name a zone with --prefer-zone, or use --prefer-no-zone");
        }
        return zone == null && !prefersNone
                ? LayoutChange.balance()
                : LayoutChange.preferZone(zone == null ? "" : zone);
    }

    @Override
    LayoutUpdate run(OperationContext context, LayoutChange change) {
        return LayoutUpdate.balance(context, change);
    }
}
