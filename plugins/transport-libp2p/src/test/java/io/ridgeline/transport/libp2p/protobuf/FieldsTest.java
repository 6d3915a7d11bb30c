package io.ridgeline.transport.libp2p.protobuf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FieldsTest {
    @Test
    void fieldsAreFoundByNumberAndTheLastValueCounts() {
        Fields fields = parse("08ac02" + "120161" + "4a0178" + "120162");

        assertThat(fields.strings(2, 1)).containsExactly("a", "b");
        assertThat(Fields.last(fields.strings(2, 1))).contains("b");
        assertThat(Fields.last(fields.bytes(3, 1))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "08",
                "0a05aa",
                "0aff",
                "00",
                "0b",
                "0d0102",
                "090102030405",
                "08ffffffffffffffffffff01"
            })
    void truncatedMessagesAndUnknownWireTypesAreRefused(String hex) {
        assertThatThrownBy(() -> parse(hex)).isInstanceOf(MalformedException.class);
    }

    @Test
    void valuesThatAreTooLongOrNotUtf8AreRefused() {
        assertThatThrownBy(() -> parse("0a026161").bytes(1, 1))
                .isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> parse("0a01ff").strings(1, 9))
                .isInstanceOf(MalformedException.class);
    }

    @Test
    void deeplyNestedGroupsAreRefused() {
        assertThatThrownBy(() -> parse("0b".repeat(8_192))).isInstanceOf(MalformedException.class);
    }

    private static Fields parse(String hex) {
        return Fields.parse(HexFormat.of().parseHex(hex));
    }
}
