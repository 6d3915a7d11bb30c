package io.ridgeline.runtime.erasure;

import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.EraseResponse;
import io.ridgeline.api.v1.ErasureReceipt;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.call.CallDeadlines;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The entry point for erasure (decision 54). Thread-safe; no method blocks.
public final class ErasureService {
    /// After this time, a call leaves the remaining events to the next one.
    private static final Duration WORK_TIME_MAX = Duration.ofSeconds(3);

    private static final int AUDITED_EVENTS_MAX = 10;

    private final NodeContext context;
    private final ReadService reads;
    private final LogViews views;
    private final Receipts receipts;
    private final SnapshotSweep snapshots = new SnapshotSweep();
    private final LastNoticeCache lastNotices = new LastNoticeCache();
    private final BlockingCalls calls = new BlockingCalls("erasures", 16);

    /// @param running returns null until the node has opened its partitions
    /// @param storage the name of this node's storage plugin
    public ErasureService(
            NodeContext context,
            ReadService reads,
            Supplier<@Nullable RunningNode> running,
            String storage) {
        this.context = context;
        this.reads = reads;
        views = new LogViews(reads);
        receipts = new Receipts(context, running, storage);
    }

    /// Starts the work in the background.
    public void start() {
        receipts.start();
    }

    /// {@return a request as the audit log may keep it} The value of a tag is erased content.
    public static EraseRequest forAudit(EraseRequest request) {
        EraseRequest.Builder kept = request.toBuilder();
        if (request.hasTag()) {
            // With the id, the record of the request would confirm a guess of the value.
            kept.clearRequestId().getTagBuilder().clearValue();
        } else if (request.getEvents().getKeysCount() > AUDITED_EVENTS_MAX) {
            kept.getEventsBuilder()
                    .clearKeys()
                    .addAllKeys(request.getEvents().getKeysList().subList(0, AUDITED_EVENTS_MAX));
        }
        return kept.build();
    }

    /// Answers `Erase`.
    public CompletableFuture<EraseResponse> erase(EraseRequest request, CallAccess caller) {
        Selector selector = Selector.of(request, caller);
        Selector timers = Selector.ofTimers(request, caller);
        Tally tally = new Tally(CallDeadlines.halfway(WORK_TIME_MAX));
        return calls.run(() -> {
            try {
                return erase(request, selector, timers, tally);
            } catch (RefusedException e) {
                throw tally.mayHaveEffect()
                        ? RefusedException.of(
                                ErrorCode.INDETERMINATE,
                                "the erasure was interrupted after some events, so repeat it: "
                                        + e.refusal().message())
                        : e;
            }
        });
    }

    private EraseResponse erase(
            EraseRequest request, Selector selector, Selector timers, Tally tally) {
        List<LogView> logs = withoutPendingTimers(request, timers, tally);
        RequestCut cut = Require.readable(() -> RequestCut.of(request, logs, context));
        if (!request.getDryRun()) {
            erasePreparedCopies(tally);
        }
        EraseCall call = new EraseCall(request, logs, cut, tally, erasers(tally::onEffect));
        call.run(timers);
        call.run(selector);
        if (!request.getDryRun() && !tally.hasMore()) {
            List<LogView> _ = withoutDerivedEvents(views.take());
        }
        return tally.toResponse();
    }

    /// {@return views of all logs, after cancelling the timers that the request covers}
    private List<LogView> withoutPendingTimers(EraseRequest request, Selector timers, Tally tally) {
        List<LogView> logs = views.take();
        if (request.getDryRun()) {
            return logs;
        }
        // A dry run finds the cut of an earlier call, and records none.
        EraseRequest lookup = request.toBuilder().setDryRun(true).build();
        RequestCut earlier = Require.readable(() -> RequestCut.of(lookup, logs, context));
        return new TimerCanceller(context, reads, tally::onEffect).cancel(timers, logs, earlier)
                ? views.take()
                : logs;
    }

    /// These go before the events, because no search would find them after an interruption. All
    /// partitions take part, since their prepares have a hash of a commit record. New views have
    /// all prepares of the events in the earlier ones (Z4).
    private void erasePreparedCopies(Tally tally) {
        List<LogView> _ =
                LogViews.map(
                        views.take(),
                        log -> {
                            erasers(tally::onEffect).apply(log).erasePreparedCopies();
                            return log;
                        });
    }

    private Function<LogView, PartitionEraser> erasers(Runnable onEffect) {
        return log -> new PartitionEraser(context, reads, lastNotices, log, onEffect);
    }

    /// {@return views of all logs, after appending the notices that an interrupted call has left
    /// out}
    private List<LogView> withAllNotices() {
        List<LogView> logs = views.take();
        return LogViews.map(logs, log -> erasers(() -> {}).apply(log).catchUp()).contains(true)
                ? views.take()
                : logs;
    }

    /// {@return views of all logs, after erasing the errors that groups have stored for erased
    /// events, and the snapshots that clients have built from them}
    private List<LogView> withoutDerivedEvents(List<LogView> logs) {
        boolean hadErrors =
                Require.readable(() ->
                        EraseCall.eraseAll(
                                new DerivedEvents(logs).errorsOfErased(), logs, erasers(() -> {})));
        boolean hadSnapshots = Require.readable(() -> snapshots.run(logs, erasers(() -> {})));
        return hadErrors || hadSnapshots ? views.take() : logs;
    }

    /// Answers `GetErasureReceipt`.
    public CompletableFuture<ErasureReceipt> receipt(CallAccess caller) {
        caller.requireEraserOrOperator();
        return calls.run(() -> receipts.issue(withoutDerivedEvents(withAllNotices())));
    }
}
