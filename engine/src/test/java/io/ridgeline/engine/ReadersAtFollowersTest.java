package io.ridgeline.engine;

import static io.ridgeline.engine.TestCluster.MILLI;
import static io.ridgeline.engine.TestCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.TestCluster.Node;
import io.ridgeline.engine.message.NodeMessage.CloseRequest;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.quorum.Quorum;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// The messages and waits that readers at a follower cost. The simulator checks their results.
class ReadersAtFollowersTest {
    private static final long DELAY = MILLI / 100;

    private final TestCluster cluster =
            new TestCluster(1, 3, 4, count -> Quorum.forWrite(count, 2));
    private final PartitionId partition = cluster.partitions.getFirst();
    private final Node coordinator;
    private final Node follower;

    ReadersAtFollowersTest() {
        cluster.delayMax = DELAY;
        cluster.run(5 * SECOND);
        coordinator = cluster.coordinator();
        follower =
                cluster.nodes.values().stream()
                        .filter(node -> !node.equals(coordinator))
                        .findFirst()
                        .orElseThrow();
    }

    private void ask(long time) {
        follower.shard().onCloseWanted(time, cluster.now);
        follower.turn();
        cluster.run(20 * MILLI);
    }

    /// Appends just after a heartbeat, and lets some messages pass, but no timer.
    ///
    /// @return whether the follower knows of the commit
    private boolean hearsOfCommitAtOnce() {
        cluster.run(100 * MILLI - cluster.now % (100 * MILLI) + MILLI);
        follower.closed.clear();
        append();
        return hasHeard();
    }

    private void append() {
        NewEvent event =
                new NewEvent(
                        new UUID(1, cluster.now),
                        "s",
                        "T",
                        "",
                        0,
                        0,
                        List.of(),
                        ByteBuffer.allocate(0),
                        ByteBuffer.allocate(0));
        List<AppendResult> answers =
                cluster.append(coordinator, partition, Transaction.of("key", List.of(event)));
        cluster.run(10 * DELAY);
        assertThat(answers).singleElement().isInstanceOf(AppendResult.Appended.class);
    }

    private boolean hasHeard() {
        return watermarkOf(follower) == watermarkOf(coordinator);
    }

    private long watermarkOf(Node node) {
        return Objects.requireNonNull(node.published.get(partition)).watermark().index();
    }

    @Test
    void aFollowerHearsOfCommitsAtOnceOnlyWhileItHasReaders() {
        assertThat(hearsOfCommitAtOnce()).isFalse();

        ask(CloseRequest.NO_TIME);
        assertThat(hearsOfCommitAtOnce()).isTrue();
        assertThat(follower.closed).isEmpty();

        cluster.run(6 * SECOND);
        assertThat(hearsOfCommitAtOnce()).isFalse();
    }

    @Test
    void theCommitOfASingleWriteIsToldWithinFiveMilliseconds() {
        assertThat(hearsOfCommitAtOnce()).isFalse();

        cluster.run(5 * MILLI);

        assertThat(hasHeard()).isTrue();
    }

    @Test
    void theLastCommitOfABurstWaitsUpToFiftyMillisecondsForAnotherWrite() {
        assertThat(hearsOfCommitAtOnce()).isFalse();
        append();

        cluster.run(20 * MILLI);
        assertThat(hasHeard()).isFalse();
        cluster.run(30 * MILLI);
        assertThat(hasHeard()).isTrue();
    }

    @Test
    void aSessionReadWaitsForNoTimer() {
        assertThat(hearsOfCommitAtOnce()).isFalse();
        append();
        long sequence = Objects.requireNonNull(coordinator.published.get(partition)).lastSequence();
        List<ReadIndexResult> answers = new ArrayList<>();

        follower.shard()
                .onReadIndex(
                        new ReadIndexRequest(
                                partition,
                                new ReadIndexRequest.Level.Session(0, sequence),
                                cluster.now + SECOND,
                                answers::add),
                        cluster.now);
        follower.turn();
        assertThat(answers).isEmpty();
        cluster.run(10 * DELAY);

        assertThat(answers).singleElement().isInstanceOf(ReadIndexResult.Ready.class);
        assertThat(hearsOfCommitAtOnce()).isTrue();
    }

    @Test
    void aRequestForAClosedTimeIsFollowedByALimitedNumberOfUnaskedOnes() {
        ask(Long.MAX_VALUE);

        for (int write = 0; write < 16; write++) {
            assertThat(hearsOfCommitAtOnce()).isTrue();
            assertThat(follower.closed).map(ClosedTime::partition).contains(partition);
        }

        assertThat(hearsOfCommitAtOnce()).isTrue();
        assertThat(follower.closed).isEmpty();
    }

    @Test
    void aLinearizableReadAtAFollowerTakesOneRoundTrip() {
        cluster.run(100 * MILLI - cluster.now % (100 * MILLI) + MILLI);
        long before = cluster.messages;

        List<ReadIndexResult> answers = cluster.read(follower, partition);
        cluster.run(10 * DELAY);

        assertThat(answers).singleElement().isInstanceOf(ReadIndexResult.Ready.class);
        assertThat(cluster.messages - before).isEqualTo(2);
    }
}
