package io.ridgeline.runtime.erasure;

import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Function;

/// One call of `Erase`: erases or counts the selected events, and those that are derived from them.
/// Its methods block, and throw [RefusedException].
final class EraseCall {
    private final EraseRequest request;
    private final List<LogView> logs;
    private final RequestCut cut;
    private final Tally tally;
    private final Function<LogView, PartitionEraser> erasers;

    /// A stream can be in several pages and partitions, but its snapshots must count once.
    private final Set<StreamKey> countedSnapshots = new HashSet<>();

    /// The same for the snapshots beyond the cut.
    private final Set<StreamKey> countedLaterSnapshots = new HashSet<>();

    /// @param logs those of all partitions
    EraseCall(
            EraseRequest request,
            List<LogView> logs,
            RequestCut cut,
            Tally tally,
            Function<LogView, PartitionEraser> erasers) {
        this.request = request;
        this.logs = logs;
        this.cut = cut;
        this.tally = tally;
        this.erasers = erasers;
    }

    /// Works until the time is over.
    void run(Selector selector) {
        List<LogView> _ =
                LogViews.map(
                        selector.among(logs),
                        log -> {
                            if (!tally.stopIfLate()) {
                                PartitionEraser eraser = erasers.apply(log);
                                new Matches(log, cut::covers)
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

    /// These go first, because a repeated call cannot find an erased event by its tag. One thread
    /// at a time does this, or they would compete for the same logs.
    private synchronized void eraseDerived(Matches.Page page) {
        if (!request.getDryRun() && !page.streams().isEmpty()) {
            boolean _ = eraseAll(DerivedEvents.errorsOf(page.streams()), logs, erasers);
        }
        if (request.getKeepSnapshots()) {
            return;
        }
        eraseSnapshots(page.touched(), cut::covers, countedSnapshots);
        // Events that an earlier call has left intact may be in the snapshots since then.
        eraseSnapshots(
                page.streams(),
                (partition, transaction) -> !cut.covers(partition, transaction),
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
