package io.ridgeline.engine.replica;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.AdminCommand.RecoveryCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.log.LosslessRecovery;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.Promises;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.message.NodeMessage.Phase;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.message.Takeover.PollRequest;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.transport.Lane;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Continues a partition that has lost its quorum. First, a poll shows that too few voters are left
/// for a takeover (F1).
///
/// A recovery without loss is then a [SurvivorTakeover]. A last-resort recovery continues with this
/// replica alone:
///
/// 1. The replica stops, and appends a configuration with itself as the only member, and the
///    [Fork]. This single entry decides the recovery, so a crash cannot leave it half done.
/// 2. Once the entry is durable, the replica starts again in the new history, and takes over (F2).
public final class Recovery {
    /// Keeps the new epochs above those that the lost replicas may have reached.
    private static final long EPOCH_STEP = 100_000;

    private final PartitionReplica replica;
    private final ReplicaLog log;
    private final Promises promises;
    private final ReplicaHost host;
    private final Map<NodeId, UUID> answered = new TreeMap<>();
    private @Nullable RecoveryCommand command;
    private Supplier<@Nullable Refused> recheck = () -> null;
    private long nonce;
    private long decideAt;
    private long pollAt;

    /// The fork once it is appended, until it is durable.
    private @Nullable Fork written;

    /// The epoch of the survivors' takeover while it is under way; otherwise 0.
    private long survivorsEpoch;

    Recovery(PartitionReplica replica) {
        this.replica = replica;
        this.log = replica.log;
        this.promises = log.promises();
        this.host = replica.host;
    }

    /// {@return whether a recovery is under way}
    public boolean isActive() {
        return command != null;
    }

    /// Begins the poll.
    ///
    /// @param check tells why this replica cannot continue the partition after the poll; null if it
    ///   can
    public void start(RecoveryCommand recover, Supplier<@Nullable Refused> check) {
        command = recover;
        recheck = check;
        nonce = host.random().nextLong();
        answered.clear();
        answered.put(host.self(), log.storageId());
        pollAt = host.now();
        decideAt = host.now() + host.timings().detectorNanos();
        onTimer(host.now());
    }

    void onPollAnswer(Incarnation sender, PollAnswer answer) {
        if (command != null && written == null && answer.nonce() == nonce) {
            answered.put(sender.node(), answer.header().storageId());
        }
    }

    void onTimer(long nowNanos) {
        RecoveryCommand recover = command;
        if (recover == null || written != null) {
            return;
        }
        if (survivorsEpoch > 0) {
            awaitTakeover();
        } else if (log.memberships().holdsTakeover(this::hasAnswered) && !replica.isFenced()) {
            answer(
                    new CommandResult.Refused(
                            Kind.WRONG_STATE,
                            "the replicas on %s are enough for a takeover without loss; if they are too few for writes, set ridgeline.quorum.adapt=write"
                                    .formatted(answered.keySet())));
        } else if (nowNanos >= decideAt) {
            decide(recover);
        } else {
            if (nowNanos >= pollAt) {
                poll();
            }
            host.wakeBy(pollAt);
        }
    }

    private long hasAnswered(NodeId node, UUID storageId) {
        return storageId.equals(answered.get(node)) ? 0 : -1;
    }

    private void poll() {
        pollAt = host.now() + host.timings().heartbeatNanos();
        for (NodeId member : log.replicas().nodes()) {
            if (!answered.containsKey(member)) {
                host.send(member, Lane.CONTROL, new PollRequest(promises.header(), nonce));
            }
        }
    }

    private void decide(RecoveryCommand recover) {
        Refused refusal = recheck.get();
        if (refusal != null) {
            answer(refusal);
            return;
        }
        switch (recover) {
            case AdminCommand.RecoverWithoutLoss _ -> takeOverWithSurvivors(recover.dryRun());
            case AdminCommand.Recover alone -> fork(alone);
        }
    }

    private void takeOverWithSurvivors(boolean dryRun) {
        if (!log.replicas().isVoter() || !log.memberships().holdsAllConfirmed(this::hasAnswered)) {
            answer(
                    new Refused(
                            Kind.WRONG_STATE,
                            "the replicas on %s may lack acknowledged writes"
                                    .formatted(answered.keySet())));
        } else if (dryRun) {
            answer(new CommandResult.Done());
        } else {
            replica.stepDown(promises.epoch());
            Candidate.start(replica, new SurvivorTakeover(log, answered.keySet()));
            survivorsEpoch = promises.epoch();
            awaitTakeover();
        }
    }

    private void awaitTakeover() {
        if (log.watermark().epoch() >= survivorsEpoch) {
            answer(new CommandResult.Done());
        } else if (promises.epoch() != survivorsEpoch || replica.role().phase() == Phase.NONE) {
            answer(new CommandResult.Unknown("the takeover has failed"));
        } else {
            host.wakeBy(host.now() + host.timings().heartbeatNanos());
        }
    }

    private void fork(AdminCommand.Recover recover) {
        Fork fork =
                new Fork(
                        promises.history(),
                        nextHistory(recover.timeMillis()),
                        lastSharedSequence(),
                        recover.timeMillis(),
                        recover.reason());
        ByteBuffer payload =
                log.memberships()
                        .latest()
                        .forking(new Member(host.self(), log.storageId()), fork)
                        .encode(host.clock());
        if (host.clientBytesFree() < payload.remaining() + Entry.HEADER_BYTES) {
            answer(Refused.DISK_FULL);
        } else if (recover.dryRun()) {
            answer(new CommandResult.Done());
        } else {
            replica.stop(new Stopped(replica, "being recovered"), Cause.PARTITION_STOPPED);
            written = fork;
            long epoch =
                    Math.max(replica.leadership.heardEpoch(), promises.epoch())
                            + host.random().nextLong(EPOCH_STEP, 2 * EPOCH_STEP);
            promises.promise(epoch, host.settings().self());
            log.append(
                    Entry.of(
                            host.partition(),
                            new LogPosition(log.lastIndex() + 1, epoch),
                            EntryKind.CONFIGURATION,
                            payload));
        }
    }

    /// The other half may have been recovered, too, and its readers have then seen other events
    /// (F7).
    private long lastSharedSequence() {
        LosslessRecovery parted = replica.rivals.contested();
        return parted == null ? log.confirmedSequence() : parted.lastSharedSequence();
    }

    private int nextHistory(long timeMillis) {
        int rank = log.memberships().nodes().headSet(host.self()).size();
        return Fork.nextHistory(replica.highestHistory(), timeMillis, rank);
    }

    /// A sync has succeeded while the replica is stopped.
    void onSynced(boolean whole) {
        Fork fork = written;
        if (fork == null) {
            return;
        }
        log.onSynced(whole);
        if (!log.awaitsSync()) {
            promises.enterHistoryOf(fork);
            replica.rivals.onChosen();
            host.record(new EngineEvent.Recovered(host.partition(), fork));
            answer(new CommandResult.Done());
            replica.become(new Follower(replica));
        }
    }

    /// The replica stops for another reason.
    void onHalted(String reason) {
        answer(
                written != null || survivorsEpoch > 0
                        ? new CommandResult.Unknown(reason)
                        : new CommandResult.Refused(Kind.WRONG_STATE, reason));
    }

    private void answer(CommandResult result) {
        RecoveryCommand recover = command;
        command = null;
        written = null;
        survivorsEpoch = 0;
        if (recover != null) {
            recover.reply().accept(result);
        }
    }
}
