package io.ridgeline.client.internal;

import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps a member in its group: joins at any node, and again after each failure that may pass.
public final class GroupConnector {

    private final FeedFactory feeds;
    private final Member member;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final ConsumeRequest.Join.Builder join;
    private volatile @Nullable GroupCall call;
    private volatile long session;
    private volatile long groupId;

    /// The side that handles events.
    public interface Member extends GroupCall.Receiver {
        /// Waits until no handler is running. The call has ended, so no further one begins.
        void awaitHandlers() throws InterruptedException;

        /// A call has failed, and another one will follow.
        void onDisconnected(Failure reason);
    }

    public GroupConnector(FeedFactory feeds, ConsumeRequest.Join join, Member member) {
        this.feeds = feeds;
        this.join = join.toBuilder();
        this.member = member;
    }

    /// Notes that a call was admitted.
    public void onJoined(ConsumeResponse.Joined joined) {
        groupId = joined.getGroupId();
        session = joined.getSession();
    }

    /// Runs until [#leave].
    ///
    /// @throws FailureException if no further attempt can succeed
    public void run() throws InterruptedException {
        Nodes nodes = feeds.nodes();
        NodeSelector selector = NodeSelector.any(nodes);
        for (int failures = 1; closed.getCount() > 0; failures++) {
            Node node = selector.next(System.nanoTime());
            if (nodes.isClosed()) {
                throw Feed.cancelled("the client was closed");
            }
            Failure hopeless =
                    node == null
                            ? nodes.hopeless(feeds.options().failFast() && session == 0)
                            : null;
            if (hopeless != null) {
                throw new FailureException(hopeless);
            }
            long before = session;
            Failure failure = node == null ? null : attempt(node);
            failures = session == before ? failures : 1;
            if (node != null && failure != null && closed.getCount() > 0 && !nodes.isClosed()) {
                // Another node may have an intact replica.
                if (!failure.isTransient()
                        && failure.code() != ErrorCode.DAMAGED
                        && failure.code() != ErrorCode.INTERNAL) {
                    throw new FailureException(failure);
                }
                UnaryCalls.note(node, failure);
                selector.failed(node, failure);
                member.onDisconnected(failure);
            }
            boolean unused = closed.await(Backoff.millis(failures), TimeUnit.MILLISECONDS);
        }
    }

    private @Nullable Failure attempt(Node node) throws InterruptedException {
        if (session != 0) {
            // A group that was deleted in the meantime stays deleted.
            join.clearCreate().setPreviousSession(session).setGroupId(groupId);
        }
        GroupCall next = new GroupCall(node);
        synchronized (this) {
            if (closed.getCount() == 0) {
                return null;
            }
            next.start(join.build(), member);
            call = next;
        }
        Failure failure = next.keepAlive();
        member.awaitHandlers();
        return UnaryCalls.notHappened(failure, node);
    }

    /// Ends the current call, so that the group sends the unanswered batches again.
    public void rejoin() {
        GroupCall last = call;
        if (last != null) {
            last.cancel(
                    Failure.of(
                            ErrorCode.ASSIGNMENT_LOST,
                            Outcome.NOTHING_HAPPENED,
                            "the member has left its group for a moment"));
        }
    }

    /// Leaves the group, and ends [#run].
    public void leave() throws InterruptedException {
        synchronized (this) {
            closed.countDown();
        }
        GroupCall last = call;
        if (last != null) {
            last.leave();
        }
    }
}
