package io.ridgeline.engine;

import io.ridgeline.engine.context.HybridClock;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.EpochStart;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.message.FrameWriter;
import io.ridgeline.engine.message.Header;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.message.NodeMessage.Heartbeat;
import io.ridgeline.engine.message.PartitionMessage;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.message.Takeover.PollRequest;
import io.ridgeline.engine.message.Takeover.TakeoverPromise;
import io.ridgeline.engine.message.ToCoordinator.ReplicateWriteAck;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.Role;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;

/// Replica B of a partition with the replicas A, B and C. The test plays the other two.
///
/// The log of B contains a configuration (1@5), an epoch start (2@5) and two writes (3@5 and 4@5).
/// It is confirmed up to 3@5, and B has promised epoch 5 to A.
final class ReplicaHarness {
    static final PartitionId P = new PartitionId(1);
    static final Incarnation A = new Incarnation(new NodeId("a"), 100);
    static final Incarnation B = new Incarnation(new NodeId("b"), 200);
    static final Incarnation C = new Incarnation(new NodeId("c"), 300);
    static final UUID CLUSTER = new UUID(8, 8);
    static final UUID DISK_A = new UUID(0, 0xA);
    static final UUID DISK_C = new UUID(0, 0xC);
    static final long EPOCH = 5;

    final MemoryBucket bucket = new MemoryBucket(2);
    final RecordingPorts ports = new RecordingPorts();
    final List<AppendResult> answers = new ArrayList<>();
    final HybridClock clock = new HybridClock(0, () -> 0, () -> 0);
    final Shard shard;
    final UUID diskB;
    long now = 1_000_000_000L;
    private long heartbeats;

    ReplicaHarness() {
        MemoryLog log = bucket.log(P);
        diskB = log.state().storageId();
        log.saveHardState(new HardState(EPOCH, A, 0));
        log.append(configuration(diskB, EPOCH));
        log.append(epochStart(2, EPOCH, A));
        log.append(write(3, EPOCH, 0));
        log.append(write(4, EPOCH, 1));
        log.confirm(at(3, EPOCH));
        bucket.sync();
        TreeMap<PartitionId, List<NodeId>> replicas = new TreeMap<>();
        replicas.put(P, List.of(A.node(), B.node(), C.node()));
        shard =
                new Shard(
                        new ShardSettings(
                                B,
                                0,
                                CLUSTER,
                                replicas,
                                n -> new Quorum(n, n / 2 + 1, n / 2 + 1),
                                AdaptationPolicy.OFF,
                                Limits.DEFAULT,
                                Timings.DEFAULT,
                                Protocol.VERSIONS,
                                false),
                        bucket,
                        ports,
                        new Random(1),
                        clock,
                        0);
        shard.start(now);
        turn();
        ports.takeSent();
    }

    static LogPosition at(long index, long epoch) {
        return new LogPosition(index, epoch);
    }

    static Entry configuration(UUID diskB, long epoch) {
        Configuration three =
                new Configuration(
                        List.of(
                                new Member(A.node(), DISK_A),
                                new Member(B.node(), diskB),
                                new Member(C.node(), DISK_C)),
                        new Quorum(3, 2, 2),
                        Protocol.VERSIONS.max());
        return Entry.of(P, at(1, epoch), EntryKind.CONFIGURATION, three.encode());
    }

    static Entry epochStart(long index, long epoch, Incarnation peer) {
        return Entry.of(
                P,
                at(index, epoch),
                EntryKind.EPOCH_START,
                new EpochStart(peer, EpochStart.Reason.TAKEOVER).encode());
    }

    /// {@return a write of one event to stream `s`, whose version equals its sequence}
    static Entry write(long index, long epoch, long sequence) {
        Transaction transaction = SingleNode.one(epoch * 1_000 + sequence, "s");
        transaction.assign(sequence, new long[] {sequence});
        return Entry.of(P, at(index, epoch), transaction);
    }

    static Header header(Incarnation sender, long epoch) {
        return new Header(P, 0, epoch, sender.node().equals(A.node()) ? DISK_A : DISK_C);
    }

    Header ownHeader(long epoch) {
        return new Header(P, 0, epoch, diskB);
    }

    void receive(Incarnation sender, Message message) {
        FrameWriter frame = new FrameWriter(CLUSTER, 0, sender.startedAt(), 64);
        frame.add(message);
        shard.onMessage(sender.node(), frame.finish(), now);
    }

    void turn() {
        shard.endTurn(now);
        while (bucket.isDirty()) {
            bucket.sync();
            shard.onSynced(now);
            shard.endTurn(now);
        }
    }

    /// Delivers a message, and ends the turn with a sync.
    ///
    /// @return the partition messages that the replica sends in reply
    List<Message> replyTo(Incarnation sender, Message message) {
        ports.takeSent();
        receive(sender, message);
        turn();
        return sentMessages();
    }

    List<Message> sentMessages() {
        return ports.takeSent().stream()
                .map(RecordingPorts.Sent::message)
                .filter(PartitionMessage.class::isInstance)
                .toList();
    }

    Role role() {
        return ports.published(P).role();
    }

    long epoch() {
        return ports.published(P).epoch();
    }

    LogPosition watermark() {
        return ports.published(P).watermark();
    }

    List<Entry> log() {
        return bucket.log(P).all();
    }

    /// Sends heartbeats without claims from A and C, until the replica starts a poll.
    void awaitPoll() {
        for (Incarnation peer : List.of(A, C)) {
            heartbeats++;
            receive(
                    peer,
                    new Heartbeat(
                            heartbeats, B.startedAt(), 0, Protocol.VERSIONS, 0, true, List.of()));
        }
        turn();
        for (int i = 0; i < 40; i++) {
            for (RecordingPorts.Sent sent : ports.takeSent()) {
                if (sent.message() instanceof PollRequest request) {
                    pollNonce = request.nonce();
                    return;
                }
            }
            now += 20_000_000L;
            shard.onTimer(now);
            turn();
        }
        throw new AssertionError("no poll in " + ports.events());
    }

    private long pollNonce;

    /// Makes the replica a candidate for epoch 6 that has only its own promise.
    void becomeCandidate() {
        awaitPoll();
        receive(
                C,
                new PollAnswer(
                        header(C, EPOCH), pollNonce, true, true, true, at(3, EPOCH), at(3, EPOCH)));
        turn();
        if (role() != Role.TAKING_OVER) {
            throw new AssertionError("we are " + role());
        }
        ports.takeSent();
    }

    /// Makes the replica the coordinator of epoch 6, with a confirmed epoch start at 5@6.
    void becomeCoordinator() {
        becomeCandidate();
        receive(C, new TakeoverPromise(header(C, EPOCH + 1), at(3, EPOCH), at(3, EPOCH), 0));
        turn();
        receive(C, new ReplicateWriteAck(header(C, EPOCH + 1), 5, 5));
        turn();
        if (role() != Role.COORDINATING) {
            throw new AssertionError("we are " + role());
        }
        acknowledgeHeartbeat(C);
        ports.takeSent();
    }

    /// Acknowledges the last heartbeat on behalf of a peer.
    private void acknowledgeHeartbeat(Incarnation peer) {
        ports.takeSent();
        now += 100_000_000L;
        shard.onTimer(now);
        turn();
        for (RecordingPorts.Sent sent : ports.takeSent()) {
            if (sent.to().equals(peer.node()) && sent.message() instanceof Heartbeat beat) {
                heartbeats++;
                receive(
                        peer,
                        new Heartbeat(
                                heartbeats,
                                B.startedAt(),
                                beat.sequence(),
                                Protocol.VERSIONS,
                                0,
                                true,
                                List.of()));
            }
        }
        turn();
    }
}
