package io.ridgeline.engine.forward;

import io.ridgeline.engine.context.ByteBudget;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.NodeClock;
import io.ridgeline.engine.context.Ports;
import io.ridgeline.engine.message.Header;
import io.ridgeline.engine.message.NodeMessage.DigestEntry;
import io.ridgeline.engine.message.NodeMessage.ExecuteAnswer;
import io.ridgeline.engine.message.NodeMessage.ExecuteForward;
import io.ridgeline.engine.message.NodeMessage.ReadIndexAnswer;
import io.ridgeline.engine.message.NodeMessage.ReadIndexForward;
import io.ridgeline.engine.peer.PeerSet;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexRequest.Witness;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.transport.Lane;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Forwards requests to other nodes, and executes those that other nodes forward to this one.
///
/// A forwarded request waits until the other node answers, is lost, or the deadline passes. Once it
/// was sent, a missing answer means that its outcome is unknown.
public final class Forwarding {
    private final ShardSettings settings;
    private final Function<PartitionId, @Nullable List<NodeId>> replicas;
    private final Ports ports;
    private final PeerSet peers;
    private final LongSupplier clock;
    private final NodeClock nodeClock;
    private final RequestExecutor executor;
    private final RemoteCoordinators remoteCoordinators = new RemoteCoordinators();

    /// The memory that requests of other nodes may use.
    private final ByteBudget receivedBytes;

    private final Map<Long, SentRequest> sentById = new LinkedHashMap<>();
    private long nextId;
    private long earliestDeadline = Long.MAX_VALUE;

    /// A request that waits for the answer of another node.
    private sealed interface SentRequest {
        NodeId to();

        long deadlineNanos();
    }

    private record SentAppend(ExecuteTransaction request, NodeId to) implements SentRequest {
        @Override
        public long deadlineNanos() {
            return request.deadlineNanos();
        }
    }

    private record SentRead(ReadIndexRequest request, NodeId to) implements SentRequest {
        @Override
        public long deadlineNanos() {
            return request.deadlineNanos();
        }

        /// A read changes nothing, so a missing answer means no more than a refusal.
        void answerUnreached() {
            request.answer(new ReadIndexResult.NotCoordinator(request.partition(), to, 0));
        }
    }

    /// @param replicas the nodes that should hold a partition; null if it does not exist
    /// @param firstId the id of the first request; unlike those of an earlier incarnation, whose
    ///   answers may still be on their way
    /// @param clock the time of the shard's current input
    /// @param executor executes requests of other nodes
    public Forwarding(
            ShardSettings settings,
            Ports ports,
            PeerSet peers,
            Function<PartitionId, @Nullable List<NodeId>> replicas,
            long firstId,
            LongSupplier clock,
            NodeClock nodeClock,
            RequestExecutor executor) {
        this.nodeClock = nodeClock;
        this.settings = settings;
        this.ports = ports;
        this.peers = peers;
        this.replicas = replicas;
        this.nextId = firstId;
        this.clock = clock;
        this.executor = executor;
        this.receivedBytes = new ByteBudget(settings.limits().memory().forwarded());
    }

    // ---- requests of this node ----

    /// Forwards an append to a node, which answers it.
    public void forward(ExecuteTransaction request, NodeId to) {
        if (sentById.size() >= settings.limits().forwardedMax()) {
            request.refuseOverloaded("forwarded requests", settings.timings());
            return;
        }
        Incarnation receiver = peers.incarnationOf(to);
        if (receiver == null) {
            refuse(request, to);
            return;
        }
        ports.record(new EngineEvent.Forwarded(request.partition(), to, request.hops()));
        long id = addSent(new SentAppend(request, to));
        List<NodeId> tried = new ArrayList<>(request.tried());
        tried.add(settings.self().node());
        peers.send(
                to,
                Lane.REPLICATION,
                new ExecuteForward(
                        id,
                        request.partition(),
                        request.hops() + 1,
                        tried,
                        request.deadlineNanos() - clock.getAsLong(),
                        request.conditions(),
                        request.transaction(),
                        receiver.startedAt(),
                        request.step(),
                        nodeClock.latest()));
    }

    /// Asks the coordinator up to where a read must see.
    public void forward(ReadIndexRequest request, NodeId to) {
        if (sentById.size() >= settings.limits().forwardedMax()) {
            request.refuseOverloaded("forwarded requests", settings.timings());
            return;
        }
        long id = addSent(new SentRead(request, to));
        long remaining = request.deadlineNanos() - clock.getAsLong();
        Witness witness = request.witness();
        Header follower =
                witness == null
                        ? null
                        : new Header(
                                request.partition(),
                                witness.history(),
                                witness.epoch(),
                                witness.storageId());
        peers.send(
                to,
                Lane.REPLICATION,
                new ReadIndexForward(
                        id, request.partition(), remaining, request.partitionKey(), follower));
    }

    private long addSent(SentRequest sent) {
        long id = nextId++;
        sentById.put(id, sent);
        earliestDeadline = Math.min(earliestDeadline, sent.deadlineNanos());
        return id;
    }

    private static void refuse(ExecuteTransaction request, @Nullable NodeId coordinator) {
        request.answer(
                new AppendResult.NotCoordinator(
                        request.partition(), coordinator, 0, request.tried()));
    }

    /// Forwards a request for a partition without a replica on this node, or refuses it.
    public void forwardToReplica(ExecuteTransaction request) {
        PartitionId partition = request.partition();
        @Nullable List<NodeId> holders = replicas.apply(partition);
        if (holders == null) {
            request.answer(new AppendResult.UnknownPartition(partition));
            return;
        }
        NodeId to =
                remoteCoordinators.target(
                        partition, holders, request.tried(), this::isOtherLiveNode);
        if (to != null && request.hops() < settings.limits().hopsMax()) {
            forward(request, to);
            return;
        }
        int needed = settings.quorumOf(holders.size()).write();
        int alive = Math.toIntExact(holders.stream().filter(peers::isAlive).count());
        if (alive < needed) {
            request.answer(new AppendResult.QuorumUnavailable(partition, needed, alive));
        } else {
            refuse(request, to);
        }
    }

    /// This node may be among the holders while its disk has no space for the log.
    private boolean isOtherLiveNode(NodeId node) {
        return !node.equals(settings.self().node()) && peers.isAlive(node);
    }

    /// Takes a digest of a partition without a replica on this node.
    public void onDigest(NodeId sender, DigestEntry entry) {
        remoteCoordinators.onDigest(sender, entry);
    }

    /// {@return the coordinator of a partition without a replica on this node, if it is known}
    public @Nullable NodeId coordinator(PartitionId partition) {
        return remoteCoordinators.coordinator(partition);
    }

    /// Another node answers an append. If it names another coordinator, the append goes there.
    public void onAnswer(Incarnation sender, ExecuteAnswer answer) {
        if (!(removeSent(sender, answer.requestId()) instanceof SentAppend(var request, _))) {
            return;
        }
        if (answer.result() instanceof AppendResult.NotCoordinator not
                && not.coordinator() != null
                && !not.coordinator().equals(sender.node())
                && !not.tried().contains(not.coordinator())
                && request.hops() < settings.limits().hopsMax()) {
            ExecuteTransaction again = request.hopped(sender.node(), request::answer);
            if (not.coordinator().equals(settings.self().node())) {
                executor.execute(again);
            } else {
                forward(again, not.coordinator());
            }
            return;
        }
        if (answer.result() instanceof AppendResult.Appended appended) {
            // The next append of any caller of this node follows this one (O2).
            nodeClock.raise(appended.lastTime());
        } else if (answer.result() instanceof AppendResult.Prepared prepared) {
            nodeClock.raise(prepared.time());
        }
        request.answer(answer.result());
    }

    /// Another node answers a read.
    public void onAnswer(Incarnation sender, ReadIndexAnswer answer) {
        if (removeSent(sender, answer.requestId()) instanceof SentRead(var request, _)) {
            request.answer(answer.result());
        }
    }

    private @Nullable SentRequest removeSent(Incarnation sender, long id) {
        SentRequest sent = sentById.get(id);
        if (sent == null || !sent.to().equals(sender.node())) {
            return null;
        }
        sentById.remove(id);
        return sent;
    }

    /// A request was certainly not sent.
    public void onDropped(long requestId) {
        switch (sentById.remove(requestId)) {
            case null -> {}
            case SentAppend(ExecuteTransaction request, NodeId to) -> refuse(request, to);
            case SentRead read -> read.answerUnreached();
        }
    }

    /// A node is lost, and with it the answers to the requests that it got.
    public void onSilent(NodeId node) {
        List<Long> lost = new ArrayList<>();
        sentById.forEach((id, sent) -> {
            if (sent.to().equals(node)) {
                lost.add(id);
            }
        });
        lost.forEach(id -> answerUnknown(id, Cause.CONNECTION_LOST));
    }

    /// {@return a time before which no deadline passes}
    public long earliestDeadline() {
        return earliestDeadline;
    }

    /// Answers the requests whose deadline has passed.
    public void onTimer() {
        long now = clock.getAsLong();
        if (earliestDeadline > now) {
            return;
        }
        earliestDeadline = Long.MAX_VALUE;
        List<Long> due = new ArrayList<>();
        sentById.forEach((id, sent) -> {
            long deadline = sent.deadlineNanos();
            if (deadline <= now) {
                due.add(id);
            } else {
                earliestDeadline = Math.min(earliestDeadline, deadline);
            }
        });
        due.forEach(id -> answerUnknown(id, Cause.TIMEOUT));
    }

    private void answerUnknown(long id, Cause cause) {
        switch (sentById.remove(id)) {
            case null -> {}
            case SentAppend(ExecuteTransaction request, _) ->
                    request.answer(new AppendResult.Indeterminate(request.partition(), cause));
            case SentRead read -> read.answerUnreached();
        }
    }

    // ---- requests of other nodes ----

    /// Another node forwards an append to this one.
    public void onForward(Incarnation sender, ExecuteForward forward) {
        NodeId from = sender.node();
        long id = forward.requestId();
        if (!peers.isNewForward(from, id)) {
            ports.record(
                    new EngineEvent.MessageRefused(
                            null, from, "ExecuteForward", "a copy of request " + id));
            return;
        }
        if (forward.receiverStartedAt() != settings.self().startedAt()) {
            // It may be a copy of a request that an earlier incarnation of this node has answered.
            answer(
                    from,
                    id,
                    new AppendResult.Indeterminate(forward.partition(), Cause.CONNECTION_LOST));
            return;
        }
        nodeClock.raise(forward.after());
        int bytes = forward.transaction().lengthBytes();
        ExecuteTransaction request =
                new ExecuteTransaction(
                        forward.partition(),
                        forward.transaction(),
                        forward.conditions(),
                        forward.step(),
                        clock.getAsLong() + forward.remainingNanos(),
                        forward.hops(),
                        forward.tried(),
                        result -> {
                            receivedBytes.release(bytes);
                            answer(from, id, result);
                        });
        // A single request fits even if it is larger than the budget.
        boolean fits = receivedBytes.usedBytes() == 0 || receivedBytes.fits(bytes);
        receivedBytes.take(bytes);
        if (fits) {
            executor.execute(request);
        } else {
            request.refuseOverloaded("forwarded requests", settings.timings());
        }
    }

    /// Another node asks this one up to where a read must see.
    public void onForward(Incarnation sender, ReadIndexForward forward) {
        Header follower = forward.follower();
        Witness witness =
                follower == null
                        ? null
                        : new Witness(
                                sender.node(),
                                follower.history(),
                                follower.epoch(),
                                follower.storageId());
        executor.execute(
                new ReadIndexRequest(
                        forward.partition(),
                        new ReadIndexRequest.Level.LinearizableElsewhere(
                                forward.partitionKey(), witness),
                        clock.getAsLong() + forward.remainingNanos(),
                        result ->
                                peers.send(
                                        sender.node(),
                                        Lane.CONTROL,
                                        new ReadIndexAnswer(forward.requestId(), result))));
    }

    private void answer(NodeId to, long requestId, AppendResult result) {
        peers.send(to, Lane.CONTROL, new ExecuteAnswer(requestId, result));
    }

    // ---- state ----

    /// {@return whether no request waits for another node}
    public boolean isEmpty() {
        return sentById.isEmpty();
    }

    /// {@return the number of bytes that requests of other nodes use}
    public long bytesInUse() {
        return receivedBytes.usedBytes();
    }
}
