package io.ridgeline.client.internal;

import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps a member in its group: joins at any node, and again after each failure that may pass.
public final class GroupConnector {
    /// Each visit to an old node makes the group store two assignments.
    private static final long OLD_NODE_PAUSE_MILLIS = 3_000;

    private final FeedFactory feeds;
    private final boolean storesRanges;
    private final Member member;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final ConsumeRequest.Join.Builder join;
    private volatile @Nullable GroupCall call;
    private volatile long session;
    private volatile long groupId;
    private volatile boolean isNodeTooOld;

    /// The nodes that were tried in vain since one was too old. For the thread of [#run].
    private final Set<Node> passedOver = new HashSet<>();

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
        storesRanges = join.getStoresRanges();
    }

    /// Notes that a call was admitted, or ends it if its node is too old for this member.
    public void onJoined(GroupCall admitted, ConsumeResponse.Joined joined) {
        if (storesRanges && joined.getRanges() == 0) {
            isNodeTooOld = true;
            admitted.halfClose();
            admitted.cancel(
                    Failure.of(
                            ErrorCode.ASSIGNMENT_LOST,
                            Outcome.NOTHING_HAPPENED,
                            "a member that stores the positions of ranges needs a node of release 0.5 or later"));
            return;
        }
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
            Node node = next(nodes, selector);
            if (nodes.isClosed()) {
                throw Feed.cancelled("the client was closed");
            }
            Failure hopeless =
                    node == null
                            ? nodes.hopeless(feeds.options().failFast() && session == 0)
                            : null;
            if (hopeless != null) {
                throw hopeless.toException();
            }
            long before = session;
            Failure failure = node == null ? null : attempt(node);
            failures = session == before ? failures : 1;
            if (node != null && failure != null && isNodeTooOld) {
                // It is healthy, so the other requests of the client need not avoid it.
                passedOver.add(node);
                member.onDisconnected(failure);
            } else if (node != null
                    && failure != null
                    && closed.getCount() > 0
                    && !nodes.isClosed()) {
                // Another node may have an intact replica.
                if (!failure.isTransient()
                        && failure.code() != ErrorCode.DAMAGED
                        && failure.code() != ErrorCode.INTERNAL) {
                    throw failure.toException();
                }
                if (session != before) {
                    passedOver.clear();
                } else if (!passedOver.isEmpty()) {
                    passedOver.add(node);
                }
                UnaryCalls.note(node, failure);
                selector.failed(node, failure);
                member.onDisconnected(failure);
            }
            long pauseMillis = isNodeTooOld ? OLD_NODE_PAUSE_MILLIS : Backoff.millis(failures);
            isNodeTooOld = false;
            boolean unused = closed.await(pauseMillis, TimeUnit.MILLISECONDS);
        }
    }

    /// The selector follows the preference of the whole client, which may stay with an old node.
    private @Nullable Node next(Nodes nodes, NodeSelector selector) {
        long nowNanos = System.nanoTime();
        Node preferred = selector.next(nowNanos);
        if (preferred == null || !passedOver.contains(preferred)) {
            return preferred;
        }
        for (Node other : nodes.all()) {
            if (other.isUsable(nowNanos) && !passedOver.contains(other)) {
                return other;
            }
        }
        passedOver.clear();
        return preferred;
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
