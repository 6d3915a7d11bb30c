package io.ridgeline.axon4;

import io.ridgeline.adapter.testing.CoordinatorKiller;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("ci")
@Tag("slow")
class Axon4KillIT extends OfficialSuite {
    @RegisterExtension
    static final CoordinatorKiller KILLER =
            new CoordinatorKiller(test -> ((OfficialSuite) test).context, "loadTrackedEvents");

    Axon4KillIT() {
        super(3);
    }
}
