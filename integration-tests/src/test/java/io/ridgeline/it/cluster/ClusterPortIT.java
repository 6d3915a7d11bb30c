package io.ridgeline.it.cluster;

import static io.ridgeline.transport.libp2p.tcp.RawPeer.DATA;
import static io.ridgeline.transport.libp2p.tcp.RawPeer.EMPTY;
import static io.ridgeline.transport.libp2p.tcp.RawPeer.PING;
import static io.ridgeline.transport.libp2p.tcp.RawPeer.RST;
import static io.ridgeline.transport.libp2p.tcp.RawPeer.SYN;
import static io.ridgeline.transport.libp2p.tcp.RawPeer.WINDOW;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.transport.libp2p.identity.IdentityKey;
import io.ridgeline.transport.libp2p.tcp.HostOptions;
import io.ridgeline.transport.libp2p.tcp.RawPeer;
import io.ridgeline.transport.libp2p.tcp.TcpHost;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Attacks the cluster port of running nodes, as strangers and as a misbehaving member. The
/// attackers are disconnected, and clients notice nothing.
///
/// The tests of the transport plugin cover the exact errors.
@Processes
class ClusterPortIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /// The maximum time until an attacker is disconnected, with a margin for a busy machine.
    private static final Duration DISCONNECT_TIMEOUT = TIMEOUT.plusSeconds(11);

    private static final int STRANGERS = 20;
    private static final int SILENT = 3_000;

    /// The limit that `docs/reference/threats.md` mentions.
    private static final int CONNECTIONS_MAX = 256;

    private static final int MEMBER_CONNECTIONS_MAX = 4;

    private static final long GROWTH_BYTES_MAX = 64 << 20;
    private static final int GROWTH_FILES_MAX = 16;
    private static final int WRITES = 20;

    private static final byte CONTROL_LANE = 1;
    private static final byte BULK_LANE = 3;

    /// The varints of 8 MiB and 19 MiB.
    private static final byte[] LENGTH_8_MIB = {(byte) 0x80, (byte) 0x80, (byte) 0x80, 4};

    private static final byte[] LENGTH_19_MIB = {(byte) 0x80, (byte) 0x80, (byte) 0xe0, 9};

    /// Listens at the address at which n1 expects n3.
    private static TcpHost impostor;

    private static LocalCluster cluster;
    private static ClusterLoad load;

    private SortedMap<Integer, Long> epochs;
    private List<Long> bytes;
    private List<Integer> files;

    /// Misuse of a connection.
    private interface Misuse {
        void at(RawPeer peer) throws IOException;
    }

    @BeforeAll
    static void start() {
        impostor =
                new TcpHost(
                        IdentityKey.generate(),
                        HostOptions.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                        _ -> true);
        impostor.start();
        int wrong = impostor.listenAddresses().getFirst().tcpSocket().orElseThrow().getPort();
        cluster =
                LocalCluster.of(
                                TestEnvironment.folder(ClusterPortIT.class, "cluster"),
                                3,
                                (from, to, port) -> from == 1 && to == 3 ? wrong : port,
                                launcher ->
                                        launcher.touchingHeap()
                                                .withoutHandBack()
                                                .with(
                                                        "ridgeline.transport.libp2p.handshake-timeout",
                                                        TIMEOUT.toSeconds() + "s"))
                        .start();
        load = ClusterLoad.start(cluster.addresses(), 1, Duration.ofSeconds(30));
        load.awaitMore(1_000);
    }

    @AfterAll
    static void stop() {
        try (LocalCluster nodes = cluster;
                ClusterLoad writes = load) {
            writes.finish();
            for (Node node : nodes.nodes()) {
                writes.check(StoredEvents.of(node.events()));
            }
        } finally {
            impostor.stop();
        }
    }

    @BeforeEach
    void rememberHowTheClusterIs() {
        epochs = cluster.epochs();
        bytes = cluster.nodes().stream().map(Node::usedBytes).toList();
        files = cluster.nodes().stream().map(Node::openFiles).toList();
    }

    @AfterEach
    void theClusterIsAsItWas() {
        cluster.logOnFailure(() -> {
            requireStillServing();
            for (int i = 0; i < bytes.size(); i++) {
                Node node = cluster.nodes().get(i);
                int before = files.get(i);
                Awaitility.await("the files of a node")
                        .atMost(PATIENCE)
                        .pollDelay(Duration.ZERO)
                        .until(() -> node.openFiles() < before + GROWTH_FILES_MAX);
            }
            load.awaitMore(WRITES);
        });
    }

    /// Requires that writes are acknowledged by the same coordinators, and that their memory has
    /// not grown.
    private void requireStillServing() {
        load.awaitMore(WRITES);
        assertThat(cluster.epochs()).as("epochs").isEqualTo(epochs);
        for (int i = 0; i < bytes.size(); i++) {
            Node node = cluster.nodes().get(i);
            assertThat(node.usedBytes() - bytes.get(i))
                    .as("growth of n%s", i + 1)
                    .isLessThan(GROWTH_BYTES_MAX);
            assertThat(node.openFiles() - files.get(i))
                    .isLessThan(CONNECTIONS_MAX + GROWTH_FILES_MAX);
        }
    }

    private static double refusalCount(int number, String cause) {
        return cluster.node(number)
                .metric("ridgeline_transport_inbound_failures_total", "cause=\"" + cause + "\"");
    }

    private static double violationCount(int number) {
        return cluster.node(number)
                .metric("ridgeline_transport_peer_violations_total", "peer=\"n3\"");
    }

    private static void awaitCount(String what, DoubleSupplier count, double goal) {
        Awaitility.await(what)
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> count.getAsDouble() >= goal);
    }

    private static void requireDisconnect(int number, Misuse misuse) throws IOException {
        requireDisconnect(new RawPeer(cluster.clusterAddress(number)), misuse);
    }

    /// Requires that the node closes the connection in time.
    private static void requireDisconnect(RawPeer connected, Misuse misuse) throws IOException {
        long begun = System.nanoTime();
        try (RawPeer peer = connected) {
            try {
                misuse.at(peer);
            } catch (IOException e) {
                // The connection may be closed before everything is sent.
                assertThat(e).isNotNull();
            }
            assertThat(peer.isDisconnected()).isTrue();
        }
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(DISCONNECT_TIMEOUT);
    }

    @Test
    void strangersAreRefused() {
        cluster.logOnFailure(() -> {
            try {
                for (int number : cluster.numbers()) {
                    refuseStrangers(number);
                }
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
    }

    private void refuseStrangers(int number) throws IOException {
        SortedMap<String, Double> before = new TreeMap<>();
        for (String cause : List.of("NOT_ALLOWED", "NEGOTIATION", "MALFORMED", "CLOSED")) {
            before.put(cause, refusalCount(number, cause));
        }
        for (int i = 0; i < STRANGERS; i++) {
            requireDisconnect(number, peer -> peer.secure(IdentityKey.generate()));
        }
        requireDisconnect(number, peer -> peer.send("GET / HTTP/1.1\r\n".repeat(9)));
        requireDisconnect(number, peer -> peer.send("\u00ff\u00ff\u007f"));
        requireDisconnect(
                number, peer -> peer.negotiate().send("\u00ff\u00ff").send(new byte[200_000]));
        requireDisconnect(
                number,
                peer -> {
                    byte[] key = new byte[32];
                    key[0] = 9;
                    peer.negotiate().sendFrame(key).receiveFrame();
                    peer.sendFrame(new byte[40]);
                });
        try (RawPeer peer = new RawPeer(cluster.clusterAddress(number))) {
            IdentityKey other = IdentityKey.generate();
            assertThatThrownBy(() -> peer.secure(cluster.key(3), other.peerId()))
                    .hasMessageContaining("expected " + other.peerId());
        }
        before.forEach((cause, count) -> {
            int more =
                    switch (cause) {
                        case "NOT_ALLOWED" -> STRANGERS;
                        case "CLOSED" -> 1;
                        default -> 2;
                    };
            awaitCount(cause, () -> refusalCount(number, cause), count + more);
        });
        requireStillServing();
    }

    @Test
    void silentConnectionsAreLimitedAndClosedAndKeepNoNodeOut() {
        cluster.logOnFailure(() -> {
            List<Socket> silent = new ArrayList<>();
            try {
                double refused = refusalCount(1, "OVERLOADED");
                double ended = refusalCount(1, "TIMEOUT");
                for (int i = 0; i < SILENT; i++) {
                    silent.add(connectFromOtherAddress(cluster.clusterAddress(1)));
                }
                awaitCount(
                        "refusals",
                        () -> refusalCount(1, "OVERLOADED"),
                        refused + SILENT - CONNECTIONS_MAX);
                requireStillServing();
                double strangers = refusalCount(1, "NOT_ALLOWED");
                requireDisconnect(1, peer -> peer.secure(IdentityKey.generate()));
                awaitCount("a stranger", () -> refusalCount(1, "NOT_ALLOWED"), strangers + 1);

                awaitCount(
                        "the end of the accepted connections",
                        () -> refusalCount(1, "OVERLOADED") + refusalCount(1, "TIMEOUT"),
                        refused + ended + SILENT);
                assertThat(refusalCount(1, "TIMEOUT")).isGreaterThan(ended);
            } catch (IOException e) {
                throw new AssertionError(e);
            } finally {
                silent.forEach(ClusterPortIT::close);
            }
        });
    }

    /// Connects from an address that no node uses.
    private static Socket connectFromOtherAddress(InetSocketAddress to) throws IOException {
        Socket socket = new Socket();
        socket.bind(new InetSocketAddress("127.0.0.2", 0));
        socket.connect(to, 20_000);
        return socket;
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    @Tag("long")
    void aMisbehavingMemberIsDisconnectedAndMayReturn() {
        cluster.logOnFailure(() -> {
            cluster.terminate(3);
            load.awaitMore(WRITES);
            rememberHowTheClusterIs();
            try {
                for (int number : List.of(1, 2)) {
                    disconnectMisbehavingMember(number);
                }
                // A stranger that listens at n3's address is refused, too.
                Awaitility.await("a refused connection to the stranger")
                        .atMost(PATIENCE)
                        .until(
                                () ->
                                        cluster.node(1)
                                                .metric(
                                                        "ridgeline_transport_peer_dial_failures_total",
                                                        "peer=\"n3\"",
                                                        "cause=\"WRONG_PEER\""),
                                failures -> failures > 0);
            } catch (IOException e) {
                throw new AssertionError(e);
            } finally {
                cluster.restart(3);
            }
            Awaitility.await("the member")
                    .atMost(PATIENCE)
                    .until(() ->
                            cluster.numbers().stream()
                                    .allMatch(number ->
                                            cluster.status(number).getMembersList().stream()
                                                    .allMatch(each ->
                                                            each.getState().equals("alive"))));
            rememberHowTheClusterIs();
        });
    }

    private void disconnectMisbehavingMember(int number) throws IOException {
        double before = violationCount(number);
        List<Misuse> violations =
                List.of(
                        peer -> peer.sendFrame(new byte[64]),
                        peer -> peer.sendEncrypted("no yamux at all".getBytes(US_ASCII)),
                        peer -> peer.sendYamux(DATA, SYN, 1, -1, EMPTY),
                        ClusterPortIT::pingFlood,
                        ClusterPortIT::streamFlood,
                        peer -> lane(peer, (byte) 9),
                        peer -> lane(peer, BULK_LANE, LENGTH_19_MIB),
                        peer -> {
                            lane(peer, CONTROL_LANE);
                            lane(peer, CONTROL_LANE);
                        });
        for (Misuse each : violations) {
            requireDisconnect(member(number), each);
        }
        awaitCount("violations", () -> violationCount(number), before + violations.size());
        requireStillServing();
        sendUnfinishedMessages(number);

        // It opens no lane and answers no ping, so it counts as dead.
        requireDisconnect(member(number), _ -> {});
        requireStillServing();
    }

    private static void pingFlood(RawPeer peer) throws IOException {
        for (int i = 0; i < 1_000; i++) {
            peer.sendYamux(PING, SYN, 0, i, EMPTY);
        }
    }

    private static void streamFlood(RawPeer peer) throws IOException {
        for (int i = 0; i < 100_000; i++) {
            int id = 2 * i + 1;
            peer.sendYamux(WINDOW, SYN, id, 0, EMPTY).sendYamux(WINDOW, RST, id, 0, EMPTY);
        }
    }

    /// Sends unfinished messages of 8 MiB on each lane, over as many connections as a member may
    /// open.
    private void sendUnfinishedMessages(int number) throws IOException {
        List<RawPeer> peers = new ArrayList<>();
        try {
            for (int i = 0; i < MEMBER_CONNECTIONS_MAX; i++) {
                RawPeer peer = member(number);
                peers.add(peer);
                for (byte lane = CONTROL_LANE; lane <= BULK_LANE; lane++) {
                    lane(peer, lane, LENGTH_8_MIB);
                }
            }
            requireDisconnect(number, peer -> peer.secure(cluster.key(3)));
            requireStillServing();
        } finally {
            for (RawPeer each : peers) {
                each.close();
            }
        }
    }

    /// Connects as n3, and waits until this is accepted. The node may dial the impostor at the same
    /// time and close this connection, so it is repeated, as a real member would do.
    private static RawPeer member(int number) {
        return Awaitility.await("being taken for n3")
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> {
                            RawPeer peer = new RawPeer(cluster.clusterAddress(number));
                            try {
                                peer.secure(cluster.key(3)).receiveEncrypted();
                                return peer;
                            } catch (IOException e) {
                                peer.close();
                                throw e;
                            }
                        },
                        _ -> true);
    }

    /// Opens a stream for the protocol of a lane, and sends bytes on it.
    private static void lane(RawPeer peer, byte lane, byte... said) throws IOException {
        String protocol = "/ridgeline/replication/1\n";
        ByteBuffer all = ByteBuffer.allocate(256);
        all.put(RawPeer.MULTISTREAM.getBytes(US_ASCII));
        all.put((byte) protocol.length()).put(protocol.getBytes(US_ASCII));
        all.put(lane).put(said).flip();
        byte[] body = new byte[all.remaining()];
        all.get(body);
        peer.sendYamux(DATA, SYN, peer.nextStream(), body.length, body);
    }
}
