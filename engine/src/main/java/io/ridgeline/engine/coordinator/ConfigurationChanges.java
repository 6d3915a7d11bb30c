package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.spi.storage.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Appends configurations, one at a time, and answers the commands that wait for them (C10).
///
/// [MemberChanges], [QuorumAdaptation], [LogVersionUpgrade] and the handlers of operators' commands
/// decide on their content.
public final class ConfigurationChanges {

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
    public boolean isAllowed() {
        return isIdle() && !log.replicas().isOutdated();
    }

    /// {@return whether the epoch and the last configuration are confirmed}
    boolean isIdle() {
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
    public boolean hasSpace(ByteBuffer payload) {
        return context.clientBytesFree() >= payload.remaining() + Entry.HEADER_BYTES;
    }

    /// Appends a configuration, unless the disk is full.
    public void propose(Configuration next, EngineEvent event) {
        if (hasSpace(next.encode())) {
            append(next, null, event);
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
        Configuration latest = log.memberships().latest();
        if (!hasSpace(latest.encode())) {
            return false;
        }
        sequencer.append(latest);
        return true;
    }

    /// Appends a configuration.
    ///
    /// @param reply gets the result once the entry is confirmed
    public void append(
            Configuration next, @Nullable Consumer<CommandResult> reply, EngineEvent event) {
        long index = sequencer.append(next);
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
