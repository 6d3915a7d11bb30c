package io.ridgeline.client.projection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqlScriptTest {
    private static final String SCRIPT = "CREATE TABLE größen (id INT);\r\n";

    @ParameterizedTest
    @CsvSource({"UTF-8,false", "UTF-8,true", "UTF-16LE,true", "UTF-16BE,true"})
    void aScriptIsReadAsEditorsSaveIt(Charset charset, boolean hasMark)
            throws CharacterCodingException {
        assertThat(SqlScript.decode(((hasMark ? "\uFEFF" : "") + SCRIPT).getBytes(charset)))
                .isEqualTo(SCRIPT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "UTF-16LE"})
    void anotherEncodingIsRefused(Charset charset) {
        assertThatThrownBy(() -> SqlScript.decode(SCRIPT.getBytes(charset)))
                .isInstanceOf(CharacterCodingException.class);
    }

    @Test
    void aMissingScriptIsNamed() {
        assertThatThrownBy(
                        () -> SqlScript.load(getClass().getClassLoader(), "classpath:/orders.sql"))
                .hasMessageContaining("the script orders.sql is not on the class path");
    }

    @Test
    void onlySemicolonsOutsideTextsAndCommentsEndAStatement() {
        String script =
                """
                -- it's the first; one
                CREATE TABLE `a;b` (id INT) /* ; */;;
                # another; comment\r
                INSERT INTO t VALUES ('x;''y', "z;", 'it\\'s;', 1--1) /*! ENGINE = InnoDB */
                """;

        assertThat(SqlScript.split(script))
                .containsExactly(
                        "CREATE TABLE `a;b` (id INT)",
                        "INSERT INTO t VALUES ('x;''y', \"z;\", 'it\\'s;', 1--1) /*! ENGINE = InnoDB */");
    }
}
