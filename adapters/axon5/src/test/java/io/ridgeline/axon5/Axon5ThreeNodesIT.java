package io.ridgeline.axon5;

class Axon5ThreeNodesIT extends OfficialSuite {
    Axon5ThreeNodesIT() {
        super(3);
    }
}
