package io.ridgeline.axon5;

import org.junit.jupiter.api.Tag;

@Tag("ci")
@Tag("slow")
class Axon5ThreeNodesIT extends OfficialSuite {
    Axon5ThreeNodesIT() {
        super(3);
    }
}
