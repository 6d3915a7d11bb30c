package io.ridgeline.cli.cluster;

import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.LayoutUpdate;
import io.ridgeline.admin.OperationContext;
import picocli.CommandLine.Command;

@Command(name = "balance", description = "Spread replicas and coordinators evenly over the nodes.")
public final class BalanceCommand extends LayoutChangeCommand {
    @Override
    LayoutChange change() {
        return LayoutChange.balance();
    }

    @Override
    LayoutUpdate run(OperationContext context, LayoutChange change) {
        return LayoutUpdate.balance(context, change);
    }
}
