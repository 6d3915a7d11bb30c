package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.EngineEvent.Transfer.Step;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.message.FromCoordinator.TransferConsent;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Hands the partition over to another replica.
///
/// New writes are held until the target has caught up; then it gets the consent to take over at
/// once. If it does not, the epoch continues here and the held writes are ordered.
public final class Transfer {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final List<ExecuteTransaction> held = new ArrayList<>();
    private @Nullable NodeId target;
    private @Nullable Consumer<CommandResult> reply;
    private boolean placed;
    private boolean forced;
    private boolean consented;
    private long endsAt;
    private long consentAgainAt;

    /// Starts inactive.
    public Transfer(ReplicaLog log, ReplicaContext context) {
        this.log = log;
        this.context = context;
    }

    /// {@return whether a transfer is under way}
    public boolean isActive() {
        return target != null;
    }

    /// Holds a write until the transfer ends, or refuses it if too many are held.
    public void hold(ExecuteTransaction request) {
        if (held.size() >= context.limits().waitingMax()) {
            request.refuseOverloaded("waiting appends", context.timings());
        } else {
            held.add(request);
            context.wakeBy(request.deadlineNanos());
        }
    }

    /// Starts a transfer.
    ///
    /// @param isForced whether the target gets the consent before it has caught up
    /// @param isPlaced whether an operator or balancing asked for it
    /// @param answer receives the result, if given
    public void start(
            NodeId to,
            boolean isForced,
            boolean isPlaced,
            @Nullable Consumer<CommandResult> answer) {
        target = to;
        forced = isForced;
        placed = isPlaced;
        reply = answer;
        consented = false;
        endsAt = context.now() + context.timings().transferNanos();
        context.wakeBy(endsAt);
        record(to, Step.STARTED);
    }

    /// Gives the consent if the target has caught up.
    public void onProgress(@Nullable Progress progress) {
        NodeId to = target;
        boolean level =
                progress != null && progress.node.equals(to) && progress.acked >= log.lastIndex();
        if (to == null || consented || (!level && !forced)) {
            return;
        }
        consented = true;
        record(to, Step.CONSENTED);
        consent(to);
    }

    private void consent(NodeId to) {
        consentAgainAt = context.now() + context.timings().resendNanos();
        context.wakeBy(consentAgainAt);
        context.send(to, Lane.CONTROL, new TransferConsent(log.promises().header(), placed));
    }

    /// Repeats the consent, or gives up.
    ///
    /// @return the writes that must be ordered here after all
    public List<ExecuteTransaction> onTimer(long nowNanos) {
        NodeId to = target;
        if (to == null) {
            return List.of();
        }
        if (nowNanos >= endsAt) {
            record(to, Step.RESUMED);
            answer(new CommandResult.Refused(Kind.TIMED_OUT, to + " did not take over in time"));
            target = null;
            return takeHeld();
        }
        context.wakeBy(endsAt);
        if (consented && nowNanos >= consentAgainAt) {
            consent(to);
        } else if (consented) {
            context.wakeBy(consentAgainAt);
        }
        return List.of();
    }

    /// The epoch has ended.
    ///
    /// @param successor the node to which the next epoch was promised, if it was
    public void end(@Nullable NodeId successor) {
        if (target != null) {
            boolean done = target.equals(successor);
            answer(done ? new CommandResult.Done() : new CommandResult.Unknown("deposed"));
            target = null;
        }
    }

    /// Removes the held writes.
    ///
    /// @return all of them, in the order in which they arrived
    public List<ExecuteTransaction> takeHeld() {
        List<ExecuteTransaction> taken = List.copyOf(held);
        held.clear();
        return taken;
    }

    private void answer(CommandResult result) {
        Consumer<CommandResult> to = reply;
        reply = null;
        if (to != null) {
            to.accept(result);
        }
    }

    private void record(NodeId to, Step step) {
        context.record(
                new EngineEvent.Transfer(context.partition(), log.promises().epoch(), to, step));
    }
}
