package io.ridgeline.client.internal;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.ridgeline.client.ClientObserver;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The thread, the channels and the queues through which one client reaches its cluster.
/// Thread-safe.
public final class ClusterConnection implements AutoCloseable {
    /// The bytes that a connection may buffer for reads and subscriptions.
    private static final int FLOW_CONTROL_BYTES = 4 * 1024 * 1024;

    /// A message holds at least one event, which can be as large as the server's limits allow.
    private static final int MESSAGE_BYTES_MAX = 64 * 1024 * 1024;

    /// Pings detect a link that drops all packets. gRPC does not allow a shorter interval.
    private static final int KEEP_ALIVE_SECONDS = 10;

    private static final int KEEP_ALIVE_TIMEOUT_SECONDS = 5;

    /// TCP doubles its pauses between attempts, so a new socket finds a repaired link sooner.
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

    /// Longer than a usual call with a sync, and much shorter than any timeout.
    private static final Duration LOOP_LEASE = Duration.ofMillis(10);

    private final ClusterIdentity cluster;
    private final CallerRunsEventLoop loop;
    private final ClientOptions options;
    private final Nodes nodes;
    private final Watchdog watchdog;
    private final UnaryCalls unaryCalls;
    private final ClusterMapRefresher refresher;
    private final FeedFactory feeds;
    private final EventLookup lookup;
    private final AppendDispatcher dispatcher;
    private final AppendQueue appends;
    private final List<FreshStartListener> freshStartListeners = new CopyOnWriteArrayList<>();
    private final AtomicInteger restarts = new AtomicInteger();
    private final DisconnectCounter disconnects = new DisconnectCounter();
    private volatile InstantSource clock = InstantSource.system();

    public ClusterConnection(List<String> servers, ClusterIdentity cluster, ClientOptions options) {
        this.cluster = cluster;
        this.options = options;
        this.loop =
                new CallerRunsEventLoop(
                        new DefaultThreadFactory("ridgeline-client", true),
                        LOOP_LEASE,
                        this::pendingCalls);
        this.nodes = new Nodes(servers, this::connectNode);
        this.watchdog = new Watchdog(loop, nodes);
        this.unaryCalls = new UnaryCalls(loop, nodes, options);
        this.refresher = new ClusterMapRefresher(loop, nodes, unaryCalls);
        SessionPosition session = new SessionPosition(cluster, refresher::notePartition);
        this.feeds =
                new FeedFactory(nodes, options, unaryCalls, refresher, session, new Receivers());
        this.lookup = new EventLookup(unaryCalls, nodes, refresher, session);
        InFlightLimit limit =
                new InFlightLimit(options.inFlightBytesMax(), options.inFlightCountMax());
        this.dispatcher = new AppendDispatcher(loop, nodes, refresher, options, limit, session);
        this.appends = new AppendQueue(loop, dispatcher, limit);
    }

    private Node connectNode(String address) {
        // The callback runs during a call, when the node already exists.
        Node[] self = new Node[1];
        OpenCalls calls = new OpenCalls(this::wakeWatchdog);
        NettyChannelBuilder channel =
                NettyChannelBuilder.forTarget(ServerAddress.target(ServerAddress.check(address)))
                        .intercept(
                                cluster.interceptor(
                                        () -> self[0].isOfAnotherCluster(System.nanoTime())))
                        .intercept(calls)
                        .intercept(new LocalOnly())
                        .intercept(MemberCalls.interceptor())
                        .eventLoopGroup(loop)
                        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                        // A class would be instantiated by reflection, which native executables
                        // lack.
                        .channelFactory(
                                () -> disconnects.watch(new SelectorChannel(loop)),
                                InetSocketAddress.class)
                        .directExecutor()
                        .disableServiceConfigLookUp()
                        .disableRetry()
                        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                        .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .flowControlWindow(FLOW_CONTROL_BYTES)
                        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                        .userAgent(options.userAgent());
        self[0] = new Node(address, options.security().secure(channel).build(), calls);
        return self[0];
    }

    /// {@return the calls that wait for an answer or a retry} Only a short read of a feed and a
    /// pipelined append are sure to count just once.
    private int pendingCalls() {
        int count = appends.count() + unaryCalls.pendingCount();
        for (Node node : nodes.all()) {
            count += node.calls.waitingCount();
        }
        return count;
    }

    private void wakeWatchdog() {
        watchdog.wake();
    }

    public FeedFactory feeds() {
        return feeds;
    }

    public EventLookup lookup() {
        return lookup;
    }

    public AppendQueue appends() {
        return appends;
    }

    public Duration timeout() {
        return options.timeout();
    }

    public boolean correlates() {
        return options.correlates();
    }

    public ClientObserver observers() {
        return options.observers();
    }

    /// {@return the id of the cluster; null before the first answer}
    public @Nullable UUID clusterId() {
        return cluster.id();
    }

    /// {@return the highest ordinal that this client has written or read; 0 for none}
    public long highestOrdinal() {
        return feeds.session().ordinal();
    }

    /// {@return the creation time for events that have none}
    public Instant now() {
        return clock.instant();
    }

    public void useClock(InstantSource source) {
        clock = Objects.requireNonNull(source, "source");
    }

    /// {@return how often the client has [forgotten its cluster][#forgetCluster]}
    public int restarts() {
        return restarts.get();
    }

    /// {@return a count that rises whenever stored events may have been replaced} That takes a
    /// restore or a last-resort repair, which ends connections, or begins a new history.
    public int interruptions() {
        return (disconnects.count() + feeds.session().historyChanges()) & Integer.MAX_VALUE;
    }

    /// {@return an action that removes the listener}
    public Runnable onFreshStart(FreshStartListener listener) {
        freshStartListeners.add(listener);
        return () -> freshStartListeners.remove(listener);
    }

    public List<FreshStartListener> freshStartListeners() {
        return List.copyOf(freshStartListeners);
    }

    /// Fails the appends in flight, and drops all knowledge of the cluster.
    public CompletableFuture<Void> forgetCluster() {
        return CompletableFuture.runAsync(
                () -> {
                    dispatcher.failAll("the cluster was replaced");
                    cluster.forget();
                    feeds.session().clear();
                    refresher.reset();
                    restarts.incrementAndGet();
                },
                loop);
    }

    public boolean isClosed() {
        return nodes.isClosed();
    }

    @Override
    public void close() {
        dispatcher.close();
        nodes.close();
        refresher.close();
        for (Node node : nodes.all()) {
            try {
                node.channel.awaitTermination(1, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2_000);
    }
}
