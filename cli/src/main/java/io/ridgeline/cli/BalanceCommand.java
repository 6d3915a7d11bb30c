package io.ridgeline.cli;

import io.ridgeline.client.LayoutChange;
import picocli.CommandLine.Command;

@Command(name = "balance", description = "Spread replicas and coordinators evenly over the nodes.")
final class BalanceCommand extends LayoutChangeCommand {
    @Override
    LayoutChange change() {
        return LayoutChange.balance();
    }
}
