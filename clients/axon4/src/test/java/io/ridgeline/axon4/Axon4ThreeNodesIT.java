package io.ridgeline.axon4;

import org.junit.jupiter.api.Tag;

@Tag("ci")
@Tag("slow")
class Axon4ThreeNodesIT extends OfficialSuite {
    Axon4ThreeNodesIT() {
        super(3);
    }
}
