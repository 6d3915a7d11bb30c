package io.ridgeline.runtime.layout;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.tck.CodecFuzzer;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaReportFuzzTest {
    @Test
    void aReportIsDecodedOrRefused() {
        NodeId node = new NodeId("n1");
        ReplicaReport report =
                new ReplicaReport(
                        node, new PartitionId(1), 8, true, 2, 3, 4, List.of(node), List.of(node));
        CodecFuzzer.run(
                List.of(report), ReplicaReport::encode, in -> ReplicaReport.decode(node, in));
    }
}
