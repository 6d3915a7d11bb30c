package io.ridgeline.client;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.client.internal.FeedFactory;
import io.ridgeline.client.internal.MemberCalls;
import io.ridgeline.client.internal.NodeSelector;
import io.ridgeline.client.internal.UnaryCalls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Sends gRPC calls with the routing, retries and login of a client. The library for operators is
/// built on it. Not for applications: any release may change it.
///
/// Futures complete on the client's own thread, so dependent actions must not block. A *command* is
/// repeated until it has a definite answer or the time is up, so it must be safe to repeat.
///
/// @hidden
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know this tag of Javadoc.
public final class ClusterCalls {
    /// The detail of an error of [#askMember] that names the node which answered instead.
    public static final String ANSWERED_BY = MemberCalls.ANSWERED_BY;

    private final EventCalls events;
    private final FeedFactory feeds;
    private final UnaryCalls calls;

    /// Each remembers the coordinator of a partition from one call to the next.
    private final Map<Integer, NodeSelector> coordinators = new ConcurrentHashMap<>();

    private ClusterCalls(EventCalls events) {
        this.events = events;
        this.feeds = events.connection().feeds();
        this.calls = feeds.unaryCalls();
    }

    /// {@return the calls through a client}
    public static ClusterCalls of(RidgelineClient client) {
        return new ClusterCalls(client.events());
    }

    /// {@return the answer to a call} Blocks.
    ///
    /// @throws RidgelineException if the call fails, or the thread is interrupted
    public static <T> T await(CompletableFuture<T> answer) {
        return RidgelineException.await(answer);
    }

    /// {@return the answer to a command, whose outcome is unknown if the thread is interrupted}
    ///
    /// @throws RidgelineException if the command fails, or the thread is interrupted
    public static <T> T awaitCommand(CompletableFuture<T> answer) {
        return RidgelineException.await(answer, RidgelineException.COMMAND_INTERRUPTED);
    }

    /// {@return the event in a message}
    public static RecordedEvent decodeEvent(ByteString message) {
        return new RecordedEvent(message.toByteArray(), 0, message.size());
    }

    /// {@return the place of an event in the history of its partition from which it was read}
    public static Position.Place placeOf(RecordedEvent event) {
        return new Position.Place(event.history(), event.sequence());
    }

    /// {@return the time for a call with all its attempts}
    public Duration timeout() {
        return calls.timeout();
    }

    /// {@return the state of the first node that answers} Blocks. The client learns the addresses
    /// of all nodes from it.
    public GetStatusResponse status() {
        GetStatusResponse status =
                await(
                        askAny(
                                AdminGrpc.getGetStatusMethod(),
                                GetStatusRequest.getDefaultInstance()));
        feeds.nodes().learn(status);
        return status;
    }

    /// {@return the numbers of all partitions, including those that have ended} Blocks, and
    /// refreshes the routing.
    public SortedSet<Integer> partitions() {
        return events.bounds().lineage().partitions();
    }

    /// Tells the client that a partition exists, so that it refreshes a routing that lacks it.
    public void notePartition(int partition) {
        feeds.refresher().notePartition(partition);
    }

    /// Asks any node, and others if it does not answer.
    public <Q, R> CompletableFuture<R> askAny(MethodDescriptor<Q, R> method, Q request) {
        return calls.askAny(method, request);
    }

    /// Asks all known nodes once, and returns the answers that arrive in time.
    public <Q, R> CompletableFuture<List<R>> askAll(MethodDescriptor<Q, R> method, Q request) {
        return calls.askAll(method, request);
    }

    /// {@return the address of each member, by name; empty if it is not known}
    public CompletableFuture<Map<String, String>> memberAddresses() {
        return calls.memberAddresses();
    }

    /// Asks one member once, and fails if another node answers at its address.
    public <Q, R> CompletableFuture<R> askMember(
            String node,
            String address,
            MethodDescriptor<Q, R> method,
            Q request,
            Duration timeout) {
        return new MemberCalls(calls).ask(node, address, method, request, timeout);
    }

    /// Asks the coordinator of a partition.
    public <Q, R> CompletableFuture<R> askCoordinator(
            int partition, MethodDescriptor<Q, R> method, Q request) {
        return calls.call(method, request, coordinatorOf(partition));
    }

    /// Sends a command to the coordinator of a partition, beginning with the last known one.
    public <Q, R> CompletableFuture<R> commandAtCoordinator(
            int partition, MethodDescriptor<Q, R> method, Q request) {
        return calls.command(method, request, coordinatorOf(partition));
    }

    private NodeSelector coordinatorOf(int partition) {
        return coordinators.computeIfAbsent(
                partition, any -> NodeSelector.coordinator(feeds.nodes()));
    }

    /// Sends a command to any node, whose refusal names the coordinator.
    public <Q, R> CompletableFuture<R> command(MethodDescriptor<Q, R> method, Q request) {
        return calls.command(method, request);
    }

    /// Sends a command like [#command], or its dry run, of which no attempt can take effect.
    public <Q, R> CompletableFuture<R> commandOrDryRun(
            MethodDescriptor<Q, R> method, Q request, boolean dryRun) {
        return calls.commandOrDryRun(method, request, dryRun);
    }

    /// Sends a command like [#command], about an event that may not exist.
    public <Q, R> CompletableFuture<R> commandOnEvent(MethodDescriptor<Q, R> method, Q request) {
        return calls.commandOnEvent(method, request);
    }

    /// Sends a command that any node can take.
    public <Q, R> CompletableFuture<R> commandAtAny(MethodDescriptor<Q, R> method, Q request) {
        return calls.command(method, request, NodeSelector.any(feeds.nodes()));
    }

    /// Sends a command once to the node with a name.
    public <Q, R> CompletableFuture<R> commandAt(
            String node, MethodDescriptor<Q, R> method, Q request) {
        return calls.commandAt(node, method, request);
    }

    /// Finds an event by its id, like [RidgelineClient#get(UUID, String)].
    ///
    /// @param partitionKey empty to search all partitions
    /// @return fails with a [RidgelineException]
    public CompletableFuture<Optional<RecordedEvent>> getAsync(UUID id, String partitionKey) {
        return events.getAsync(id, partitionKey);
    }

    /// {@return the streams that have a tombstone and never had an event, which
    /// [RidgelineClient#streams] does not list} The nodes read all their logs for this. Needs the
    /// role `operator` or `admin`.
    public List<Source.OneStream> unwrittenTombstones() {
        return new StreamLister(feeds).unwrittenTombstones();
    }

    /// Looks up a stream whose partition key is its name, without a search. Needs the role
    /// `operator` or `admin`.
    ///
    /// @param name the whole name of the stream
    /// @return the summary of the stream; empty if there is none
    public Optional<StreamPage.Summary> stream(String name) {
        return new StreamLister(feeds).stream(name);
    }
}
