package io.ridgeline.runtime.cluster;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.lineage.SlotSet;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.tck.CodecFuzzer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class HelloFuzzTest {
    private static final ClusterRecord RECORD =
            ClusterRecord.initial(
                    FoundingFactsTest.ID,
                    FoundingFactsTest.founding("c", 2, 1, 2, "n1", "n2", "n3"));
    private static final ClusterLayout LAYOUT = ClusterLayout.founding(RECORD);

    @Test
    void aHelloIsDecodedOrRefused() {
        Hello hello =
                new Hello(
                        new Incarnation(new NodeId("n1"), 7),
                        "n1:8080",
                        Protocol.VERSIONS,
                        RECORD.founding(),
                        RECORD,
                        LAYOUT);
        CodecFuzzer.of(List.of(hello.encode(5)))
                .run(input -> {
                    Hello.versions(ByteBuffer.wrap(input));
                    Hello.receiverStart(ByteBuffer.wrap(input));
                    Hello.decode(ByteBuffer.wrap(input));
                });
    }

    @Test
    void aRecordIsDecodedOrRefused() {
        CodecFuzzer.of(List.of(RECORD.encode()))
                .sealing(HelloFuzzTest::withChecksum)
                .run(input -> ClusterRecord.decode(ByteBuffer.wrap(input)));
    }

    @Test
    void aLayoutIsDecodedOrRefused() {
        PartitionId parent = new PartitionId(0);
        Lineage split =
                Lineage.NONE
                        .including(parent, SlotSet.of(slot -> slot < Slots.COUNT / 2))
                        .splitting(parent, new PartitionId(2));
        List<NodeId> nodes = LAYOUT.nodesOf(parent);
        ClusterLayout withChildren =
                LAYOUT.withChildren(
                        split, Map.of(new PartitionId(2), nodes, new PartitionId(3), nodes));
        CodecFuzzer.of(List.of(LAYOUT.encode(), withChildren.encode()))
                .run(input -> ClusterLayout.decode(ByteBuffer.wrap(input)));
    }

    private static byte[] withChecksum(byte[] input) {
        if (input.length >= 8) {
            CRC32C crc = new CRC32C();
            crc.update(input, 8, input.length - 8);
            ByteBuffer.wrap(input).putInt(4, (int) crc.getValue());
        }
        return input;
    }
}
