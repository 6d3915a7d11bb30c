package io.ridgeline.engine;

import static io.ridgeline.engine.SingleNode.P;
import static io.ridgeline.engine.SingleNode.SECOND;
import static io.ridgeline.engine.SingleNode.event;
import static io.ridgeline.engine.SingleNode.one;
import static io.ridgeline.engine.SingleNode.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Appended;
import io.ridgeline.engine.request.AppendResult.EventIdConflict;
import io.ridgeline.engine.request.AppendResult.EventIdConflict.Reason;
import io.ridgeline.engine.request.AppendResult.Indeterminate;
import io.ridgeline.engine.request.AppendResult.Overloaded;
import io.ridgeline.engine.request.AppendResult.StorageFull;
import io.ridgeline.engine.request.AppendResult.VersionConflict;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.request.StreamVersions;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A single replica runs the same protocol as any other cluster.
class SingleReplicaTest {
    private static final StreamKey S = new StreamKey("key", "s");

    private static StreamCondition expect(String stream, Expectation expectation) {
        return new StreamCondition(new StreamKey("key", stream), expectation);
    }

    /// The clock stands still, and the first configuration has taken one ordinal.
    private static long timeOf(long sequence) {
        return Ordinals.TIME_MIN + 2 + sequence;
    }

    @Nested
    class AStart {
        @Test
        void onAnEmptyDiskWritesTheFirstConfigurationAndBeginsAnEpoch() {
            SingleNode node = SingleNode.started();

            assertThat(node.bucket.log(P).all())
                    .extracting(Entry::kind)
                    .containsExactly(EntryKind.CONFIGURATION, EntryKind.EPOCH_START);
            PartitionView published = node.ports.published(P);
            assertThat(published.role()).isEqualTo(Role.COORDINATING);
            assertThat(published.epoch()).isEqualTo(1);
            assertThat(published.lastSequence()).isEqualTo(-1);
            assertThat(published.watermark().index()).isEqualTo(2);
        }

        @Test
        void beginsAHigherEpochEveryTime() {
            SingleNode node = SingleNode.started().restarted().restarted();

            assertThat(node.ports.published(P).epoch()).isEqualTo(3);
            assertThat(node.bucket.log(P).all())
                    .extracting(Entry::epoch)
                    .containsExactly(1L, 1L, 2L, 3L);
        }

        @Test
        void confirmsUnconfirmedEntries() {
            SingleNode node = SingleNode.started();
            node.append(one(1, "s"));
            node.shard.endTurn(node.now);
            node.bucket.sync();

            SingleNode again = node.restarted();

            assertThat(again.ports.published(P).lastSequence()).isEqualTo(0);
        }

        @Test
        void needsNoTimerOnceTheTakeoverIsOver() {
            SingleNode node = SingleNode.started();
            node.advance(10 * SECOND);

            assertThat(node.shard.nextTimerNanos()).isEqualTo(Long.MAX_VALUE);
        }
    }

    @Nested
    class AWrite {
        private final SingleNode node = SingleNode.started();

        @Test
        void isAnsweredOnceItIsSynced() {
            node.append(one(1, "s"));
            node.shard.endTurn(node.now);
            assertThat(node.answers).isEmpty();

            node.turn();

            assertThat(node.answers)
                    .containsExactly(
                            new Appended(
                                    P,
                                    0,
                                    0,
                                    0,
                                    List.of(new StreamVersions(S, 0, 0)),
                                    false,
                                    timeOf(0)));
        }

        @Test
        void isVisibleToTheConditionsOfTheNextWrite() {
            node.append(one(1, "s"), expect("s", new Expectation.NoStream()));
            node.append(one(2, "s"), expect("s", new Expectation.ExactVersion(0)));
            node.append(transaction(event(3, "s", "a"), event(4, "t", "b"), event(5, "s", "c")));
            node.turn();

            assertThat(node.bucket.syncs()).isEqualTo(3);
            assertThat(node.answers)
                    .containsExactly(
                            new Appended(
                                    P,
                                    0,
                                    0,
                                    0,
                                    List.of(new StreamVersions(S, 0, 0)),
                                    false,
                                    timeOf(0)),
                            new Appended(
                                    P,
                                    0,
                                    1,
                                    1,
                                    List.of(new StreamVersions(S, 1, 1)),
                                    false,
                                    timeOf(1)),
                            new Appended(
                                    P,
                                    0,
                                    2,
                                    4,
                                    List.of(
                                            new StreamVersions(S, 2, 3),
                                            new StreamVersions(new StreamKey("key", "t"), 0, 0)),
                                    false,
                                    timeOf(4)));
        }

        @Test
        void isPublishedWithItsAnswer() {
            node.appended(one(1, "s"));

            assertThat(node.ports.published(P).lastSequence()).isEqualTo(0);
        }

        @Test
        void isIndeterminateAtItsDeadlineAndNotAnsweredTwice() {
            node.append(one(1, "s"));
            node.shard.endTurn(node.now);
            node.now += 6 * SECOND;
            node.shard.onTimer(node.now);

            assertThat(node.answers)
                    .containsExactly(new Indeterminate(P, Indeterminate.Cause.TIMEOUT));
            node.turn();
            assertThat(node.answers).hasSize(1);
        }

        @Test
        void isIndeterminateIfTheSyncFails() {
            node.append(one(1, "s"));
            node.bucket.failSyncs();
            node.turn();

            assertThat(node.answers)
                    .containsExactly(new Indeterminate(P, Indeterminate.Cause.STORAGE_FAILED));
            assertThat(node.appended(one(2, "s"))).isInstanceOf(AppendResult.Stopped.class);
        }

        @Test
        void isRefusedWhileTheDiskIsFull() {
            node.bucket.setBytesFree(10);
            assertThat(node.appended(one(1, "s"))).isEqualTo(new StorageFull(P));

            node.bucket.setBytesFree(1_000_000);
            assertThat(node.appended(one(1, "s"))).isInstanceOf(Appended.class);
        }

        @Test
        void isRefusedWhileTooManyWritesArePending() {
            Limits limits = withPendingMax(2);
            SingleNode small = SingleNode.started(limits);
            small.append(one(1, "s"));
            small.append(one(2, "s"));
            small.append(one(3, "s"));

            assertThat(small.answers).singleElement().isInstanceOf(Overloaded.class);
            small.turn();
            assertThat(small.appended(one(3, "s"))).isInstanceOf(Appended.class);
        }

        @Test
        void isRefusedOnceTheNodeStops() {
            node.append(one(1, "s"));
            node.shard.stop(node.now);
            assertThat(node.shard.isDrained()).isFalse();
            node.append(one(2, "s"));
            node.turn();

            assertThat(node.answers)
                    .satisfiesExactly(
                            second -> assertThat(second).isEqualTo(new AppendResult.Stopping(P)),
                            first -> assertThat(first).isInstanceOf(Appended.class));
            assertThat(node.shard.isDrained()).isTrue();
        }

        private static Limits withPendingMax(int entries) {
            Limits d = Limits.DEFAULT;
            return new Limits(
                    entries,
                    d.waitingMax(),
                    d.forwardedMax(),
                    d.transactionBytesMax(),
                    d.replicateBytesMax(),
                    d.windowBytesMax(),
                    d.windowEntriesMax(),
                    d.pageBytesMax(),
                    d.bulkBytesPerTurnMax(),
                    d.bufferEntriesMax(),
                    d.frameBytesMax(),
                    d.messageBytesMax(),
                    d.digestEntriesMax(),
                    d.hopsMax(),
                    d.behindEntriesMax(),
                    d.epochStepMax(),
                    d.copyBytesPerSecondMax(),
                    d.memory());
        }
    }

    @Nested
    class AConflict {
        private final SingleNode node = SingleNode.started();

        @Test
        void reportsTheCurrentVersion() {
            node.appended(one(1, "s"));

            assertThat(node.appended(one(2, "s"), expect("s", new Expectation.NoStream())))
                    .isEqualTo(new VersionConflict(P, S, new Expectation.NoStream(), 0));
        }

        @Test
        void isReportedOnceTheConflictingWriteIsConfirmed() {
            node.append(one(1, "s"));
            node.append(one(2, "s"), expect("s", new Expectation.NoStream()));
            node.shard.endTurn(node.now);
            assertThat(node.answers).isEmpty();

            node.turn();
            assertThat(node.answers)
                    .satisfiesExactly(
                            first -> assertThat(first).isInstanceOf(Appended.class),
                            second -> assertThat(second).isInstanceOf(VersionConflict.class));
        }
    }

    @Nested
    class ARepeat {
        private final SingleNode node = SingleNode.started();

        @Test
        void getsTheFirstResult() {
            node.appended(one(1, "s"));
            node.appended(one(2, "s"));

            assertThat(node.appended(one(1, "s"), expect("s", new Expectation.NoStream())))
                    .isEqualTo(
                            new Appended(
                                    P,
                                    0,
                                    0,
                                    0,
                                    List.of(new StreamVersions(S, 0, 0)),
                                    true,
                                    timeOf(0)));
        }

        @Test
        void isAnsweredAfterTheOriginal() {
            node.append(one(1, "s"));
            node.append(one(1, "s"));
            node.shard.endTurn(node.now);
            assertThat(node.answers).isEmpty();

            node.turn();
            assertThat(node.answers)
                    .extracting(answer -> ((Appended) answer).duplicate())
                    .containsExactly(false, true);
        }

        @Test
        void survivesARestart() {
            node.appended(one(1, "s"));

            assertThat(((Appended) node.restarted().appended(one(1, "s"))).duplicate()).isTrue();
        }

        @Test
        void maySplitAndCombineTransactions() {
            node.appended(transaction(event(1, "s", "a"), event(2, "t", "b")));
            node.appended(transaction(event(3, "s", "c")));

            assertThat(node.appended(transaction(event(2, "t", "b"), event(3, "s", "c"))))
                    .isEqualTo(
                            new Appended(
                                    P,
                                    0,
                                    1,
                                    2,
                                    List.of(
                                            new StreamVersions(new StreamKey("key", "t"), 0, 0),
                                            new StreamVersions(S, 1, 1)),
                                    true,
                                    timeOf(2)));
        }
    }

    @Nested
    class ASnapshot {
        private static final StreamKey SNAPSHOTS = SnapshotStreams.of(S);

        private final SingleNode node = SingleNode.started();

        private static Transaction snapshot(long id) {
            ByteBuffer empty = ByteBuffer.allocate(0);
            return transaction(
                    new NewEvent(
                            new UUID(0, id),
                            SNAPSHOTS.stream(),
                            SnapshotStreams.TYPE,
                            "",
                            1_000,
                            0,
                            List.of(),
                            empty,
                            empty));
        }

        /// {@return whether the snapshot with a version is trimmed}
        private boolean isTrimmed(SingleNode at, long version) {
            return !(at.appended(
                            one(100 + version, "other"),
                            new StreamCondition(SNAPSHOTS, new Expectation.NotTrimmed(version)))
                    instanceof Appended);
        }

        @Test
        void isTrimmedByTheNextOne() {
            node.appended(snapshot(1));
            node.appended(snapshot(2));
            SingleNode restarted = node.restarted();

            assertThat(List.of(isTrimmed(restarted, 0), isTrimmed(restarted, 1)))
                    .containsExactly(true, false);
        }

        @Test
        void isTrimmedWithTheEventsOfItsStream() {
            node.appended(one(1, "s"));
            node.appended(snapshot(2));
            node.appended(new Trim(S, 0, 0).toTransaction(new UUID(0, 3), 1_000));

            assertThat(isTrimmed(node.restarted(), 0)).isTrue();
        }
    }

    @Nested
    class AnEventId {
        private final SingleNode node = SingleNode.started();

        @Test
        void withOtherContentIsAnError() {
            node.appended(transaction(event(1, "s", "a")));

            assertThat(node.appended(transaction(event(1, "s", "b"))))
                    .isEqualTo(conflict(1, Reason.OTHER_CONTENT));
        }

        @ParameterizedTest
        @CsvSource(
                delimiter = '|',
                textBlock =
                        """
                        {A}       | {B}       | a | true
                        {A}       | ''        | a | true
                        {}        | {B}       | a | true
                        {A,"k":1} | {B,"k":1} | a | true
                        {"k":1}   | {B,"k":1} | a | true
                        {A,"tracestate":"a=1"}       | {B,"tracestate":"b=\\"2"} | a | true
                        {A,"tracestate":"a=1","k":1} | {B,"k":1}                  | a | true
                        {A,"tracestate":"a=1"}       | ''                         | a | true
                        {A,"tracestate":"own"}       | {"tracestate":"own"}       | a | true
                        {"tracestate":"a=1"}         | {"tracestate":"b=2"}       | a | false
                        {A,"tracestate":"a=1","k":1} | {B,"tracestate":"a=1"}     | a | false
                        {A}       | {B}       | b | false
                        {A,"k":1} | {B,"k":2} | a | false
                        {A,"k":1} | {B}       | a | false
                        {"k":{A}} | {"k":{B}} | a | false
                        {}        | ''        | a | false
                        """)
        void withOnlyAnotherTraceContextIsARepeat(
                String first, String second, String secondData, boolean isRepeat) {
            node.appended(traced(first, "a", List.of()));

            assertThat(node.appended(traced(second, secondData, List.of())))
                    .matches(result ->
                            isRepeat
                                    ? result instanceof Appended appended && appended.duplicate()
                                    : result.equals(conflict(1, Reason.OTHER_CONTENT)));
        }

        @Test
        void withAnotherTraceContextAndOtherTagsIsAnError() {
            node.appended(traced("{A}", "a", List.of(new Tag("k", "1"))));

            assertThat(node.appended(traced("{B}", "a", List.of(new Tag("k", "2")))))
                    .isEqualTo(conflict(1, Reason.OTHER_CONTENT));
        }

        /// @param metadata in which `A` and `B` stand for two trace contexts
        private static Transaction traced(String metadata, String data, List<Tag> tags) {
            String member = "\"traceparent\":\"00-%s-00f067aa0ba902b7-01\"";
            String whole =
                    metadata.replace("A", member.formatted("1".repeat(32)))
                            .replace("B", member.formatted("2".repeat(32)));
            return transaction(
                    new NewEvent(
                            new UUID(0, 1),
                            "s",
                            "happened",
                            "",
                            1_000,
                            0,
                            tags,
                            StandardCharsets.UTF_8.encode(whole),
                            StandardCharsets.UTF_8.encode(data)));
        }

        @Test
        void amongNewOnesIsAnError() {
            node.appended(one(1, "s"));

            assertThat(node.appended(transaction(event(1, "s", "x1"), event(2, "s", "x2"))))
                    .isEqualTo(conflict(2, Reason.MIXED));
        }

        @Test
        void inAnotherOrderIsAnError() {
            node.appended(transaction(event(1, "s", "a"), event(2, "s", "b")));

            assertThat(node.appended(transaction(event(2, "s", "b"), event(1, "s", "a"))))
                    .isEqualTo(conflict(1, Reason.OTHER_ORDER));
        }

        @Test
        void twiceInATransactionIsAnError() {
            assertThat(node.appended(transaction(event(1, "s", "a"), event(1, "s", "a"))))
                    .isEqualTo(conflict(1, Reason.REPEATED_IN_TRANSACTION));
        }

        @Test
        void underAnotherPartitionKeyIsAnotherId() {
            node.appended(one(1, "s"));
            var other = io.ridgeline.spi.event.Transaction.of("other", List.of(event(1, "s", "y")));

            assertThat(node.appended(other)).isInstanceOf(Appended.class);
        }

        private static EventIdConflict conflict(long id, Reason reason) {
            return new EventIdConflict(P, new UUID(0, id), reason);
        }
    }

    @Nested
    class ARead {
        private final SingleNode node = SingleNode.started();
        private final List<ReadIndexResult> results = new ArrayList<>();

        private void read(ReadIndexRequest.Level level) {
            node.shard.onReadIndex(
                    new ReadIndexRequest(P, level, node.now + SECOND, results::add), node.now);
        }

        @Test
        void isAnsweredAtTheEndOfTheTurn() {
            node.appended(one(1, "s"));
            read(new ReadIndexRequest.Level.Linearizable());
            node.turn();

            assertThat(results)
                    .singleElement()
                    .isInstanceOfSatisfying(
                            ReadIndexResult.Ready.class,
                            ready -> assertThat(ready.lastSequence()).isEqualTo(0));
        }

        @Test
        void ofASessionWaitsForItsPosition() {
            read(new ReadIndexRequest.Level.Session(0, 0));
            node.turn();
            assertThat(results).isEmpty();

            node.appended(one(1, "s"));
            assertThat(results).singleElement().isInstanceOf(ReadIndexResult.Ready.class);
        }

        @Test
        void ofASessionEndsAtItsDeadline() {
            read(new ReadIndexRequest.Level.Session(0, 0));
            node.advance(2 * SECOND);

            assertThat(results).singleElement().isInstanceOf(ReadIndexResult.TimedOut.class);
        }

        @Test
        void ofAnotherHistoryIsRefused() {
            read(new ReadIndexRequest.Level.Session(1, 0));

            assertThat(results).singleElement().isEqualTo(new ReadIndexResult.OtherHistory(P, 0));
        }
    }

    @Test
    void reportedDamageLeavesTheRestOfTheLogReadable() {
        SingleNode node = SingleNode.started();
        node.appended(SingleNode.one(1, "s"));
        long index = node.ports.published(P).watermark().index();
        node.bucket.log(P).damage(index, index);
        node.shard.repairKnownDamage(node.now);
        node.settle();
        assertThat(node.ports.published(P).readable()).isTrue();
    }
}
