package io.ridgeline.runtime.shard;

import io.ridgeline.engine.lineage.SlotSet;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.StorageException;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A partition as seen by readers and routing. Its state is a volatile field that only the shard's
/// thread writes (R-PE-3).
public sealed class Partition {
    /// Receives a call after new events were confirmed.
    public interface Listener {
        /// Usually called on the shard's thread, so it must only schedule work.
        void onPublished(Partition partition);
    }

    /// The last time that this node has deleted its log of the partition.
    ///
    /// @param count the number of deletions since the node has started
    /// @param history that of the deleted log
    /// @param lastIndex the highest index of that history that this node had known to be confirmed
    public record Deletion(int count, int history, long lastIndex) {}

    private final PartitionId id;
    private final ShardLoop loop;
    private final List<Partition> parents;

    /// Null unless the partition is a child.
    private final @Nullable SlotSet slots;

    private volatile List<Partition> children = List.of();
    private volatile boolean hasBegun;
    private volatile List<NodeId> replicas;
    private volatile @Nullable LogReader reader;
    private volatile boolean isLearner;
    private volatile Deletion lastDeletion = new Deletion(0, 0, 0);

    /// The coordinator, if only other nodes have replicas and the cluster has a layout.
    private volatile @Nullable NodeId remoteCoordinator;

    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private Consumer<KeyLock> lockResolver = lock -> {};

    /// The node to which the engine forwarded the last request, if only other nodes have replicas.
    private volatile @Nullable NodeId lastForwardedTo;

    private volatile PartitionView published =
            new PartitionView(
                    null,
                    0,
                    0,
                    LogPosition.NONE,
                    -1,
                    Role.NONE,
                    false,
                    SkippedEvents.NONE,
                    List.of(),
                    QuorumInUse.UNKNOWN,
                    null,
                    null,
                    0);

    private volatile @Nullable ClosedTime closed;
    private volatile long lastTimerSequence = -1;
    private volatile Consumer<String> keyedStreams = _ -> {};
    private volatile ReadIndexResult.@Nullable Ready standingReadIndex;

    Partition(PartitionId id, ShardLoop loop, List<NodeId> replicas, @Nullable LogReader reader) {
        this(List.of(), id, null, loop);
        this.replicas = List.copyOf(replicas);
        this.reader = reader;
        this.hasBegun = true;
    }

    private Partition(
            List<Partition> parents, PartitionId id, @Nullable SlotSet slots, ShardLoop loop) {
        this.parents = parents;
        this.slots = slots;
        this.id = id;
        this.loop = loop;
        this.replicas = List.of();
    }

    /// A partition that takes its state and its events from elsewhere.
    public abstract static non-sealed class View extends Partition {
        /// Creates the view of a partition, with those of its parents.
        protected View(Partition original, List<Partition> parents) {
            super(parents, original.id, original.slots, original.loop);
        }
    }

    /// {@return a child that has not begun} Called on the shard's thread.
    static Partition childOf(List<Partition> parents, PartitionId id, SlotSet slots) {
        Partition child = new Partition(parents, id, slots, parents.getFirst().loop);
        for (Partition parent : parents) {
            parent.children = Stream.concat(parent.children.stream(), Stream.of(child)).toList();
        }
        return child;
    }

    /// {@return whether it owns its slots, or did so before its end; false while a child is
    /// planned}
    public boolean hasBegun() {
        return hasBegun;
    }

    /// {@return the partitions whose keys it continues}
    public List<Partition> parents() {
        return parents;
    }

    /// {@return the children that have begun}
    public List<Partition> begunChildren() {
        List<Partition> all = children;
        return all.isEmpty() ? all : all.stream().filter(Partition::hasBegun).toList();
    }

    /// {@return the child that continues a slot; null unless it has begun}
    public @Nullable Partition childWith(int slot) {
        List<Partition> all = children;
        for (int i = 0; i < all.size(); i++) {
            Partition child = all.get(i);
            if (child.hasBegun && child.slots != null && child.slots.contains(slot)) {
                return child;
            }
        }
        return null;
    }

    /// {@return its parents, their parents, and so on}
    public Set<Partition> ancestors() {
        if (parents.isEmpty()) {
            return Set.of();
        }
        Set<Partition> ancestors = new LinkedHashSet<>(parents);
        parents.forEach(parent -> ancestors.addAll(parent.ancestors()));
        return ancestors;
    }

    /// {@return the partition and its ancestors, sorted}
    public List<Partition> withAncestors() {
        return Stream.concat(ancestors().stream(), Stream.of(this))
                .sorted(Comparator.comparing(Partition::id))
                .toList();
    }

    /// {@return the number of the partition}
    public PartitionId id() {
        return id;
    }

    /// {@return the loop of the partition's bucket}
    public ShardLoop loop() {
        return loop;
    }

    /// {@return the engine's answer to a request for a read index} It is completed on the shard's
    /// thread. Reads of clients share their requests instead.
    public CompletableFuture<ReadIndexResult> submitReadIndex(
            ReadIndexRequest.Level level, long timeoutNanos) {
        CompletableFuture<ReadIndexResult> answer = new CompletableFuture<>();
        loop.requestReadIndex(
                new ReadIndexRequest(
                        id, level, System.nanoTime() + timeoutNanos, answer::complete));
        return answer;
    }

    /// {@return the nodes that should have a replica, and the coordinator} During a move, the
    /// coordinator may be the only one of them that has the events.
    public List<NodeId> replicas() {
        List<NodeId> placed = replicas;
        NodeId coordinator = coordinator();
        return coordinator == null || placed.contains(coordinator)
                ? placed
                : Stream.concat(placed.stream(), Stream.of(coordinator)).toList();
    }

    /// {@return the coordinator; null if unknown}
    public @Nullable NodeId coordinator() {
        NodeId coordinator = published.coordinator();
        return coordinator != null || isLocal() ? coordinator : remoteCoordinator;
    }

    /// {@return whether enough of its replicas for a write are among some nodes}
    public boolean hasWriteQuorum(Predicate<NodeId> isReachable) {
        return replicas().stream().filter(isReachable).count()
                >= Math.max(1, published().quorum().write());
    }

    /// {@return whether this node has a replica that is neither being built nor waiting for its
    /// removal} The replica of a parent serves reads as soon as it has all events.
    public boolean servesReads() {
        return isLocal() && (!isLearner || published.end() != null);
    }

    /// {@return whether this node has a replica}
    public boolean isLocal() {
        return reader != null;
    }

    /// {@return whether each read of the log takes a round trip to another machine}
    public boolean isLogRemote() {
        return loop.isStorageRemote();
    }

    /// {@return the last deletion of the local log}
    public Deletion lastDeletion() {
        return lastDeletion;
    }

    /// {@return the reader of the local log} It answers from the entries that it has, so features
    /// use `ConfirmedLog` instead.
    ///
    /// @throws StorageException of kind `REMOVED` if the partition is not [local][#isLocal], which
    ///   can change at any time
    public LogReader reader() {
        LogReader local = reader;
        if (local == null) {
            throw new StorageException(
                    StorageException.Kind.REMOVED,
                    "partition " + id + " has moved; ask another node");
        }
        return local;
    }

    /// {@return the latest state that the engine published: watermark, coordinator and role}
    public PartitionView published() {
        return published;
    }

    /// {@return the answer that the engine would give to any linearizable read; null if it must be
    /// asked, or if the state that belongs to it is not published yet}
    public ReadIndexResult.@Nullable Ready standingReadIndex() {
        ReadIndexResult.Ready standing = standingReadIndex;
        return standing != null && hasPublished(standing) ? standing : null;
    }

    boolean hasPublished(ReadIndexResult.Ready index) {
        return published.watermark().index() >= index.watermark().index();
    }

    void setStandingReadIndex(ReadIndexResult.@Nullable Ready index) {
        standingReadIndex = index;
    }

    /// {@return the latest closed time that this node has heard of; null if there is none} The
    /// events up to its position may not be published yet.
    public @Nullable ClosedTime closed() {
        return closed;
    }

    /// {@return a sequence after which this node has ordered no timer; −1 if it has ordered none}
    public long lastTimerSequence() {
        return lastTimerSequence;
    }

    void onTimerSet(long sequence) {
        lastTimerSequence = sequence;
    }

    /// Sets the receiver of the names of new streams that have a partition key of their own. It
    /// runs on the shard's thread. Called before the shard starts.
    public void setKeyedStreamListener(Consumer<String> listener) {
        keyedStreams = listener;
    }

    void onKeyedStream(String stream) {
        keyedStreams.accept(stream);
    }

    /// {@return the node to which the engine will forward requests; null if unknown}
    public @Nullable NodeId forwardTarget() {
        NodeId coordinator = published.coordinator();
        return coordinator == null ? lastForwardedTo : coordinator;
    }

    /// Adds a listener. Called before the shard starts.
    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /// Sets the receiver of overdue locks, which must only schedule work. Called before the shard
    /// starts.
    public void setLockResolver(Consumer<KeyLock> resolver) {
        lockResolver = resolver;
    }

    void onLockOverdue(KeyLock lock) {
        lockResolver.accept(lock);
    }

    /// {@return whether it is later than the one before}
    boolean onClosed(ClosedTime next) {
        ClosedTime before = closed;
        if (before != null && !next.isLaterThan(before)) {
            return false;
        }
        closed = next;
        return true;
    }

    void onBegun() {
        hasBegun = true;
    }

    void onForwarded(NodeId to) {
        lastForwardedTo = to;
    }

    void publish(PartitionView state) {
        published = state;
    }

    boolean isLearner() {
        return isLearner;
    }

    void setLearner(boolean learner) {
        isLearner = learner;
    }

    void place(List<NodeId> nodes, @Nullable NodeId coordinator) {
        replicas = nodes;
        remoteCoordinator = coordinator;
    }

    void onOpened(LogReader opened) {
        reader = opened;
    }

    /// Reads in progress still need the history and the skipped events of the last state.
    void onRemoved() {
        remoteCoordinator = published.coordinator();
        isLearner = true;
        reader = null;
        onDeleting();
    }

    /// Warns the readers before the log is deleted. The engine publishes that only after its turn.
    void onDeleting() {
        standingReadIndex = null;
        PartitionView state = published;
        Deletion before = lastDeletion;
        published = state.removed();
        // A log can be deleted again before it is rebuilt.
        long earlierIndex = before.history() == state.history() ? before.lastIndex() : 0;
        lastDeletion =
                new Deletion(
                        before.count() + 1,
                        state.history(),
                        Math.max(earlierIndex, state.watermark().index()));
    }

    /// Tells the listeners that there may be new events.
    public void notifyListeners() {
        for (Listener listener : listeners) {
            listener.onPublished(this);
        }
    }
}
