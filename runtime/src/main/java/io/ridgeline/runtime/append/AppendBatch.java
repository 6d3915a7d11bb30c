package io.ridgeline.runtime.append;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.runtime.shard.ShardInput;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.runtime.shard.TurnTimes;
import io.ridgeline.runtime.trace.PhaseTimes;
import io.ridgeline.runtime.trace.TracedWrite;
import io.ridgeline.runtime.trace.WritePhase;
import io.ridgeline.runtime.trace.WriteSpan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The appends of one request message that go to the same shard, submitted together.
final class AppendBatch implements ShardInput {
    private final ShardLoop loop;
    private final AdmissionControl admission;
    private final Runnable onAnswered;
    private final List<ExecuteTransaction> requests = new ArrayList<>();
    private final long arrivedNanos;
    private int bytes;
    private int appends;
    private long dequeuedNanos;
    private @Nullable TurnTimes orderedIn;

    /// Runs the requests, if they must keep their order.
    private @Nullable OrderedAppends inOrder;

    /// The appends with a trace context.
    private final Map<PendingAppend, TracedWrite> traced = new LinkedHashMap<>();

    private final Map<PendingAppend, WriteSpan> spans = new LinkedHashMap<>();

    /// The number of answers that are not delivered yet. Used on the shard's thread only.
    private int answered;

    private long answeredBytes;
    private long answeredNanos;
    private boolean answeredByOtherNode;

    /// @param onAnswered called after the shard has answered some of the appends
    /// @param arrivedNanos the time at which the message arrived
    AppendBatch(
            ShardLoop loop,
            AdmissionControl admission,
            Runnable onAnswered,
            long arrivedNanos,
            @Nullable OrderedAppends inOrder) {
        this.inOrder = inOrder;
        this.loop = loop;
        this.admission = admission;
        this.onAnswered = onAnswered;
        this.arrivedNanos = arrivedNanos;
    }

    void add(ExecuteTransaction request, PendingAppend receiver, int requestBytes) {
        if (inOrder != null) {
            inOrder.add(this, request, receiver);
        }
        requests.add(request);
        bytes += requestBytes;
        appends++;
    }

    void trace(PendingAppend append, TracedWrite write) {
        traced.put(append, write);
    }

    /// Submits the batch.
    ///
    /// @param eventLoop the calling thread, if it may do the work of an idle shard
    void submit(@Nullable Executor eventLoop) {
        admission.count(appends, bytes);
        if (eventLoop == null) {
            loop.submit(this);
        } else {
            loop.submitOrRunLater(this, eventLoop);
        }
    }

    @Override
    public void apply(Shard shard, long nowNanos) {
        dequeuedNanos = System.nanoTime();
        orderedIn = loop.turnTimes();
        if (!traced.isEmpty()) {
            traced.forEach(this::startSpan);
        }
        if (inOrder != null) {
            inOrder.apply(this, shard, nowNanos);
            inOrder = null;
        } else {
            for (int i = 0; i < requests.size(); i++) {
                shard.onExecute(requests.get(i), nowNanos);
            }
        }
        // Pending answers refer to this batch, which must not keep the transactions in memory.
        requests.clear();
    }

    private void startSpan(PendingAppend append, TracedWrite write) {
        WriteSpan span = loop.traces().onClientWrite(write, arrivedNanos);
        if (span != null) {
            spans.put(append, span);
        }
    }

    @Override
    public void prefetch(Shard shard) {
        requests.forEach(shard::prefetch);
    }

    /// The wait for lookups counts as time in the queue.
    @Override
    public void onResumed() {
        if (answered == 0) {
            dequeuedNanos = System.nanoTime();
            orderedIn = loop.turnTimes();
        }
    }

    @Override
    public int bytes() {
        return bytes;
    }

    @Override
    public int appends() {
        return appends;
    }

    /// Notes that one of the appends was answered, on the shard's thread.
    void onAnswer(int appendBytes, boolean forwarded) {
        if (answered == 0) {
            answeredNanos = System.nanoTime();
            answeredByOtherNode = forwarded;
            loop.deliver(this::deliver);
        }
        answered++;
        answeredBytes += appendBytes;
    }

    private void deliver() {
        int count = answered;
        long released = answeredBytes;
        answered = 0;
        answeredBytes = 0;
        admission.release(count, released);
        PhaseTimes times = new PhaseTimes(arrivedNanos).add(WritePhase.QUEUE, dequeuedNanos);
        if (answeredByOtherNode) {
            times.add(WritePhase.FORWARD, System.nanoTime());
        } else {
            Objects.requireNonNull(orderedIn).addTo(times, answeredNanos);
        }
        onAnswered.run();
        loop.onAnswered(count, times.add(WritePhase.REPLY, System.nanoTime()));
        if (!spans.isEmpty()) {
            spans.entrySet()
                    .removeIf(each -> endSpan(each.getValue(), each.getKey().result(), times));
        }
    }

    /// {@return whether the append has a result, so that its span has ended}
    private static boolean endSpan(
            WriteSpan span, @Nullable AppendResult result, PhaseTimes times) {
        if (result == null) {
            return false;
        }
        if (!(result instanceof AppendResult.Appended)) {
            span.fail(result.getClass().getSimpleName());
        }
        span.end(times);
        return true;
    }
}
