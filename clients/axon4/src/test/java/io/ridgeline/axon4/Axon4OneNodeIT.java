package io.ridgeline.axon4;

class Axon4OneNodeIT extends OfficialSuite {
    Axon4OneNodeIT() {
        super(1);
    }
}
