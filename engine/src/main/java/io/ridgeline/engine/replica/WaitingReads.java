package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexRequest.Level.Session;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.spi.NodeId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads that wait until this replica has caught up with something: the last event that the caller
/// has seen, or the last entry that the coordinator had confirmed.
final class WaitingReads {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final List<WaitingRead> waiting = new ArrayList<>();

    /// Nothing is answered before the watermark reaches one of these.
    private long leastSequence = Long.MAX_VALUE;

    private long leastIndex = Long.MAX_VALUE;

    /// @param sequence the sequence that must be confirmed here; −1 for none
    /// @param index the index that must be confirmed here; 0 for none
    private record WaitingRead(ReadIndexRequest request, long sequence, long index) {}

    WaitingReads(ReplicaLog log, ReplicaContext context) {
        this.log = log;
        this.context = context;
    }

    /// Answers a read once the events that the caller has seen are confirmed here.
    void addSession(ReadIndexRequest request, Session session) {
        if (session.sequence()
                > Fork.lastSharedSequence(
                        log.memberships().forks(), session.history(), log.promises().history())) {
            request.answer(
                    new ReadIndexResult.OtherHistory(
                            context.partition(), log.promises().history()));
        } else {
            add(new WaitingRead(request, session.sequence(), 0));
        }
    }

    /// Answers a read once an entry is confirmed here.
    ///
    /// Not once an event is: a configuration, which may hide an event, has no sequence.
    void addIndex(ReadIndexRequest request, long index) {
        add(new WaitingRead(request, -1, index));
    }

    private void add(WaitingRead read) {
        if (isReady(read)) {
            read.request().answer(log.readIndex());
        } else if (waiting.size() >= context.limits().waitingMax()) {
            read.request().refuseOverloaded("waiting reads", context.timings());
        } else {
            waiting.add(read);
            expect(read);
            context.announceReader();
            context.wakeBy(read.request().deadlineNanos());
        }
    }

    private boolean isReady(WaitingRead read) {
        return read.sequence() <= log.confirmedSequence()
                && read.index() <= log.watermark().index();
    }

    private void expect(WaitingRead read) {
        if (read.index() > 0) {
            leastIndex = Math.min(leastIndex, read.index());
        } else {
            leastSequence = Math.min(leastSequence, read.sequence());
        }
    }

    void onConfirmed() {
        if (leastSequence > log.confirmedSequence() && leastIndex > log.watermark().index()) {
            return;
        }
        leastSequence = Long.MAX_VALUE;
        leastIndex = Long.MAX_VALUE;
        for (Iterator<WaitingRead> each = waiting.iterator(); each.hasNext(); ) {
            WaitingRead read = each.next();
            if (isReady(read)) {
                each.remove();
                read.request().answer(log.readIndex());
            } else {
                expect(read);
            }
        }
    }

    /// Answers the reads whose deadline has passed.
    ///
    /// @param coordinator the coordinator, if it is known, which may have more events
    void onTimer(long nowNanos, @Nullable NodeId coordinator) {
        for (Iterator<WaitingRead> each = waiting.iterator(); each.hasNext(); ) {
            ReadIndexRequest request = each.next().request();
            if (request.deadlineNanos() <= nowNanos) {
                each.remove();
                request.answer(
                        new ReadIndexResult.TimedOut(
                                context.partition(), log.confirmedSequence(), coordinator));
            } else {
                context.wakeBy(request.deadlineNanos());
            }
        }
    }

    void onHalted() {
        for (WaitingRead read : waiting) {
            read.request().answer(new ReadIndexResult.Stopped(context.partition()));
        }
        waiting.clear();
        leastSequence = Long.MAX_VALUE;
        leastIndex = Long.MAX_VALUE;
    }
}
