package io.ridgeline.spi.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

final class FuzzerTest {
    private static final byte[] SAMPLE = {0, 0, 0, 2, 7, 7};

    private final Fuzzer fuzzer = Fuzzer.of(SAMPLE).refusing(IOException.class);

    @Test
    void theSameSeedGivesTheSameInputs() {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        fuzzer.run(input -> first.add(Arrays.toString(input)));
        fuzzer.run(input -> second.add(Arrays.toString(input)));
        assertThat(first).isEqualTo(second);
    }

    @Test
    void aNamedRefusalPassesOnlyWithAReason() {
        fuzzer.run(refusingMutations(new IOException("damaged")));
        assertThatThrownBy(() -> fuzzer.run(refusingMutations(new IOException())))
                .hasMessageContaining("refused without a reason");
    }

    @Test
    void anotherExceptionFailsWithTheSeedAndTheInput() {
        assertThatThrownBy(() -> fuzzer.run(input -> ByteBuffer.wrap(input).getInt()))
                .hasMessageContainingAll("BufferUnderflowException", "-Dfuzz.seed=", "input of ");
    }

    @Test
    void samplesMustBeAccepted() {
        Fuzzer.Parser parser =
                _ -> {
                    throw new IOException("damaged");
                };
        assertThatThrownBy(() -> fuzzer.run(parser)).hasMessageContaining("a valid sample");
    }

    @Test
    void aParserThatTrustsALengthFails() {
        Fuzzer.Parser parser =
                input -> {
                    int length = ByteBuffer.wrap(Arrays.copyOf(input, 4)).getInt();
                    assertThat(new byte[Math.clamp(length, 0, 8 << 20)]).isNotNull();
                };
        assertThatThrownBy(() -> fuzzer.run(parser)).hasMessageContaining("but the limit is");
    }

    @Test
    void aParserThatHangsFails() {
        fuzzer.takingAtMost(Duration.ofMillis(10));
        assertThatThrownBy(() -> fuzzer.run(_ -> new CountDownLatch(1).await()))
                .hasMessageContaining("no result after");
    }

    @Test
    void mostInputsAreSealed() {
        List<Boolean> isSealed = new ArrayList<>();
        fuzzer.sealing(_ -> SAMPLE).run(input -> isSealed.add(Arrays.equals(input, SAMPLE)));
        assertThat(isSealed.stream().filter(sealed -> sealed).count())
                .isBetween(isSealed.size() / 2L, isSealed.size() - 1L);
    }

    private static Fuzzer.Parser refusingMutations(Exception refusal) {
        return input -> {
            if (!Arrays.equals(input, SAMPLE)) {
                throw refusal;
            }
        };
    }
}
