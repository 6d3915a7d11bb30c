package io.ridgeline.kurrentdb.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kurrent.dbclient.proto.shared.Shared.StreamIdentifier;
import io.ridgeline.runtime.refusal.RefusedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamNameTest {
    @ParameterizedTest
    @CsvSource({"order-1,false,order-1", "$$order-1,true,order-1", "a$$b,false,a$$b"})
    void metadataHasTheKeyOfItsStream(String name, boolean isMetadata, String key) {
        StreamName stream = StreamName.of(StreamName.identifierOf(name));

        assertThat(stream.isMetadata()).isEqualTo(isMetadata);
        assertThat(stream.partitionKey()).isEqualTo(key);
    }

    @ParameterizedTest
    @CsvSource({
        "'',has no name",
        "$$,has no name",
        "$ce-order,only be read",
        "$category-order,$ce-order",
        "$$$all,readAll",
        "$streams,ridgeline streams",
        "$settings,ridgeline user",
        "$persistentsubscription-a::b-parked,ridgeline group",
        "$other,does not begin with"
    })
    void aRefusalNamesTheAlternative(String name, String advice) {
        assertThatThrownBy(() -> new StreamName(name))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(advice);
    }

    @Test
    void aNameMustBeUtf8() {
        StreamIdentifier broken =
                StreamIdentifier.newBuilder().setStreamName(ByteString.fromHex("c3")).build();

        assertThatThrownBy(() -> StreamName.of(broken)).hasMessageContaining("not UTF-8");
    }
}
