package io.ridgeline.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.internal.OrderedPlace;
import io.ridgeline.spi.tck.Fuzzer;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Users store positions and checkpoints as text, and may hand back anything.
class PositionFuzzTest {
    @Test
    void aPositionIsRefusedOrKeepsItsMeaningAsText() {
        String cluster = new UUID(1, 2).toString();

        Fuzzer.ofText(
                        "3:0:41,7:1:-1",
                        cluster + "/0:0:9,31:2:123456789012",
                        "k0badcafe@" + cluster + "/7:0:12")
                .refusing(IllegalArgumentException.class)
                .run(input -> {
                    Position position = Position.parse(new String(input, UTF_8));
                    Position again = Position.parse(position.toString());
                    assertThat(again).isEqualTo(position);
                    assertThat(again.keyHash()).isEqualTo(position.keyHash());
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCheckpointWithinAMessageIsRefusedOrStartsAtAValidOrdinal(boolean backward) {
        Fuzzer.ofText(
                        "AQAAAAAAAAAB-_",
                        "AQAAAAAAAAAB.a922337203685477580",
                        "AQAAAAAAAAAB.b922337203685477580",
                        ".b0")
                .refusing(IllegalArgumentException.class)
                .run(input ->
                        assertThat(
                                        OrderedPlace.atCheckpoint(
                                                        new String(input, UTF_8), backward)
                                                .getOrdinal())
                                .isNotNegative());
    }
}
