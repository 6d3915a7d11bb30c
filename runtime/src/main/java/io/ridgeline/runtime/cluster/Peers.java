package io.ridgeline.runtime.cluster;

import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.config.ConfigurationException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The state of the handshake with all other members: the latest [Hello] of each, and whether it
/// fits this node. Thread-safe.
///
/// Two nodes conflict if they belong to different clusters, were founded on different facts, or
/// share no protocol version. Both log it once. A node that conflicts with more than half of the
/// members is *rejected*: it is the one that is wrong, and shuts down.
public final class Peers {
    private static final Logger LOG = Logger.getLogger(Peers.class);

    private final ProtocolVersions ownVersions;
    private final BiConsumer<NodeId, ByteBuffer> sender;
    private final SortedMap<NodeId, Hello> hellos = new TreeMap<>();

    /// The latest start time of each node that this node has heard of.
    private final SortedMap<NodeId, Long> latestStarts = new TreeMap<>();

    /// The latest start time of this node that others have heard of.
    private long latestOwnStart;

    /// The conflicts with nodes that share a protocol version, as text for the log.
    private final SortedMap<NodeId, String> conflicts = new TreeMap<>();

    /// The nodes whose record names another cluster. Written under the lock, read without it.
    private final Set<NodeId> otherClusterNodes = ConcurrentHashMap.newKeySet();

    /// The versions of nodes that share none with this node. Written under the lock, read without
    /// it for each message.
    private final SortedMap<NodeId, ProtocolVersions> incompatibleVersions =
            new ConcurrentSkipListMap<>();

    private Hello own;
    private List<NodeId> otherMembers = List.of();
    private @Nullable ConfigurationException rejection;
    private Consumer<ConfigurationException> onRejected = reason -> {};
    private LongConsumer onStartHeard = startedAt -> {};
    private LongConsumer onOwnStartRemembered = startedAt -> {};
    private Consumer<SortedMap<NodeId, Long>> saveStarts = starts -> {};
    private final Executor startActions;

    /// @param own the hello of this node until [#setRecord] is called
    /// @param sender sends to a peer if it is connected
    public Peers(Hello own, BiConsumer<NodeId, ByteBuffer> sender, NodeThreads threads) {
        startActions = threads.queue("peer-start", Integer.MAX_VALUE);
        this.own = own;
        this.ownVersions = own.versions();

        this.sender = sender;
    }

    synchronized NodeId self() {
        return own.run().node();
    }

    /// Replaces the members of the cluster, and forgets all nodes that are no longer members.
    public synchronized void setMembers(Collection<NodeId> members) {
        otherMembers = members.stream().filter(node -> !node.equals(self())).toList();
        hellos.keySet().retainAll(otherMembers);
        conflicts.keySet().retainAll(otherMembers);
        incompatibleVersions.keySet().retainAll(otherMembers);
        otherClusterNodes.retainAll(otherMembers);
    }

    /// Registers an action for each start time that this node hears of. Runs on a thread of its
    /// own, so it may block.
    public synchronized void onStartHeard(LongConsumer action) {
        onStartHeard = action;
    }

    /// Lets the start times of the peers outlast this run.
    ///
    /// @param save gets them after each change, and may block
    public synchronized void keepStarts(
            SortedMap<NodeId, Long> saved, Consumer<SortedMap<NodeId, Long>> save) {
        saved.forEach((node, startedAt) -> latestStarts.merge(node, startedAt, Math::max));
        saveStarts = save;
    }

    /// Registers an action for each start of this node that a peer remembers, apart from the
    /// present one. It runs before the next message of that peer is handled, and must not block.
    public synchronized void onOwnStartRemembered(LongConsumer action) {
        onOwnStartRemembered = action;
    }

    /// Sends the hello of this node on a new connection.
    public void onConnected(NodeId peer) {
        long receiverStart;
        synchronized (this) {
            receiverStart = latestStarts.getOrDefault(peer, 0L);
        }
        sendHello(peer, receiverStart);
    }

    private void sendHello(NodeId peer, long receiverStart) {
        ByteBuffer hello;
        synchronized (this) {
            hello = own.encode(receiverStart);
        }
        sender.accept(peer, hello);
    }

    /// Waits until all other members have sent a hello, or until the timeout.
    ///
    /// @return the latest start time of this node that any of them has heard of; 0 if none
    public synchronized long awaitLatestOwnStart(long timeoutNanos) throws InterruptedException {
        Optional<Boolean> _ =
                await(timeoutNanos, _ -> hasAllHellos() ? Optional.of(true) : Optional.empty());
        return latestOwnStart;
    }

    private boolean hasAllHellos() {
        return otherMembers.stream().allMatch(node -> hellos.containsKey(node) || isRemoved(node));
    }

    /// Waits until the hellos allow a decision. They do not change while it is made.
    ///
    /// @return empty after the timeout
    synchronized <T> Optional<T> await(
            long timeoutNanos, Function<Collection<Hello>, Optional<T>> decision)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeoutNanos;
        while (true) {
            Optional<T> made = decision.apply(hellos.values());
            long left = deadline - System.nanoTime();
            if (made.isPresent() || left <= 0) {
                return made;
            }
            // Rounded up, since wait(0) would wait forever.
            wait(TimeUnit.NANOSECONDS.toMillis(left) + 1);
        }
    }

    /// {@return whether the layout of this node has removed a node from the cluster}
    public synchronized boolean isRemoved(NodeId node) {
        ClusterLayout layout = own.layout();
        return layout != null && layout.removed().contains(node);
    }

    /// Replaces the layout of this node, which must be saved, and sends it to all members.
    public void setLayout(ClusterLayout layout) {
        update(old -> old.withLayout(layout)).forEach(this::onConnected);
    }

    /// Changes the hello of this node, and compares it with those of the others.
    ///
    /// @return the members that must get it
    private synchronized List<NodeId> update(UnaryOperator<Hello> change) {
        own = change.apply(own);
        new TreeMap<>(hellos).forEach(this::compare);
        return otherMembers;
    }

    /// Sends the layout again if a peer has not announced it.
    public void resendLayout(NodeId peer) {
        synchronized (this) {
            ClusterLayout layout = own.layout();
            Hello hello = hellos.get(peer);
            if (layout == null || hello == null || !layout.isNewerThan(hello.layout())) {
                return;
            }
        }
        onConnected(peer);
    }

    /// {@return the newest layout of this node and the others of its cluster; empty if none has
    /// one}
    public synchronized Optional<ClusterLayout> newestLayout() {
        ClusterLayout newest = own.layout();
        for (Hello hello : hellos.values()) {
            ClusterLayout layout = hello.layout();
            if (layout != null && layout.isNewerThan(newest) && hasJoined(hello.run().node())) {
                newest = layout;
            }
        }
        return Optional.ofNullable(newest);
    }

    /// {@return whether a node has joined this cluster}
    public synchronized boolean hasJoined(NodeId node) {
        return !conflicts.containsKey(node) && hello(node).map(Hello::record).isPresent();
    }

    /// Replaces the incarnation of this node, and sends it to all members.
    public void setIncarnation(Incarnation run) {
        update(old -> old.withRun(run)).forEach(this::onConnected);
    }

    private void onOwnStartHeard(long startedAt) {
        @Nullable LongConsumer action;
        synchronized (this) {
            latestOwnStart = Math.max(latestOwnStart, startedAt);
            action = startedAt > own.run().startedAt() ? onStartHeard : null;
            if (startedAt != own.run().startedAt()) {
                onOwnStartRemembered.accept(startedAt);
            }
        }
        if (action != null) {
            startActions.execute(() -> action.accept(startedAt));
        }
    }

    /// Handles the hello of a peer.
    ///
    /// @throws MalformedDataException if it cannot be decoded
    public void onHello(NodeId from, ByteBuffer message) {
        ProtocolVersions versions = Hello.versions(message);
        if (ownVersions.shared(versions).isPresent()) {
            onOwnStartHeard(Hello.receiverStart(message));
            onHello(from, Hello.decode(message));
        } else {
            onIncompatibleVersions(from, versions);
        }
    }

    private void onIncompatibleVersions(NodeId from, ProtocolVersions versions) {
        boolean isNew;
        synchronized (this) {
            hellos.remove(from);
            conflicts.remove(from);
            isNew = !versions.equals(incompatibleVersions.put(from, versions));
        }
        if (isNew) {
            LOG.errorf(
                    "node %s speaks protocol versions %s, this node %s: they share none, and ignore"
                            + " each other; %s",
                    from, versions, ownVersions, upgradeHint(ownVersions, versions));
        }
        checkRejected();
    }

    private static String upgradeHint(ProtocolVersions here, ProtocolVersions there) {
        return (here.max() < there.max() ? "upgrade this node" : "upgrade that node")
                + " first, to a release that speaks "
                + (here.max() < there.max() ? there.min() : here.min())
                + ", without skipping one, or stop all nodes for the upgrade: see docs/operating/upgrade.md";
    }

    void onHello(NodeId from, Hello hello) {
        if (!hello.run().node().equals(from)) {
            LOG.errorf(
                    "node %s calls itself %s: set its ridgeline.node to the name that it has in the"
                            + " list of members",
                    from, hello.run().node());
            return;
        }
        LongConsumer action;
        long earlierStart;
        synchronized (this) {
            action = onStartHeard;
            earlierStart = latestStarts.getOrDefault(from, 0L);
            incompatibleVersions.remove(from);
            hellos.put(from, hello);
            latestStarts.merge(from, hello.run().startedAt(), Math::max);
            compare(from, hello);
        }
        startActions.execute(() -> action.accept(hello.run().startedAt()));
        if (hello.run().startedAt() > earlierStart) {
            startActions.execute(this::saveLatestStarts);
            if (earlierStart > 0) {
                // The first hello to the new run may name that run already.
                sendHello(from, earlierStart);
            }
        }
        checkRejected();
    }

    private void saveLatestStarts() {
        SortedMap<NodeId, Long> starts;
        Consumer<SortedMap<NodeId, Long>> save;
        synchronized (this) {
            starts = new TreeMap<>(latestStarts);
            save = saveStarts;
        }
        save.accept(starts);
    }

    /// Wakes the threads that wait for hellos, and reports it if most members reject this node.
    private void checkRejected() {
        ConfigurationException reason;
        Consumer<ConfigurationException> action;
        synchronized (this) {
            if (conflictingNodes() * 2 > otherMembers.size() + 1) {
                rejection = rejection();
            }
            reason = rejection;
            action = onRejected;
            notifyAll();
        }
        if (reason != null) {
            action.accept(reason);
        }
    }

    private int conflictingNodes() {
        return conflicts.size() + incompatibleVersions.size();
    }

    private void compare(NodeId from, Hello hello) {
        ClusterRecord ownRecord = own.record();
        ClusterRecord record = hello.record();
        if (ownRecord != null
                && record != null
                && !ownRecord.clusterId().equals(record.clusterId())) {
            otherClusterNodes.add(from);
        } else {
            otherClusterNodes.remove(from);
        }
        List<FactMismatch> mismatches = mismatches(own, hello);
        if (mismatches.isEmpty()) {
            conflicts.remove(from);
            return;
        }
        String text = FactMismatch.text(mismatches);
        if (!text.equals(conflicts.put(from, text))) {
            LOG.errorf(
                    "node %s cannot be in the same cluster as this node: %s; correct the"
                            + " configuration of the one that is wrong",
                    from, text);
        }
    }

    private ConfigurationException rejection() {
        if (conflicts.isEmpty()) {
            return new ConfigurationException(
                    "this node speaks protocol versions "
                            + ownVersions
                            + " and shares none with most members of its cluster: "
                            + incompatibleVersions.entrySet().stream()
                                    .map(each ->
                                            "node " + each.getKey() + " speaks " + each.getValue())
                                    .collect(Collectors.joining(", "))
                            + "; start a release of Ridgeline here that speaks one of theirs, and"
                            + " upgrade without skipping one: see"
                            + " docs/operating/upgrade.md; the data of this node is unchanged");
        }
        StringBuilder all =
                new StringBuilder("this node contradicts most members of its cluster: ");
        conflicts.forEach((node, text) ->
                all.append("node ").append(node).append(": ").append(text).append("; "));
        return new ConfigurationException(
                all
                        + "correct its configuration and, if it was founded with a wrong one, give"
                        + " it an empty data folder");
    }

    /// A node without a record will take the other one's, so only its configuration must fit.
    private static List<FactMismatch> mismatches(Hello own, Hello other) {
        ClusterRecord ownRecord = own.record();
        ClusterRecord record = other.record();
        if (ownRecord != null && record != null) {
            List<FactMismatch> mismatches = ownRecord.founding().differencesTo(record.founding());
            return mismatches.isEmpty() && !ownRecord.equals(record)
                    ? List.of(
                            new FactMismatch(
                                    "cluster id",
                                    ownRecord.clusterId().toString(),
                                    record.clusterId().toString()))
                    : mismatches;
        }
        if (ownRecord != null) {
            return ownRecord
                    .founding()
                    .contradictedBy(other.founding().given(own.layout()))
                    .stream()
                    .map(FactMismatch::reversed)
                    .toList();
        }
        if (record != null) {
            return record.founding().contradictedBy(own.founding().given(other.layout()));
        }
        return own.founding().mayFound() && other.founding().mayFound()
                ? own.founding().settled(1).differencesTo(other.founding().settled(1))
                : List.of();
    }

    /// Founding is final, so half of the members disagreeing is enough to refuse it.
    synchronized void requireMajorityAgrees() {
        if (conflictingNodes() * 2 >= otherMembers.size() + 1 && !otherMembers.isEmpty()) {
            throw rejection();
        }
    }

    /// Registers an action for the case that this node is rejected. Runs it at once if that has
    /// happened; may run it several times.
    public void onRejected(Consumer<ConfigurationException> action) {
        ConfigurationException already;
        synchronized (this) {
            onRejected = action;
            already = rejection;
        }
        if (already != null) {
            action.accept(already);
        }
    }

    /// Throws if most members have rejected this node.
    ///
    /// @throws ConfigurationException with the reasons
    public synchronized void requireNotRejected() {
        if (rejection != null) {
            throw rejection;
        }
    }

    /// Sets the record of this node, and sends it to all members.
    public void setRecord(ClusterRecord record) {
        List<NodeId> receivers = update(old -> old.withRecord(record));
        checkRejected();
        ByteBuffer encoded = hello(self()).orElseThrow().encode();
        receivers.forEach(peer -> sender.accept(peer, encoded.duplicate()));
    }

    /// {@return the latest hello of a node; empty if there is none}
    public synchronized Optional<Hello> hello(NodeId node) {
        return node.equals(own.run().node())
                ? Optional.of(own)
                : Optional.ofNullable(hellos.get(node));
    }

    /// {@return the protocol versions of a node; empty if it has not sent a hello}
    public synchronized Optional<ProtocolVersions> versions(NodeId node) {
        return hello(node)
                .map(Hello::versions)
                .or(() -> Optional.ofNullable(incompatibleVersions.get(node)));
    }

    /// {@return whether messages of a node must be ignored, because it belongs to another cluster
    /// or shares no protocol version with this node}
    public boolean isIncompatible(NodeId node) {
        return incompatibleVersions.containsKey(node) || otherClusterNodes.contains(node);
    }

    /// {@return whether a node has sent a hello that fits this node}
    public synchronized boolean isCompatible(NodeId node) {
        return hellos.containsKey(node) && !conflicts.containsKey(node);
    }

    /// {@return the other members that answer probes of their health}
    public synchronized List<NodeId> probed() {
        return otherMembers.stream()
                .filter(node -> isCompatible(node) && !isRemoved(node))
                .toList();
    }

    /// {@return the address at which clients reach a node, as host:port; empty if unknown}
    public String clientAddress(NodeId node) {
        return hello(node).map(Hello::clientAddress).orElse("");
    }
}
