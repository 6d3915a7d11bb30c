package io.ridgeline.cli.cluster;

import io.ridgeline.client.LayoutChange;
import picocli.CommandLine.Command;

@Command(name = "balance", description = "Spread replicas and coordinators evenly over the nodes.")
public final class BalanceCommand extends LayoutChangeCommand {
    @Override
    LayoutChange change() {
        return LayoutChange.balance();
    }
}
