package io.ridgeline.transport.libp2p.lane;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.tck.TransportContract;
import io.ridgeline.spi.transport.Transport;
import java.util.List;

class Libp2pTransportContractTest extends TransportContract {
    private static final long QUEUE_BYTES = 16 << 20;

    @Override
    protected List<Transport> transports(List<NodeId> nodes) {
        NodeId a = nodes.getFirst();
        NodeId b = nodes.getLast();
        TestCluster cluster = new TestCluster(a, b);
        return List.of(
                cluster.transport(a, new TestTopology(cluster.view(a, b)), QUEUE_BYTES),
                cluster.transport(b, new TestTopology(cluster.listeningView(b, a)), QUEUE_BYTES));
    }
}
