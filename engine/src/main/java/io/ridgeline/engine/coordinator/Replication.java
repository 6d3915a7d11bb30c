package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.ByteBudget;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.context.NodeMap;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.Memberships;
import io.ridgeline.engine.log.Promises;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.ReplicaSet;
import io.ridgeline.engine.message.FromCoordinator.ConfirmTransaction;
import io.ridgeline.engine.message.FromCoordinator.MemoryLost;
import io.ridgeline.engine.message.FromCoordinator.RemovalConsent;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.ToCoordinator.ReplicateRefusal;
import io.ridgeline.engine.message.ToCoordinator.ReplicateWriteAck;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.transport.Lane;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Sends a coordinator's log to the other replicas.
///
/// A replica that keeps up gets entries as they are appended, within a window of bytes and entries.
/// A lagging one is only told where the log ends, and asks for pages. Entries that are not
/// acknowledged are sent again, with back-off and jitter. A slow replica never delays the others.
public final class Replication {
    /// Entries are sent again at the first timeout if they take at most this fraction of a message.
    private static final int RESENT_FRACTION = 16;

    private final ReplicaLog log;
    private final Promises promises;
    private final ReplicaSet replicas;
    private final ReplicaContext context;
    private final FailureDetector detector;
    private final Limits limits;
    private final Timings timings;
    private final RecentEntries recent;
    private final long firstIndexOfEpoch;
    private final NodeMap<Progress> byNode = new NodeMap<>();

    /// The storage ids of the replicas that were told to remove their logs. Their acknowledgements
    /// must not count, even if the layout wants a replica on their nodes again.
    private final Set<UUID> removed = new HashSet<>();

    /// @param recentBytes the budget for recent entries of all partitions of the shard
    public Replication(
            ReplicaLog log,
            ReplicaContext context,
            FailureDetector detector,
            ByteBudget recentBytes) {
        this.log = log;
        this.promises = log.promises();
        this.replicas = log.replicas();
        this.context = context;
        this.detector = detector;
        this.limits = context.limits();
        this.timings = context.timings();
        long next = log.lastIndex() + 1;
        this.firstIndexOfEpoch = next;
        this.recent = new RecentEntries(next, limits.windowBytesMax(), recentBytes);
        readMembers(next);
    }

    /// Adds replicas that have become members.
    void readMembers(long next) {
        for (NodeId member : replicas.nodes()) {
            add(member, next);
        }
    }

    /// {@return whether the replica is new}
    private boolean add(NodeId node, long next) {
        if (node.equals(context.self()) || byNode.get(node) != null) {
            return false;
        }
        if (byNode.isEmpty()) {
            // Without other replicas, new entries were not kept.
            recent.beginAt(log.lastIndex() + 1);
        }
        byNode.put(node, new Progress(node, next));
        return true;
    }

    /// Adds learners: replicas that should hold the partition, but do not count yet (N3). Removes
    /// those that should not hold it any more.
    public void reviewLearners() {

        Set<NodeId> kept = new HashSet<>(replicas.placement().nodes());
        replicas.nodes().forEach(kept::add);
        byNode.removeIf(progress -> !kept.contains(progress.node));
        for (NodeId node : replicas.placement().nodes()) {
            if (add(node, log.lastIndex() + 1)) {
                onNewContact(node);
            }
        }
    }

    /// {@return whether a replica was told to remove its log}
    public boolean isRemoved(UUID storageId) {
        return !removed.isEmpty() && removed.contains(storageId);
    }

    /// Tells a replica to remove its log, perhaps once more.
    public void remove(NodeId node, UUID storageId) {
        removed.add(storageId);
        Progress progress = byNode.get(node);
        if (progress != null && storageId.equals(progress.storageId)) {
            progress.storageId = null;
            progress.acked = 0;
            // Its successor does not know the coordinator.
            onNewContact(node);
        }
        context.send(node, Lane.CONTROL, new RemovalConsent(promises.header(), storageId));
    }

    /// {@return the progress of all other replicas}
    public Iterable<Progress> all() {
        return byNode.values();
    }

    /// {@return the progress of another replica; null if the node is no member}
    public @Nullable Progress of(NodeId node) {
        return byNode.get(node);
    }

    /// {@return why a replica, which may be this one, is no intact and up-to-date copy}
    public Degradation degradation(NodeId node) {
        Progress progress = byNode.get(node);
        Memberships memberships = log.memberships();
        if (!memberships.isEmpty() && memberships.latest().isDrained(node)) {
            return Degradation.DRAINED;
        } else if (node.equals(context.self())) {
            return ownDegradation();
        } else if (progress == null || !detector.isInContact(node)) {
            return Degradation.SILENT;
        } else if (detector.isCopying(node) && (progress.stalled || !hasAnswered(progress))) {
            return Degradation.JOINING;
        } else if (progress.stalled) {
            return Degradation.STALLED;
        } else if (progress.storageId == null
                || memberships.isEmpty()
                || !memberships.latest().names(node, progress.storageId)) {
            return Degradation.JOINING;
        } else if (progress.damaged) {
            return Degradation.DAMAGED;
        }
        boolean isUnproven = progress.probing && progress.acked == 0;
        return progress.level && !isUnproven ? Degradation.NONE : Degradation.BEHIND;
    }

    private Degradation ownDegradation() {
        if (!countsItself()) {
            return Degradation.JOINING;
        }
        return log.isReadable() ? Degradation.NONE : Degradation.DAMAGED;
    }

    /// {@return whether the last configuration counts this replica} It may have taken over while
    /// its suspension was not confirmed yet (N9).
    boolean countsItself() {
        Memberships memberships = log.memberships();
        return memberships.isEmpty()
                || log.replicas().isSole()
                || memberships.latest().names(context.self(), log.storageId());
    }

    /// {@return whether the running process of a replica's node has acknowledged anything}
    private boolean hasAnswered(Progress progress) {
        Incarnation running = detector.incarnationOf(progress.node);
        return running != null && running.startedAt() == progress.startedAt;
    }

    /// {@return whether there is no other replica, not even a learner}
    public boolean isAlone() {
        return byNode.isEmpty();
    }

    /// Adds an entry that was appended to the log.
    void add(Entry entry) {
        if (!byNode.isEmpty()) {
            recent.add(entry);
        }
    }

    /// {@return the last index that is durable on another member under a storage id; −1 if it
    /// speaks under another one (C9)}
    public long durable(NodeId node, UUID storageId) {
        Progress progress = byNode.get(node);
        return progress != null && counts(progress, storageId) ? progress.acked : -1;
    }

    /// {@return the last round that another member has answered under a storage id; −1 if none}
    long round(NodeId node, UUID storageId) {
        Progress progress = byNode.get(node);
        return progress != null && counts(progress, storageId) ? progress.round : -1;
    }

    private boolean counts(Progress progress, UUID storageId) {
        return progress.storageId != null && progress.storageId.equals(storageId);
    }

    /// A replica has answered a round.
    public void onRoundAnswer(Progress progress, UUID storageId, long round) {
        identify(progress, storageId);
        progress.round = Math.max(progress.round, round);
    }

    /// Starts again with a replica whose storage id is new.
    private void identify(Progress progress, UUID storageId) {
        if (!storageId.equals(progress.storageId)) {
            progress.storageId = storageId;
            progress.acked = 0;
            progress.round = -1;
            progress.steadySince = Long.MAX_VALUE;
        }
    }

    /// A replica acknowledges entries.
    ///
    /// @return whether more entries are durable there than before
    public boolean onAck(Incarnation sender, ReplicateWriteAck ack) {
        Progress progress = byNode.get(sender.node());
        if (progress == null) {
            return false;
        }
        boolean sameMemory = ack.header().storageId().equals(progress.storageId);
        if (sameMemory && sender.startedAt() > progress.startedAt) {
            if (progress.startedAt != 0 && ack.endIndex() < progress.acked) {
                // A disk that holds less than it has acknowledged was restored from a copy (H17).
                context.send(
                        sender.node(),
                        Lane.CONTROL,
                        new MemoryLost(promises.header(), progress.acked));
                return false;
            }
        }
        progress.startedAt = Math.max(progress.startedAt, sender.startedAt());
        identify(progress, ack.header().storageId());
        progress.probe = false;
        progress.damaged = ack.damaged();
        long index = Math.min(ack.durableIndex(), log.lastIndex());
        if (index == log.lastIndex()) {
            progress.stalled = false;
            setLevel(progress, true);
        }
        if (index > progress.acked) {
            progress.acknowledged(index);
            progress.stalled = false;
            if (index >= progress.next) {
                progress.goTo(index + 1);
            }
            progress.probing = false;
            progress.resendNanos = timings.resendNanos();
            armResend(progress);
            dropRecent();
            return true;
        }
        return false;
    }

    /// Drops recent entries that will not be sent soon. A replica may be away for long if its node
    /// has no connection or is copying the bucket; it gets entries from the log when it is back.
    public void dropRecent() {
        long least = Long.MAX_VALUE;
        for (Progress progress : byNode.values()) {
            if (progress.level
                    && detector.isConnected(progress.node)
                    && !detector.isCopying(progress.node)) {
                least = Math.min(least, progress.acked);
            }
        }
        recent.dropUpTo(Math.min(least, log.durableIndex()));
    }

    /// A replica lacks the entry before those that were sent: goes back to where the logs may still
    /// be equal.
    public void onRefusal(Incarnation sender, ReplicateRefusal refusal) {
        Progress progress = byNode.get(sender.node());
        if (progress == null) {
            return;
        }
        identify(progress, refusal.header().storageId());
        progress.probe = false;
        long next = Math.min(refusal.conflictIndex(), refusal.last().index() + 1);
        if (refusal.previousIndex() <= progress.acked || next > progress.next) {
            return;
        }
        progress.goTo(Math.max(next, progress.acked + 1));
        progress.probing = true;
        progress.resendAt = Long.MAX_VALUE;
        sendEntries(progress);
    }

    /// A follower was sent a page. If it ends where the log does, the follower has caught up.
    ///
    /// @param end the last index of the page
    public void onPageServed(NodeId node, long end) {
        Progress progress = byNode.get(node);
        if (progress == null) {
            return;
        }
        if (end >= log.lastIndex()) {
            progress.goTo(end + 1);
            progress.probing = false;
            setLevel(progress, true);
            // The back-off goes on until it acknowledges, since its disk may be full.
            armResend(progress);
        } else if (log.lastIndex() - end > limits.windowEntriesMax()) {
            setLevel(progress, false);
        }
    }

    private void setLevel(Progress progress, boolean level) {
        if (progress.level != level) {
            progress.level = level;
            // A learner is expected to lag.
            if (log.memberships().nodes().contains(progress.node)) {
                context.record(
                        new EngineEvent.DegradedChanged(
                                context.partition(), progress.node, !level));
            }
        }
    }

    /// The connection to a node or its process is new. Messages may have been lost, and the replica
    /// may have lost its memory.
    public void onNewContact(NodeId node) {
        Progress progress = byNode.get(node);
        if (progress != null) {
            progress.goTo(resendIndex(progress));
            progress.probing = true;
            progress.probe = true;
            progress.resendNanos = timings.resendNanos();
            progress.resendAt = Long.MAX_VALUE;
            progress.sentWatermark(LogPosition.NONE);
            context.touch();
        }
    }

    /// The epoch has ended.
    public void end() {
        recent.dropAll();
    }

    /// Sends the entries that the windows allow.
    public void endTurn() {
        for (Progress progress : byNode.values()) {
            if (!detector.isConnected(progress.node)) {
                continue;
            }
            sendEntries(progress);
            confirm(progress);
        }
    }

    private void sendEntries(Progress progress) {
        long last = log.lastIndex();
        while (progress.level && progress.next <= last) {
            if (progress.probing && progress.resendAt != Long.MAX_VALUE) {
                return;
            }
            long inFlight = progress.next - 1 - progress.settled();
            if (inFlight >= limits.windowEntriesMax()
                    || progress.bytesInFlight() >= limits.windowBytesMax()) {
                return;
            }
            List<Entry> entries = mustCopy(progress) ? List.of() : read(progress.next, last);
            if (entries.isEmpty()) {
                setLevel(progress, false);
                sendEnd(progress);
                return;
            }
            sendWrite(progress, entries);
        }
        boolean silent = progress.resendAt == Long.MAX_VALUE;
        // A new process may have less than its node has acknowledged.
        boolean tellEnd = progress.probe || (!progress.level && progress.acked < last);
        if (silent && tellEnd) {
            sendEnd(progress);
        }
    }

    /// Whether a replica does not count yet and needs old entries. It must ask for pages, at the
    /// rate that its node allows.
    private boolean mustCopy(Progress progress) {
        UUID storageId = progress.storageId;
        return progress.next < recent.firstIndex()
                && (storageId == null
                        ? !log.memberships().nodes().contains(progress.node)
                        : !log.memberships().names(progress.node, storageId));
    }

    /// {@return the next entries for a replica; none if it is so far behind that it must ask for
    /// pages}
    private List<Entry> read(long next, long last) {
        if (next >= recent.firstIndex()) {
            return recent.from(next, limits.replicateBytesMax(), limits.windowEntriesMax());
        }
        if (last - next >= limits.windowEntriesMax()) {
            return List.of();
        }
        long bound = Math.min(last, recent.firstIndex() - 1);
        try {
            return log.entries(next, bound, limits.replicateBytesMax());
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            log.repair().onDamage(next, e);
            return List.of();
        }
    }

    private void sendWrite(Progress progress, List<Entry> entries) {
        long previous = progress.next - 1;
        progress.sent(entries);
        progress.sentWatermark(log.watermark());
        context.send(
                progress.node,
                laneOf(progress, entries),
                new ReplicateWrite(
                        promises.header(), log.positionAt(previous), log.watermark(), entries));
        if (progress.resendAt == Long.MAX_VALUE) {
            armResend(progress);
        }
    }

    /// A large transaction must not delay the writes of other partitions (M16), so it takes the
    /// lane for bulk data. Until it is acknowledged, the entries after it take the same lane, which
    /// keeps them in order.
    private Lane laneOf(Progress progress, List<Entry> entries) {
        if (entries.getLast().lengthBytes() > limits.replicateBytesMax()) {
            progress.largeIndex = entries.getLast().index();
        }
        return progress.lane();
    }

    /// Tells a lagging replica where the log ends, so that it asks for the entries that it lacks.
    private void sendEnd(Progress progress) {
        progress.goTo(log.lastIndex() + 1);
        progress.sentWatermark(log.watermark());
        context.send(
                progress.node,
                Lane.REPLICATION,
                new ReplicateWrite(promises.header(), log.last(), log.watermark(), List.of()));
        armResend(progress);
    }

    // ---- the watermark ----

    /// Sends the watermark without delay, because a read waits for it on another node.
    public void confirmNow() {
        for (Progress progress : byNode.values()) {
            if (progress.confirmAt != Long.MAX_VALUE) {
                progress.confirmAt = context.now();
                context.touch();
            }
        }
    }

    private void confirm(Progress progress) {
        if (!needsWatermark(progress)) {
            return;
        }
        long now = context.now();
        long dueAt = context.watermarkDueAt(progress.node);
        if (dueAt > now && progress.confirmAt == Long.MAX_VALUE) {
            context.piggybackWatermark(progress.node);
        }
        progress.confirmAt = Math.min(progress.confirmAt, dueAt);
        if (progress.confirmAt > now) {
            context.wakeBy(progress.confirmAt);
            return;
        }
        sendWatermark(progress, Lane.CONTROL);
    }

    /// Sends the watermark to a node that gets a write of another partition anyway.
    public void piggybackWatermark(NodeId node) {
        Progress progress = byNode.get(node);
        if (progress != null && needsWatermark(progress)) {
            sendWatermark(progress, Lane.REPLICATION);
        }
    }

    private boolean needsWatermark(Progress progress) {
        LogPosition watermark = log.watermark();
        return progress.level
                && watermark.index() > progress.sentWatermark.index()
                && watermark.epoch() == promises.epoch();
    }

    private void sendWatermark(Progress progress, Lane lane) {
        LogPosition watermark = log.watermark();
        progress.sentWatermark(watermark);
        context.send(progress.node, lane, new ConfirmTransaction(promises.header(), watermark));
    }

    // ---- time ----

    private void armResend(Progress progress) {
        if (!progress.isOutstanding()) {
            progress.resendAt = Long.MAX_VALUE;
            progress.resendNanos = timings.resendNanos();
            return;
        }
        if (progress.resendNanos == 0) {
            progress.resendNanos = timings.resendNanos();
        }
        long jitter = context.random().nextLong(1 + progress.resendNanos / 4);
        progress.resendAt = context.now() + progress.resendNanos + jitter;
        context.wakeBy(progress.resendAt);
    }

    /// Sends again what was not acknowledged in time.
    public void onTimer(long nowNanos) {
        for (Progress progress : byNode.values()) {
            if (progress.confirmAt != Long.MAX_VALUE) {
                context.touch();
            }
        }
        for (Progress progress : byNode.values()) {
            if (progress.resendAt > nowNanos) {
                if (progress.resendAt != Long.MAX_VALUE) {
                    context.wakeBy(progress.resendAt);
                }
                continue;
            }
            progress.resendAt = Long.MAX_VALUE;
            if (!progress.isOutstanding() || !detector.isConnected(progress.node)) {
                continue;
            }
            progress.resendNanos = Math.min(2 * progress.resendNanos, timings.resendMaxNanos());
            progress.stalled |= progress.resendNanos == timings.resendMaxNanos();
            if (hasMuchInFlight(progress)) {
                probeBehindEntries(progress);
                continue;
            }
            context.record(
                    new EngineEvent.Resent(
                            context.partition(), progress.node, resendIndex(progress)));
            progress.goTo(resendIndex(progress));
            progress.probing = true;
            sendEntries(progress);
        }
    }

    /// A replica that has acknowledged nothing in this epoch probably has the entries before it. If
    /// not, it asks for pages, or refuses the write and names the conflict.
    private long resendIndex(Progress progress) {
        return progress.acked == 0 ? firstIndexOfEpoch : progress.acked + 1;
    }

    /// {@return whether a replica may need long for the entries that are on their way to it}
    public boolean hasMuchInFlight() {
        for (Progress progress : byNode.values()) {
            if (hasMuchInFlight(progress) && detector.isInContact(progress.node)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasMuchInFlight(Progress progress) {
        return !progress.stalled
                && progress.bytesInFlight() > limits.replicateBytesMax() / RESENT_FRACTION;
    }

    /// Large or many entries may just be slow, and copies would queue up behind them and delay
    /// later writes (H7). An empty write on the same lane shows whether they were lost: the replica
    /// then finds a gap, and asks for a page.
    private void probeBehindEntries(Progress progress) {
        LogPosition lastSent = log.positionAt(progress.next - 1);
        context.send(
                progress.node,
                progress.lane(),
                new ReplicateWrite(promises.header(), lastSent, log.watermark(), List.of()));
        armResend(progress);
    }
}
