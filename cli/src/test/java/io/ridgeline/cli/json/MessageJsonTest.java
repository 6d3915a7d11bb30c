package io.ridgeline.cli.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.MonitoringProto;
import io.ridgeline.api.v1.PartitionDetails;
import io.ridgeline.api.v1.Subscriber;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MessageJsonTest {
    @Test
    void integersAreNumbersAndPartitionsAreUnsigned() {
        assertThat(
                        MessageJson.of(
                                PartitionDetails.newBuilder()
                                        .setPartition(Integer.MIN_VALUE)
                                        .setWatermark(-1)
                                        .build()))
                .contains("\"partition\":2147483648,", "\"watermark\":-1,", "\"epoch\":0,")
                .doesNotContain("lastTakeover");
        assertThat(MessageJson.of(Subscriber.newBuilder().putPosition(0, 7).build()))
                .contains("\"position\":{\"0\":7}");
    }

    @Test
    void nativeExecutablesCanPrintAllMessages() {
        assertThat(
                        Path.of(
                                "src/main/resources/META-INF/native-image/io.ridgeline/ridgeline-cli/reflect-config.json"))
                .content()
                .contains(
                        MonitoringProto.getDescriptor().getMessageTypes().stream()
                                .filter(type -> !type.getName().matches(".*(Request|Response)"))
                                .map(type -> "." + type.getName() + "$Builder")
                                .toList());
    }
}
