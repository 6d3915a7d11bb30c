package io.ridgeline.client.internal;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.GetNodeDetailsRequest;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends short calls. They are read-only, or commands that can be repeated safely.
public final class UnaryCalls {
    private static final long ASK_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// The part of the remaining time that one node has to answer before another one is asked.
    private static final int SHARE_OF_ONE = 3;

    private final EventLoop loop;
    private final Nodes nodes;
    private final ClientOptions options;
    private final ShortReads shortReads;

    /// The end of the loop drops their next attempts, and their callers would wait for ever.
    private final Set<Call<?, ?>> unfinished = ConcurrentHashMap.newKeySet();

    UnaryCalls(CallerRunsEventLoop loop, Nodes nodes, ClientOptions options) {
        this.loop = loop;
        this.nodes = nodes;
        this.options = options;
        this.shortReads = new ShortReads(loop, options.security());
        loop.terminationFuture().addListener(ended -> unfinished.forEach(Call::cancel));
    }

    /// {@return the time for a call with all its attempts}
    public Duration timeout() {
        return options.timeout();
    }

    /// {@return the unfinished calls, plus the unanswered short reads}
    int pendingCount() {
        return unfinished.size() + shortReads.unansweredCount();
    }

    ShortReads shortReads() {
        return shortReads;
    }

    /// Asks one node once.
    <Q, R> void ask(
            MethodDescriptor<Q, R> method,
            Q request,
            Node node,
            Consumer<R> onAnswer,
            Consumer<Failure> onFailure) {
        ask(method, request, node, ASK_TIMEOUT_NANOS, onAnswer, onFailure);
    }

    /// Asks any node, and others if it does not answer.
    public <Q, R> CompletableFuture<R> askAny(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, NodeSelector.any(nodes));
    }

    /// {@return the address of each member, by name; empty if it is not known}
    ///
    /// The node that answers keeps the address at which it was reached, which may be a forwarded
    /// port.
    public CompletableFuture<Map<String, String>> memberAddresses() {
        Call<GetNodeDetailsRequest, NodeDetails> call =
                new Call<>(
                        AdminGrpc.getGetNodeDetailsMethod(),
                        GetNodeDetailsRequest.getDefaultInstance(),
                        NodeSelector.any(nodes),
                        false);
        return start(call)
                .thenApply(details -> {
                    Map<String, String> addresses = new HashMap<>();
                    addresses.put(details.getNode(), call.answeredAt);
                    details.getPeersList()
                            .forEach(
                                    peer -> addresses.put(peer.getNode(), peer.getClientAddress()));
                    return addresses;
                });
    }

    /// Asks all known nodes once, at the same time.
    ///
    /// @return the answers of those that respond in time; a node with two addresses answers twice
    public <Q, R> CompletableFuture<List<R>> askAll(MethodDescriptor<Q, R> method, Q request) {
        List<CompletableFuture<Optional<R>>> answers = new ArrayList<>();
        for (Node node : nodes.all()) {
            CompletableFuture<Optional<R>> answer = new CompletableFuture<>();
            ask(
                    method,
                    request,
                    node,
                    response -> answer.complete(Optional.of(response)),
                    failure -> answer.complete(Optional.empty()));
            answers.add(answer);
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done ->
                        answers.stream()
                                .map(CompletableFuture::join)
                                .flatMap(Optional::stream)
                                .toList());
    }

    /// Asks one node once.
    ///
    /// @param address the address that the node advertises
    public <Q, R> CompletableFuture<R> askOnce(
            MethodDescriptor<Q, R> method, Q request, String address, Duration timeout) {
        Node node = address.isEmpty() ? null : nodes.at(address);
        if (node == null) {
            return CompletableFuture.failedFuture(
                    new FailureException(
                            Failure.of(
                                    ErrorCode.UNAVAILABLE,
                                    Outcome.NOTHING_HAPPENED,
                                    "the address of the node is not known")));
        }
        CompletableFuture<R> answer = new CompletableFuture<>();
        ask(
                method,
                request,
                node,
                timeout.toNanos(),
                answer::complete,
                failure ->
                        answer.completeExceptionally(
                                new FailureException(notHappened(failure, node))));
        return answer;
    }

    /// {@return the time to wait for one node, which leaves time to ask others}
    static long share(long leftNanos) {
        return Math.max(leftNanos / SHARE_OF_ONE, 1);
    }

    /// Asks nodes one by one until one answers or the time is up.
    ///
    /// @param candidates chooses the nodes
    public <Q, R> CompletableFuture<R> call(
            MethodDescriptor<Q, R> method, Q request, NodeSelector candidates) {
        return start(new Call<>(method, request, candidates, false));
    }

    /// Sends a command to the coordinator of its partition, and repeats it until there is a
    /// definite answer or the time is up.
    ///
    /// @return fails with [Outcome#UNKNOWN] if any attempt may have taken effect
    public <Q, R> CompletableFuture<R> command(MethodDescriptor<Q, R> method, Q request) {
        return command(method, request, NodeSelector.coordinator(nodes));
    }

    /// Sends a command like [#command], or its dry run, of which no attempt can take effect.
    public <Q, R> CompletableFuture<R> commandOrDryRun(
            MethodDescriptor<Q, R> method, Q request, boolean dryRun) {
        return dryRun
                ? call(method, request, NodeSelector.coordinator(nodes))
                : command(method, request);
    }

    /// Sends a command like [#command], about an event that may not exist.
    public <Q, R> CompletableFuture<R> commandOnEvent(MethodDescriptor<Q, R> method, Q request) {
        return command(method, request, NodeSelector.coordinatorOfEvent(nodes));
    }

    /// Sends a command with a selector that may know the coordinator from an earlier one.
    public <Q, R> CompletableFuture<R> command(
            MethodDescriptor<Q, R> method, Q request, NodeSelector candidates) {
        return start(new Call<>(method, request, candidates, true));
    }

    /// Sends a request that may take any node seconds, like [#askAny] or [#command]. A second node
    /// would be no faster, so the first gets all the time that is left, unless the [Watchdog] finds
    /// it frozen.
    public <Q, R> CompletableFuture<R> lengthy(
            MethodDescriptor<Q, R> method, Q request, boolean isCommand) {
        Call<Q, R> call = new Call<>(method, request, NodeSelector.any(nodes), isCommand);
        call.isLengthy = true;
        return start(call);
    }

    /// Sends a command once to the node with a name, at whichever known address it answers.
    public <Q, R> CompletableFuture<R> commandAt(
            String name, MethodDescriptor<Q, R> method, Q request) {
        return find(name)
                .thenCompose(node -> {
                    CompletableFuture<R> result = new CompletableFuture<>();
                    ask(
                            method,
                            request,
                            node,
                            options.timeout().toNanos(),
                            result::complete,
                            failure ->
                                    result.completeExceptionally(
                                            new FailureException(locate(failure, node))));
                    return result;
                });
    }

    private CompletableFuture<Node> find(String name) {
        CompletableFuture<Node> found = new CompletableFuture<>();
        List<Node> all = List.copyOf(nodes.all());
        AtomicInteger left = new AtomicInteger(all.size());
        Runnable onOther =
                () -> {
                    if (left.decrementAndGet() == 0) {
                        found.completeExceptionally(
                                new FailureException(
                                        Failure.of(
                                                ErrorCode.UNAVAILABLE,
                                                Outcome.NOTHING_HAPPENED,
                                                "no node named "
                                                        + name
                                                        + " answers; check the name, and start the node")));
                    }
                };
        for (Node node : all) {
            ask(
                    AdminGrpc.getGetStatusMethod(),
                    GetStatusRequest.getDefaultInstance(),
                    node,
                    options.timeout().toNanos(),
                    status -> {
                        if (status.getNode().equals(name)) {
                            found.complete(node);
                        } else {
                            onOther.run();
                        }
                    },
                    failure -> onOther.run());
        }
        return found;
    }

    private <R> CompletableFuture<R> start(Call<?, R> call) {
        unfinished.add(call);
        var unused = call.result.whenComplete((answer, failure) -> unfinished.remove(call));
        if (loop.isTerminated()) {
            call.cancel();
        } else {
            call.attempt(1, null);
        }
        return call.result;
    }

    /// A request that moves from node to node, one attempt at a time.
    private final class Call<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final Q request;
        private final NodeSelector candidates;
        private final boolean isCommand;
        private final long deadlineNanos = System.nanoTime() + options.timeout().toNanos();
        private final CompletableFuture<R> result = new CompletableFuture<>();

        /// The nodes that an attempt has not reached.
        private final List<Node> unreached = new ArrayList<>();

        private boolean isLengthy;

        /// Whether an attempt may have taken effect.
        private boolean mayBeDone;

        /// The address of the node that has answered.
        private String answeredAt = "";

        Call(MethodDescriptor<Q, R> method, Q request, NodeSelector candidates, boolean isCommand) {
            this.method = method;
            this.request = request;
            this.candidates = candidates;
            this.isCommand = isCommand;
        }

        /// @param last the failure of the last attempt; null before the first
        private void attempt(int attempt, @Nullable Failure last) {
            long now = System.nanoTime();
            long left = deadlineNanos - now;
            Node node = candidates.next(now);
            Failure hopeless = node == null ? nodes.hopeless(options.failFast()) : null;
            if (left <= 0 || hopeless != null) {
                fail(hopeless == null ? giveUp(last) : hopeless);
            } else if (node == null) {
                attemptAfter(nodes.nanosUntilUsable(now), attempt, last);
            } else {
                long timeoutNanos = nodes.all().size() > 1 && !isLengthy ? share(left) : left;
                Consumer<R> onAnswer =
                        answer -> {
                            node.answered();
                            answeredAt = node.address;
                            result.complete(answer);
                        };
                Consumer<Failure> onFailure =
                        failure -> onFailure(node, attempt, locate(failure, node), last);
                if (candidates.fetches()) {
                    askAlone(
                            method,
                            request,
                            node,
                            candidates.callOptions(),
                            timeoutNanos,
                            onAnswer,
                            onFailure);
                } else {
                    ask(method, request, node, timeoutNanos, onAnswer, onFailure);
                }
            }
        }

        private void cancel() {
            result.completeExceptionally(
                    new FailureException(
                            Failure.of(
                                    ErrorCode.CANCELLED,
                                    isCommand ? Outcome.UNKNOWN : Outcome.NOTHING_HAPPENED,
                                    "the client was closed")));
        }

        private void fail(Failure reason) {
            if (mayBeDone
                    && (reason.code() == ErrorCode.COMMAND_REFUSED
                            || reason.code() == ErrorCode.NOT_COORDINATOR
                            || reason.code() == ErrorCode.NOT_REPLICA)) {
                // The message is about another attempt.
                result.completeExceptionally(
                        new FailureException(
                                Failure.of(
                                        ErrorCode.INDETERMINATE,
                                        Outcome.UNKNOWN,
                                        "an earlier attempt may have taken effect; repeat the"
                                                + " command")));
                return;
            }
            Outcome outcome = mayBeDone ? Outcome.UNKNOWN : Outcome.NOTHING_HAPPENED;
            result.completeExceptionally(new FailureException(reason.with(outcome)));
        }

        private void attemptAfter(long nanos, int attempt, @Nullable Failure last) {
            Timers.after(loop, nanos, () -> attempt(attempt, last));
        }

        private void onFailure(Node node, int attempt, Failure reason, @Nullable Failure last) {
            mayBeDone |= isCommand && reason.outcome() == Outcome.UNKNOWN;
            if (!candidates.mayRetry(reason)) {
                node.answered();
                fail(reason);
                return;
            }
            note(node, reason);
            boolean another = candidates.failed(node, reason);
            // Without a pause, it soon turns out whether any server accepts a connection.
            boolean soon = options.failFast() && reason.code() == ErrorCode.UNAVAILABLE;
            long pause = Math.max(reason.retryAfterMillis(), Backoff.millis(attempt));
            attemptAfter(
                    another || soon ? 0 : TimeUnit.MILLISECONDS.toNanos(pause),
                    attempt + 1,
                    explanation(node, reason, last));
        }

        /// An earlier answer explains more than a missing one. But a node that is down is not the
        /// reason why another has run out of time.
        private Failure explanation(Node node, Failure reason, @Nullable Failure last) {
            if (isLengthy && reason.code() == ErrorCode.UNAVAILABLE && !unreached.contains(node)) {
                unreached.add(node);
            }
            if (last == null || !reason.isSilence()) {
                return reason;
            }
            return isLengthy && last.code() == ErrorCode.UNAVAILABLE && !unreached.contains(node)
                    ? reason
                    : last;
        }
    }

    private static Failure giveUp(@Nullable Failure last) {
        return last != null
                ? last
                : Failure.of(
                        ErrorCode.TIMEOUT, Outcome.NOTHING_HAPPENED, "no server answered in time");
    }

    /// Notes that a node does not answer.
    static void note(Node node, Failure reason) {
        if (reason.code() == ErrorCode.UNAVAILABLE || reason.code() == ErrorCode.TIMEOUT) {
            node.failed(
                    System.nanoTime(), reason.code() == ErrorCode.UNAVAILABLE, reason.message());
        }
    }

    /// Returns the failure of a read, which never has an effect.
    static Failure notHappened(Failure failure, Node node) {
        return locate(failure, node).with(Outcome.NOTHING_HAPPENED);
    }

    private static Failure locate(Failure failure, Node node) {
        return failure.code() == ErrorCode.UNAVAILABLE
                ? failure.with("cannot reach " + node.address + ": " + failure.message())
                : failure;
    }

    /// Notes whether a request was handed to a connection. If not, it had no effect.
    private static final class SentRequest extends ClientStreamTracer.Factory {
        private volatile boolean isSent;

        @Override
        public ClientStreamTracer newClientStreamTracer(
                ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                // `outboundHeaders` would be too late: a call can end while its request waits in
                // the connection's buffer, from which it is still delivered.
                @Override
                public void streamCreated(Attributes transport, Metadata sentHeaders) {
                    isSent = true;
                }
            };
        }

        Failure failure(Throwable error) {
            Failure failure =
                    Failure.of(
                            Status.fromThrowable(error), Status.trailersFromThrowable(error), true);
            return isSent ? failure : failure.with(Outcome.NOTHING_HAPPENED);
        }
    }

    /// Asks one node once.
    <Q, R> void ask(
            MethodDescriptor<Q, R> method,
            Q request,
            Node node,
            long timeoutNanos,
            Consumer<R> onAnswer,
            Consumer<Failure> onFailure) {
        PendingRead shared = shortReads.send(node, request, timeoutNanos);
        if (shared == null) {
            askAlone(method, request, node, CallOptions.DEFAULT, timeoutNanos, onAnswer, onFailure);
            return;
        }
        long deadlineNanos = System.nanoTime() + timeoutNanos;
        shared.timeOutAfter(loop, timeoutNanos);
        var unused =
                shared.thenAccept(answer -> {
                    if (answer instanceof ShortReadAnswer.Failed failed) {
                        onFailure.accept(failed.failure());
                    } else if (answer instanceof ShortReadAnswer.Response response
                            && response.isComplete()) {
                        parse(method, response.bytes(), onAnswer, onFailure);
                    } else {
                        askAlone(
                                method,
                                request,
                                node,
                                CallOptions.DEFAULT,
                                deadlineNanos - System.nanoTime(),
                                onAnswer,
                                onFailure);
                    }
                });
    }

    private static <R> void parse(
            MethodDescriptor<?, R> method,
            byte[] response,
            Consumer<R> onAnswer,
            Consumer<Failure> onFailure) {
        R answer;
        try {
            answer = method.parseResponse(new ByteArrayInputStream(response));
        } catch (StatusRuntimeException e) {
            onFailure.accept(Failure.of(e.getStatus(), null, false));
            return;
        }
        onAnswer.accept(answer);
    }

    private static <Q, R> void askAlone(
            MethodDescriptor<Q, R> method,
            Q request,
            Node node,
            CallOptions callOptions,
            long timeoutNanos,
            Consumer<R> onAnswer,
            Consumer<Failure> onFailure) {
        node.channel.resetConnectBackoff();
        SentRequest sent = new SentRequest();
        ClientCalls.asyncUnaryCall(
                node.channel.newCall(
                        method,
                        callOptions
                                .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                                .withStreamTracerFactory(sent)),
                request,
                new StreamObserver<R>() {
                    @Override
                    public void onNext(R answer) {
                        onAnswer.accept(answer);
                    }

                    @Override
                    public void onError(Throwable error) {
                        onFailure.accept(sent.failure(error));
                    }

                    @Override
                    public void onCompleted() {
                        // The answer has been delivered by onNext.
                    }
                });
    }
}
