package io.ridgeline.runtime.erasure;

import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One call of `Erase`: erases or counts the selected events, and clears each [CopyPlace]. Its
/// methods block, and throw [RefusedException].
final class EraseCall {
    private final EraseRequest request;
    private final Selector events;
    private final Selector timers;
    private final NodeContext context;
    private final ReadService reads;
    private final LogViews views;
    private final Tally tally;
    private final Function<LogView, PartitionEraser> erasers;

    /// A stream can be in several pages and partitions, but its snapshots must count once.
    private final Set<StreamKey> countedSnapshots = new HashSet<>();

    /// The same for the snapshots beyond the cut.
    private final Set<StreamKey> countedLaterSnapshots = new HashSet<>();

    private final PartlyErasedStreams partlyErased = new PartlyErasedStreams();

    /// Those of all partitions.
    private List<LogView> logs = List.of();

    private @Nullable RequestCut cut;

    /// Selects the copies that have other ids than their originals.
    interface Renamed {
        Selector select(DerivedEvents derived, Selector events, Selector timers);
    }

    /// Checks a request, without blocking.
    EraseCall(
            EraseRequest request,
            CallAccess caller,
            NodeContext context,
            ReadService reads,
            Tally tally,
            Function<LogView, PartitionEraser> erasers) {
        this.request = request;
        events = Selector.of(request, caller);
        timers = Selector.ofTimers(request, caller);
        this.context = context;
        this.reads = reads;
        views = new LogViews(reads);
        this.tally = tally;
        this.erasers = erasers;
    }

    /// Works until the time is over.
    void run() {
        logs = views.take();
        new MatchCheck(logs).require(request, timers);
        for (CopyPlace place : CopyPlace.values()) {
            place.clearBeforeEvents(this);
        }
        eraseEvents(logs, cut());
        tally.setPartlyErased(partlyErased.names(logs, tally::stopIfLate));
    }

    /// Erases the selected events up to a cut, with the copies that are found through them.
    void eraseEvents(List<LogView> all, RequestCut upTo) {
        logs = all;
        cut = upTo;
        erase(events);
    }

    /// The first use records the cut, so that includes the events of timers that have fired until
    /// they were cancelled.
    private RequestCut cut() {
        if (cut == null) {
            cut = Require.readable(() -> RequestCut.of(request, logs, context));
        }
        return cut;
    }

    void cancelTimers() {
        if (!request.getDryRun()) {
            // A dry run finds the cut of an earlier call, and records none.
            EraseRequest lookup = request.toBuilder().setDryRun(true).build();
            RequestCut earlier = Require.readable(() -> RequestCut.of(lookup, logs, context));
            if (new TimerCanceller(context, reads, tally::onEffect).cancel(timers, logs, earlier)) {
                logs = views.take();
            }
        }
    }

    /// All partitions take part, since their prepares have a hash of a commit record. New views
    /// have all prepares of the events in the earlier ones (Z4).
    void erasePreparedParts() {
        // A request whose id cannot be recorded must erase nothing.
        RequestCut _ = cut();
        if (!request.getDryRun()) {
            List<LogView> _ =
                    LogViews.map(
                            views.take(),
                            log -> {
                                erasers.apply(log).erasePreparedCopies();
                                return log;
                            });
        }
    }

    void eraseTimers() {
        erase(timers);
    }

    /// A stream, a key or a tag selects such copies by itself.
    void eraseUnderOtherIds(Renamed copies) {
        if (request.hasEventId() || request.hasEvents()) {
            erase(Require.readable(() -> copies.select(new DerivedEvents(logs), events, timers)));
        }
    }

    private void erase(Selector selector) {
        RequestCut covered = cut();
        List<LogView> _ =
                LogViews.map(
                        selector.among(logs),
                        log -> {
                            if (!tally.stopIfLate()) {
                                PartitionEraser eraser = erasers.apply(log);
                                new Matches(log, covered::covers)
                                        .onEvent(this::noteSelected)
                                        .forEach(
                                                selector,
                                                page -> {
                                                    eraseDerived(page);
                                                    erase(eraser, page);
                                                    tally.add(page.events().size(), page.streams());
                                                },
                                                tally::stopIfLate);
                            }
                            return log;
                        });
    }

    /// A stream or a key is erased whole, unless a request id limits the call to earlier events.
    private void noteSelected(StreamKey stream, long version) {
        if (request.getDryRun()
                && !((request.hasStream() || request.hasKey())
                        && request.getRequestId().isEmpty())) {
            partlyErased.add(stream, version);
        }
    }

    /// One thread at a time does this, or they would compete for the same logs.
    private synchronized void eraseDerived(Matches.Page page) {
        for (CopyPlace place : CopyPlace.values()) {
            place.clearWithPage(this, page);
        }
    }

    void eraseErrorsOf(Matches.Page page) {
        if (!request.getDryRun() && !page.streams().isEmpty()) {
            boolean _ = eraseAll(DerivedEvents.errorsOf(page.streams()), logs, erasers);
        }
    }

    void eraseSnapshotsOf(Matches.Page page) {
        if (request.getKeepSnapshots()) {
            return;
        }
        eraseSnapshots(page.touched(), cut()::covers, countedSnapshots);
        // Events that an earlier call has left intact may be in the snapshots since then.
        eraseSnapshots(
                page.streams(),
                (partition, transaction) -> !cut().covers(partition, transaction),
                countedLaterSnapshots);
    }

    private void eraseSnapshots(
            Set<StreamKey> streams,
            BiPredicate<PartitionId, Transaction> isCovered,
            Set<StreamKey> counted) {
        Selector snapshots = new DerivedEvents(logs).snapshotsOf(streams, counted);
        for (LogView log : snapshots.among(logs)) {
            PartitionEraser eraser = erasers.apply(log);
            new Matches(log, isCovered)
                    .forEach(
                            snapshots,
                            found -> {
                                erase(eraser, found);
                                tally.add(found.events().size(), found.streams());
                                counted.addAll(found.streams());
                            },
                            () -> false);
        }
    }

    private void erase(PartitionEraser eraser, Matches.Page page) {
        if (!request.getDryRun()) {
            eraser.erase(page.events());
        }
    }

    /// Erases a selection, however long that takes.
    ///
    /// @return whether it has found any event
    static boolean eraseAll(
            Selector selector, List<LogView> logs, Function<LogView, PartitionEraser> erasers) {
        AtomicLong events = new AtomicLong();
        for (LogView log : selector.among(logs)) {
            PartitionEraser eraser = erasers.apply(log);
            new Matches(log, RequestCut.NONE::covers)
                    .forEach(
                            selector,
                            page -> {
                                eraser.erase(page.events());
                                events.addAndGet(page.events().size());
                            },
                            () -> false);
        }
        return events.get() > 0;
    }
}
