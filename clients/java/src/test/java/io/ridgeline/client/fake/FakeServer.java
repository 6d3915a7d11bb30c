package io.ridgeline.client.fake;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResult;
import io.ridgeline.api.v1.AppendStreamRequest;
import io.ridgeline.api.v1.Error;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetRoutingResponse;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.SubscribeRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/// An in-memory server on the loopback interface, which can simulate failures.
public final class FakeServer implements AutoCloseable {
    private static final Set<Integer> ALL =
            IntStream.range(0, InMemoryEventStore.PARTITIONS)
                    .boxed()
                    .collect(Collectors.toUnmodifiableSet());

    final InMemoryEventStore store;
    final List<AppendStreamRequest> messages = new CopyOnWriteArrayList<>();
    final List<AppendRequest> appendRequests = new CopyOnWriteArrayList<>();
    final AtomicInteger subscriptions = new AtomicInteger();
    final AtomicInteger framesSent = new AtomicInteger();
    volatile Predicate<AppendRequest> lostInOrder = it -> false;
    volatile Function<AppendRequest, Optional<AppendResult>> refusal = it -> Optional.empty();
    final List<Message> commands = new CopyOnWriteArrayList<>();
    final Set<Integer> upgraded = ConcurrentHashMap.newKeySet();
    volatile Function<Integer, Optional<Error>> commandRefusal = it -> Optional.empty();
    final AtomicInteger losing = new AtomicInteger();
    volatile int eventsPerMessage = 3;
    volatile boolean sharesReads;
    final AtomicInteger stallsSent = new AtomicInteger();
    volatile List<Integer> stalled = List.of();
    final AtomicInteger shortReadsCalls = new AtomicInteger();
    volatile int breakingAfter = Integer.MAX_VALUE;
    final String name;
    final List<ReadAllRequest> readAlls = new CopyOnWriteArrayList<>();
    final List<SubscribeRequest> subscribes = new CopyOnWriteArrayList<>();
    final AtomicInteger notReplicaErrors = new AtomicInteger();
    final AtomicInteger routingRequests = new AtomicInteger();
    final List<Position> requiredPositions = new CopyOnWriteArrayList<>();
    volatile @Nullable GetRoutingResponse frozenRouting;
    private volatile String clusterId = "";
    private volatile Set<Integer> partitions = ALL;
    private volatile List<FakeServer> cluster = List.of();
    private volatile int unreadable = -1;
    private volatile ErrorCode unreadableAs = ErrorCode.NOT_READY;
    private final List<Runnable> held = new ArrayList<>();
    private boolean holding;
    private final List<ServerServiceDefinition> services = new ArrayList<>();
    private final InetAddress host;
    private final int port;
    private Server server;
    private volatile String members = "";
    volatile Duration probeDelay = Duration.ZERO;
    volatile boolean isSick;
    volatile boolean isCutOff;
    volatile int replicatedEvents = Integer.MAX_VALUE;

    /// Starts a server on a free port.
    public FakeServer(InMemoryEventStore store, String name) {
        this(store, name, InetAddress.getLoopbackAddress());
    }

    /// Starts a server on a free port of the given address.
    public FakeServer(InMemoryEventStore store, String name, InetAddress host) {
        this.store = store;
        this.name = name;
        this.host = host;
        this.server = start(0);
        this.port = server.getPort();
    }

    private Server start(int onPort) {
        try {
            return NettyServerBuilder.forAddress(new InetSocketAddress(host, onPort))
                    .addService(new FakeEventStore(this))
                    .addService(new FakeAdmin(this))
                    .addServices(services)
                    .intercept(new ClusterIdInterceptor(this))
                    .intercept(FakeMerge.localOnlyInterceptor())
                    .maxInboundMessageSize(16 * 1024 * 1024)
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return the address for clients}
    public String address() {
        return (host instanceof Inet6Address ? "[::1]:" : "127.0.0.1:") + port;
    }

    /// {@return the store}
    public InMemoryEventStore store() {
        return store;
    }

    /// {@return the messages of all `AppendStream` calls}
    public List<AppendStreamRequest> messages() {
        return messages;
    }

    /// Fails each `AppendInOrder` call that has such a transaction, but stores its other ones.
    public void loseInOrder(Predicate<AppendRequest> isLost) {
        lostInOrder = isLost;
    }

    /// {@return the requests of all `Append` calls}
    public List<AppendRequest> appendRequests() {
        return appendRequests;
    }

    /// {@return the number of `Subscribe` calls}
    public int subscriptions() {
        return subscriptions.get();
    }

    /// {@return the number of sent messages with events}
    public int framesSent() {
        return framesSent.get();
    }

    /// Refuses the requests for which the function returns an error.
    public void refuse(Function<AppendRequest, Optional<AppendResult>> function) {
        refusal = function;
    }

    /// Refuses the commands of operators for which the function returns an error.
    ///
    /// @param function gets the number of the partition
    public void refuseCommands(Function<Integer, Optional<Error>> function) {
        commandRefusal = function;
    }

    /// {@return the requests of operators' commands, including refused ones}
    public List<Message> commands() {
        return commands;
    }

    /// Processes the next messages, but breaks their call instead of sending the answer.
    public void loseAnswers(int messageCount) {
        losing.set(messageCount);
    }

    /// Breaks each read and subscription after a number of messages with events.
    public void breakReadsAfter(int messageCount) {
        breakingAfter = messageCount;
    }

    /// Answers reads of streams on the shared call. The server otherwise leaves all reads to calls
    /// of their own.
    public void shareReads() {
        sharesReads = true;
    }

    /// Makes the server unable to fetch the partitions that it lacks.
    public void cutOff() {
        isCutOff = true;
    }

    /// Sends nothing to unordered subscribers once the store has more events than now.
    public void stopReplicating() {
        replicatedEvents = store.size();
    }

    /// Holds up ordered readers, as partitions without a quorum do. Subscribers notice a change
    /// with the next append.
    public void stall(List<Integer> partitionsWithoutQuorum) {
        stalled = partitionsWithoutQuorum;
    }

    /// {@return the number of heartbeats that have named stalled partitions}
    public int stallsSent() {
        return stallsSent.get();
    }

    /// {@return the number of `ShortReads` calls}
    public int shortReadsCalls() {
        return shortReadsCalls.get();
    }

    /// Sets the number of events per message of a read or subscription.
    public void eventsPerMessage(int count) {
        eventsPerMessage = count;
    }

    /// Adds members to the reported status, as a comma-separated list of NAME=ADDRESS.
    public void members(String text) {
        members = text;
    }

    /// Sets the cluster id. Requests for another cluster are refused.
    public void clusterId(UUID id) {
        clusterId = id.toString();
    }

    String clusterId() {
        return clusterId;
    }

    /// {@return the positions that each `ReadStream` call required to be visible}
    public List<Position> requiredPositions() {
        return requiredPositions;
    }

    String members() {
        return members;
    }

    /// Combines servers with the same store into a cluster.
    ///
    /// @param held the partitions of each server
    public static void cluster(List<FakeServer> servers, List<Set<Integer>> held) {
        for (int i = 0; i < servers.size(); i++) {
            servers.get(i).partitions = Set.copyOf(held.get(i));
            servers.get(i).cluster = List.copyOf(servers);
        }
    }

    /// Refuses requests for a partition as temporarily unreadable; -1 for none.
    public void unreadable(int partition) {
        unreadable = partition;
    }

    /// Refuses requests for a partition with an error code.
    public void unreadable(int partition, ErrorCode code) {
        unreadableAs = code;
        unreadable = partition;
    }

    ErrorCode unreadableAs() {
        return unreadableAs;
    }

    int unreadable() {
        return unreadable;
    }

    /// Answers `GetRouting` with the present partitions, whatever splits and merges follow.
    public void freezeRouting() {
        frozenRouting = FakeEventStore.routing(this);
    }

    /// Makes the answers to probes say that the host is sick.
    public void sayItIsSick() {
        isSick = true;
    }

    /// Answers probes as late as a node in another region would.
    public void answerProbesAfter(Duration delay) {
        probeDelay = delay;
    }

    /// Answers `GetRouting` with the current partitions again.
    public void thawRouting() {
        frozenRouting = null;
    }

    /// {@return all servers of the cluster}
    List<FakeServer> cluster() {
        return cluster;
    }

    /// {@return whether the server answers `GetRouting`}
    boolean hasRouting() {
        return !cluster.isEmpty();
    }

    boolean holds(int partition) {
        return partitions.contains(partition);
    }

    /// {@return whether the current call can read a partition}
    boolean reaches(int partition) {
        return holds(partition) || (!isCutOff && !FakeMerge.isLocalOnly());
    }

    /// {@return the partitions of a request; all if it names none}
    Set<Integer> requestedPartitions(List<Integer> named) {
        return new TreeSet<>(named.isEmpty() ? store.lineage().partitions() : named);
    }

    /// {@return the requested partitions of each `ReadAll` call; empty for all}
    public List<List<Integer>> readAlls() {
        return readAlls.stream().map(ReadAllRequest::getPartitionsList).toList();
    }

    /// {@return the number of requests that were refused because the server does not have the
    /// partition}
    public int notReplicaErrors() {
        return notReplicaErrors.get();
    }

    /// {@return the number of `GetRouting` calls}
    public int routingRequests() {
        return routingRequests.get();
    }

    /// Delays all answers until [#release].
    public synchronized void hold() {
        holding = true;
    }

    /// Sends the delayed answers, and then ends the delay, so that no new answer overtakes them.
    public void release() {
        for (List<Runnable> next = takeHeld(); !next.isEmpty(); next = takeHeld()) {
            next.forEach(Runnable::run);
        }
    }

    private synchronized List<Runnable> takeHeld() {
        List<Runnable> taken = List.copyOf(held);
        held.clear();
        holding = !taken.isEmpty();
        return taken;
    }

    void answer(Runnable answer) {
        synchronized (this) {
            if (holding) {
                held.add(answer);
                return;
            }
        }
        answer.run();
    }

    /// Adds a service, or replaces the one of the same name. Restarts the server.
    public void serve(BindableService service) {
        services.add(service.bindService());
        stop();
        restart();
    }

    /// Stops the server, breaks its connections, and drops the delayed answers.
    public void stop() {
        server.shutdownNow();
        try {
            server.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        synchronized (this) {
            held.clear();
        }
    }

    /// Starts the server again, with the same port and store.
    public void restart() {
        // The port is free once the old connections are closed.
        server =
                Awaitility.await()
                        .ignoreException(UncheckedIOException.class)
                        .until(() -> start(port), it -> true);
    }

    @Override
    public void close() {
        stop();
    }
}
