package io.ridgeline.axon4;

class Axon4ThreeNodesIT extends OfficialSuite {
    Axon4ThreeNodesIT() {
        super(3);
    }
}
