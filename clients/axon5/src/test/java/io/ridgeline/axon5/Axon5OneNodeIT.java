package io.ridgeline.axon5;

class Axon5OneNodeIT extends OfficialSuite {
    Axon5OneNodeIT() {
        super(1);
    }
}
