package io.ridgeline.engine;

import static io.ridgeline.engine.ReplicaHarness.A;
import static io.ridgeline.engine.ReplicaHarness.B;
import static io.ridgeline.engine.ReplicaHarness.C;
import static io.ridgeline.engine.ReplicaHarness.EPOCH;
import static io.ridgeline.engine.ReplicaHarness.P;
import static io.ridgeline.engine.ReplicaHarness.at;
import static io.ridgeline.engine.ReplicaHarness.epochStart;
import static io.ridgeline.engine.ReplicaHarness.header;
import static io.ridgeline.engine.ReplicaHarness.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.message.FromCoordinator.ConfirmTransaction;
import io.ridgeline.engine.message.FromCoordinator.HorizonRequest;
import io.ridgeline.engine.message.FromCoordinator.MemoryLost;
import io.ridgeline.engine.message.FromCoordinator.RemovalConsent;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.FromCoordinator.RoundRequest;
import io.ridgeline.engine.message.FromCoordinator.TransferConsent;
import io.ridgeline.engine.message.Header;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.message.NodeMessage.DigestEntry;
import io.ridgeline.engine.message.NodeMessage.ExecuteForward;
import io.ridgeline.engine.message.NodeMessage.Heartbeat;
import io.ridgeline.engine.message.NodeMessage.Phase;
import io.ridgeline.engine.message.PartitionMessage;
import io.ridgeline.engine.message.Sync.PartitionSyncRequest;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.SyncPurpose;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.message.Takeover.PollHandover;
import io.ridgeline.engine.message.Takeover.PollRequest;
import io.ridgeline.engine.message.Takeover.RecoveryNotice;
import io.ridgeline.engine.message.Takeover.TakeoverPromise;
import io.ridgeline.engine.message.Takeover.TakeoverRefusal;
import io.ridgeline.engine.message.Takeover.TakeoverRequest;
import io.ridgeline.engine.message.ToCoordinator.HorizonGrant;
import io.ridgeline.engine.message.ToCoordinator.RemovalRequest;
import io.ridgeline.engine.message.ToCoordinator.ReplicateRefusal;
import io.ridgeline.engine.message.ToCoordinator.ReplicateWriteAck;
import io.ridgeline.engine.message.ToCoordinator.RoundAnswer;
import io.ridgeline.engine.message.ToCoordinator.Superseded;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.engine.state.Role;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.transport.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Sends every type of message to a replica in every role, with lower, equal and higher epochs and
/// indexes.
class PartitionReplicaTest {
    private final ReplicaHarness replica = new ReplicaHarness();

    /// Brings the replica into a role.
    ///
    /// @return the epoch that it has promised
    private long become(Role role) {
        switch (role) {
            case FOLLOWING -> {
                return EPOCH;
            }
            case TAKING_OVER -> replica.becomeCandidate();
            case COORDINATING -> replica.becomeCoordinator();
            default -> throw new AssertionError(role);
        }
        return EPOCH + 1;
    }

    /// A malformed message must neither depose a healthy coordinator nor stop a replica.
    @Nested
    class AnImpossibleMessage {
        private static final long FAR = 1L << 40;

        private static List<PartitionMessage> messages(Header header) {
            LogPosition last = at(4, EPOCH);
            return List.of(
                    new ReplicateWrite(header, last, last, List.of()),
                    new ReplicateWriteAck(header, 4, 4),
                    new ReplicateRefusal(header, 4, last, 4),
                    new Superseded(header, EPOCH),
                    new ConfirmTransaction(header, last),
                    new PartitionSyncRequest(header, SyncPurpose.FOLLOW, last, 0),
                    new PartitionSyncResponse(
                            header,
                            SyncPurpose.FOLLOW,
                            last,
                            true,
                            0,
                            last,
                            last,
                            List.of(),
                            false),
                    new PollRequest(header, 1),
                    new PollAnswer(header, 1, true, true, true, last, last),
                    new TakeoverRequest(header, false, List.of()),
                    new TakeoverPromise(header, last, last, 0),
                    new TakeoverRefusal(header, EPOCH, false),
                    new PollHandover(header),
                    new RecoveryNotice(header, 1, EPOCH),
                    new TransferConsent(header, true),
                    new RoundRequest(header, 1),
                    new RoundAnswer(header, 1),
                    new HorizonRequest(header, 1, Ordinals.TIME_MIN),
                    new HorizonGrant(header, 1),
                    new MemoryLost(header, 9),
                    new RemovalRequest(header),
                    new RemovalConsent(header, header.storageId()));
        }

        @ParameterizedTest
        @EnumSource(names = {"FOLLOWING", "TAKING_OVER", "COORDINATING"})
        void withAnEpochFarAboveOursChangesNothing(Role role) {
            long epoch = become(role);

            for (PartitionMessage message : messages(header(C, FAR))) {
                replica.replyTo(C, message);
                assertThat(replica.role()).as(message.toString()).isEqualTo(role);
                assertThat(replica.epoch()).as(message.toString()).isEqualTo(epoch);
            }
        }

        @ParameterizedTest
        @EnumSource(names = {"FOLLOWING", "TAKING_OVER", "COORDINATING"})
        void withAHistoryFarAboveOursChangesNothing(Role role) {
            long epoch = become(role);
            Header header = new Header(P, Integer.MAX_VALUE, epoch, header(C, epoch).storageId());

            for (PartitionMessage message : messages(header)) {
                replica.replyTo(C, message);
                assertThat(replica.role()).as(message.toString()).isEqualTo(role);
            }
        }

        @Test
        void withAClaimOfAFarHigherEpochChangesNothing() {
            long epoch = become(Role.COORDINATING);
            DigestEntry claim =
                    new DigestEntry(P, 0, FAR, Phase.COORDINATING, at(9, FAR), at(9, FAR));

            replica.receive(
                    C,
                    new Heartbeat(
                            1_000, B.startedAt(), 0, Protocol.VERSIONS, 0, true, List.of(claim)));
            replica.turn();

            assertThat(replica.role()).isEqualTo(Role.COORDINATING);
            assertThat(replica.epoch()).isEqualTo(epoch);
        }
    }

    @Nested
    class ReplicateWriteToAFollower {
        private List<Message> replicate(long epoch, LogPosition previous, Entry... entries) {
            return replica.replyTo(
                    A,
                    new ReplicateWrite(header(A, epoch), previous, at(3, EPOCH), List.of(entries)));
        }

        @Test
        void thatFollowsTheLogIsAppendedSyncedAndAcknowledged() {
            assertThat(replicate(EPOCH, at(4, EPOCH), write(5, EPOCH, 2)))
                    .containsExactly(new ReplicateWriteAck(replica.ownHeader(EPOCH), 5, 5));
            assertThat(replica.log()).hasSize(5);
        }

        @Test
        void thatIsAlreadyInTheLogTruncatesNothing() {
            replicate(EPOCH, at(4, EPOCH), write(5, EPOCH, 2));

            assertThat(replicate(EPOCH, at(2, EPOCH), write(3, EPOCH, 0)))
                    .containsExactly(new ReplicateWriteAck(replica.ownHeader(EPOCH), 5, 5));
            assertThat(replica.log()).hasSize(5);
        }

        @Test
        void isAcknowledgedOnlyUpToTheLastEntryKnownToMatch() {
            // 4@5 is durable here, but the coordinator of epoch 6 has not shown that it matches
            // (C4).
            assertThat(replicate(EPOCH + 1, at(2, EPOCH), write(3, EPOCH, 0)))
                    .containsExactly(new ReplicateWriteAck(replica.ownHeader(EPOCH + 1), 3, 4));
        }

        @Test
        void thatDiffersReplacesTheEndOfTheLog() {
            assertThat(replicate(EPOCH + 1, at(3, EPOCH), epochStart(4, EPOCH + 1, A)))
                    .containsExactly(new ReplicateWriteAck(replica.ownHeader(EPOCH + 1), 4, 4));
            assertThat(replica.log())
                    .extracting(Entry::position)
                    .endsWith(at(3, EPOCH), at(4, EPOCH + 1));
        }

        @Test
        void thatArrivesAheadOfAGapIsBufferedAndTheGapRequested() {
            List<Message> replies = replicate(EPOCH, at(6, EPOCH), write(7, EPOCH, 4));

            assertThat(replies)
                    .containsExactly(
                            new PartitionSyncRequest(
                                    replica.ownHeader(EPOCH), SyncPurpose.FOLLOW, at(4, EPOCH), 0));
            assertThat(replicate(EPOCH, at(4, EPOCH), write(5, EPOCH, 2), write(6, EPOCH, 3)))
                    .containsExactly(new ReplicateWriteAck(replica.ownHeader(EPOCH), 7, 7));
        }

        @Test
        void thatIsBufferedIsDroppedWhenTheEpochRises() {
            replicate(EPOCH, at(6, EPOCH), write(7, EPOCH, 4));

            assertThat(
                            replicate(
                                    EPOCH + 1,
                                    at(4, EPOCH),
                                    epochStart(5, EPOCH + 1, A),
                                    write(6, EPOCH + 1, 2)))
                    .containsExactly(new ReplicateWriteAck(replica.ownHeader(EPOCH + 1), 6, 6));
            assertThat(replica.log()).hasSize(6);
        }

        @Test
        void thatDoesNotMatchIsRefusedWithTheFirstIndexThatMayDiffer() {
            assertThat(replicate(EPOCH + 1, at(4, EPOCH + 1), write(5, EPOCH + 1, 2)))
                    .containsExactly(
                            new ReplicateRefusal(replica.ownHeader(EPOCH + 1), 4, at(4, EPOCH), 4));
            assertThat(replica.log()).hasSize(4);
        }

        @Test
        void thatWouldTruncateConfirmedEntriesStopsThePartition() {
            assertThat(replicate(EPOCH + 1, at(2, EPOCH), epochStart(3, EPOCH + 1, A))).isEmpty();
            assertThat(replica.role()).isEqualTo(Role.STOPPED);
        }

        @Test
        void withAWrongSequenceStopsThePartition() {
            assertThat(replicate(EPOCH, at(4, EPOCH), write(5, EPOCH, 7))).isEmpty();
            assertThat(replica.role()).isEqualTo(Role.STOPPED);
            assertThat(replica.log()).hasSize(4);
        }

        @Test
        void ofASecondCoordinatorInTheEpochIsRefused() {
            replicate(EPOCH, at(4, EPOCH));

            assertThat(
                            replica.replyTo(
                                    C,
                                    new ReplicateWrite(
                                            header(C, EPOCH),
                                            at(4, EPOCH),
                                            at(3, EPOCH),
                                            List.of())))
                    .isEmpty();
        }

        @Test
        void ofAnyElectedCoordinatorIsAcceptedWhateverWasPromised() {
            replica.replyTo(C, new TakeoverRequest(header(C, EPOCH + 1), false, List.of()));

            assertThat(replicate(EPOCH + 1, at(4, EPOCH)))
                    .containsExactly(new ReplicateWriteAck(replica.ownHeader(EPOCH + 1), 4, 4));
        }
    }

    @Nested
    class ReplicateWriteInAnyRole {
        @ParameterizedTest
        @EnumSource(names = {"FOLLOWING", "TAKING_OVER", "COORDINATING"})
        void ofAnOlderEpochIsAnsweredWithTheCurrentOne(Role role) {
            long promised = become(role);

            assertThat(replica.replyTo(A, empty(A, promised - 1)))
                    .containsExactly(new Superseded(replica.ownHeader(promised), promised - 1));
            assertThat(replica.role()).isEqualTo(role);
        }

        @ParameterizedTest
        @EnumSource(names = {"FOLLOWING", "TAKING_OVER", "COORDINATING"})
        void ofANewerEpochMakesTheReplicaAFollower(Role role) {
            long promised = become(role);
            long last = replica.log().size();

            List<Message> replies =
                    replica.replyTo(
                            A,
                            new ReplicateWrite(
                                    header(A, promised + 1),
                                    at(3, EPOCH),
                                    at(3, EPOCH),
                                    List.of()));

            assertThat(replies)
                    .containsExactly(
                            new ReplicateWriteAck(replica.ownHeader(promised + 1), 3, last));
            assertThat(replica.role()).isEqualTo(Role.FOLLOWING);
            assertThat(replica.bucket.log(P).state().hardState().promisedEpoch())
                    .isEqualTo(promised + 1);
        }

        @Test
        void ofAnotherCoordinatorInOurEpochStopsThePartition() {
            become(Role.COORDINATING);

            assertThat(replica.replyTo(A, empty(A, EPOCH + 1))).isEmpty();
            assertThat(replica.role()).isEqualTo(Role.STOPPED);
        }

        @Test
        void ofTheCandidatesEpochEndsItsCandidacy() {
            become(Role.TAKING_OVER);

            replica.replyTo(A, empty(A, EPOCH + 1));
            assertThat(replica.role()).isEqualTo(Role.FOLLOWING);
        }

        @Test
        void ofAnImpossiblyHighEpochIsIgnored() {
            assertThat(replica.replyTo(A, empty(A, EPOCH + (1L << 33)))).isEmpty();
            assertThat(replica.epoch()).isEqualTo(EPOCH);
        }

        private static ReplicateWrite empty(Incarnation sender, long epoch) {
            return new ReplicateWrite(header(sender, epoch), at(3, EPOCH), at(3, EPOCH), List.of());
        }
    }

    @Nested
    class ATakeoverRequest {
        @ParameterizedTest
        @EnumSource(names = {"FOLLOWING", "TAKING_OVER", "COORDINATING"})
        void ofANewerEpochIsPromisedWithTheWholeLog(Role role) {
            long promised = become(role);
            LogPosition last = replica.log().getLast().position();
            LogPosition watermark = replica.watermark();

            assertThat(
                            replica.replyTo(
                                    C,
                                    new TakeoverRequest(header(C, promised + 2), false, List.of())))
                    .contains(
                            new TakeoverPromise(
                                    replica.ownHeader(promised + 2), last, watermark, 0));
            assertThat(replica.role()).isEqualTo(Role.FOLLOWING);
            assertThat(replica.bucket.log(P).state().hardState().promisedTo()).isEqualTo(C);
        }

        @ParameterizedTest
        @EnumSource(names = {"FOLLOWING", "TAKING_OVER", "COORDINATING"})
        void ofAnotherCandidateForTheSameOrAnOlderEpochIsRefused(Role role) {
            long promised = become(role);

            for (long epoch = promised - 1; epoch <= promised; epoch++) {
                assertThat(
                                replica.replyTo(
                                        C, new TakeoverRequest(header(C, epoch), false, List.of())))
                        .containsExactly(
                                new TakeoverRefusal(replica.ownHeader(promised), epoch, false));
            }
            assertThat(replica.role()).isEqualTo(role);
        }

        @Test
        void repeatedByTheSameCandidateIsPromisedAgain() {
            TakeoverRequest request = new TakeoverRequest(header(C, EPOCH + 1), false, List.of());
            List<Message> first = replica.replyTo(C, request);

            assertThat(replica.replyTo(C, request)).isEqualTo(first).hasSize(1);
            assertThat(
                            replica.replyTo(
                                    A, new TakeoverRequest(header(A, EPOCH + 1), false, List.of())))
                    .containsExactly(
                            new TakeoverRefusal(replica.ownHeader(EPOCH + 1), EPOCH + 1, false));
        }

        @Test
        void isAnsweredOnceThePromiseAndTheWholeLogAreDurable() {
            replica.receive(
                    A,
                    new ReplicateWrite(
                            header(A, EPOCH),
                            at(4, EPOCH),
                            at(3, EPOCH),
                            List.of(write(5, EPOCH, 2))));
            replica.receive(C, new TakeoverRequest(header(C, EPOCH + 1), false, List.of()));
            replica.shard.endTurn(replica.now);
            assertThat(replica.sentMessages()).isEmpty();

            replica.turn();
            // 5@5 must not be acknowledged after the promise (C3).
            assertThat(replica.sentMessages())
                    .containsExactly(
                            new TakeoverPromise(
                                    replica.ownHeader(EPOCH + 1), at(5, EPOCH), at(3, EPOCH), 0));
        }
    }

    @Nested
    class ARefusal {
        private void refuse(Incarnation sender, long epoch, boolean blank) {
            replica.replyTo(sender, new TakeoverRefusal(header(sender, EPOCH + 1), epoch, blank));
        }

        @Test
        void byAllOthersEndsTheCandidacyAtOnce() {
            replica.becomeCandidate();

            refuse(C, EPOCH + 1, false);
            assertThat(replica.role()).isEqualTo(Role.TAKING_OVER);
            refuse(C, EPOCH + 1, false);
            assertThat(replica.role()).isEqualTo(Role.TAKING_OVER);

            refuse(A, EPOCH + 1, false);
            assertThat(replica.role()).isEqualTo(Role.FOLLOWING);
        }

        @Test
        void byAReplicaThatMayStillPromiseDoesNotEndTheCandidacy() {
            replica.becomeCandidate();
            refuse(C, EPOCH + 1, false);

            refuse(A, EPOCH + 1, true);
            assertThat(replica.role()).isEqualTo(Role.TAKING_OVER);

            refuse(A, EPOCH, false);
            assertThat(replica.role()).isEqualTo(Role.TAKING_OVER);
        }
    }

    @Nested
    class ASilentPeer {
        private boolean isDownAfter(long nanos) {
            replica.replyTo(A, new RoundRequest(header(A, EPOCH), 9));
            long end = replica.now + nanos;
            while (replica.now < end) {
                // A single long step would look like a pause of this process.
                replica.now += 50_000_000L;
                replica.shard.onTimer(replica.now);
                replica.turn();
            }
            return replica.ports.events().contains(new EngineEvent.PeerChanged(A.node(), false));
        }

        private final long beat = Timings.DEFAULT.heartbeatNanos();

        @Test
        void isConsideredDownAfterTheDetectorTimeout() {
            assertThat(isDownAfter(Timings.DEFAULT.detectorNanos() - beat)).isFalse();
            assertThat(isDownAfter(Timings.DEFAULT.detectorNanos() + beat)).isTrue();
        }

        @Test
        void isConsideredDownSoonerWithoutAConnection() {
            replica.shard.onDisconnected(A.node(), replica.now);

            assertThat(isDownAfter(Timings.DEFAULT.lostNanos() - beat)).isFalse();
            assertThat(isDownAfter(Timings.DEFAULT.lostNanos() + beat)).isTrue();
        }
    }

    @Nested
    class AWatermark {
        @ParameterizedTest(name = "{0}@{1} in epoch {2}: watermark {3}")
        @CsvSource({
            "2, 5, 5, 3", // behind
            "4, 5, 5, 4", // the very entry
            "4, 6, 6, 3", // another entry stands there (C5)
            "6, 5, 5, 3", // still under way
            "4, 5, 4, 3", // of a deposed coordinator
            "4, 5, 7, 4", // a fact, whoever says it
        })
        void isAdoptedOnlyIfTheOwnEntryHasItsEpoch(
                long index, long entryEpoch, long epoch, long expected) {
            replica.replyTo(A, new ConfirmTransaction(header(A, epoch), at(index, entryEpoch)));

            assertThat(replica.watermark().index()).isEqualTo(expected);
        }

        @Test
        void thatArrivesBeforeItsEntryIsAdoptedWithTheEntry() {
            replica.replyTo(A, new ConfirmTransaction(header(A, EPOCH), at(5, EPOCH)));
            replica.replyTo(
                    A,
                    new ReplicateWrite(
                            header(A, EPOCH),
                            at(4, EPOCH),
                            at(3, EPOCH),
                            List.of(write(5, EPOCH, 2))));

            assertThat(replica.watermark()).isEqualTo(at(5, EPOCH));
            assertThat(replica.ports.published(P).lastSequence()).isEqualTo(2);
        }

        /// Otherwise, a replica that is catching up would have to keep all entries in memory.
        @Test
        void aboveTheLogConfirmsTheEntriesThatArrive() {
            replica.replyTo(
                    A,
                    new ReplicateWrite(
                            header(A, EPOCH),
                            at(4, EPOCH),
                            at(900, EPOCH),
                            List.of(write(5, EPOCH, 2))));

            assertThat(replica.watermark()).isEqualTo(at(5, EPOCH));
        }

        @Test
        void aboveTheLogConfirmsOnlyEntriesKnownToMatch() {
            // 4@5 may not be in the log of the coordinator of epoch 6 (C5).
            replica.replyTo(
                    A,
                    new ReplicateWrite(
                            header(A, EPOCH + 1),
                            at(2, EPOCH),
                            at(900, EPOCH + 1),
                            List.of(write(3, EPOCH, 0))));

            assertThat(replica.watermark()).isEqualTo(at(3, EPOCH));
        }
    }

    @Nested
    class ARound {
        @ParameterizedTest
        @CsvSource({"4, false", "5, true", "6, true"})
        void isAnsweredInItsEpoch(long epoch, boolean answered) {
            List<Message> replies = replica.replyTo(A, new RoundRequest(header(A, epoch), 9));

            if (answered) {
                assertThat(replies).containsExactly(new RoundAnswer(replica.ownHeader(epoch), 9));
            } else {
                assertThat(replies)
                        .containsExactly(new Superseded(replica.ownHeader(EPOCH), epoch));
            }
        }
    }

    @Nested
    class APoll {
        @ParameterizedTest
        @EnumSource(names = {"FOLLOWING", "TAKING_OVER", "COORDINATING"})
        void isAnsweredAndChangesNothing(Role role) {
            long promised = become(role);
            LogPosition last = replica.log().getLast().position();
            LogPosition watermark = replica.watermark();

            assertThat(replica.replyTo(C, new PollRequest(header(C, EPOCH), 4)))
                    .containsExactly(
                            new PollAnswer(
                                    replica.ownHeader(promised),
                                    4,
                                    false,
                                    true,
                                    true,
                                    last,
                                    watermark));
            assertThat(replica.role()).isEqualTo(role);
            assertThat(replica.bucket.log(P).state().hardState().promisedEpoch())
                    .isEqualTo(promised);
        }

        @Test
        void ofAHigherEpochDeposesACoordinator() {
            become(Role.COORDINATING);

            replica.replyTo(C, new PollRequest(header(C, EPOCH + 2), 4));
            assertThat(replica.role()).isEqualTo(Role.FOLLOWING);
        }
    }

    @Nested
    class APage {
        @ParameterizedTest(name = "{0} asks {1} in epoch {2}: up to {3}")
        @CsvSource({
            // a follower serves confirmed entries
            "FOLLOWING, REPAIR, 5, 3",
            "FOLLOWING, LEARN, 0, 3",
            "FOLLOWING, FOLLOW, 5, 3",
            "FOLLOWING, ADOPT, 5, 3",
            // a coordinator serves its whole log to its followers
            "COORDINATING, FOLLOW, 6, 5",
            "COORDINATING, LEARN, 0, 5",
            "TAKING_OVER, REPAIR, 6, 3",
            "TAKING_OVER, ADOPT, 6, 3",
        })
        void endsAtTheLastEntryThatItsReceiverMaySee(
                Role role, SyncPurpose purpose, long epoch, long last) {
            become(role);

            List<Message> replies =
                    replica.replyTo(
                            C,
                            new PartitionSyncRequest(header(C, epoch), purpose, at(2, EPOCH), 0));

            assertThat(replies)
                    .singleElement()
                    .isInstanceOfSatisfying(
                            PartitionSyncResponse.class,
                            page -> {
                                assertThat(page.matches()).isTrue();
                                assertThat(page.entries().getLast().index()).isEqualTo(last);
                            });
        }

        @Test
        void containsTheWholeLogForTheCandidateWithOurPromise() {
            replica.replyTo(C, new TakeoverRequest(header(C, EPOCH + 1), false, List.of()));

            assertThat(
                            replica.replyTo(
                                    C,
                                    new PartitionSyncRequest(
                                            header(C, EPOCH + 1),
                                            SyncPurpose.ADOPT,
                                            at(2, EPOCH),
                                            0)))
                    .singleElement()
                    .isInstanceOfSatisfying(
                            PartitionSyncResponse.class,
                            page ->
                                    assertThat(page.entries().getLast().position())
                                            .isEqualTo(at(4, EPOCH)));
        }

        @Test
        void afterADifferentEntryReportsTheConflict() {
            replica.becomeCoordinator();

            assertThat(
                            replica.replyTo(
                                    C,
                                    new PartitionSyncRequest(
                                            header(C, EPOCH + 1), SyncPurpose.FOLLOW, at(5, 4), 0)))
                    .singleElement()
                    .isInstanceOfSatisfying(
                            PartitionSyncResponse.class,
                            page -> {
                                assertThat(page.matches()).isFalse();
                                assertThat(page.conflictIndex()).isEqualTo(5);
                                assertThat(page.entries()).isEmpty();
                            });
        }
    }

    /// The replica has asked C for the entries after 4@5, which C lacks.
    @Nested
    class AMismatch {
        private final Header header = header(C, EPOCH + 1);
        private final LogPosition end = at(6, EPOCH + 1);

        private void ask() {
            assertThat(replica.replyTo(C, new ReplicateWrite(header, end, at(3, EPOCH), List.of())))
                    .anyMatch(PartitionSyncRequest.class::isInstance);
        }

        private void answer() {
            replica.replyTo(
                    C,
                    new PartitionSyncResponse(
                            header,
                            SyncPurpose.FOLLOW,
                            at(4, EPOCH),
                            false,
                            4,
                            end,
                            LogPosition.NONE,
                            List.of(),
                            false));
        }

        @Test
        void stopsAReplicaThatHasConfirmedTheEntry() {
            replica.replyTo(A, new ConfirmTransaction(header(A, EPOCH), at(4, EPOCH)));
            ask();

            answer();

            assertThat(replica.role()).isEqualTo(Role.STOPPED);
        }

        @Test
        void isHarmlessIfTheEntryWasReplacedMeanwhile() {
            ask();
            Entry start = ReplicaHarness.epochStart(4, EPOCH + 1, C);
            replica.replyTo(
                    C, new ReplicateWrite(header, at(3, EPOCH), start.position(), List.of(start)));
            assertThat(replica.watermark()).isEqualTo(start.position());

            answer();

            assertThat(replica.role()).isEqualTo(Role.FOLLOWING);
        }
    }

    @Nested
    class AnAcknowledgement {
        private void ack(Header header, long index) {
            replica.replyTo(C, new ReplicateWriteAck(header, index, index));
        }

        @Test
        void countsInItsEpochAndForAKnownStorageId() {
            replica.becomeCoordinator();
            replica.shard.onExecute(request(), replica.now);
            replica.turn();
            assertThat(replica.answers).isEmpty();

            ack(header(C, EPOCH), 6);
            ack(header(C, EPOCH + 1), 5);
            assertThat(replica.answers).isEmpty();

            ack(header(C, EPOCH + 1), 6);
            assertThat(replica.answers).singleElement().isInstanceOf(AppendResult.Appended.class);
        }

        @Test
        void ofAnUnknownStorageIdDoesNotCountAndLeadsToReadmission() {
            replica.becomeCoordinator();
            replica.shard.onExecute(request(), replica.now);
            replica.turn();

            ack(new Header(P, 0, EPOCH + 1, new UUID(9, 9)), 6);
            assertThat(replica.answers).isEmpty();
            assertThat(replica.log().getLast().kind()).isEqualTo(EntryKind.CONFIGURATION);
            ack(new Header(P, 0, EPOCH + 1, new UUID(9, 9)), 7);
            assertThat(replica.answers).isEmpty();
        }

        @Test
        void ofAHigherEpochDeposesTheCoordinator() {
            replica.becomeCoordinator();
            ack(header(C, EPOCH + 2), 5);

            assertThat(replica.role()).isEqualTo(Role.FOLLOWING);
        }

        @Test
        void ofAnotherHistoryIsRefused() {
            replica.becomeCoordinator();
            replica.shard.onExecute(request(), replica.now);
            replica.turn();
            ack(new Header(P, 1, EPOCH + 1, ReplicaHarness.DISK_C), 6);

            assertThat(replica.role()).isEqualTo(Role.STOPPED);
            assertThat(replica.answers)
                    .containsExactly(
                            new AppendResult.Indeterminate(
                                    P, AppendResult.Indeterminate.Cause.PARTITION_STOPPED));
        }

        @Test
        void ofAnOlderIncarnationIsIgnored() {
            replica.becomeCoordinator();
            replica.shard.onExecute(request(), replica.now);
            replica.turn();
            Incarnation older = new Incarnation(C.node(), C.startedAt() - 1);

            replica.receive(older, new ReplicateWriteAck(header(C, EPOCH + 1), 6, 6));
            replica.turn();
            assertThat(replica.answers).isEmpty();
        }

        private ExecuteTransaction request() {
            return new ExecuteTransaction(
                    P,
                    SingleNode.one(77, "s"),
                    List.of(),
                    replica.now + 5_000_000_000L,
                    0,
                    List.of(),
                    replica.answers::add);
        }
    }

    private Stream<RecordingPorts.Sent> sentFor(
            Transaction transaction, List<AppendCondition> conditions) {
        replica.shard.onExecute(
                new ExecuteTransaction(
                        P,
                        transaction,
                        conditions,
                        replica.now + 5_000_000_000L,
                        0,
                        List.of(),
                        replica.answers::add),
                replica.now);
        replica.turn();
        return replica.ports.takeSent().stream();
    }

    @Nested
    class AConditionOnTrims {
        private final AppendCondition exact =
                new StreamCondition(new StreamKey("key", "s"), new Expectation.ExactVersion(3));
        private final AppendCondition whole =
                new StreamCondition(new StreamKey("key", "s"), new Expectation.NotTrimmed(0));

        private List<AppendCondition> forwarded() {
            DigestEntry claim =
                    new DigestEntry(P, 0, EPOCH, Phase.COORDINATING, at(3, EPOCH), at(3, EPOCH));
            replica.receive(
                    A,
                    new Heartbeat(
                            1_000, B.startedAt(), 0, Protocol.VERSIONS, 0, true, List.of(claim)));
            replica.turn();
            return sentFor(SingleNode.one(77, "s"), List.of(exact, whole))
                    .map(RecordingPorts.Sent::message)
                    .filter(ExecuteForward.class::isInstance)
                    .flatMap(each -> ((ExecuteForward) each).conditions().stream())
                    .toList();
        }

        @Test
        void isForwarded() {
            assertThat(forwarded()).containsExactly(exact, whole);
        }
    }

    /// All partitions of a node share the lane for writes.
    @Nested
    class ALargeTransaction {
        private List<Lane> lanesOf(Transaction transaction) {
            replica.ports.takeSent();
            return sentFor(transaction, List.of())
                    .filter(sent -> sent.to().equals(C.node()))
                    .filter(sent -> sent.message() instanceof ReplicateWrite)
                    .map(RecordingPorts.Sent::lane)
                    .toList();
        }

        @Test
        void usesTheBulkLaneUntilItIsAcknowledged() {
            replica.becomeCoordinator();
            Transaction large =
                    SingleNode.transaction(
                            SingleNode.event(
                                    90, "s", "x".repeat(Limits.DEFAULT.replicateBytesMax())));

            assertThat(lanesOf(SingleNode.one(91, "s"))).containsExactly(Lane.REPLICATION);
            assertThat(lanesOf(large)).containsExactly(Lane.BULK);
            assertThat(lanesOf(SingleNode.one(92, "s"))).as("in order").containsExactly(Lane.BULK);
            replica.replyTo(C, new ReplicateWriteAck(header(C, EPOCH + 1), 8, 8));
            assertThat(lanesOf(SingleNode.one(93, "s"))).containsExactly(Lane.REPLICATION);
        }
    }

    @Nested
    class ADeposedCoordinatorsWrite {
        private void orderAndDepose() {
            replica.becomeCoordinator();
            replica.shard.onExecute(
                    new ExecuteTransaction(
                            P,
                            SingleNode.one(77, "s"),
                            List.of(),
                            replica.now + 5_000_000_000L,
                            0,
                            List.of(),
                            replica.answers::add),
                    replica.now);
            replica.turn();
            replica.replyTo(C, new TakeoverRequest(header(C, EPOCH + 2), false, List.of()));
            assertThat(replica.answers).isEmpty();
        }

        private void next(LogPosition previous, Entry entry) {
            replica.replyTo(
                    C,
                    new ReplicateWrite(
                            header(C, EPOCH + 2), previous, entry.position(), List.of(entry)));
        }

        @Test
        void isAppendedIfTheNextCoordinatorConfirmsIt() {
            orderAndDepose();
            next(at(6, EPOCH + 1), epochStart(7, EPOCH + 2, C));

            assertThat(replica.answers).singleElement().isInstanceOf(AppendResult.Appended.class);
        }

        @Test
        void isDiscardedOnlyOnceAnotherEntryIsConfirmedThere() {
            orderAndDepose();
            replica.replyTo(
                    C,
                    new ReplicateWrite(
                            header(C, EPOCH + 2),
                            at(5, EPOCH + 1),
                            at(5, EPOCH + 1),
                            List.of(epochStart(6, EPOCH + 2, C))));
            assertThat(replica.answers).isEmpty();

            replica.replyTo(C, new ConfirmTransaction(header(C, EPOCH + 2), at(6, EPOCH + 2)));
            assertThat(replica.answers).containsExactly(new AppendResult.Discarded(P));
        }

        @Test
        void isIndeterminateAtItsDeadline() {
            orderAndDepose();
            replica.now += 6_000_000_000L;
            replica.shard.onTimer(replica.now);

            assertThat(replica.answers)
                    .containsExactly(
                            new AppendResult.Indeterminate(
                                    P, AppendResult.Indeterminate.Cause.TIMEOUT));
        }
    }

    @Test
    void messagesWithOurOwnSenderIdAreIgnored() {
        replica.receive(B, new RoundRequest(header(A, EPOCH), 1));
        replica.turn();

        assertThat(replica.sentMessages()).isEmpty();
    }

    @Test
    void everyMessageTypeIsCovered() {
        List<Class<?>> covered = new ArrayList<>();
        AnImpossibleMessage.messages(header(C, EPOCH))
                .forEach(each -> covered.add(each.getClass()));

        assertThat(PartitionMessage.class.getPermittedSubclasses())
                .flatExtracting(each -> List.of(each.getPermittedSubclasses()))
                .containsExactlyInAnyOrderElementsOf(covered);
    }
}
