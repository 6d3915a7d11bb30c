package io.ridgeline.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProcessArgumentsTest {
    @Test
    void bytesThatAreNotUtf8AreRefused() {
        ProcessArguments.requireIntact(UTF_8, "append", "kunde-Jürgen", "");
        String damaged = new String("kunde-Jürgen".getBytes(ISO_8859_1), UTF_8);
        assertThatThrownBy(() -> ProcessArguments.requireIntact(UTF_8, "append", damaged))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("argument 2 is not valid UTF-8");
    }

    @Test
    void otherLocalesAllowOnlyAscii() {
        for (Charset locale : List.of(US_ASCII, ISO_8859_1)) {
            ProcessArguments.requireIntact(locale, "append", "kunde-1");
            String misread = new String("Jürgen".getBytes(UTF_8), locale);
            assertThatThrownBy(() -> ProcessArguments.requireIntact(locale, misread))
                    .hasMessageContainingAll("argument 1", "LC_ALL=C.UTF-8");
        }
    }

    @Test
    void aCommandKeepsTheWordsThatLookLikeOptionsOfTheRuntime() {
        String line = "cli\0-Down=1\0consume\0--\0java\0-Da=b\0Main\0\0";
        assertThat(ProcessArguments.withAllOperands(line, "consume", "--", "java", "Main", ""))
                .containsExactly("consume", "--", "java", "-Da=b", "Main", "");
        assertThat(ProcessArguments.withAllOperands("", "consume", "--", "java"))
                .containsExactly("consume", "--", "java");
    }
}
