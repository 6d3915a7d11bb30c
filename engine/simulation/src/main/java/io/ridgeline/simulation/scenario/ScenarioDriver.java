package io.ridgeline.simulation.scenario;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.AdminCommand.ChangeReplica;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.message.FrameWriter;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.message.PartitionMessage;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionStatus.ReplicaStatus;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.client.EraserClient;
import io.ridgeline.simulation.client.KeyClient;
import io.ridgeline.simulation.client.OrderedReaders;
import io.ridgeline.simulation.client.QueryClient;
import io.ridgeline.simulation.client.TransactionClient;
import io.ridgeline.simulation.cluster.ClientRequests;
import io.ridgeline.simulation.cluster.ClockFaults;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.network.NetworkProfile;
import io.ridgeline.simulation.network.SimNetwork;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.simulation.trace.MessageText;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.transport.Lane;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The actions of a scenario's script. Most of them concern the first partition. Node 0 is the
/// oldest.
public final class ScenarioDriver {
    /// One year, which is longer than any scenario.
    static final long FOREVER = 1_000_000_000L * 3_600 * 24 * 365;

    private static final long SECOND = 1_000_000_000;
    private static final long EVENTS_MAX = 300_000;
    private static final long STEP = SECOND / 1_000;
    static final PartitionId PARTITION = new PartitionId(0);
    private static final ByteBuffer DATA = ByteBuffer.wrap(new byte[150]);
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final SimCluster cluster;
    private final ClientRequests requests;
    private final SeededRandom random;
    private final KeyClient keyClient;
    private final OrderedReaders orderedReaders;
    private final List<SimNetwork.Hold> holds = new ArrayList<>();

    /// @param cluster a cluster whose nodes are not started yet
    public ScenarioDriver(SimCluster cluster, ClientRequests requests) {
        this.cluster = cluster;
        this.requests = requests;
        this.keyClient = new KeyClient(cluster);
        this.orderedReaders = new OrderedReaders(cluster);
        this.random = cluster.split("director", 0);
    }

    public static SimPlan plan(Scenario.Setup setup) {
        return plan(setup, 1);
    }

    static SimPlan plan(Scenario.Setup setup, long seed) {
        List<Integer> all = IntStream.range(0, setup.nodes()).boxed().toList();
        return new SimPlan(
                seed,
                setup.nodes(),
                Collections.nCopies(setup.partitions(), all),
                setup.writeQuorum(),
                setup.adaptation(),
                0,
                0,
                SECOND,
                1,
                0,
                1,
                SECOND / 1_000,
                setup.syncMode(),
                setup.smallLimits(),
                setup.nodes(),
                true,
                false,
                NetworkProfile.reliable(200_000),
                List.of());
    }

    /// {@return the cluster}
    public SimCluster cluster() {
        return cluster;
    }

    /// {@return a client for transactions over several keys}
    TransactionClient transactionClient() {
        return new TransactionClient(cluster, requests, 0);
    }

    /// {@return the client that follows keys through splits and merges}
    public KeyClient keyClient() {
        return keyClient;
    }

    /// {@return the ordered readers, which a script may start}
    public OrderedReaders orderedReaders() {
        return orderedReaders;
    }

    /// Adds ordered readers and wrong clocks to a random script, before its nodes start.
    void readInOrderWithWrongClocks() {
        new ClockFaults(cluster).schedule(10 * SECOND);
        orderedReaders.start(10 * SECOND);
    }

    /// {@return a client for erasures}
    EraserClient eraser() {
        return new EraserClient(cluster, requests);
    }

    /// {@return a client for queries}
    QueryClient queryClient() {
        return new QueryClient(cluster, requests, 0);
    }

    /// {@return a node}
    public SimNode node(int index) {
        return cluster.nodes().get(index);
    }

    /// Starts all nodes one after the other, and waits for a coordinator.
    ///
    /// @return the coordinator
    public SimNode startAll() {
        for (SimNode node : cluster.nodes()) {
            cluster.start(node);
            run(0.02);
        }
        await("coordinator", 30, () -> coordinator() != null);
        return Objects.requireNonNull(coordinator());
    }

    /// {@return the node that coordinates the partition in the highest epoch, or null}
    public @Nullable SimNode coordinator() {
        return cluster.coordinatorOf(PARTITION);
    }

    /// {@return the coordinator, after waiting for one if necessary}
    public SimNode awaitCoordinator() {
        await("coordinator", 60, () -> coordinator() != null);
        SimNode found = coordinator();
        if (found == null) {
            throw new IllegalStateException("awaited above");
        }
        return found;
    }

    /// {@return a node that is not among these}
    public SimNode otherThan(SimNode... taken) {
        for (SimNode node : cluster.nodes()) {
            if (!List.of(taken).contains(node)) {
                return node;
            }
        }
        throw new IllegalStateException("no node is left");
    }

    /// Runs all events of the next seconds.
    public void run(double seconds) {
        long until = cluster.queue().now() + (long) (seconds * SECOND);
        while (cluster.queue().step(until)) {
            if (cluster.queue().fired() > EVENTS_MAX) {
                throw new Violation("work is bounded", EVENTS_MAX + " events");
            }
        }
    }

    /// Runs until a condition holds, and fails if it does not within the time limit.
    ///
    /// @param what the awaited event, for the error message
    public void await(String what, double secondsMax, BooleanSupplier holds) {
        if (!tryAwait(secondsMax, holds)) {
            throw new Violation(
                    "scenarios make progress", "no " + what + " within " + secondsMax + " s");
        }
    }

    /// Runs until a condition holds or the time limit has passed.
    ///
    /// @return whether the condition holds
    public boolean tryAwait(double secondsMax, BooleanSupplier holds) {
        long end = cluster.queue().now() + (long) (secondsMax * SECOND);
        while (!holds.getAsBoolean()) {
            if (cluster.queue().now() >= end) {
                return false;
            }
            run(STEP / 1e9);
        }
        return true;
    }

    /// Sends a request, and requires an answer of some type.
    <T> void awaitAnswer(Class<? extends T> type, Consumer<Consumer<T>> request) {
        List<T> results = new ArrayList<>();
        request.accept(results::add);
        await("answer", 10, () -> !results.isEmpty());
        require(
                type.isInstance(results.getFirst()),
                "requests get the right answer",
                results + " instead of " + type.getSimpleName());
    }

    /// {@return the epoch that a node has published; 0 if there is none}
    public long epoch(SimNode node) {
        @Nullable PartitionView state = node.published(PARTITION);
        return state == null ? 0 : state.epoch();
    }

    /// {@return whether a node coordinates the partition}
    public boolean coordinates(SimNode node) {
        @Nullable PartitionView state = node.published(PARTITION);
        return node.isUp() && state != null && state.role() == Role.COORDINATING;
    }

    /// {@return the watermark that a node has published; 0 if there is none}
    public long watermark(SimNode node) {
        @Nullable PartitionView state = node.published(PARTITION);
        return state == null ? 0 : state.watermark().index();
    }

    /// Cuts one direction of a link.
    public void cut(SimNode from, SimNode to) {
        cluster.network().cut(from.index(), to.index(), true);
    }

    /// Cuts both directions of a link.
    public void cutBoth(SimNode one, SimNode other) {
        cut(one, other);
        cut(other, one);
    }

    /// Restores both directions of a link.
    public void heal(SimNode one, SimNode other) {
        cluster.network().cut(one.index(), other.index(), false);
        cluster.network().cut(other.index(), one.index(), false);
    }

    /// Cuts all links of a node.
    public void isolate(SimNode node) {
        cluster.nodes().stream().filter(peer -> peer != node).forEach(peer -> cutBoth(node, peer));
    }

    /// Restores all links, and removes all holds.
    public void heal() {
        cluster.network().heal();
    }

    /// Delays all frames on a link that contain a message of some type.
    ///
    /// @param from the sender; null for any
    /// @param to the receiver; null for any
    public void hold(
            @Nullable SimNode from,
            @Nullable SimNode to,
            Class<? extends Message> type,
            long nanos) {
        SimNetwork.Hold hold =
                (sender, receiver, _, message) ->
                        (from == null || from.index() == sender)
                                        && (to == null || to.index() == receiver)
                                        && MessageText.holds(message, type)
                                ? nanos
                                : 0;
        holds.add(hold);
        cluster.network().addHold(hold);
    }

    /// Removes all holds. Messages that are already delayed stay delayed.
    public void endHolds() {
        holds.forEach(cluster.network()::removeHold);
        holds.clear();
    }

    /// Kills a process. The page cache survives.
    public void crash(SimNode node) {
        cluster.crash(node, false);
    }

    /// Kills a process and loses its unsynced writes.
    public void losePower(SimNode node) {
        cluster.crash(node, true);
    }

    /// Kills a process and deletes its disk.
    public void wipe(SimNode node) {
        cluster.crash(node, true);
        node.wipe();
    }

    /// Starts a process.
    public void start(SimNode node) {
        cluster.start(node);
    }

    /// Pauses or resumes a process.
    public void pause(SimNode node, boolean still) {
        if (still) {
            node.pause();
        } else {
            node.resume();
        }
    }

    /// Makes a node a candidate at once, as a forced transfer by an operator does.
    public void forceTakeover(SimNode node) {
        forceTakeover(node, PARTITION);
    }

    /// Makes a node a candidate for all partitions at once.
    public void forceTakeovers(SimNode node) {
        cluster.partitions().forEach(partition -> forceTakeover(node, partition));
    }

    void forceTakeover(SimNode node, PartitionId partition) {
        AdminCommand command =
                new AdminCommand.TransferCoordinator(partition, node.id(), true, _ -> {});
        cluster.command(node, command);
    }

    /// Sends an operator's command to a node, and waits for the result.
    CommandResult command(SimNode node, Function<Consumer<CommandResult>, AdminCommand> command) {
        List<CommandResult> results = new ArrayList<>();
        cluster.command(node, command.apply(results::add));
        await("result of the command", 10, () -> !results.isEmpty());
        return results.getFirst();
    }

    /// Drains, returns or rebuilds the replica on a node, and waits for the result.
    CommandResult changeReplica(SimNode coordinator, SimNode node, ChangeReplica.Action action) {
        return command(
                coordinator,
                reply -> new ChangeReplica(PARTITION, node.id(), action, false, reply));
    }

    /// Places the partition on some nodes, which learn of it within two seconds.
    void place(SimNode... nodes) {
        cluster.place(PARTITION, List.of(nodes), random);
    }

    /// Places the partition on some nodes, and waits until only they have replicas.
    void move(SimNode... nodes) {
        place(nodes);
        await(
                "end of the move",
                30,
                () ->
                        cluster.nodes().stream()
                                .allMatch(node ->
                                        List.of(nodes).contains(node)
                                                ? isVoter(node)
                                                : node.published(PARTITION) == null));
    }

    /// {@return the members in the last configuration on a node}
    List<NodeId> members(SimNode node) {
        return status(node).replicas().stream()
                .filter(ReplicaStatus::member)
                .map(ReplicaStatus::node)
                .toList();
    }

    /// Like [#startAll], with the newest release on all nodes, and waits for a first event.
    ///
    /// @return the coordinator
    SimNode startUpgraded() {
        cluster.nodes().forEach(node -> node.install(false));
        startAll();
        run(0.5);
        SimNode first = awaitCoordinator();
        appendAcknowledged(first);
        run(0.5);
        return first;
    }

    /// {@return whether every partition has a coordinator}
    public boolean allHaveCoordinators() {
        return cluster.partitions().stream()
                .allMatch(partition -> cluster.coordinatorOf(partition) != null);
    }

    /// {@return whether a replica is a voter}
    public boolean isVoter(SimNode node) {
        @Nullable Shard shard = node.shard();
        @Nullable PartitionStatus status = shard == null ? null : shard.status().get(PARTITION);
        return status != null && status.voter();
    }

    /// {@return a new append with one event}
    public Operation operation(String stream, AppendCondition... conditions) {
        return operation(PARTITION, stream, conditions);
    }

    Operation operation(PartitionId partition, String stream, AppendCondition... conditions) {
        NewEvent event =
                new NewEvent(random.uuid(), stream, "opened", "", 0, 0, List.of(), EMPTY, DATA);
        return cluster.checker()
                .history()
                .add(partition, stream, List.of(event), List.of(conditions));
    }

    /// Sends an append to a node.
    ///
    /// @return the answer, once it has arrived
    public AtomicReference<@Nullable AppendResult> append(SimNode node, Operation operation) {
        AtomicReference<@Nullable AppendResult> answer = new AtomicReference<>();
        requests.append(node, operation, 2 * SECOND, answer::set);
        return answer;
    }

    /// Appends one event, and waits until it is acknowledged.
    public Operation appendAcknowledged(SimNode node) {
        Operation operation = operation("s");
        append(node, operation);
        await("acknowledgement", 10, operation::isAcknowledged);
        return operation;
    }

    /// Sends a message that the real sender would not send.
    public void sendForged(SimNode from, SimNode to, PartitionMessage message) {
        FrameWriter frame = new FrameWriter(SimCluster.ID, 0, from.incarnation().startedAt(), 200);
        frame.add(message);
        cluster.network().send(from.index(), to.index(), Lane.CONTROL, frame.finish());
    }

    /// {@return the state of the partition on a node}
    public PartitionStatus status(SimNode node) {
        @Nullable Shard shard = node.shard();
        @Nullable PartitionStatus status = shard == null ? null : shard.status().get(PARTITION);
        if (status == null) {
            throw new IllegalStateException(node.id() + " has no such partition");
        }
        return status;
    }

    /// {@return how often an event has occurred}
    public long count(String event) {
        return cluster.coverage().of(event);
    }

    /// Breaks a promise unless a condition holds.
    public static void require(boolean holds, String promise, String message) {
        if (!holds) {
            throw new Violation(promise, message);
        }
    }

    /// Begins a linearizable read at a node.
    ///
    /// @return the answer, once it has arrived
    public AtomicReference<@Nullable ReadIndexResult> read(SimNode node) {
        return read(node, new ReadIndexRequest.Level.Linearizable());
    }

    AtomicReference<@Nullable ReadIndexResult> read(SimNode node, ReadIndexRequest.Level level) {
        AtomicReference<@Nullable ReadIndexResult> answer = new AtomicReference<>();
        requests.readIndex(node, PARTITION, level, 2 * SECOND, answer::set);
        return answer;
    }
}
