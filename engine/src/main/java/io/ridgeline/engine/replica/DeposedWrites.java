package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.coordinator.WriteQueue;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Writes that this replica ordered as a coordinator but that were not confirmed when it was
/// deposed.
///
/// Once the watermark passes the index of such a write, its outcome is known: if the log has the
/// same entry, it is confirmed; if it has another one, the write is discarded. Until then it is
/// indeterminate, never refused (H1).
final class DeposedWrites {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final List<Write> writes = new ArrayList<>();

    private record Write(ExecuteTransaction request, long index, long epoch) {}

    DeposedWrites(ReplicaLog log, ReplicaContext context) {
        this.log = log;
        this.context = context;
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }

    /// Takes over the unconfirmed writes of an epoch that has ended.
    void addAll(WriteQueue queue, long epoch) {
        while (queue.size() > 0) {
            long index = queue.firstIndex();
            ExecuteTransaction request = queue.take();
            if (request != null) {
                writes.add(new Write(request, index, epoch));
                context.wakeBy(request.deadlineNanos());
            }
        }
        onConfirmed();
    }

    /// Answers the writes whose outcome the watermark shows.
    void onConfirmed() {
        if (!writes.isEmpty()) {
            answerUpTo(log.watermark().index());
        }
    }

    private void answerUpTo(long lastIndex) {
        for (Iterator<Write> each = writes.iterator(); each.hasNext(); ) {
            Write write = each.next();
            if (write.index() > lastIndex) {
                continue;
            }
            each.remove();
            boolean confirmed =
                    write.index() <= log.watermark().index()
                            && log.epochAt(write.index()) == write.epoch();
            context.record(
                    new EngineEvent.OutcomeLearned(context.partition(), write.index(), confirmed));
            write.request()
                    .answer(
                            confirmed
                                    ? AppendResult.Appended.of(
                                            context.partition(),
                                            log.promises().history(),
                                            write.request().transaction(),
                                            false)
                                    : new AppendResult.Discarded(context.partition()));
        }
    }

    void onTimer(long nowNanos) {
        for (Iterator<Write> each = writes.iterator(); each.hasNext(); ) {
            ExecuteTransaction request = each.next().request();
            if (request.deadlineNanos() <= nowNanos) {
                each.remove();
                request.answer(new AppendResult.Indeterminate(context.partition(), Cause.TIMEOUT));
            } else {
                context.wakeBy(request.deadlineNanos());
            }
        }
    }

    void onHalted(Cause cause) {
        List<Write> left = new ArrayList<>(writes);
        writes.clear();
        for (Write write : left) {
            write.request().answer(new AppendResult.Indeterminate(context.partition(), cause));
        }
    }
}
