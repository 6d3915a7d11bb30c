package io.ridgeline.api.forms;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdsTest {
    private static final UUID ID = UUID.fromString("f81d4fae-7dec-11d0-a765-00a0c91e6bf6");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "f81d4fae-7dec-11d0-a765-00a0c91e6bf6",
                "F81D4FAE7DEC11D0A76500A0C91E6BF6",
                " {f81d4fae-7dec-11d0-a765-00a0c91e6bf6}\n",
                "URN:uuid:f81d4fae-7dec-11d0-a765-00a0c91e6bf6"
            })
    void allFormsGiveTheSameId(String text) {
        assertThat(Ids.parse(text)).contains(ID);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{}",
                "1-1-1-1-1",
                "f81d4fae7-dec-11d0-a765-00a0c91e6bf6",
                "+81d4fae-7dec-11d0-a765-00a0c91e6bf6",
                "{f81d4fae-7dec-11d0-a765-00a0c91e6bf6"
            })
    void anythingElseIsNoId(String text) {
        assertThat(Ids.parse(text)).isEmpty();
    }

    @Test
    void theBytesAreInTheOrderOfTheText() {
        assertThat(HexFormat.of().formatHex(Ids.encode(ID).toByteArray()))
                .isEqualTo("f81d4fae7dec11d0a76500a0c91e6bf6");
        assertThat(Ids.decode(Ids.encode(ID))).isEqualTo(ID);
    }
}
