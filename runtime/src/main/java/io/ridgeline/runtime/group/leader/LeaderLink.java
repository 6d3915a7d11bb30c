package io.ridgeline.runtime.group.leader;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.group.Directive;
import io.ridgeline.engine.group.GroupCodec;
import io.ridgeline.engine.group.Report;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.context.PeerRequests;
import io.ridgeline.runtime.group.feed.NewEventWatcher;
import io.ridgeline.runtime.memory.MemoryBudget;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.transport.Lane;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The way to the leader of the groups, which may be this node, and back. Thread-safe.
public final class LeaderLink {
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    private static final long REMEMBER_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int SHORT_MESSAGE_BYTES = 16 << 10;

    private final NodeContext context;
    private final ReadService reads;
    private final LeaderLoop loop;
    private final PeerRequests<LeaderRequest.Answer> requests;
    private final Consumer<Directive> members;
    private final TimerThread retries;
    private volatile @Nullable Heard heard;

    private record Heard(NodeId leader, long atNanos) {}

    /// @param memory has the shares for the definitions, and for parked streams and events
    /// @param history the time for which old checkpoints are kept
    /// @param members takes the messages for the members of this node, and must not block
    public LeaderLink(
            NodeContext context,
            ReadService reads,
            NewEventWatcher watcher,
            MemoryBudget memory,
            Duration history,
            Consumer<Directive> members) {
        this.context = context;
        this.reads = reads;
        this.members = members;
        retries = context.threads().lastingTimer("group-retries");
        LeaderLoop leader = new LeaderLoop(context, reads, watcher, memory, history, this::direct);
        loop = leader;
        requests =
                new PeerRequests<>(
                        context,
                        PeerMessageType.GROUP_REQUEST,
                        Lane.BULK,
                        (in, reply) ->
                                leader.onRequest(
                                        LeaderRequest.decode(in),
                                        answer ->
                                                reply.accept(out -> {
                                                    answer.encode(out);
                                                    return true;
                                                })),
                        (_, in) -> LeaderRequest.Answer.decode(in));
        context.peerMessages()
                .register(
                        PeerMessageType.GROUP_REPORT,
                        (from, message) ->
                                leader.onReport(
                                        from, GroupCodec.report(PeerMessageType.body(message))));
        context.peerMessages()
                .register(
                        PeerMessageType.GROUP_DIRECTIVE,
                        (from, message) -> {
                            heard = new Heard(from, System.nanoTime());
                            members.accept(GroupCodec.directive(PeerMessageType.body(message)));
                        });
    }

    /// {@return the leader on this node}
    public LeaderLoop loop() {
        return loop;
    }

    /// {@return whether every possible leader knows the requests of a protocol version} Blocks at a
    /// node without a replica, which has to ask.
    public boolean speaks(int version) {
        return GroupStream.logVersion(context) >= version
                || new ReadSnapshot(reads)
                                .of(GroupStream.KEY)
                                .partitions()
                                .getLast()
                                .published()
                                .logVersion()
                        >= version;
    }

    /// Sends a report, which may be lost.
    public void send(Report report) {
        for (NodeId node : candidates()) {
            if (node.equals(context.self())) {
                loop.onReport(node, report);
            } else {
                send(node, PeerMessageType.GROUP_REPORT, out -> GroupCodec.write(report, out));
            }
        }
    }

    private void direct(NodeId node, Directive directive) {
        if (node.equals(context.self())) {
            members.accept(directive);
        } else {
            send(node, PeerMessageType.GROUP_DIRECTIVE, out -> GroupCodec.write(directive, out));
        }
    }

    private void send(NodeId node, PeerMessageType type, Consumer<ByteWriter> content) {
        ByteWriter out = type.begin(256);
        content.accept(out);
        boolean _ =
                context.peerMessages()
                        .send(
                                node,
                                out.position() > SHORT_MESSAGE_BYTES ? Lane.BULK : Lane.CONTROL,
                                out.finish());
    }

    /// {@return the nodes that may be the leader} Only a replica knows its coordinator for sure.
    private List<NodeId> candidates() {
        Partition partition = context.partitions().ofKey(GroupStream.KEY.partitionKey());
        NodeId coordinator = partition.coordinator();
        Heard last = heard;
        if (partition.isLocal() && coordinator != null) {
            return List.of(coordinator);
        }
        return last != null && System.nanoTime() - last.atNanos() < REMEMBER_NANOS
                ? List.of(last.leader())
                : partition.replicas();
    }

    /// {@return the leader's answer} Fails with [RefusedException]. While there is no leader, the
    /// request is repeated.
    ///
    /// @param timeout the time after which it is not repeated any more
    /// @param isAbandoned tells whether the caller has stopped waiting
    public CompletableFuture<LeaderRequest.Answer> ask(
            LeaderRequest request, Duration timeout, BooleanSupplier isAbandoned) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        CompletableFuture<LeaderRequest.Answer> result = new CompletableFuture<>();
        ask(
                request,
                () -> isAbandoned.getAsBoolean() || System.nanoTime() - deadlineNanos >= 0,
                0,
                result);
        return result;
    }

    private void ask(
            LeaderRequest request,
            BooleanSupplier isOver,
            int attempt,
            CompletableFuture<LeaderRequest.Answer> result) {
        if (context.isStopping()) {
            result.completeExceptionally(new RefusedException(Refusal.stopping()));
            return;
        }
        List<NodeId> candidates = candidates();
        NodeId node =
                candidates.isEmpty() ? context.self() : candidates.get(attempt % candidates.size());
        CompletableFuture<?> _ =
                requests.ask(node, ANSWER_TIMEOUT, request::encode)
                        .whenComplete((answer, failure) -> {
                            Refusal refusal =
                                    failure == null
                                            ? answer.refusal()
                                            : unanswered(request, failure);
                            boolean isFromLeader =
                                    failure == null
                                            && (refusal == null
                                                    || refusal.code() != ErrorCode.NOT_READY);
                            heard = isFromLeader ? new Heard(node, System.nanoTime()) : null;
                            if (refusal == null) {
                                result.complete(answer);
                            } else if (refusal.code() != ErrorCode.NOT_READY
                                    && !refusal.equals(GroupAwaits.NOT_YET)) {
                                result.completeExceptionally(new RefusedException(refusal));
                            } else if (isOver.getAsBoolean()) {
                                result.completeExceptionally(
                                        new RefusedException(
                                                isFromLeader ? refusal : noLeader(node, refusal)));
                            } else {
                                boolean hasOthers =
                                        isFromLeader
                                                || (attempt + 1) % Math.max(1, candidates.size())
                                                        != 0;
                                retries.schedule(
                                        hasOthers ? Duration.ZERO : RETRY_PAUSE,
                                        () -> ask(request, isOver, attempt + 1, result));
                            }
                        });
    }

    private static Refusal unanswered(LeaderRequest request, Throwable failure) {
        if (failure.getCause() instanceof RefusedException notSent) {
            return notSent.refusal();
        }
        return request.kind().isUnsafeToRepeat()
                ? GroupStream.UNKNOWN
                : Refusal.of(ErrorCode.NOT_READY, "no answer");
    }

    private static Refusal noLeader(NodeId node, Refusal last) {
        return Refusal.of(
                ErrorCode.NOT_READY,
                "the consumer groups have no leader (%s: %s); try again, or see 'ridgeline status'"
                        .formatted(node, last.message()));
    }
}
