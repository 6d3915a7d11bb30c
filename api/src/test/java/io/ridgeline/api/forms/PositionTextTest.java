package io.ridgeline.api.forms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PositionTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "7:0:-1",
                "0:1:12,1:4294967295:7",
                "f81d4fae-7dec-11d0-a765-00a0c91e6bf6/",
                "k00000000@3:0:1",
                "kfffffff0@f81d4fae-7dec-11d0-a765-00a0c91e6bf6/3:0:1,4:0:2"
            })
    void aStoredPositionIsWrittenAsItWas(String text) {
        assertThat(PositionText.format(PositionText.parse(text))).isEqualTo(text);
    }

    @Test
    void partitionsAreSortedAndTheLastPlaceOfEachCounts() {
        assertThat(PositionText.parse("2:0:1,1:0:5,2:3:9"))
                .isEqualTo(
                        Position.newBuilder()
                                .addPartitions(
                                        PartitionPosition.newBuilder()
                                                .setPartition(1)
                                                .setSequence(5))
                                .addPartitions(
                                        PartitionPosition.newBuilder()
                                                .setPartition(2)
                                                .setHistory(3)
                                                .setSequence(9))
                                .build());
    }

    @ParameterizedTest
    @ValueSource(strings = {"7", "7:0", "7:0:1,", "7:0:x", "-1:0:1", "cluster/7:0:1", "k12@7:0:1"})
    void anythingElseIsRefused(String text) {
        assertThatThrownBy(() -> PositionText.parse(text))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
