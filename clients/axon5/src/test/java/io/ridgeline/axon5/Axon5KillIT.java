package io.ridgeline.axon5;

import io.ridgeline.adapter.testing.CoordinatorKiller;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("ci")
@Tag("slow")
class Axon5KillIT extends OfficialSuite {
    @RegisterExtension
    static final CoordinatorKiller KILLER =
            new CoordinatorKiller(
                    test -> ((OfficialSuite) test).context,
                    "transactionRejectedWhenConcurrentlyCreatedTransactionIsCommittedFirst");

    Axon5KillIT() {
        super(3);
    }
}
