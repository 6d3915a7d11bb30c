package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.spi.NodeId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replies of a coordinator that are ready but must wait.
///
/// A reply waits until the entries that it depends on are confirmed. If it describes the present,
/// it also waits for a round in this epoch that began after the request arrived (H2, H10, C13).
public final class DeferredReplies {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final List<Reply> replies = new ArrayList<>();

    private sealed interface Reply {
        /// The watermark must reach this index.
        long dependsOn();

        /// This round must be answered; 0 for none.
        long round();

        long deadlineNanos();
    }

    private record WriteReply(
            ExecuteTransaction request, AppendResult result, long dependsOn, long round)
            implements Reply {
        @Override
        public long deadlineNanos() {
            return request.deadlineNanos();
        }
    }

    private record ReadReply(ReadIndexRequest request, long dependsOn, long round)
            implements Reply {
        @Override
        public long deadlineNanos() {
            return request.deadlineNanos();
        }
    }

    /// Starts without replies.
    public DeferredReplies(ReplicaLog log, ReplicaContext context) {
        this.log = log;
        this.context = context;
    }

    /// {@return whether no reply waits}
    public boolean isEmpty() {
        return replies.isEmpty();
    }

    /// {@return whether no further reply can wait}
    public boolean isFull() {
        return replies.size() >= context.limits().waitingMax();
    }

    /// Defers the result of a write.
    ///
    /// @param dependsOn the index that must be confirmed
    /// @param round the round that must be answered; 0 for none
    void add(ExecuteTransaction request, AppendResult result, long dependsOn, long round) {
        add(new WriteReply(request, result, dependsOn, round));
    }

    /// Defers the answer to a read.
    ///
    /// @param dependsOn the index that must be confirmed
    /// @param round the round that must be answered
    public void add(ReadIndexRequest request, long dependsOn, long round) {
        add(new ReadReply(request, dependsOn, round));
    }

    private void add(Reply reply) {
        replies.add(reply);
        context.wakeBy(reply.deadlineNanos());
    }

    /// Sends the replies that no longer need to wait.
    public void release(long watermark, long answeredRound) {
        for (Iterator<Reply> each = replies.iterator(); each.hasNext(); ) {
            Reply reply = each.next();
            if (reply.dependsOn() <= watermark && reply.round() <= answeredRound) {
                each.remove();
                switch (reply) {
                    case WriteReply write -> write.request().answer(write.result());
                    case ReadReply read -> read.request().answer(log.readIndex());
                }
            }
        }
    }

    /// Answers requests whose deadline has passed.
    public void onTimer(long nowNanos) {
        for (Iterator<Reply> each = replies.iterator(); each.hasNext(); ) {
            Reply reply = each.next();
            if (reply.deadlineNanos() > nowNanos) {
                context.wakeBy(reply.deadlineNanos());
                continue;
            }
            each.remove();
            switch (reply) {
                case WriteReply write -> answerUnknown(write, Cause.TIMEOUT);
                case ReadReply read ->
                        read.request()
                                .answer(
                                        new ReadIndexResult.TimedOut(
                                                context.partition(),
                                                log.confirmedSequence(),
                                                context.self()));
            }
        }
    }

    /// The epoch has ended, so none of the replies may be sent any more.
    ///
    /// @param coordinator the next coordinator, if it is known
    /// @param epoch the highest epoch that is known
    public void end(Cause cause, @Nullable NodeId coordinator, long epoch) {
        List<Reply> left = new ArrayList<>(replies);
        replies.clear();
        for (Reply reply : left) {
            switch (reply) {
                case WriteReply write when write.result() instanceof AppendResult.Appended ->
                        // The first attempt may still be confirmed.
                        answerUnknown(write, cause);
                case WriteReply(ExecuteTransaction request, _, _, _) ->
                        request.answer(
                                new AppendResult.NotCoordinator(
                                        context.partition(), coordinator, epoch, request.tried()));
                case ReadReply read ->
                        read.request()
                                .answer(
                                        new ReadIndexResult.NotCoordinator(
                                                context.partition(), coordinator, epoch));
            }
        }
    }

    private void answerUnknown(WriteReply write, Cause cause) {
        write.request().answer(new AppendResult.Indeterminate(context.partition(), cause));
    }
}
