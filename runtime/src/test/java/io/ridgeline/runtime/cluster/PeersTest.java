package io.ridgeline.runtime.cluster;

import static io.ridgeline.runtime.cluster.FoundingFactsTest.ID;
import static io.ridgeline.runtime.cluster.FoundingFactsTest.THREE;
import static io.ridgeline.runtime.cluster.FoundingFactsTest.founding;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.config.ConfigurationException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// The node under test is `n1`; the members are `n1`, `n2` and `n3`.
class PeersTest {
    private static final long LONG = TimeUnit.SECONDS.toNanos(30);
    private static final long MOMENT = TimeUnit.MILLISECONDS.toNanos(1);
    private static final FoundingFacts OTHER = founding("ridgeline", 16, 1, 3, "n1", "n2", "n3");

    private final Map<NodeId, Hello> sent = new TreeMap<>();
    private final List<ConfigurationException> rejections = new ArrayList<>();

    private static Founding foundingOf(Peers peers) {
        return new Founding(peers, peers.hello(peers.self()).orElseThrow().founding());
    }

    private Peers peers(FoundingFacts wanted) {
        return peers("n1", wanted);
    }

    private Peers peers(String self, FoundingFacts wanted) {
        Peers peers =
                new Peers(
                        hello(self, wanted, null),
                        (to, message) -> sent.put(to, Hello.decode(message)),
                        new NodeThreads());
        peers.setMembers(List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3")));
        peers.onRejected(rejections::add);

        return peers;
    }

    private static Hello hello(
            String node, FoundingFacts founding, @Nullable ClusterRecord record) {
        return hello(node, ProtocolVersions.FIRST, founding, record);
    }

    private static Hello hello(
            String node,
            ProtocolVersions versions,
            FoundingFacts founding,
            @Nullable ClusterRecord record) {
        return new Hello(
                new Incarnation(new NodeId(node), 7),
                node + ":8080",
                versions,
                founding,
                record,
                null);
    }

    private Optional<ClusterRecord> sentRecord(String node) {
        return Optional.ofNullable(sent.get(new NodeId(node))).map(Hello::record);
    }

    private static void forming(Peers peers, String node, FoundingFacts founding) {
        peers.onHello(new NodeId(node), hello(node, founding, null));
    }

    private static void recorded(Peers peers, String node, FoundingFacts founding) {
        peers.onHello(new NodeId(node), hello(node, founding, ClusterRecord.initial(ID, founding)));
    }

    @Nested
    class ANodeWithAnEmptyDisk {

        /// Its clock may have been ahead during an earlier run.
        @Test
        void learnsItsLatestStartFromItsPeers() throws Exception {
            Map<NodeId, ByteBuffer> said = new TreeMap<>();
            Peers second = new Peers(hello("n2", THREE, null), said::put, new NodeThreads());
            NodeId self = new NodeId("n1");
            second.setMembers(List.of(self, new NodeId("n2")));
            Incarnation ahead = new Incarnation(self, 9_000);
            Incarnation behind = new Incarnation(self, 5_000);
            for (Incarnation run : List.of(ahead, behind)) {
                second.onHello(self, new Hello(run, "", ProtocolVersions.FIRST, THREE, null, null));
            }
            second.onConnected(self);

            Peers peers = peers(THREE);
            peers.onHello(new NodeId("n2"), Objects.requireNonNull(said.get(self)));
            assertThat(peers.awaitLatestOwnStart(0)).isEqualTo(9_000);
        }

        @Test
        void takesTheRecordOfAPeer() throws Exception {
            Peers peers = peers(THREE);
            recorded(peers, "n3", THREE);
            assertThat(foundingOf(peers).awaitRecord(LONG, waited -> {}).orElseThrow().record())
                    .isEqualTo(ClusterRecord.initial(ID, THREE));
        }

        @Test
        void foundsTheClusterOnceAllOthersSayThatTheyHaveNoRecord() throws Exception {
            Peers peers = peers(THREE);
            CompletableFuture<Boolean> founds =
                    CompletableFuture.supplyAsync(() -> {
                        try {
                            return foundingOf(peers).awaitRecord(LONG, waited -> {}).isEmpty();
                        } catch (InterruptedException e) {
                            throw new IllegalStateException(e);
                        }
                    });
            forming(peers, "n2", THREE);
            assertThat(founds).isNotDone();
            forming(peers, "n3", THREE);
            assertThat(founds.get(30, TimeUnit.SECONDS)).isTrue();
        }

        @Test
        void foundsNothingIfItOrAnotherFounderMayOnlyJoin() {
            for (boolean mayFound : List.of(false, true)) {
                Peers peers = peers(mayFound ? THREE : THREE.withoutMembers());
                forming(peers, "n2", THREE);
                forming(peers, "n3", mayFound ? THREE.withoutMembers() : THREE);
                // Only a node that waits notices the interrupt.
                Thread.currentThread().interrupt();
                assertThatThrownBy(() -> foundingOf(peers).awaitRecord(LONG, waited -> {}))
                        .isInstanceOf(InterruptedException.class);
            }
        }

        @Test
        void needNotListTheFoundersOfAClusterWithALayoutAndIgnoresLayoutsOfOthers()
                throws Exception {
            Peers peers = peers(founding("ridgeline", 32, 0, 3, "n1", "n2", "n4"));
            ClusterRecord record = ClusterRecord.initial(ID, THREE);
            ClusterLayout layout = ClusterLayout.founding(record).withNextVersion(0);
            announce(peers, "n2", record, layout);
            assertThat(foundingOf(peers).awaitRecord(LONG, waited -> {}).map(Hello::layout))
                    .contains(layout);

            peers.setRecord(record);
            announce(
                    peers,
                    "n3",
                    ClusterRecord.initial(new UUID(8, 9), THREE),
                    layout.withNextVersion(0));
            assertThat(peers.newestLayout()).contains(layout);
        }

        private static void announce(
                Peers peers, String node, ClusterRecord record, ClusterLayout layout) {
            Incarnation run = new Incarnation(new NodeId(node), 7);
            peers.onHello(
                    run.node(),
                    new Hello(run, "", new ProtocolVersions(1, 2), THREE, record, layout).encode());
        }

        /// The silent founder may have the record.
        @Test
        void foundsNoClusterWhileAFounderIsSilent() throws Exception {
            Peers peers = peers(THREE);
            forming(peers, "n2", THREE);
            CountDownLatch silences = new CountDownLatch(3);
            CompletableFuture<Optional<Hello>> answer =
                    CompletableFuture.supplyAsync(() -> {
                        try {
                            return foundingOf(peers)
                                    .awaitRecord(MOMENT, waited -> silences.countDown());
                        } catch (InterruptedException e) {
                            throw new IllegalStateException(e);
                        }
                    });
            assertThat(silences.await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(answer).isNotDone();
            recorded(peers, "n3", THREE);
            assertThat(answer.get(30, TimeUnit.SECONDS).orElseThrow().record())
                    .isEqualTo(ClusterRecord.initial(ID, THREE));
        }

        @Test
        void leavesTheFoundingToTheFirstFounderByName() throws Exception {
            Peers peers = peers("n2", THREE);
            forming(peers, "n1", THREE);
            forming(peers, "n3", THREE);
            CountDownLatch silences = new CountDownLatch(3);
            CompletableFuture<Optional<Hello>> answer =
                    CompletableFuture.supplyAsync(() -> {
                        try {
                            return foundingOf(peers)
                                    .awaitRecord(MOMENT, waited -> silences.countDown());
                        } catch (InterruptedException e) {
                            throw new IllegalStateException(e);
                        }
                    });
            assertThat(silences.await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(answer).isNotDone();
            recorded(peers, "n1", THREE);
            assertThat(answer.get(30, TimeUnit.SECONDS)).isPresent();
        }

        @Test
        void refusesARecordThatItsConfigurationContradicts() {
            Peers peers = peers(OTHER);
            recorded(peers, "n2", THREE);
            assertThatThrownBy(() -> foundingOf(peers).awaitRecord(LONG, waited -> {}))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("ridgeline.partitions = \"16\": expected 32")
                    .hasMessageContaining("n2");
        }

        @Test
        void foundsNoClusterIfMostMembersContradictIt() {
            Peers peers = peers(OTHER);
            forming(peers, "n2", THREE);
            forming(peers, "n3", THREE);
            assertThatThrownBy(() -> foundingOf(peers).awaitRecord(LONG, waited -> {}))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("partitions 16 here and 32 there");
        }

        @Test
        void foundsTheClusterIfOnlyOneMemberContradictsIt() throws Exception {
            Peers peers = peers(THREE);
            forming(peers, "n2", OTHER);
            forming(peers, "n3", THREE);
            assertThat(foundingOf(peers).awaitRecord(LONG, waited -> {})).isEmpty();
        }
    }

    @Nested
    class ANodeWithARecord {

        @Test
        void sendsItOnEveryConnection() {
            Peers peers = peers(THREE);
            peers.onConnected(new NodeId("n2"));
            assertThat(sentRecord("n2")).isEmpty();
            peers.setRecord(ClusterRecord.initial(ID, THREE));
            assertThat(sent).containsOnlyKeys(new NodeId("n2"), new NodeId("n3"));
            assertThat(sentRecord("n2")).contains(ClusterRecord.initial(ID, THREE));
            assertThat(sentRecord("n3")).contains(ClusterRecord.initial(ID, THREE));
            sent.clear();
            peers.onConnected(new NodeId("n3"));
            assertThat(sentRecord("n3")).contains(ClusterRecord.initial(ID, THREE));
        }

        @Test
        void continuesIfOneMemberContradictsIt() {
            Peers peers = peers(THREE);
            peers.setRecord(ClusterRecord.initial(ID, THREE));
            recorded(peers, "n2", OTHER);
            recorded(peers, "n3", THREE);
            assertThat(rejections).isEmpty();
        }

        @Test
        void isRejectedIfMostMembersContradictIt() {
            Peers peers = peers(OTHER);
            peers.setRecord(ClusterRecord.initial(ID, OTHER));
            recorded(peers, "n2", THREE);
            assertThat(rejections).isEmpty();
            recorded(peers, "n3", THREE);
            assertThat(rejections)
                    .singleElement()
                    .satisfies(end ->
                            assertThat(end)
                                    .hasMessageContaining("partitions 16 here and 32 there"));
        }

        /// Two clusters may be founded on the same facts and then connected by mistake.
        @Test
        void ignoresNodesOfAnotherCluster() {
            Peers peers = peers(THREE);
            peers.setRecord(ClusterRecord.initial(ID, THREE));
            NodeId second = new NodeId("n2");
            ClusterRecord other = ClusterRecord.initial(new UUID(3, 4), THREE);
            peers.onHello(second, hello("n2", THREE, other));
            assertThat(peers.isIncompatible(second)).isTrue();
            assertThat(rejections).isEmpty();
            peers.onHello(new NodeId("n3"), hello("n3", THREE, other));
            assertThat(rejections)
                    .singleElement()
                    .satisfies(end ->
                            assertThat(end)
                                    .hasMessageContaining("cluster id " + ID)
                                    .hasMessageContaining(other.clusterId().toString()));
            recorded(peers, "n2", THREE);
            assertThat(peers.isIncompatible(second)).isFalse();
        }

        @Test
        void forgetsAConflictThatIsResolved() {
            Peers peers = peers(THREE);
            peers.setRecord(ClusterRecord.initial(ID, THREE));
            recorded(peers, "n2", OTHER);
            recorded(peers, "n2", THREE);
            recorded(peers, "n3", OTHER);
            assertThat(rejections).isEmpty();
        }

        @Test
        void ignoresAHelloWithTheNameOfAnotherNode() {
            Peers peers = peers(THREE);
            peers.onHello(new NodeId("n2"), hello("n3", OTHER, null));
            assertThat(peers.clientAddress(new NodeId("n2"))).isEmpty();
            assertThat(peers.clientAddress(new NodeId("n3"))).isEmpty();
        }
    }

    @Nested
    class ANodeOfOtherProtocolVersions {
        private static final NodeId SECOND = new NodeId("n2");

        private void heard(Peers peers, String node, int min, int max) {
            peers.onHello(
                    new NodeId(node),
                    hello(node, new ProtocolVersions(min, max), THREE, null).encode());
        }

        @Test
        void isCompatibleIfItSharesAVersion() {
            Peers peers = peers(THREE);
            heard(peers, "n2", 1, 3);
            assertThat(peers.isIncompatible(SECOND)).isFalse();
            assertThat(peers.versions(SECOND)).contains(new ProtocolVersions(1, 3));
            assertThat(peers.clientAddress(SECOND)).isEqualTo("n2:8080");
        }

        @Test
        void isIgnoredUntilItSharesAVersion() {
            Peers peers = peers(THREE);
            heard(peers, "n2", 7, 9);
            assertThat(peers.isIncompatible(SECOND)).isTrue();
            assertThat(peers.versions(SECOND)).contains(new ProtocolVersions(7, 9));
            assertThat(peers.clientAddress(SECOND)).isEmpty();
            assertThat(rejections).isEmpty();

            heard(peers, "n2", 1, 1);
            assertThat(peers.isIncompatible(SECOND)).isFalse();
            assertThat(peers.clientAddress(SECOND)).isEqualTo("n2:8080");
        }

        @Test
        void isRecognizedEvenIfTheRestOfItsHelloIsUnknown() {
            Peers peers = peers(THREE);
            ByteBuffer later = hello("n2", new ProtocolVersions(2, 2), THREE, null).encode();
            int facts = later.remaining() - THREE.encode().remaining() - 13;
            later.put(facts, (byte) 99);
            assertThatThrownBy(() -> Hello.decode(later))
                    .isInstanceOf(MalformedDataException.class);
            peers.onHello(SECOND, later);
            assertThat(peers.isIncompatible(SECOND)).isTrue();
        }

        @Test
        void rejectsANodeThatSharesNoVersionWithMostMembers() throws Exception {
            Peers peers = peers(THREE);
            heard(peers, "n2", 7, 9);
            heard(peers, "n3", 8, 8);
            assertThat(rejections)
                    .singleElement()
                    .satisfies(end ->
                            assertThat(end)
                                    .hasMessageContaining("this node speaks protocol versions 1 ")
                                    .hasMessageContaining("node n2 speaks 7 to 9, node n3 speaks 8")
                                    .hasMessageContaining("start a release of Ridgeline here")
                                    .hasMessageContaining("docs/operating/upgrade.md"));
            assertThatThrownBy(() -> foundingOf(peers).awaitRecord(LONG, waited -> {}))
                    .isInstanceOf(ConfigurationException.class);
        }

        @Test
        void countsTogetherWithConflictingMembers() {
            Peers peers = peers(THREE);
            heard(peers, "n2", 7, 9);
            forming(peers, "n3", OTHER);
            assertThat(rejections)
                    .singleElement()
                    .satisfies(end -> assertThat(end).hasMessageContaining("partitions 32 here"));
        }

        @Test
        void isForgottenOnceItIsNoLongerAMember() {
            Peers peers = peers(THREE);
            heard(peers, "n2", 7, 9);
            peers.setMembers(List.of(new NodeId("n1"), new NodeId("n3")));
            assertThat(peers.isIncompatible(SECOND)).isFalse();
            assertThat(peers.versions(SECOND)).isEmpty();
        }
    }

    @Nested
    class AMemberThatJoinsLater {
        private static final NodeId FOURTH = new NodeId("n4");
        private static final List<NodeId> FOUR =
                List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"), FOURTH);

        @Test
        void receivesTheRecordButIsNotWaitedFor() throws Exception {
            Peers peers = peers(THREE);
            peers.setMembers(FOUR);
            forming(peers, "n2", THREE);
            forming(peers, "n3", THREE);
            assertThat(foundingOf(peers).awaitRecord(LONG, waited -> {})).isEmpty();
            peers.setRecord(ClusterRecord.initial(ID, THREE));
            assertThat(sentRecord("n4")).contains(ClusterRecord.initial(ID, THREE));
        }

        @Test
        void countsAsAConflictingMember() {
            Peers peers = peers(THREE);
            peers.setRecord(ClusterRecord.initial(ID, THREE));
            peers.setMembers(FOUR);
            recorded(peers, "n2", OTHER);
            recorded(peers, "n4", OTHER);
            assertThat(rejections).isEmpty();
            recorded(peers, "n3", OTHER);
            assertThat(rejections).hasSize(1);
        }

        @Test
        void isForgottenOnceItIsNoLongerAMember() {
            Peers peers = peers(THREE);
            peers.setMembers(FOUR);
            forming(peers, "n4", THREE);
            assertThat(peers.clientAddress(FOURTH)).isEqualTo("n4:8080");
            peers.setMembers(FOUR.subList(0, 3));
            assertThat(peers.clientAddress(FOURTH)).isEmpty();
        }
    }

    @Test
    void theClientAddressOfANodeComesFromItsHello() {
        Peers peers = peers(THREE);
        forming(peers, "n2", THREE);
        assertThat(peers.clientAddress(new NodeId("n1"))).isEqualTo("n1:8080");
        assertThat(peers.clientAddress(new NodeId("n2"))).isEqualTo("n2:8080");
        assertThat(peers.clientAddress(new NodeId("n3"))).isEmpty();
    }

    @Test
    void theEncodingOfAHelloOnlyGrows() {
        FoundingFacts founding = founding("c", 2, 2, 2, "a", "b");
        ByteBuffer encoded = hello("a", founding, null).encode();
        assertThat(PeerMessageType.of(encoded)).isEqualTo(PeerMessageType.HELLO);
        byte[] bytes = new byte[encoded.remaining()];
        encoded.duplicate().get(bytes);
        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo(
                        "5201"
                                + "0161"
                                + "0000000000000007"
                                + "06613a38303830"
                                + "0d"
                                + "01016302020202016100016200"
                                + "00"
                                + "0101"
                                + "0000000000000000"
                                + "00"
                                + "07");
        assertThat(Hello.decode(encoded)).isEqualTo(hello("a", founding, null));
        assertThat(Hello.knowsNewTypes(encoded)).isTrue();

        // Other releases end after the versions, after the start of the receiver, or after the
        // layout.
        for (int missing : List.of(10, 2, 1)) {
            ByteBuffer shorter = ByteBuffer.wrap(bytes, 0, bytes.length - missing);
            assertThat(Hello.decode(shorter)).isEqualTo(hello("a", founding, null));
            assertThat(Hello.knowsNewTypes(shorter)).isFalse();
        }
    }

    @Test
    void aHelloOfAnotherVersionIsRefusedAndUnknownFieldsAreSkipped() {
        ByteBuffer encoded = hello("a", THREE, ClusterRecord.initial(ID, THREE)).encode();
        ByteBuffer longer = ByteBuffer.allocate(encoded.remaining() + 3).put(encoded.duplicate());
        ByteBuffer shorter = encoded.duplicate();
        shorter.limit(shorter.limit() - 2);
        assertThat(Hello.decode(shorter))
                .as("without versions")
                .isEqualTo(hello("a", THREE, ClusterRecord.initial(ID, THREE)));
        assertThat(Hello.decode(longer.rewind()))
                .isEqualTo(hello("a", THREE, ClusterRecord.initial(ID, THREE)));
        longer.put(1, (byte) 2);
        assertThatThrownBy(() -> Hello.decode(longer))
                .isInstanceOf(MalformedDataException.class)
                .hasMessageContaining("version 2");
    }
}
