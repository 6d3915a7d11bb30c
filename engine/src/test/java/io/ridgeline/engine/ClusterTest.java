package io.ridgeline.engine;

import static io.ridgeline.engine.SingleNode.event;
import static io.ridgeline.engine.TestCluster.MILLI;
import static io.ridgeline.engine.TestCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.HybridClock;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Appended;
import io.ridgeline.engine.request.Certainty;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.quorum.QuorumPolicy;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests clusters of several nodes: takeovers, data that must survive, and recovery from faults.
class ClusterTest {
    private static final QuorumPolicy MAJORITY = n -> new Quorum(n, n / 2 + 1, n / 2 + 1);

    private static TestCluster started(int count) {
        return started(count, 2);
    }

    private static TestCluster started(int count, int partitions) {
        TestCluster cluster = new TestCluster(1, count, partitions, MAJORITY);
        cluster.run(4 * SECOND);
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 7})
    void newReplicasElectTheOldestNode(int count) {
        TestCluster cluster = started(count);

        assertThat(cluster.coordinator().id.name()).isEqualTo("a");
        cluster.assertReplicasEqual();
    }

    @Test
    void aFollowerFallsBehindRatherThanUseItsSpaceForDeleting() {
        TestCluster cluster = started(3, 1);
        MemoryBucket full = cluster.node("c").bucket;
        PartitionId partition = cluster.partitions.getFirst();
        LogPosition before = full.open(partition).state().last();
        full.setReplicatedBytesFree(0);

        assertThat(cluster.append(cluster.coordinator(), event(1, "s", "x")))
                .isInstanceOf(Appended.class);
        cluster.run(SECOND);
        assertThat(full.open(partition).state().last()).isEqualTo(before);

        full.setReplicatedBytesFree(Long.MAX_VALUE);
        cluster.run(4 * SECOND);
        cluster.assertReplicasEqual();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 7})
    void aWriteReachesAllReplicas(int count) {
        TestCluster cluster = started(count);

        assertThat(cluster.append(cluster.coordinator(), event(1, "s", "x")))
                .isInstanceOf(Appended.class);
        cluster.run(SECOND);
        cluster.assertReplicasEqual();
    }

    @Test
    void everyReplicaReportsOnceThatAStreamHasBegunUnderAKeyOfItsOwn() {
        TestCluster cluster = started(3, 1);

        var _ = cluster.append(cluster.coordinator(), event(1, "key", "x"), event(2, "s", "x"));
        var _ = cluster.append(cluster.coordinator(), event(3, "s", "x"));
        cluster.run(SECOND);

        var begun = new EngineEvent.KeyedStreamBegun(cluster.partitions.getFirst(), "s");
        assertThat(cluster.events)
                .filteredOn(EngineEvent.KeyedStreamBegun.class::isInstance)
                .containsExactly(begun, begun, begun);
    }

    /// Entries that were kept for the whole copy survived young collections, and made them slow.
    @Test
    void theCoordinatorKeepsNoEntriesInMemoryForANodeThatCopiesTheBucket() {
        TestCluster cluster = started(3, 1);
        TestCluster.Node wiped = cluster.node("c");
        wiped.crash(true);
        wiped.copiesBucket = true;
        wiped.start();
        cluster.run(SECOND);

        for (int i = 1; i <= 20; i++) {
            assertThat(cluster.append(cluster.coordinator(), event(i, "s", "x")))
                    .isInstanceOf(Appended.class);
            assertThat(cluster.coordinator().shard().bytesInUse()).isZero();
        }

        wiped.shard().onCopyEnded(cluster.now);
        wiped.turn();
        cluster.run(10 * SECOND);
        cluster.assertReplicasEqual();
    }

    @Test
    void anyNodeForwardsToTheCoordinator() {
        TestCluster cluster = started(3);

        assertThat(cluster.append(cluster.node("c"), event(1, "s", "x")))
                .isInstanceOf(Appended.class);
    }

    /// Copies of entries that were merely slow once filled the lane, until appends timed out.
    @Test
    void largeAppendsCrossASlowLinkOnceAndInTime() {
        TestCluster cluster = started(2, 1);
        cluster.laneBytesPerSecond = 2_000_000;
        String data = "x".repeat(900_000);
        int appends = 12;

        for (int i = 0; i < appends; i++) {
            assertThat(cluster.append(cluster.node("b"), event(i + 1, "s", data)))
                    .as("append %d", i)
                    .isInstanceOf(Appended.class);
        }

        assertThat(cluster.messageBytes / data.length())
                .as("each is forwarded once, and replicated once")
                .isEqualTo(2L * appends);
    }

    @Test
    void aLargeEntryThatIsLostIsConfirmedInTime() {
        TestCluster cluster = started(2, 1);
        cluster.cut.add("a>b");
        List<AppendResult> answers =
                cluster.append(
                        cluster.node("a"),
                        cluster.partitions.getFirst(),
                        Transaction.of("key", List.of(event(1, "s", "x".repeat(900_000)))));
        cluster.heal();

        cluster.run(2 * Timings.DEFAULT.resendNanos());

        assertThat(answers).singleElement().isInstanceOf(Appended.class);
    }

    @Test
    void anyReplicaServesLinearizableReadsOnceItHasCaughtUp() {
        TestCluster cluster = started(3);
        PartitionId partition = cluster.partitions.getFirst();
        TestCluster.Node coordinator = cluster.coordinator();
        List<AppendResult> written =
                cluster.append(
                        coordinator, partition, Transaction.of("key", List.of(event(1, "s", "x"))));
        while (written.isEmpty()) {
            cluster.run(MILLI / 100);
        }
        LogPosition confirmed = coordinator.watermark(partition);
        TestCluster.Node follower = cluster.node("c");
        assertThat(follower.watermark(partition)).isNotEqualTo(confirmed);

        List<ReadIndexResult> answers = cluster.read(follower, partition);
        assertThat(answers).isEmpty();
        cluster.run(SECOND);

        assertThat(answers).containsExactly(new ReadIndexResult.Ready(partition, 0, confirmed, 0));
    }

    @Test
    void aReadIsRefusedIfTheCoordinatorDoesNotAnswer() {
        TestCluster cluster = started(3);
        PartitionId partition = cluster.partitions.getFirst();
        cluster.cut.add("c>a");

        List<ReadIndexResult> answers = cluster.read(cluster.node("c"), partition);
        cluster.run(2 * SECOND);

        assertThat(answers)
                .containsExactly(new ReadIndexResult.NotCoordinator(partition, new NodeId("a"), 0));
    }

    @Test
    void anIdleClusterSendsOnlyHeartbeats() {
        TestCluster cluster = started(3);
        cluster.run(10 * SECOND);
        int before = cluster.events.size();
        cluster.run(60 * SECOND);

        assertThat(cluster.events).hasSize(before);
    }

    /// Each write costs one message and one acknowledgement per follower. The watermark is sent
    /// with the next write, and in a message of its own only if none follows within 50 ms.
    @Test
    void theWatermarkTravelsWithTheNextWrite() {
        TestCluster cluster = started(3);
        long before = cluster.messages;
        int writes = 100;
        writeOneByOne(cluster, cluster.partitions.subList(0, 1), writes);

        // The difference includes heartbeats.
        assertThat(cluster.messages - before).isLessThan(4 * writes + 100);
        cluster.run(55 * MILLI);
        cluster.assertReplicasEqual();
    }

    /// A single client writes to one partition after the other. The watermark of each is sent with
    /// the next write to another one.
    @Test
    void theWatermarkTravelsWithTheNextWriteOfAnyPartition() {
        TestCluster cluster = started(3, 32);
        long messages = cluster.messages;
        long timers = cluster.timers;
        int writes = 320;
        writeOneByOne(cluster, cluster.partitions, writes);

        // A write and an acknowledgement for each follower, and some heartbeats.
        assertThat(cluster.messages - messages).isLessThan(4 * writes + 200);
        assertThat(cluster.timers - timers).as("timers").isLessThan(writes);
        cluster.run(55 * MILLI);
        cluster.assertReplicasEqual();
    }

    /// Writes to the partitions in turn, and waits for each answer.
    private static void writeOneByOne(
            TestCluster cluster, List<PartitionId> partitions, int writes) {
        for (int i = 1; i <= writes; i++) {
            List<AppendResult> answers =
                    cluster.append(
                            cluster.coordinator(),
                            partitions.get(i % partitions.size()),
                            Transaction.of("key", List.of(event(i, "s", "x"))));
            while (answers.isEmpty()) {
                cluster.run(MILLI / 10);
            }
        }
    }

    @Nested
    class ALostCoordinator {
        private final TestCluster cluster = started(3);

        @Test
        void isReplacedByTheNextOldestNodeWithoutDataLoss() {
            cluster.append(cluster.node("a"), event(1, "s", "x"));
            cluster.node("a").crash(false);
            cluster.run(5 * SECOND);

            assertThat(cluster.coordinator().id.name()).isEqualTo("b");
            assertThat(
                            ((Appended) cluster.append(cluster.node("c"), event(1, "s", "x")))
                                    .duplicate())
                    .isTrue();
            cluster.node("a").start();
            cluster.run(5 * SECOND);
            cluster.assertReplicasEqual();
            assertThat(cluster.coordinator().id.name()).isEqualTo("b");
        }

        /// The restarted replica already knows from heartbeats who coordinates, so it does not have
        /// to wait before it can say that the coordinator is gone.
        @Test
        void isReplacedAsQuicklyIfAnotherNodeHasJustStarted() {
            cluster.node("c").crash(false);
            cluster.run(4 * SECOND);
            cluster.node("c").start();
            cluster.run(400 * MILLI);

            cluster.node("a").crash(false);
            cluster.node("b").shard().onDisconnected(cluster.node("a").id, cluster.now);
            cluster.node("c").shard().onDisconnected(cluster.node("a").id, cluster.now);
            cluster.run(700 * MILLI);

            assertThat(cluster.coordinator().id.name()).isEqualTo("b");
        }

        /// Each of them has promised the epoch to itself, and a is down.
        @Test
        void isReplacedQuicklyEvenIfTwoCandidatesCompeteForAnEpoch() {
            cluster.node("a").crash(false);
            for (String each : List.of("b", "c")) {
                cluster.node(each).shard().onDisconnected(cluster.node("a").id, cluster.now);
            }
            cluster.run(250 * MILLI);
            for (String each : List.of("b", "c")) {
                cluster.node(each)
                        .shard()
                        .onCommand(
                                new AdminCommand.TransferCoordinator(
                                        cluster.partitions.getFirst(),
                                        cluster.node(each).id,
                                        true,
                                        _ -> {}),
                                cluster.now);
            }
            for (String each : List.of("b", "c")) {
                cluster.node(each).turn();
            }
            cluster.run(SECOND);

            assertThat(cluster.events)
                    .filteredOn(EngineEvent.TakeoverFailed.class::isInstance)
                    .isNotEmpty();
            assertThat(cluster.coordinator().id.name()).isIn("b", "c");
        }

        @Test
        void confirmsNothingWhileIsolatedAndRejoinsLater() {
            cluster.isolate("a");
            List<AppendResult> answers =
                    cluster.append(
                            cluster.node("a"),
                            cluster.partitions.getFirst(),
                            Transaction.of("key", List.of(event(1, "s", "x"))));
            cluster.run(5 * SECOND);
            assertThat(answers)
                    .singleElement()
                    .extracting(AppendResult::certainty)
                    .isEqualTo(Certainty.UNKNOWN);
            assertThat(cluster.append(cluster.node("b"), event(2, "s", "y")))
                    .isInstanceOf(Appended.class);

            cluster.heal();
            cluster.run(5 * SECOND);
            cluster.assertReplicasEqual();
        }

        @Test
        void isReplacedIfItCanSendButNotReceive() {
            cluster.cut.add("b>a");
            cluster.cut.add("c>a");
            cluster.run(8 * SECOND);

            assertThat(cluster.append(cluster.node("b"), event(1, "s", "x")))
                    .isInstanceOf(Appended.class);
        }
    }

    @Nested
    class ALostDisk {
        private final TestCluster cluster = started(3);

        @Test
        void isReadmittedByTheCoordinator() {
            cluster.append(cluster.node("a"), event(1, "s", "x"));
            cluster.node("c").crash(true);
            cluster.node("c").start();
            cluster.run(5 * SECOND);

            cluster.assertReplicasEqual();
            assertThat(cluster.node("c").shard().status().values())
                    .allMatch(PartitionStatus::voter);
            assertThat(cluster.events).anyMatch(EngineEvent.Readmitted.class::isInstance);
        }

        @Test
        void isReadmittedByAConfigurationThatIsAppendedTwice() {
            cluster.append(cluster.node("a"), event(1, "s", "x"));
            cluster.node("c").crash(true);
            cluster.node("c").start();
            cluster.run(5 * SECOND);

            List<Entry> configurations =
                    cluster.node("c").bucket.log(cluster.partitions.getFirst()).all().stream()
                            .filter(entry -> entry.kind() == EntryKind.CONFIGURATION)
                            .toList();
            assertThat(configurations).hasSize(3);
            assertThat(Configuration.decode(configurations.get(1).payload()))
                    .isEqualTo(Configuration.decode(configurations.get(2).payload()))
                    .isNotEqualTo(Configuration.decode(configurations.get(0).payload()));
            assertThat(configurations)
                    .map(entry -> Configuration.timeOf(entry.payload()))
                    .isSorted()
                    .doesNotHaveDuplicates();
        }

        @Test
        void ofTheCoordinatorIsReadmittedByItsSuccessor() {
            cluster.append(cluster.node("a"), event(1, "s", "x"));
            cluster.node("a").crash(true);
            cluster.node("a").start();
            cluster.run(10 * SECOND);

            cluster.assertReplicasEqual();
            assertThat(cluster.coordinator().id.name()).isNotEqualTo("a");
        }
    }

    @Nested
    class ANetworkPartition {
        private final TestCluster cluster = started(3);

        @Test
        void letsEveryMinorityReportThatItHasNoQuorum() {
            cluster.isolate("a");
            cluster.run(3 * SECOND);
            assertReportsNoQuorum("a");
            cluster.heal();
            cluster.run(5 * SECOND);
            assertThat(cluster.coordinator().id.name()).isEqualTo("b");

            cluster.isolate("c");
            cluster.run(3 * SECOND);
            assertReportsNoQuorum("c");
            assertThat(cluster.append(cluster.node("a"), event(2, "s", "y")))
                    .isInstanceOf(Appended.class);

            cluster.heal();
            cluster.run(5 * SECOND);
            assertThat(cluster.append(cluster.node("c"), event(3, "s", "z")))
                    .isInstanceOf(Appended.class);
            cluster.run(SECOND);
            cluster.assertReplicasEqual();
        }

        private void assertReportsNoQuorum(String node) {
            PartitionId partition = cluster.partitions.getFirst();
            assertThat(
                            cluster.append(
                                    cluster.node(node),
                                    partition,
                                    Transaction.of("key", List.of(event(1, "s", "x")))))
                    .as("at once")
                    .containsExactly(new AppendResult.QuorumUnavailable(partition, 2, 1));
            assertThat(cluster.read(cluster.node(node), partition))
                    .containsExactly(new ReadIndexResult.QuorumUnavailable(partition, 2, 1));
        }

        @Test
        void neverLetsTheMajorityReportThatItHasNoQuorum() {
            PartitionId partition = cluster.partitions.getFirst();
            cluster.isolate("a");
            List<AppendResult> answers = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                answers.addAll(
                        cluster.append(
                                cluster.node("c"),
                                partition,
                                Transaction.of("key", List.of(event(i, "s", "x")))));
                cluster.run(100 * MILLI);
            }

            assertThat(answers)
                    .hasAtLeastOneElementOfType(AppendResult.NotCoordinator.class)
                    .doesNotHaveAnyElementsOfTypes(AppendResult.QuorumUnavailable.class);
        }
    }

    @Test
    void aNodeWithoutAReplicaReportsAMissingQuorum() {
        PartitionId partition = new PartitionId(0);
        TreeMap<PartitionId, List<NodeId>> replicas = new TreeMap<>();
        replicas.put(partition, List.of(new NodeId("a"), new NodeId("b"), new NodeId("c")));
        Shard outsider =
                new Shard(
                        new ShardSettings(
                                new Incarnation(new NodeId("d"), 1_000),
                                0,
                                new UUID(9, 9),
                                replicas,
                                MAJORITY,
                                AdaptationPolicy.OFF,
                                Limits.DEFAULT,
                                Timings.DEFAULT,
                                Protocol.VERSIONS,
                                false),
                        new MemoryBucket(1),
                        new RecordingPorts(),
                        new Random(1),
                        new HybridClock(0, () -> 0, () -> 0),
                        0);
        outsider.start(SECOND);
        List<AppendResult> answers = new ArrayList<>();
        outsider.onExecute(
                new ExecuteTransaction(
                        partition,
                        Transaction.of("key", List.of(event(1, "s", "x"))),
                        List.of(),
                        2 * SECOND,
                        0,
                        List.of(),
                        answers::add),
                SECOND);

        assertThat(answers).containsExactly(new AppendResult.QuorumUnavailable(partition, 2, 0));
    }

    @Test
    void aTransferredPartitionStaysAtItsNewCoordinator() {
        TestCluster cluster = started(3);
        List<CommandResult> results = new ArrayList<>();
        cluster.node("a")
                .shard()
                .onCommand(
                        new AdminCommand.TransferCoordinator(
                                cluster.partitions.getFirst(),
                                cluster.node("c").id,
                                false,
                                results::add),
                        cluster.now);
        cluster.node("a").turn();
        cluster.run(60 * SECOND);

        assertThat(results).containsExactly(new CommandResult.Done());
        assertThat(cluster.coordinator().id.name()).isEqualTo("c");
        cluster.assertReplicasEqual();
    }

    @Test
    void thePartitionReturnsToTheOldestNodeAfterTheHoldTime() {
        TestCluster cluster = started(3);
        cluster.isolate("a");
        cluster.run(5 * SECOND);
        assertThat(cluster.coordinator().id.name()).isEqualTo("b");
        cluster.heal();
        cluster.run(20 * SECOND);
        assertThat(cluster.coordinator().id.name()).isEqualTo("b");
        cluster.run(40 * SECOND);

        assertThat(cluster.coordinator().id.name()).isEqualTo("a");
        cluster.assertReplicasEqual();
    }

    @Test
    void aQuorumChangeAppliesToAllReplicas() {
        TestCluster cluster = started(3);
        List<CommandResult> results = new ArrayList<>();
        cluster.node("a")
                .shard()
                .onCommand(
                        new AdminCommand.ChangeQuorum(
                                cluster.partitions.getFirst(), 3, 2, false, results::add),
                        cluster.now);
        cluster.node("a").turn();
        cluster.run(SECOND);

        assertThat(results).containsExactly(new CommandResult.Done());
        cluster.node("c").crash(false);
        cluster.run(3 * SECOND);
        assertThat(cluster.append(cluster.node("a"), event(1, "s", "x")))
                .isInstanceOf(AppendResult.QuorumUnavailable.class);
    }

    @Test
    void aReplicaThatIsFarBehindCatchesUpByPages() {
        TestCluster cluster = started(3);
        cluster.isolate("c");
        // More bytes than fit into the window. Fewer would be sent again as writes.
        for (int i = 0; i < 600; i++) {
            cluster.append(
                    cluster.node("a"),
                    cluster.partitions.getFirst(),
                    Transaction.of("key", List.of(event(i, "s", "x".repeat(20_000)))));
            cluster.run(5 * MILLI);
        }
        cluster.heal();
        cluster.run(20 * SECOND);

        cluster.assertReplicasEqual();
        assertThat(cluster.events).anyMatch(EngineEvent.CatchUpStarted.class::isInstance);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void randomFaultsLoseNoAcknowledgedWrite(int count) {
        for (int seed = 0; seed < Integer.getInteger("storm.seeds", 30); seed++) {
            runWithRandomFaults(seed * 10L + count, count);
        }
    }

    /// A failback can be due at any moment, and its first entry is not confirmed at once.
    private static void awaitSecondWithoutTakeover(TestCluster cluster) {
        for (int seconds = 0; seconds < 5; seconds++) {
            cluster.events.clear();
            cluster.run(SECOND);
            if (cluster.events.stream().noneMatch(EngineEvent.TakeoverStarted.class::isInstance)) {
                return;
            }
        }
        throw new AssertionError("the takeovers do not end: " + cluster.events);
    }

    private static void runWithRandomFaults(long seed, int count) {
        Random random = new Random(seed);
        TestCluster cluster = new TestCluster(seed, count, 2, MAJORITY);
        cluster.loss = random.nextInt(3) * 0.05;
        cluster.delayMax = (1 + random.nextInt(50)) * MILLI;
        List<TestCluster.Node> all = new ArrayList<>(cluster.nodes.values());
        List<Long> sent = new ArrayList<>();
        List<List<AppendResult>> answers = new ArrayList<>();
        long id = 0;
        for (int step = 0; step < 150; step++) {
            TestCluster.Node node = all.get(random.nextInt(count));
            switch (random.nextInt(12)) {
                case 0 -> {
                    if (node.shard != null) {
                        node.crash(false);
                    }
                }
                case 1, 2 -> {
                    if (node.shard == null) {
                        node.start();
                    }
                }
                case 3 -> cluster.isolate(node.id.name());
                case 4 -> cluster.cut.add(node.id + ">" + all.get(random.nextInt(count)).id);
                case 5 -> cluster.heal();
                case 6 -> {
                    if (node.shard != null) {
                        AdminCommand command =
                                random.nextBoolean()
                                        ? new AdminCommand.TransferCoordinator(
                                                cluster.partitions.getFirst(),
                                                all.get(random.nextInt(count)).id,
                                                random.nextInt(4) == 0,
                                                result -> {})
                                        : new AdminCommand.ChangeQuorum(
                                                cluster.partitions.getFirst(),
                                                1 + random.nextInt(count),
                                                1 + random.nextInt(count),
                                                false,
                                                result -> {});
                        node.shard.onCommand(command, cluster.now);
                        node.turn();
                    }
                }
                default -> {
                    if (node.shard != null) {
                        id++;
                        PartitionId partition = cluster.partitions.get((int) (id % 2));
                        sent.add(id);
                        answers.add(
                                cluster.append(
                                        node,
                                        partition,
                                        Transaction.of(
                                                "key", List.of(event(id, "s" + id % 3, "x")))));
                    }
                }
            }
            cluster.run(random.nextInt(400) * MILLI);
        }
        cluster.loss = 0;
        cluster.heal();
        for (TestCluster.Node node : all) {
            if (node.shard == null) {
                node.start();
            }
        }
        cluster.run(29 * SECOND);
        try {
            awaitSecondWithoutTakeover(cluster);
            cluster.assertReplicasEqual();
            for (int i = 0; i < sent.size(); i++) {
                List<AppendResult> each = answers.get(i);
                boolean there =
                        cluster.node("a")
                                .bucket
                                .log(cluster.partitions.get((int) (sent.get(i) % 2)))
                                .find("key", event(sent.get(i), "", "").id())
                                .isPresent();
                if (each.isEmpty()) {
                    continue; // its node crashed
                }
                assertThat(each).hasSize(1);
                switch (each.getFirst().certainty()) {
                    case DECIDED -> assertThat(there).as("write %s", sent.get(i)).isTrue();
                    case NOTHING_HAPPENED ->
                            assertThat(there).as("%s %s", sent.get(i), each).isFalse();
                    case UNKNOWN -> {}
                }
            }
        } catch (AssertionError e) {
            throw new AssertionError("seed " + seed + ", nodes " + count, e);
        }
    }
}
