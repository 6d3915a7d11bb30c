package io.ridgeline.engine;

import static io.ridgeline.engine.TestCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.TestCluster.Node;
import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.lineage.SlotSet;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.PartitionPosition;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.support.TrimHistory;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// The parts of splits that the simulator's checker does not model: recoveries, and hints to the
/// storage.
class ReshardingTest {
    private static final String KEY = "key";
    private static final StreamKey STREAM = new StreamKey(KEY, KEY);
    private static final PartitionId PARENT = new PartitionId(0);
    private static final Lineage SPLIT =
            Lineage.NONE
                    .including(PARENT, SlotSet.of(_ -> true))
                    .splitting(PARENT, new PartitionId(1));
    private static final List<PartitionId> CHILDREN = SPLIT.childrenOf(PARENT);
    private static final PartitionId CHILD =
            Objects.requireNonNull(SPLIT.childOf(PARENT, Slots.slotOf(KEY)));

    private final TestCluster cluster =
            new TestCluster(1, 3, 1, count -> Quorum.forWrite(count, count / 2 + 1));
    private final Node a = cluster.node("a");
    private final Node b = cluster.node("b");
    private final Node c = cluster.node("c");
    private long events;

    ReshardingTest() {
        cluster.run(5 * SECOND);
        assertAppends(a, PARENT, 0);
    }

    @Test
    void aRecoveryWithoutTheEndGivesUpTheChildren() {
        cluster.isolate("c");
        split();
        assertAppends(a, CHILD, 1);
        recover(c, PARENT);
        assertAppends(c, PARENT, 1);

        cluster.heal();
        cluster.run(10 * SECOND);
        assertAppends(c, PARENT, 2);
        assertThat(rejoin(a, CHILD))
                .as("before the parent")
                .isInstanceOf(CommandResult.Refused.class);
        for (Node node : List.of(a, b)) {
            assertThat(CHILDREN).allMatch(child -> status(node, child).fenced());

            assertThat(rejoin(node, PARENT)).isEqualTo(new CommandResult.Done());
            if (node == a) {
                assertAppends(a, PARENT, 3);
            }
            assertThat(CHILDREN)
                    .allMatch(child -> rejoin(node, child) instanceof CommandResult.Done);
        }

        assertAppends(a, CHILD, 4);
        cluster.assertReplicasEqual();
        assertThat(appendAfter(new PartitionPosition(CHILD, 0, -1)))
                .as("a position before the first event of the child that was given up")
                .isEqualTo(new AppendResult.PositionInvalid(CHILD));
        assertThat(appendAfter(new PartitionPosition(CHILD, status(a, CHILD).history(), 0)))
                .isInstanceOf(AppendResult.Appended.class);
    }

    /// {@return the result of an append to the child whose key must have no event after a position}
    private AppendResult appendAfter(PartitionPosition position) {
        return execute(
                CHILD,
                Transaction.of(KEY, List.of(SingleNode.event(++events, KEY, ""))),
                List.of(new QueryCondition(Query.ALL, position)));
    }

    private AppendResult execute(
            PartitionId partition, Transaction transaction, List<AppendCondition> conditions) {
        List<AppendResult> answers = new ArrayList<>();
        Node coordinator = Objects.requireNonNull(cluster.coordinator(partition));
        coordinator
                .shard()
                .onExecute(
                        new ExecuteTransaction(
                                partition,
                                transaction,
                                conditions,
                                cluster.now + 2 * SECOND,
                                0,
                                List.of(),
                                answers::add),
                        cluster.now);
        coordinator.turn();
        cluster.run(SECOND);
        return answers.getFirst();
    }

    @Test
    void aMergeIsRepeatedIfOnlyItsSecondParentHasLostItsEnd() {
        split();
        cluster.isolate("c");
        PartitionId merged = new PartitionId(3);
        PartitionId second = CHILDREN.getLast();
        change(2, SPLIT.merging(CHILDREN.getFirst(), second, merged));
        assertAppends(a, merged, 1);
        recover(c, second);

        cluster.heal();
        cluster.run(10 * SECOND);
        for (Node node : List.of(a, b)) {
            assertThat(rejoin(node, second)).isEqualTo(new CommandResult.Done());
            assertThat(rejoin(node, merged)).isEqualTo(new CommandResult.Done());
        }

        assertAppends(a, merged, 1);
        cluster.assertReplicasEqual();
    }

    @Test
    void aRecoveryAfterTheEndKeepsTheChildren() {
        split();
        assertAppends(a, CHILD, 1);
        cluster.isolate("c");
        recover(c, PARENT);

        cluster.heal();
        cluster.run(10 * SECOND);
        for (Node node : List.of(a, b)) {
            assertThat(rejoin(node, PARENT)).isEqualTo(new CommandResult.Done());
            assertThat(CHILDREN).noneMatch(child -> status(node, child).fenced());
        }
        assertAppends(a, CHILD, 2);
    }

    /// The empty children of the loser have joined its history, which is above that of the valid
    /// ones.
    @Test
    void childrenThatTheLoserOfTwoRecoveriesHasFencedCanBeRecoveredWithoutLoss() {
        long later = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
        cluster.isolate("c");
        split();
        assertAppends(a, CHILD, 1);
        cluster.isolate("a");
        recover(c, PARENT);
        recover(a, PARENT, later);

        cluster.heal();
        cluster.run(10 * SECOND);
        assertThat(CHILDREN).allMatch(child -> status(a, child).fenced());

        CHILDREN.forEach(child -> recover(a, child, later));
        cluster.run(5 * SECOND);
        for (Node node : List.of(b, c)) {
            assertThat(rejoin(node, PARENT)).isEqualTo(new CommandResult.Done());
        }
        cluster.run(10 * SECOND);
        assertThat(CHILDREN).allMatch(child -> rejoin(b, child) instanceof CommandResult.Done);
        assertAppends(a, CHILD, 2);
        cluster.run(10 * SECOND);
        cluster.assertReplicasEqual();
    }

    @Test
    void aSnapshotTrimsTheOneInTheParent() {
        execute(PARENT, snapshot());
        split();

        execute(CHILD, snapshot());

        assertThat(firstSnapshotInParent()).isOne();
    }

    @Test
    void soDoesATrimOfItsStream() {
        execute(PARENT, snapshot());
        split();

        execute(CHILD, new Trim(STREAM, 0, 0).toTransaction(new UUID(1, 1), 0));

        assertThat(firstSnapshotInParent()).isOne();
    }

    @Test
    void theParentHoldsTheEventsOfATombstoneUntilTheirRelease() {
        split();
        execute(CHILD, Trim.tombstone(STREAM).toTransaction(Trim.Kind.HELD, new UUID(1, 1), 0));
        assertThat(trimsInParent().firstVersionAt(Long.MAX_VALUE)).isOne();
        assertThat(trimsInParent().freedEnd()).isZero();

        execute(CHILD, new Trim(STREAM, 0, 0).toTransaction(Trim.Kind.RELEASE, new UUID(1, 2), 0));

        assertThat(trimsInParent().freedEnd()).isOne();
    }

    private TrimHistory trimsInParent() {
        return new TrimHistory(
                Objects.requireNonNull(a.shard().reader(PARENT)),
                STREAM,
                status(a, PARENT).watermark().index());
    }

    @Test
    void aConditionCountsTheSkipsInTheParentAndTheChild() {
        split();
        assertAppends(a, CHILD, 1);
        for (PartitionId partition : List.of(PARENT, CHILD)) {
            assertThat(
                            cluster.command(
                                    Objects.requireNonNull(cluster.coordinator(partition)),
                                    reply -> new AdminCommand.SkipEvent(partition, 0, "", reply)))
                    .isEqualTo(new CommandResult.Done());
        }
        cluster.run(SECOND);

        assertThat(appendWithSkips(1))
                .isEqualTo(
                        new AppendResult.VersionConflict(
                                CHILD, STREAM, new Expectation.SkippedAtMost(1), 1));
        assertThat(appendWithSkips(2)).isInstanceOf(AppendResult.Appended.class);
    }

    private AppendResult appendWithSkips(long known) {
        return execute(
                CHILD,
                Transaction.of(KEY, List.of(SingleNode.event(++events, KEY, ""))),
                List.of(new StreamCondition(STREAM, new Expectation.SkippedAtMost(known))));
    }

    private Transaction snapshot() {
        ByteBuffer empty = ByteBuffer.allocate(0);
        return Transaction.of(
                KEY,
                List.of(
                        new NewEvent(
                                new UUID(2, ++events),
                                SnapshotStreams.of(STREAM).stream(),
                                SnapshotStreams.TYPE,
                                "",
                                1_000,
                                0,
                                List.of(),
                                empty,
                                empty)));
    }

    private void execute(PartitionId partition, Transaction transaction) {
        assertThat(execute(partition, transaction, List.of()))
                .isInstanceOf(AppendResult.Appended.class);
    }

    private long firstSnapshotInParent() {
        StreamKey snapshots = SnapshotStreams.of(STREAM);
        return Objects.requireNonNull(a.shard().reader(PARENT))
                .firstVersions(Set.of(snapshots), status(a, PARENT).watermark().index())
                .getOrDefault(snapshots, 0L);
    }

    @Test
    void theSearchesOfAConditionAreAnnouncedToAllItsLogs() {
        split();
        Query query = Query.ALL;
        List<AppendCondition> conditions =
                List.of(new QueryCondition(query, new PartitionPosition(PARENT, 0, 0)));
        Node coordinator = Objects.requireNonNull(cluster.coordinator(CHILD));

        coordinator
                .shard()
                .prefetch(
                        new ExecuteTransaction(
                                CHILD,
                                Transaction.of(KEY, List.of(SingleNode.event(99, KEY, ""))),
                                conditions,
                                cluster.now,
                                0,
                                List.of(),
                                _ -> {}));

        assertThat(coordinator.bucket.log(PARENT).announcedSearches)
                .containsExactly(new Search(KEY, query, 0));
        assertThat(coordinator.bucket.log(CHILD).announcedSearches)
                .containsExactly(new Search(KEY, query, -1));
    }

    private void split() {
        change(1, SPLIT);
    }

    private void change(long layoutVersion, Lineage lineage) {
        cluster.partitions.clear();
        cluster.partitions.addAll(lineage.partitions());
        SortedMap<PartitionId, List<NodeId>> placements = new TreeMap<>();
        cluster.partitions.forEach(
                each -> placements.put(each, List.copyOf(cluster.nodes.keySet())));
        for (Node node : cluster.nodes.values()) {
            node.shard().onLayout(layoutVersion, placements, lineage, cluster.now);
            node.turn();
        }
        cluster.run(10 * SECOND);
    }

    private void assertAppends(Node node, PartitionId partition, long version) {
        assertThat(cluster.append(node, SingleNode.event(++events, KEY, "")))
                .isInstanceOfSatisfying(
                        AppendResult.Appended.class,
                        appended -> {
                            assertThat(appended.partition()).isEqualTo(partition);
                            assertThat(appended.streams().getFirst().firstVersion())
                                    .isEqualTo(version);
                        });
    }

    private void recover(Node node, PartitionId partition) {
        recover(node, partition, 0);
    }

    private void recover(Node node, PartitionId partition, long timeMillis) {
        cluster.run(5 * SECOND);
        assertThat(
                        cluster.command(
                                node,
                                reply ->
                                        new AdminCommand.Recover(
                                                partition,
                                                status(node, partition).last(),
                                                timeMillis,
                                                "",
                                                false,
                                                reply)))
                .isEqualTo(new CommandResult.Done());
    }

    private CommandResult rejoin(Node node, PartitionId partition) {
        return cluster.command(
                node,
                reply -> new AdminCommand.Rejoin(partition, status(node, partition).last(), reply));
    }

    private static PartitionStatus status(Node node, PartitionId partition) {
        return Objects.requireNonNull(node.shard().status().get(partition));
    }
}
