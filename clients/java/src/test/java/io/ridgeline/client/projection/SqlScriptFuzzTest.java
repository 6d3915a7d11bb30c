package io.ridgeline.client.projection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.tck.Fuzzer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqlScriptFuzzTest {
    @Test
    void anyTextIsSplitIntoStatementsThatAreNoLongerThanIt() {
        Fuzzer.ofText(
                        "-- it's the first; one\nCREATE TABLE `a;b` (id INT) /* ; */;;\n# another; comment\r\n",
                        "INSERT INTO t VALUES ('x;''y', \"z;\", 'it\\'s;', 1--1) /*! ENGINE = InnoDB */")
                .run(input -> {
                    String script = new String(input, UTF_8);
                    List<String> statements = SqlScript.split(script);
                    assertThat(statements).doesNotContain("");
                    assertThat(String.join("", statements).length())
                            .isLessThanOrEqualTo(script.length());
                });
    }

    /// A pattern that recurses for each character would overflow the stack.
    @ParameterizedTest
    @ValueSource(strings = {"'%s'", "\"%s\"", "`%s`", "/* %s */ x", "x -- %s"})
    void aLongTextOrCommentEndsNoStatement(String form) {
        assertThat(SqlScript.split(form.formatted("a;\\b".repeat(250_000))).size()).isOne();
    }
}
