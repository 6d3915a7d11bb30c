package io.ridgeline.it.process;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.topology.ClusterView;
import io.ridgeline.spi.topology.Member;
import io.ridgeline.spi.topology.Topology;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.spi.transport.MessageHandler;
import io.ridgeline.transport.libp2p.lane.Libp2pTransport;
import io.ridgeline.transport.libp2p.lane.TransportOptions;
import io.ridgeline.transport.libp2p.tcp.HostOptions;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Poses as a stopped node of a cluster that was upgraded to a later release. It has the node's
/// identity and address, and answers each hello with a copy that has its own name and protocol
/// versions. It sends nothing else.
public final class FutureVersionNode implements AutoCloseable {
    /// The message type of a hello, see `docs/internals/protocol.md`.
    private static final int HELLO_KIND = 0x52;

    private static final int NAME_AT = 3;

    private final byte[] name;
    private final byte[] versions;
    private final Libp2pTransport transport;

    private record Members(ClusterView view) implements Topology {
        @Override
        public void onChange(Consumer<ClusterView> listener) {
            // The members never change.
        }

        @Override
        public void close() {
            // There is nothing to close.
        }
    }

    /// Connects in place of the node.
    public FutureVersionNode(LocalCluster cluster, int number, int lowest, int highest) {
        name = ("n" + number).getBytes(StandardCharsets.US_ASCII);
        versions = new byte[] {(byte) lowest, (byte) highest};
        List<Member> members =
                cluster.numbers().stream().map(each -> member(cluster, each)).toList();
        transport =
                new Libp2pTransport(
                        cluster.key(number),
                        HostOptions.of(cluster.clusterAddress(number)),
                        new TransportOptions(
                                1 << 20, Duration.ofMillis(100), Duration.ofSeconds(1)),
                        new Members(new ClusterView(new NodeId("n" + number), members)));
        transport.start(new Greeter());
    }

    private static Member member(LocalCluster cluster, int number) {
        InetSocketAddress address = cluster.clusterAddress(number);
        return new Member(
                new NodeId("n" + number),
                "/ip4/127.0.0.1/tcp/" + address.getPort(),
                cluster.key(number).peerId().toString(),
                Map.of());
    }

    /// The versions follow the name, start time, address, founding facts and record.
    private static int atVersions(byte[] hello) {
        ByteBuffer in = ByteBuffer.wrap(hello).position(NAME_AT - 1);
        skipSized(in);
        in.getLong();
        skipSized(in);
        skipSized(in);
        skipSized(in);
        return in.position();
    }

    /// Skips bytes that follow their length, which is a varint.
    private static void skipSized(ByteBuffer in) {
        int length = 0;
        int shift = 0;
        int next;
        do {
            next = in.get();
            length |= (next & 0x7F) << shift;
            shift += 7;
        } while (next < 0);
        in.position(in.position() + length);
    }

    private final class Greeter implements MessageHandler {
        @Override
        public void onMessage(NodeId from, Lane lane, ByteBuffer message) {
            if ((message.get(message.position()) & 0xFF) != HELLO_KIND) {
                return;
            }
            byte[] hello = new byte[message.remaining()];
            message.get(hello);
            System.arraycopy(name, 0, hello, NAME_AT, name.length);
            System.arraycopy(versions, 0, hello, atVersions(hello), 2);
            boolean taken = transport.send(from, Lane.CONTROL, ByteBuffer.wrap(hello));
            if (!taken) {
                throw new IllegalStateException("not connected to " + from);
            }
            transport.flush();
        }

        @Override
        public void onConnected(NodeId peer) {
            // The peer sends its hello first.
        }

        @Override
        public void onDisconnected(NodeId peer) {
            // The peer reconnects by itself.
        }
    }

    @Override
    public void close() {
        transport.close();
    }
}
