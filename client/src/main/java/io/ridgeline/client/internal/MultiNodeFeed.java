package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A feed of all partitions when no node can serve them all. Makes one call to each of several
/// nodes, for a share of the partitions, and merges the messages as they arrive. When a node is
/// lost, other nodes take over its partitions from the reader's position. When it comes back, an
/// endless feed rebalances the shares.
///
/// Each partition is in the share of one call, or waits for a node or for its parents, or has been
/// read to its end. Each call keeps only a few messages here, so memory is limited by the number of
/// nodes.
final class MultiNodeFeed implements Feed {
    /// The interval at which the feed looks for nodes for the waiting partitions.
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// The interval at which it refreshes the map of the cluster while it finds no node.
    private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Nodes nodes;
    private final ClientOptions options;
    private final ClusterMapRefresher refresher;
    private final Cursor cursor;
    private final Request request;
    private final boolean endless;

    /// The calls that have received a message or their end, once for each.
    private final LinkedBlockingQueue<FeedCall> ready = new LinkedBlockingQueue<>();

    private final Map<FeedCall, Share> shares = new ConcurrentHashMap<>();

    /// The partitions that wait for a node.
    private final SortedSet<Integer> waiting;

    /// For each partition without progress, when its trouble began.
    private final SortedMap<Integer, Long> troubledNanos = new TreeMap<>();

    /// The nodes that refused a request for now.
    private final Map<Refuser, Resting> resting = new HashMap<>();

    /// The partitions that a node has refused. Each gets a call of its own until it answers,
    /// because a node refuses a call as a whole.
    private final SortedSet<Integer> refused = new TreeSet<>();

    private final ReadOrder order;
    private final Rebalancer rebalancing;
    private @Nullable Share last;
    private @Nullable Failure lastFailure;
    private boolean everAnswered;
    private long retryNanos = System.nanoTime();
    private long askedNanos = System.nanoTime() - ASK_NANOS;
    private volatile boolean closed;

    /// The partitions of one call.
    private static final class Share {
        final SortedSet<Integer> partitions;
        boolean answered;
        boolean caughtUp;

        Share(SortedSet<Integer> partitions) {
            this.partitions = partitions;
        }

        boolean mayGrow(Cursor cursor, Set<Integer> refused) {
            return partitions.stream()
                    .allMatch(each -> cursor.knows(each) && !refused.contains(each));
        }
    }

    /// @param partition the refused partition; null if the node refuses all
    private record Refuser(Node node, @Nullable Integer partition) {}

    /// @param failures the number of refusals in a row
    /// @param untilNanos when to ask the node again
    private record Resting(int failures, long untilNanos) {}

    MultiNodeFeed(
            FeedFactory feeds, ClusterMap map, Cursor cursor, Request request, boolean endless) {
        this.nodes = feeds.nodes();
        this.options = feeds.options();
        this.refresher = feeds.refresher();
        this.cursor = cursor;
        this.request = request;
        this.endless = endless;
        this.order = new ReadOrder(cursor, map);
        this.waiting = order.takeDue(map);
        this.rebalancing = new Rebalancer(feeds, options.rebalancing().toNanos());
    }

    @Override
    public byte @Nullable [] next() {
        try {
            long sinceNanos = System.nanoTime();
            while (!closed) {
                if (nodes.isClosed()) {
                    close();
                    throw Feed.cancelled("the client was closed");
                }
                followEnds();
                dealOut();
                rebalance();
                if (shares.isEmpty() && waiting.isEmpty()) {
                    return null;
                }
                FeedCall call = ready.poll(patienceNanos(), TimeUnit.NANOSECONDS);
                if (call == null) {
                    failIfSilent(sinceNanos);
                    continue;
                }
                Share share = shares.get(call);
                if (share == null) {
                    // Another call has taken over its partitions.
                    continue;
                }
                Object taken = call.take(0);
                if (taken instanceof byte[] message) {
                    onMessage(call.node, share);
                    return message;
                } else if (taken instanceof FeedCall.Ended ended) {
                    shares.remove(call);
                    onEnd(call.node, share, ended);
                }
            }
            return null;
        } catch (InterruptedException e) {
            close();
            Thread.currentThread().interrupt();
            throw Feed.cancelled("interrupted while reading");
        }
    }

    /// Replaces the partitions that have ended by the children that may begin.
    private void followEnds() {
        ClusterMap map = nodes.map();
        if (!order.hasChanged(map)) {
            return;
        }
        shares.values().forEach(share -> share.partitions.removeIf(cursor.ends()::contains));
        SortedSet<Integer> due = order.takeDue(map);
        due.forEach(refresher::notePartition);
        waiting.addAll(due);
        retryNanos = System.nanoTime();
    }

    private void onMessage(Node node, Share share) {
        last = share;
        if (!share.answered) {
            share.answered = true;
            everAnswered = true;
            resting.remove(new Refuser(node, null));
            share.partitions.forEach(each -> resting.remove(new Refuser(node, each)));
            refused.removeAll(share.partitions);
            troubledNanos.keySet().removeAll(share.partitions);
        }
    }

    private void onEnd(Node node, Share share, FeedCall.Ended ended) {
        if (closed) {
            return;
        }
        if (ended.status().isOk() && (!endless || share.partitions.isEmpty())) {
            troubledNanos.keySet().removeAll(share.partitions);
            return;
        }
        Failure failure =
                UnaryCalls.notHappened(Failure.of(ended.status(), ended.trailers(), false), node);
        long now = System.nanoTime();
        if (failure.code() == ErrorCode.UNAVAILABLE) {
            node.failed(now, !share.answered, failure.message());
        } else if (failure.isTransient() || nodes.isBehind(failure)) {
            rest(node, share, failure, now);
        } else if (!request.isMended(failure)) {
            close();
            throw failure.toException();
        }
        if (failure.code() == ErrorCode.NOT_REPLICA) {
            ask(now);
        }
        lastFailure = failure;
        waiting.addAll(share.partitions);
        share.partitions.forEach(each -> troubledNanos.putIfAbsent(each, now));
        retryNanos = now;
        failIfOverdue(share.partitions, now);
    }

    private void rest(Node node, Share share, Failure failure, long now) {
        Integer partition = failure.partition();
        boolean named = partition != null && share.partitions.contains(partition);
        if (named) {
            refused.add(partition);
        }
        Refuser refuser = new Refuser(node, named ? partition : null);
        Resting before = resting.get(refuser);
        int failures = before == null ? 1 : before.failures() + 1;
        long millis = Math.max(failure.retryAfterMillis(), Backoff.millis(failures));
        resting.put(refuser, new Resting(failures, now + TimeUnit.MILLISECONDS.toNanos(millis)));
    }

    private void ask(long now) {
        if (now - askedNanos >= ASK_NANOS) {
            askedNanos = now;
            refresher.refresh();
        }
    }

    /// Assigns the waiting partitions to nodes.
    private void dealOut() {
        long now = System.nanoTime();
        if (waiting.isEmpty() || now - retryNanos < 0) {
            return;
        }
        ClusterMap map = nodes.map();
        Map<Node, Integer> load = new HashMap<>();
        shares.forEach(
                (call, share) -> load.merge(call.node, share.partitions.size(), Integer::sum));
        PartitionAssignor.deal(waiting, each -> usable(map.replicasOf(each), each, now), load)
                .forEach((node, partitions) -> {
                    waiting.removeAll(partitions);
                    give(node, partitions);
                    rebalancing.changed(now);
                });
        if (!waiting.isEmpty()) {
            retryNanos = now + RETRY_NANOS;
            if (waiting.stream().allMatch(map::contains)) {
                ask(now);
            } else {
                refresher.refreshIfDue();
            }
            failIfUnreachable(map);
            failIfOverdue(waiting, now);
        }
    }

    private List<Node> usable(List<Node> candidates, int partition, long now) {
        List<Node> usable =
                candidates.stream()
                        .filter(node -> node.isUsable(now))
                        .filter(node -> !rests(new Refuser(node, null), now))
                        .filter(node -> !rests(new Refuser(node, partition), now))
                        .toList();
        List<Node> well = usable.stream().filter(node -> !node.isShunned()).toList();
        return well.isEmpty() ? usable : well;
    }

    private boolean rests(Refuser refuser, long now) {
        Resting found = resting.get(refuser);
        return found != null && now - found.untilNanos() < 0;
    }

    /// Asks a node for more partitions, in one call with those that it already sends, so that the
    /// number of calls does not grow with every lost node. Partitions without a known position
    /// start at their end, and need a call of their own.
    private void give(Node node, SortedSet<Integer> partitions) {
        SortedSet<Integer> placed = new TreeSet<>();
        SortedSet<Integer> unplaced = new TreeSet<>();
        for (int partition : partitions) {
            if (refused.contains(partition)) {
                start(node, new TreeSet<>(Set.of(partition)));
            } else if (cursor.knows(partition)) {
                placed.add(partition);
            } else {
                unplaced.add(partition);
            }
        }
        if (!placed.isEmpty()) {
            shares.forEach((call, share) -> {
                if (call.node == node && share.mayGrow(cursor, refused)) {
                    placed.addAll(share.partitions);
                    shares.remove(call);
                    call.cancel();
                }
            });
            start(node, placed);
        }
        if (!unplaced.isEmpty()) {
            start(node, unplaced);
        }
    }

    /// Moves partitions between nodes if this balances the load. The new calls start at the
    /// reader's position, as after the loss of a node.
    private void rebalance() {
        long now = System.nanoTime();
        if (!endless || rebalancing.nanosUntilDue(now) > 0) {
            return;
        }
        Map<Node, SortedSet<Integer>> present = new HashMap<>();
        boolean movable = waiting.isEmpty();
        for (Map.Entry<FeedCall, Share> each : shares.entrySet()) {
            Share share = each.getValue();
            // A partition without a known position would start at its end again.
            movable &= share.answered && share.mayGrow(cursor, refused);
            present.computeIfAbsent(each.getKey().node, it -> new TreeSet<>())
                    .addAll(share.partitions);
        }
        if (!movable) {
            rebalancing.changed(now);
            return;
        }
        rebalancing
                .look(present, cursor.position(), now)
                .ifPresent(better -> {
                    shares.keySet().forEach(FeedCall::cancel);
                    shares.clear();
                    better.forEach(this::start);
                    rebalancing.changed(now);
                });
    }

    private void start(Node node, SortedSet<Integer> partitions) {
        FeedCall call =
                new FeedCall(
                        node,
                        request.of(partitions),
                        CallOptions.DEFAULT,
                        request::handled,
                        ready::add);
        shares.put(call, new Share(partitions));
        if (closed) {
            call.cancel();
        }
        call.start();
    }

    /// Fails if no replica of some partition is reachable and the client fails fast.
    private void failIfUnreachable(ClusterMap map) {
        Failure hopeless = nodes.hopeless(false);
        if (hopeless != null) {
            close();
            throw hopeless.toException();
        }
        if (!options.failFast() || everAnswered) {
            return;
        }
        for (int partition : waiting) {
            List<Node> holding = map.replicasOf(partition);
            if (!holding.isEmpty() && holding.stream().allMatch(Node::isUnreachable)) {
                close();
                throw Failure.of(
                                ErrorCode.UNAVAILABLE,
                                Outcome.NOTHING_HAPPENED,
                                "no node that holds partition %s: %s"
                                        .formatted(
                                                Integer.toUnsignedString(partition),
                                                holding.get(0).problem()))
                        .toException();
            }
        }
    }

    private long patienceNanos() {
        if (!waiting.isEmpty()) {
            return RETRY_NANOS;
        }
        return hasLimit()
                ? options.readTimeout().toNanos()
                : rebalancing.nanosUntilDue(System.nanoTime());
    }

    private void failIfSilent(long sinceNanos) {
        long now = System.nanoTime();
        boolean allAsked = waiting.isEmpty();
        if (hasLimit() && allAsked && now - sinceNanos >= options.readTimeout().toNanos()) {
            throw giveUp("no answer for " + options.readTimeout().toSeconds() + " s", lastFailure);
        }
    }

    private void failIfOverdue(SortedSet<Integer> partitions, long now) {
        if (!hasLimit()) {
            return;
        }
        for (int partition : partitions) {
            long sinceNanos = troubledNanos.computeIfAbsent(partition, it -> now);
            if (now - sinceNanos >= options.readTimeout().toNanos()) {
                throw giveUp(
                        "no node that holds partition %s has answered for %d s"
                                .formatted(
                                        Integer.toUnsignedString(partition),
                                        options.readTimeout().toSeconds()),
                        lastFailure);
            }
        }
    }

    /// {@return whether the feed fails if there is no progress} An endless feed does so only if the
    /// client fails fast, and only until the first message.
    private boolean hasLimit() {
        return !endless || (options.failFast() && !everAnswered);
    }

    /// {@return the exception for the reader, with the code and message of the last failure that a
    /// server reported, if any}
    private FailureException giveUp(String message, @Nullable Failure reason) {
        close();
        return (reason == null
                        ? Failure.of(ErrorCode.TIMEOUT, Outcome.NOTHING_HAPPENED, message)
                        : reason.with(message + ": " + reason.message()))
                .toException();
    }

    @Override
    public boolean caughtUp() {
        Share share = last;
        if (share != null) {
            share.caughtUp = true;
        }
        return waiting.isEmpty() && shares.values().stream().allMatch(it -> it.caughtUp);
    }

    @Override
    public void close() {
        closed = true;
        shares.keySet().forEach(FeedCall::cancel);
    }
}
