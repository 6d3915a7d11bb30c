package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.state.SkippedEvent;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Appends configurations, one at a time, and answers the commands that wait for them (C10).
///
/// Operators' changes of quorums and skipped events are decided here; [MemberChanges],
/// [Suspensions], [QuorumAdaptation] and [LogVersionUpgrade] decide the others.
public final class ConfigurationChanges {
    static final String BUSY = "another change is not confirmed yet; try again";

    private final ReplicaLog log;
    private final ReplicaContext context;
    private final Sequencer sequencer;
    private final List<Pending> pending = new ArrayList<>();
    private boolean isEpochConfirmed;

    private record Pending(
            long index, @Nullable Consumer<CommandResult> reply, EngineEvent event) {}

    /// Starts before the epoch is confirmed.
    public ConfigurationChanges(ReplicaLog log, ReplicaContext context, Sequencer sequencer) {
        this.log = log;
        this.context = context;
        this.sequencer = sequencer;
    }

    /// The first entry of the epoch is confirmed; configurations may change from now on.
    public void onEpochConfirmed() {
        isEpochConfirmed = true;
    }

    /// {@return whether a change that can wait for the confirmation of the epoch may be appended}
    boolean isAllowed() {
        return isEpochConfirmed && isLastConfirmed();
    }

    /// {@return whether the last configuration is known to be confirmed, so that another may
    /// follow}
    boolean isLastConfirmed() {
        return !log.memberships().isEmpty()
                && !log.memberships().isChanging(log.watermark().index());
    }

    /// Whether the disk has space for a change that can wait. A full disk keeps its last space free
    /// for takeovers (H18).
    private boolean hasSpace(ByteBuffer payload) {
        return context.clientBytesFree() >= payload.remaining() + Entry.HEADER_BYTES;
    }

    /// Appends a configuration, unless the disk is full.
    void propose(Configuration next, @Nullable Consumer<CommandResult> reply, EngineEvent event) {
        if (hasSpace(next.encode())) {
            append(next, reply, event);
        } else if (reply != null) {
            reply.accept(
                    new CommandResult.Refused(Kind.DISK_FULL, "the disk is full; free some space"));
        }
    }

    /// Appends the last configuration once more, now that it is confirmed.
    ///
    /// The second entry proves it for ever to every replica that has it. A saved watermark could be
    /// lost if all nodes lose power, and then no replica would know that a readmitted one votes.
    ///
    /// @return whether it was appended, so that only this configuration is in force
    public boolean repeatConfirmed() {
        if (log.memberships().isRepeated() || !isAllowed()) {
            return false;
        }
        ByteBuffer payload = log.memberships().latest().encode();
        if (!hasSpace(payload)) {
            return false;
        }
        sequencer.append(EntryKind.CONFIGURATION, payload);
        return true;
    }

    /// Changes the quorums for an operator.
    public void onQuorum(AdminCommand.ChangeQuorum command) {
        if (!isAllowed()) {
            command.reply().accept(new CommandResult.Refused(Kind.BUSY, BUSY));
            return;
        }
        Configuration latest = log.memberships().latest();
        Quorum quorum;
        try {
            quorum = new Quorum(latest.members().size(), command.write(), command.takeover());
        } catch (IllegalArgumentException e) {
            command.reply()
                    .accept(
                            new CommandResult.Refused(
                                    Kind.INVALID, String.valueOf(e.getMessage())));
            return;
        }
        if (quorum.equals(latest.quorum())) {
            command.reply().accept(new CommandResult.Done());
            return;
        }
        int inService = latest.counted((_, id) -> id.equals(Member.NO_STORAGE) ? -1 : 0).size();
        if (AdaptationPolicy.margin(quorum, inService) < 0) {
            // It could never be confirmed, and would block the return of the others.
            command.reply()
                    .accept(
                            new CommandResult.Refused(
                                    Kind.WRONG_STATE,
                                    "only %d replicas are in service; return the others first"
                                            .formatted(inService)));
            return;
        }
        if (command.dryRun()) {
            command.reply().accept(new CommandResult.Done());
            return;
        }
        append(
                latest.withQuorum(quorum),
                command.reply(),
                new EngineEvent.QuorumSet(context.partition(), quorum.write(), quorum.takeover()));
    }

    /// Hides an event for an operator.
    public void onSkip(AdminCommand.SkipEvent command) {
        Configuration latest = log.memberships().latest();
        String refusal = refusal(command, latest);
        if (!refusal.isEmpty()) {
            command.reply().accept(new CommandResult.Refused(Kind.BUSY, refusal));
            return;
        } else if (latest.skipped().get(command.sequence()) != null) {
            command.reply().accept(new CommandResult.Done());
            return;
        }
        SkippedEvent event = find(command);
        if (event == null) {
            command.reply()
                    .accept(
                            new CommandResult.Refused(
                                    Kind.CATCHING_UP,
                                    "the event cannot be read on this node, which is being repaired"));
            return;
        }
        append(
                latest.skipping(event),
                command.reply(),
                new EngineEvent.Skipped(context.partition(), command.sequence()));
    }

    /// {@return why an event cannot be skipped; empty if it can}
    private String refusal(AdminCommand.SkipEvent command, Configuration latest) {
        if (!isAllowed()) {
            return BUSY;
        } else if (latest.logVersion() < Protocol.SKIPPED_EVENTS) {
            return "the log uses version %d, and skipped events need version %d: finish the upgrade"
                    .formatted(latest.logVersion(), Protocol.SKIPPED_EVENTS);
        } else if (command.sequence() < 0 || command.sequence() > log.confirmedSequence()) {
            return "sequence %d is not among the confirmed 0 to %d"
                    .formatted(command.sequence(), log.confirmedSequence());
        } else if (latest.skipped().all().size() >= SkippedEvents.MAX) {
            return "%d events of the partition are skipped, which is the maximum"
                    .formatted(SkippedEvents.MAX);
        }
        return hasSpace(latest.encode()) ? "" : "the disk is full";
    }

    /// {@return the event that is to be skipped; null if it cannot be read now}
    private @Nullable SkippedEvent find(AdminCommand.SkipEvent command) {
        long sequence = command.sequence();
        try {
            for (Entry entry :
                    log.reader()
                            .transactions(
                                    sequence, Direction.FORWARD, log.watermark().index(), 1)) {
                Transaction transaction = entry.transaction();
                Events events = transaction.events();
                while (events.next()) {
                    if (events.sequence() == sequence) {
                        return new SkippedEvent(
                                sequence,
                                new StreamKey(transaction.partitionKey(), events.stream()),
                                events.version(),
                                events.id(),
                                command.reason());
                    }
                }
            }
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            log.repair().search();
        }
        return null;
    }

    /// Lets the log use a newer version from the next entry on.
    void raiseLogVersion(int version, @Nullable Consumer<CommandResult> reply) {
        Configuration next = log.memberships().latest().withLogVersion(version);
        if (isAllowed()) {
            propose(next, reply, new EngineEvent.LogVersionRaised(context.partition(), version));
        } else if (reply != null) {
            reply.accept(new CommandResult.Refused(Kind.BUSY, BUSY));
        }
    }

    private void append(
            Configuration next, @Nullable Consumer<CommandResult> reply, EngineEvent event) {
        long index = sequencer.append(EntryKind.CONFIGURATION, next.encode());
        pending.add(new Pending(index, reply, event));
    }

    /// Answers the commands whose entries are confirmed.
    public void onConfirmed(long watermark) {
        for (Iterator<Pending> each = pending.iterator(); each.hasNext(); ) {
            Pending change = each.next();
            if (change.index() <= watermark) {
                each.remove();
                context.record(change.event());
                answer(change, new CommandResult.Done());
            }
        }
    }

    /// The epoch has ended; the outcome of unconfirmed changes is unknown.
    public void end(String reason) {
        List<Pending> left = new ArrayList<>(pending);
        pending.clear();
        for (Pending change : left) {
            answer(change, new CommandResult.Unknown(reason));
        }
    }

    private static void answer(Pending change, CommandResult result) {
        if (change.reply() != null) {
            change.reply().accept(result);
        }
    }
}
