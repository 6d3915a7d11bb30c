package io.ridgeline.admin.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.MonitoringProto;
import io.ridgeline.api.v1.PartitionDetails;
import io.ridgeline.api.v1.Subscriber;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class JsonFieldsTest {
    @Test
    void integersAreNumbersAndPartitionsAreUnsigned() {
        assertThat(
                        JsonFields.of(
                                        PartitionDetails.newBuilder()
                                                .setPartition(Integer.MIN_VALUE)
                                                .setWatermark(-1)
                                                .build())
                                .toString())
                .contains("\"partition\":2147483648,", "\"watermark\":-1,", "\"epoch\":0,")
                .doesNotContain("lastTakeover");
        assertThat(JsonFields.of(Subscriber.newBuilder().putPosition(0, 7).build()).toString())
                .contains("\"position\":{\"0\":7}");
    }

    @Test
    void nativeExecutablesCanPrintAllMessages() {
        assertThat(
                        Path.of(
                                "../../cli/src/main/resources/META-INF/native-image/io.ridgeline/ridgeline-cli/reflect-config.json"))
                .content()
                .contains(
                        MonitoringProto.getDescriptor().getMessageTypes().stream()
                                .filter(type -> !type.getName().matches(".*(Request|Response)"))
                                .map(type -> "." + type.getName() + "$Builder")
                                .toList());
    }
}
