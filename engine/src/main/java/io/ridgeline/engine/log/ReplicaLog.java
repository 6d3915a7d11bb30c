package io.ridgeline.engine.log;

import io.ridgeline.engine.ProtocolViolation;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.engine.state.Placement;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The entries of a replica, and how far they are durable and confirmed. All arithmetic with
/// indexes is done here. It keeps the [Promises] and the [ReplicaSet] in step with the entries.
///
/// It never acts on others: after a call that may raise the watermark, the replica compares
/// [#watermark] and answers what waited for it.
public final class ReplicaLog {
    private static final int TAIL_PAGE_BYTES = 1 << 20;

    private final ReplicaContext context;
    private final PartitionId partition;
    private final PartitionLog log;
    private final Memberships memberships;
    private final ReplicaSet replicas;
    private final Promises promises;
    private final Repair repair;
    private final Ancestry ancestry;
    private final EntryCheck entryCheck;
    private final CommitTimes times;
    private final Erasures erasures;
    private final TailSequences tail = new TailSequences();
    private final Condition condition;

    private UUID storageId;
    private boolean awaitsSync;
    private long lastIndex;
    private long lastEpoch;
    private long nextSequence;
    private long durableIndex;
    private LogPosition watermark;

    /// The highest watermark that was heard before its entry arrived.
    private LogPosition heardWatermark = LogPosition.NONE;

    private LogPosition savedWatermark;
    private long confirmedSequence;
    private boolean isSequenceUnsure;

    /// @param placement the nodes that should hold the partition; they count until the log names
    ///   members
    public ReplicaLog(ReplicaContext context, Placement placement, PartitionLog log) {
        this.context = context;
        this.partition = context.partition();
        this.log = log;
        this.erasures = new Erasures(this, log);
        this.memberships = new Memberships();
        this.replicas = new ReplicaSet(this, context, placement);
        this.repair = new Repair(this, context);
        this.ancestry = new Ancestry(this, context);
        this.entryCheck = new EntryCheck(this, ancestry);
        this.times = new CommitTimes(this, context.clock());
        LogState state = log.state();
        promises = new Promises(this, context, log, state);
        condition = state.condition();
        storageId = state.storageId();
        lastIndex = state.last().index();
        lastEpoch = state.last().epoch();
        nextSequence = state.nextSequence();
        durableIndex = state.durable().index();
        watermark = state.watermark();
        savedWatermark = watermark;
        replicas.readConfigurations();
        if (memberships.proven() > watermark.index()) {
            watermark = new LogPosition(memberships.proven(), epochAt(memberships.proven()));
        }
        readTail();
        times.tryLoad();
        erasures.load();
    }

    private void readTail() {
        tail.reset(watermark.index());
        long events = 0;
        for (long at = watermark.index() + 1; at <= lastIndex; ) {
            for (Entry entry : reader().entries(at, lastIndex, TAIL_PAGE_BYTES)) {
                events += entry.eventCount();
                at = entry.index() + 1;
            }
        }
        confirmedSequence = nextSequence - events - 1;
        long next = confirmedSequence + 1;
        for (long at = watermark.index() + 1; at <= lastIndex; ) {
            for (Entry entry : reader().entries(at, lastIndex, TAIL_PAGE_BYTES)) {
                next += entry.eventCount();
                tail.add(next);
                at = entry.index() + 1;
            }
        }
    }

    // ---- parts ----

    /// {@return the promised epoch and the history}
    public Promises promises() {
        return promises;
    }

    /// {@return the replicas of the partition}
    public ReplicaSet replicas() {
        return replicas;
    }

    /// {@return the configurations that count}
    public Memberships memberships() {
        return memberships;
    }

    /// {@return the lookups in this log and its ancestors}
    public Ancestry ancestry() {
        return ancestry;
    }

    /// {@return the source of commit times}
    public CommitTimes times() {
        return times;
    }

    /// {@return the erasures of the log}
    public Erasures erasures() {
        return erasures;
    }

    /// {@return the repair of damaged entries}
    public Repair repair() {
        return repair;
    }

    // ---- entries ----

    /// Appends an entry that is known to be correct.
    public void append(Entry entry) {
        promises.saveLearnedEpoch();
        log.append(entry);
        times.onAppended(entry);
        erasures.onAppended(entry);
        lastIndex = entry.index();
        lastEpoch = entry.epoch();
        nextSequence += entry.eventCount();
        tail.add(nextSequence);
        context.onAppended(entry.lengthBytes());
        if (entry.kind() == EntryKind.TRANSACTION) {
            recordKeyedStreams(entry.transaction());
        }
        if (isSequenceUnsure && entry.hasEvents()) {
            countEvents();
        }
        if (entry.kind() == EntryKind.CONFIGURATION) {
            reviewConfigurations();
        }
        awaitSync();
    }

    private void truncateAfter(long index) {
        if (index < watermark.index()) {
            throw violation("would drop " + (index + 1) + " at or below the watermark " + watermark)
                    .asDivergence();
        }
        long count = lastIndex - index;
        log.truncateAfter(index);
        erasures.onTruncated(index);
        context.record(
                new EngineEvent.EntriesDropped(partition, promises.epoch(), index + 1, count));
        lastIndex = index;
        lastEpoch = log.epochAt(index);
        nextSequence = log.state().nextSequence();
        // That the dropped entries were durable says nothing about those that follow (C7).
        durableIndex = Math.min(durableIndex, index);
        tail.cut(index);
        reviewConfigurations();
        awaitSync();
    }

    /// The outcome of [#apply].
    public enum Applied {
        /// The log holds all entries.
        HELD,
        /// The log ends before the entry that they follow.
        GAP,
        /// The log has another entry in place of the one that they follow.
        CONFLICT,
        /// The disk has no space for all entries.
        FULL
    }

    /// Makes the log hold entries of a coordinator: skips those that it has, drops its own from the
    /// first that differs, and appends the rest.
    ///
    /// @param previous the position of the entry before the first one
    /// @param epochMax the highest epoch that an entry may have
    public Applied apply(LogPosition previous, List<Entry> entries, long epochMax) {
        return apply(previous, entries, epochMax, false);
    }

    /// Like [#apply], but events must leave the disk space that deleting needs (K7).
    ///
    /// @throws StorageException of kind `FULL` at the first entry that does not fit
    public Applied replicate(LogPosition previous, List<Entry> entries, long epochMax) {
        return apply(previous, entries, epochMax, true);
    }

    private void requireSpaceForEvents(Entry entry) {
        if (entry.kind() == EntryKind.TRANSACTION
                && context.replicatedBytesFree() < entry.lengthBytes()
                && (!SystemNames.isReserved(entry.transaction().streams().getFirst().stream())
                        || SnapshotStreams.isIn(entry.transaction())
                        || TimerStreams.hasOnlyChanges(entry.transaction()))) {
            throw new StorageException(
                    StorageException.Kind.FULL, "the remaining disk space is kept for deleting");
        }
    }

    private Applied apply(
            LogPosition previous, List<Entry> entries, long epochMax, boolean keepsHeadroom) {
        if (previous.index() > lastIndex) {
            return Applied.GAP;
        }
        if (!holds(previous)) {
            if (previous.index() <= watermark.index()) {
                throw violation(
                                "coordinator has "
                                        + previous
                                        + " at or below our watermark "
                                        + watermark)
                        .asDivergence();
            }
            return Applied.CONFLICT;
        }
        prefetch(entries);
        long index = previous.index();
        long epoch = previous.epoch();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            index++;
            if (entry.index() != index
                    || entry.epoch() < epoch
                    || entry.epoch() > epochMax
                    || !entry.partition().equals(partition)) {
                throw violation("entry " + entry + " where " + index + " was expected");
            }
            epoch = entry.epoch();
            if (index <= lastIndex) {
                if (holds(entry.position())) {
                    // An entry that is there is no reason to drop those after it (C15).
                    continue;
                }
                truncateAfter(index - 1);
            }
            if (keepsHeadroom) {
                requireSpaceForEvents(entry);
            }
            entryCheck.check(entry);
            append(entry);
        }
        confirmProvenConfiguration();
        return Applied.HELD;
    }

    /// A configuration follows only a confirmed one, so it proves that the one before it is
    /// confirmed, even after all nodes have lost power.
    private void confirmProvenConfiguration() {
        if (memberships.proven() > watermark.index()) {
            confirm(memberships.proven());
        }
    }

    private void prefetch(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.index() > lastIndex && entry.hasEvents()) {
                ancestry.prefetch(entry.transaction());
            }
        }
    }

    /// Whether the log has the entry at a position that a coordinator names. Confirmed entries are
    /// the same everywhere, so the epoch of a damaged one does not matter; storage may not know it.
    private boolean holds(LogPosition position) {
        return epochAt(position.index()) == position.epoch()
                || (position.index() <= watermark.index() && !repair.isWhole());
    }

    /// {@return the entries from an index up to a bound, both inclusive, as far as they fit; one
    /// entry may be larger than `bytesMax`}
    ///
    /// @throws StorageException kind `DAMAGED` if the first one cannot be read
    public List<Entry> entries(long firstIndex, long lastIndexMax, int bytesMax) {
        return reader().entries(firstIndex, lastIndexMax, bytesMax);
    }

    /// {@return the queries for the shard's thread, which outlast an outage of the storage}
    public LogReader reader() {
        return erasures.ownerReader();
    }

    /// {@return the first index of the epoch that an entry belongs to}
    public long firstOfEpochAt(long index) {
        long epoch = epochAt(index);
        long low = 1;
        long high = index;
        // Epochs never fall along the log.
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (epochAt(middle) < epoch) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// {@return the lowest version of a stream that the trims up to an index have kept}
    public long firstVersion(StreamKey stream, long lastIndexMax) {
        return HiddenEvents.of(stream, reader(), lastIndexMax).firstVersion(stream);
    }

    /// Puts a damaged entry back.
    ///
    /// @return whether the entry was damaged and can be read again
    boolean restore(Entry entry) {
        // The other replica may not have the erasure yet.
        if (!log.repair(erasures.confirmed().apply(entry))) {
            return false;
        }
        awaitSync();
        if (entry.kind() == EntryKind.CONFIGURATION) {
            reviewConfigurations();
            confirmProvenConfiguration();
        }
        times.onRepaired(entry);
        erasures.onRepaired(entry);
        return true;
    }

    /// Notes that the number of events in damaged entries is unknown.
    void markSequenceUnsure() {
        isSequenceUnsure = true;
    }

    /// Takes the number of events from the log again, which is now known.
    void countEvents() {
        isSequenceUnsure = false;
        nextSequence = log.state().nextSequence();
        readTail();
    }

    private void reviewConfigurations() {
        replicas.readConfigurations();
        if (replicas.isConfigurationDamaged()) {
            repair.search();
        }
    }

    /// Makes the replica blank: its log is empty and has a new storage id.
    public void format() {
        log.format();
        erasures.onFormatted();

        LogState state = log.state();
        storageId = state.storageId();
        promises.reset(state.hardState());
        lastIndex = 0;
        lastEpoch = 0;
        nextSequence = 0;
        durableIndex = 0;
        watermark = LogPosition.NONE;
        heardWatermark = LogPosition.NONE;
        savedWatermark = LogPosition.NONE;
        confirmedSequence = -1;
        tail.reset(0);
        replicas.readConfigurations();
        awaitSync();
    }

    /// Takes the vote from a replica whose data is an older copy, and keeps its entries (H20).
    public void revokeVote() {
        RestoredCopy.revokeVote(log, context.random());
        storageId = log.state().storageId();
        replicas.readConfigurations();
        awaitSync();
    }

    // ---- durability ----

    void awaitSync() {
        if (!awaitsSync) {
            awaitsSync = true;
            context.awaitSync();
        }
    }

    /// {@return whether something was written that is not known to be durable}
    public boolean awaitsSync() {
        return awaitsSync;
    }

    /// A sync succeeded.
    ///
    /// @param whole whether nothing was written since it began
    public void onSynced(boolean whole) {
        awaitsSync = false;
        LogPosition durable = log.state().durable();
        if (epochAt(durable.index()) == durable.epoch()) {
            durableIndex = Math.max(durableIndex, durable.index());
        }
        promises.onSynced(whole);
        if (durableIndex < lastIndex || !promises.isDurable()) {
            awaitSync();
        }
        saveWatermark();
    }

    // ---- confirmation ----

    /// Takes note of a position that another replica knows to be confirmed.
    public void takeWatermark(LogPosition confirmed) {
        if (confirmed.index() <= watermark.index()) {
            return;
        }
        if (confirmed.index() > lastIndex) {
            // Its entry is still on its way.
            if (confirmed.index() > heardWatermark.index()) {
                heardWatermark = confirmed;
            }
            return;
        }
        if (epochAt(confirmed.index()) != confirmed.epoch()) {
            return;
        }
        confirm(confirmed.index());
    }

    /// Takes the highest watermark that was heard before, if its entry has arrived.
    public void retakeWatermark() {
        if (heardWatermark.index() > watermark.index() && heardWatermark.index() <= lastIndex) {
            takeWatermark(heardWatermark);
        }
    }

    /// Raises the watermark to an index of this log.
    public void confirm(long index) {
        watermark = new LogPosition(index, epochAt(index));
        confirmedSequence = tail.confirm(index) - 1;
        erasures.onConfirmed();
        if (memberships.confirm(index)) {
            replicas.reviewOwnMembership();
        }
        saveWatermark();
    }

    private void saveWatermark() {
        LogPosition saved = watermark;
        if (saved.index() > durableIndex) {
            saved = new LogPosition(durableIndex, epochAt(durableIndex));
        }
        if (saved.index() > savedWatermark.index()) {
            savedWatermark = saved;
            log.confirm(saved);
        }
        destroyErased();
    }

    /// Lets the storage destroy the content of confirmed erasures, unless it knows of them.
    void destroyErased() {
        erasures.destroyUpTo(savedWatermark.index());
    }

    /// {@return the position up to which a read may be served}
    public ReadIndexResult.Ready readIndex() {
        return new ReadIndexResult.Ready(
                partition, promises.history(), watermark, confirmedSequence, confirmedEnd());
    }

    // ---- state ----

    /// Compares the ends of two logs: the one with the higher last epoch is better, then the longer
    /// one (Raft, section 5.4.1).
    public static int compareEnds(LogPosition a, LogPosition b) {
        int byEpoch = Long.compare(a.epoch(), b.epoch());
        return byEpoch != 0 ? byEpoch : Long.compare(a.index(), b.index());
    }

    /// {@return an exception for a state that cannot be; throwing it stops the partition}
    public ProtocolViolation violation(String found) {
        return new ProtocolViolation(
                "partition %s, epoch %s, node %s: %s"
                        .formatted(partition, promises.epoch(), context.self(), found));
    }

    /// {@return the partition}
    public PartitionId partition() {
        return partition;
    }

    /// {@return the log in storage}
    public PartitionLog storage() {
        return log;
    }

    /// {@return the condition in which storage found the log at the start}
    public Condition condition() {
        return condition;
    }

    /// {@return the id of this replica's memory; a blank replica gets a new one}
    public UUID storageId() {
        return storageId;
    }

    /// {@return the position of the last entry}
    public LogPosition last() {
        return new LogPosition(lastIndex, lastEpoch);
    }

    /// {@return the index of the last entry; 0 if there is none}
    public long lastIndex() {
        return lastIndex;
    }

    /// {@return the sequence of the next event}
    public long nextSequence() {
        return nextSequence;
    }

    /// {@return the highest index that is durable here}
    public long durableIndex() {
        return durableIndex;
    }

    /// {@return the highest position that is known to be confirmed}
    public LogPosition watermark() {
        return watermark;
    }

    /// {@return the sequence of the last confirmed event; −1 if there is none}
    public long confirmedSequence() {
        return confirmedSequence;
    }

    /// {@return the epoch of the entry at an index; 0 at index 0, −1 if it is unknown}
    public long epochAt(long index) {
        return index == lastIndex ? lastEpoch : log.epochAt(index);
    }

    /// {@return the position of the entry at an index}
    public LogPosition positionAt(long index) {
        return new LogPosition(index, epochAt(index));
    }

    /// {@return the content of the end entry, confirmed or not; null if the log has none}
    public @Nullable EndEntry endEntry() {
        return memberships.isEmpty() ? null : memberships.latest().endEntry();
    }

    /// {@return the end of the partition; null unless it is at or below the watermark}
    public @Nullable PartitionEnd confirmedEnd() {
        EndEntry endEntry = endEntry();
        return endEntry != null && endEntry.end().position().index() <= watermark.index()
                ? endEntry.end()
                : null;
    }

    /// {@return whether this log and its ancestors can be read, so that the replica may coordinate}
    public boolean isIntact() {
        return repair.isWhole() && ancestry.isComplete();
    }

    /// {@return whether all confirmed entries can be read, as far as is known}
    public boolean isReadable() {
        return !isSequenceUnsure
                && !replicas.isConfigurationDamaged()
                && !erasures.awaitRepair()
                && isIntact();
    }

    /// {@return whether the number of events in damaged entries is unknown}
    public boolean isSequenceUnsure() {
        return isSequenceUnsure;
    }

    private void recordKeyedStreams(Transaction transaction) {
        List<StreamKey> streams = transaction.streams();
        for (int i = 0; i < streams.size(); i++) {
            String name = streams.get(i).stream();
            if (transaction.firstVersion(i) == 0
                    && !name.equals(transaction.partitionKey())
                    && !SystemNames.isReserved(name)) {
                context.record(new EngineEvent.KeyedStreamBegun(partition, name));
            }
        }
    }
}
