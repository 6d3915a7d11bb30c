package io.ridgeline.engine.log;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.ProtocolViolation;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.message.Header;
import io.ridgeline.engine.query.TrimmedEvents;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.Placement;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Everything that a replica remembers: its log, the promised epoch, how far the log is durable and
/// confirmed, and the members that count. All arithmetic with indexes is done here.
///
/// It never acts on others: after a call that may raise the watermark, the replica compares
/// [#watermark] and answers what waited for it.
public final class ReplicaLog {
    private static final int TAIL_PAGE_BYTES = 1 << 20;

    private final ReplicaContext context;
    private final PartitionId partition;
    private final NodeId self;
    private Placement placement;
    private final PartitionLog log;
    private final Memberships memberships;
    private final Repair repair;
    private final Ancestry ancestry = new Ancestry(this);
    private final TailSequences tail = new TailSequences();
    private final Condition condition;

    private UUID storageId;
    private HardState hard;

    /// Never below the epoch of the hard state. It can be above it, because a replica without a log
    /// does not save the epochs that it learns.
    private long promised;

    private boolean awaitsSync;

    /// The number of syncs since the hard state was saved.
    private int syncsSinceSaved = 2;

    private boolean hardDurable = true;
    private long lastIndex;
    private long lastEpoch;
    private long nextSequence;
    private long durableIndex;
    private LogPosition watermark;

    /// The highest watermark that was heard before its entry arrived.
    private LogPosition heardWatermark = LogPosition.NONE;

    private LogPosition savedWatermark;
    private long confirmedSequence;
    private boolean isConfigurationDamaged;

    /// Whether the first configuration names this replica, so that it never lost its memory.
    private boolean isFoundingMember;

    /// Whether a layout has placed the partition. Without one, the log's members are right.
    private boolean hasLayout;

    private boolean isSequenceUnsure;

    /// Derived from the last configuration and the placement, because every turn needs them.
    private QuorumInUse quorumInUse = QuorumInUse.UNKNOWN;

    private boolean isInPlace;

    /// Derived from the configurations in force, the storage id and the placement.
    private boolean isSole;

    private boolean isNamed;

    /// @param placement the nodes that should hold the partition; they count until the log names
    ///   members
    public ReplicaLog(ReplicaContext context, Placement placement, PartitionLog log) {
        this.context = context;
        this.partition = context.partition();
        this.self = context.self();
        this.placement = placement;
        this.log = log;
        this.memberships = new Memberships();
        this.repair = new Repair(this, context);
        LogState state = log.state();
        condition = state.condition();
        storageId = state.storageId();
        hard = state.hardState();
        lastIndex = state.last().index();
        lastEpoch = state.last().epoch();
        promised = Math.max(hard.promisedEpoch(), lastEpoch);
        nextSequence = state.nextSequence();
        durableIndex = state.durable().index();
        watermark = state.watermark();
        savedWatermark = watermark;
        readConfigurations();
        if (memberships.proven() > watermark.index()) {
            watermark = new LogPosition(memberships.proven(), epochAt(memberships.proven()));
        }
        readTail();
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

    // ---- entries ----

    /// Appends an entry that is known to be correct.
    public void append(Entry entry) {
        if (hard.promisedEpoch() < promised) {
            // It was not saved while the log was empty.
            saveHardState(promised, nobody());
        }
        log.append(entry);
        lastIndex = entry.index();
        lastEpoch = entry.epoch();
        nextSequence += entry.eventCount();
        tail.add(nextSequence);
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
            throw violation(
                    "would drop " + (index + 1) + " at or below the watermark " + watermark);
        }
        long count = lastIndex - index;
        log.truncateAfter(index);
        context.record(new EngineEvent.EntriesDropped(partition, promised, index + 1, count));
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
        if (previous.index() > lastIndex) {
            return Applied.GAP;
        }
        if (!holds(previous)) {
            if (previous.index() <= watermark.index()) {
                throw violation(
                        "coordinator has " + previous + " at or below our watermark " + watermark);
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
            check(entry);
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

    /// Checks the sequence and versions that the coordinator assigned (R-ER-4), as far as this log
    /// can be read.
    private void check(Entry entry) {
        if (!entry.hasEvents()) {
            return;
        }
        if (endEntry() != null && entry.kind() != EntryKind.TRIM) {
            throw violation("entry " + entry + " follows the end of the partition");
        }
        try {
            checkAssigned(entry);
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            ancestry.searchForDamage();
        }
    }

    private void checkAssigned(Entry entry) {
        Transaction transaction = entry.transaction();
        boolean mayFollowDamage = isSequenceUnsure && transaction.firstSequence() > nextSequence;
        if (transaction.firstSequence() != nextSequence && !mayFollowDamage) {
            throw violation(
                    "entry %s begins at sequence %d, next is %d"
                            .formatted(entry, transaction.firstSequence(), nextSequence));
        }
        if (!ancestry.isComplete()) {
            return;
        }
        List<StreamKey> streams = transaction.streams();
        for (int i = 0; i < streams.size(); i++) {
            long last = ancestry.nextVersion(transaction, i) - 1;
            if (transaction.firstVersion(i) != last + 1) {
                throw violation(
                        "entry %s begins stream %s at version %d, last is %d"
                                .formatted(
                                        entry, streams.get(i), transaction.firstVersion(i), last));
            }
        }
        if (!ancestry.mayContainAny(transaction)) {
            return;
        }
        Events events = transaction.events();
        while (events.next()) {
            if (ancestry.find(transaction.partitionKey(), events.id()).isPresent()) {
                throw violation("entry " + entry + " repeats event " + events.id());
            }
        }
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
        return log.ownerReader();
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
        return TrimmedEvents.of(stream, reader(), lastIndexMax).firstVersion(stream);
    }

    // ---- parents and children ----

    /// {@return the lookups in this log and its ancestors}
    public Ancestry ancestry() {
        return ancestry;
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

    /// {@return whether this is the log of a child that a recovery of an ancestor has given up}
    /// (E13)
    public boolean isGivenUp() {
        return history() < ancestry.lowestValidHistory();
    }

    /// {@return whether this is the empty log of a child}
    public boolean isEmptyChild() {
        return lastIndex == 0 && !context.lineage().parentsOf(partition).isEmpty();
    }

    /// Makes the storage id of a new log durable, which [#isEpochDurable] then shows.
    public void saveStorageId() {
        saveHardState(hard);
    }

    /// Writes the first entry of a child, if it names this replica (E6).
    ///
    /// Epochs and histories continue those of the parents. So no attempt of a transaction that
    /// names an epoch of a parent can commit here (T5).
    ///
    /// @param parents the confirmed end entries of all parents, in the order of the lineage
    /// @return whether it was written
    public boolean bootstrap(List<EndEntry> parents) {
        // After a recovery, the older end may name logs that were given up (E13).
        EndEntry newest =
                parents.stream()
                        .reduce((one, other) -> other.history() > one.history() ? other : one)
                        .orElseThrow();
        Configuration first = newest.children().get(partition);
        int history = newest.history();
        if (first == null || !first.names(self, storageId) || history < history()) {
            return false;
        }
        long epoch =
                parents.stream()
                        .mapToLong(parent -> parent.end().position().epoch())
                        .max()
                        .orElseThrow();
        joinHistory(history);
        promised = Math.max(promised, epoch);
        append(
                Entry.of(
                        partition,
                        new LogPosition(1, epoch),
                        EntryKind.CONFIGURATION,
                        first.encode()));
        return true;
    }

    // ---- damage ----

    /// {@return the repair of damaged entries}
    public Repair repair() {
        return repair;
    }

    /// {@return whether this log and its ancestors can be read, so that the replica may coordinate}
    public boolean isIntact() {
        return repair.isWhole() && ancestry.isComplete();
    }

    /// Puts a damaged entry back.
    ///
    /// @return whether the entry was damaged and can be read again
    boolean restore(Entry entry) {
        boolean restored;
        try {
            restored = log.repair(entry);
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.FULL) {
                throw e;
            }
            // The entry is requested again, until there is space.
            return false;
        }
        if (restored) {
            awaitSync();
            if (entry.kind() == EntryKind.CONFIGURATION) {
                reviewConfigurations();
                confirmProvenConfiguration();
            }
        }
        return restored;
    }

    /// Storage has reported damage. The number of events in the damaged entries is unknown unless a
    /// later entry has an event.
    ///
    /// @param lastDamaged the last index that cannot be read
    void onDamage(long lastDamaged) {
        isSequenceUnsure = true;
        try {
            for (long at = lastDamaged + 1; at <= lastIndex && isSequenceUnsure; ) {
                for (Entry entry : reader().entries(at, lastIndex, TAIL_PAGE_BYTES)) {
                    isSequenceUnsure &= entry.eventCount() == 0;
                    at = entry.index() + 1;
                }
            }
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            repair.search();
        }
    }

    /// Takes the number of events from the log again, which is now known.
    void countEvents() {
        isSequenceUnsure = false;
        nextSequence = log.state().nextSequence();
        readTail();
    }

    /// {@return whether the number of events in damaged entries is unknown}
    public boolean isSequenceUnsure() {
        return isSequenceUnsure;
    }

    // ---- members ----

    /// Reads the configurations. If one of them cannot be read, the replica is no candidate until
    /// the damage is repaired.
    private void readConfigurations() {
        isConfigurationDamaged = false;
        isFoundingMember = false;
        try {
            memberships.read(log, watermark.index(), lastIndex);
            isFoundingMember =
                    lastIndex > 0
                            && log.configuration(1)
                                    .map(entry -> Configuration.decode(entry.payload()))
                                    .filter(first -> first.names(self, storageId))
                                    .isPresent();
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            memberships.clear();
            isConfigurationDamaged = true;
        }
        compareWithPlacement();
    }

    private void compareWithPlacement() {
        reviewOwnMembership();
        if (memberships.isEmpty()) {
            quorumInUse = QuorumInUse.UNKNOWN;
            isInPlace = false;
            return;
        }
        Quorum quorum = memberships.latest().quorum();
        List<NodeId> nodes = memberships.latest().members().stream().map(Member::node).toList();
        QuorumInUse.Reduction reduction = QuorumInUse.Reduction.NONE;
        if (nodes.size() < placement.nodes().size()) {
            reduction = QuorumInUse.Reduction.FEWER_REPLICAS;
        } else if (quorum.write() < context.settings().quorumOf(nodes.size()).write()) {
            reduction = QuorumInUse.Reduction.LOWER_WRITE_QUORUM;
        }
        quorumInUse = new QuorumInUse(quorum.write(), quorum.takeover(), reduction);
        isInPlace =
                nodes.containsAll(placement.nodes()) && nodes.stream().allMatch(this::isPlacedOn);
    }

    /// {@return the quorums of the last configuration}
    public QuorumInUse quorumInUse() {
        return quorumInUse;
    }

    /// {@return whether the last configuration names the nodes that should hold the partition}
    public boolean isInPlace() {
        return isInPlace;
    }

    /// {@return whether only one configuration is in force, and the log proves that it is
    /// confirmed}
    public boolean isSettled() {
        return !memberships.isEmpty()
                && memberships.isRepeated()
                && !memberships.isChanging(watermark.index());
    }

    /// {@return the policy for smaller quorums; off until the upgrade of the log is finished}
    public AdaptationPolicy adaptation() {
        return memberships.isEmpty()
                        || memberships.confirmed().logVersion() < Protocol.MEMBERSHIP_CHANGES
                ? AdaptationPolicy.OFF
                : context.settings().adaptation();
    }

    /// {@return whether some members are enough to take over and confirm entries, if necessary
    /// after lowering the write quorum} (A4)
    public boolean canCoordinateWith(Tally present) {
        if (memberships.holdsPoll(present)) {
            return true;
        } else if (memberships.isEmpty() || memberships.isChanging(watermark.index())) {
            return false;
        }
        Configuration latest = memberships.latest();
        Quorum lower = adaptation().chooseWrite(latest.quorum(), latest.counted(present).size());
        return !lower.equals(latest.quorum());
    }

    /// {@return the last-resort recoveries that this log contains, oldest first}
    public List<Fork> forks() {
        return memberships.isEmpty() ? List.of() : memberships.latest().forks();
    }

    private void reviewConfigurations() {
        readConfigurations();
        if (isConfigurationDamaged) {
            repair.search();
        }
    }

    /// {@return whether a configuration is damaged that storage had not reported}
    boolean isConfigurationDamaged() {
        return isConfigurationDamaged;
    }

    /// {@return why this node cannot read the log; empty if it can}
    ///
    /// Nothing that needs a log version precedes the configuration that names it, and all versions
    /// of a configuration begin alike, so this node stops before it misreads anything (V3).
    public String unknownVersion() {
        int known = context.settings().versions().max();
        int used = memberships.isEmpty() ? 0 : memberships.latest().logVersion();
        return used <= known
                ? ""
                : "the log uses version %d, and this node speaks up to %d: upgrade this node"
                        .formatted(used, known);
    }

    /// {@return whether all confirmed entries can be read, as far as is known}
    public boolean isReadable() {
        return !isSequenceUnsure && !isConfigurationDamaged && isIntact();
    }

    /// {@return whether readers may use this replica}
    ///
    /// A drained one is out of service. One that copies a recovered partition cannot judge the
    /// positions of readers before it has all forks.
    public boolean isInService() {
        boolean isDrained = !memberships.isEmpty() && memberships.confirmed().isDrained(self);
        return !isDrained && (history() == 0 || isVoter());
    }

    /// {@return the events that readers do not see}
    public SkippedEvents skipped() {
        return memberships.isEmpty() ? SkippedEvents.NONE : memberships.confirmed().skipped();
    }

    /// {@return the confirmed origin; null unless the partition was restored from a backup}
    public @Nullable Origin origin() {
        return memberships.isEmpty() ? null : memberships.confirmed().origin();
    }

    /// {@return the configurations that count}
    public Memberships memberships() {
        return memberships;
    }

    /// {@return all nodes that may hold the partition, this one included}
    public Iterable<NodeId> members() {
        return memberships.isEmpty() ? placement.nodes() : memberships.nodes();
    }

    /// {@return the nodes that should hold the partition}
    public Placement placement() {
        return placement;
    }

    /// Changes the nodes that should hold the partition, because of a layout.
    public void place(List<NodeId> nodes) {
        placement = new Placement(nodes, false);
        hasLayout = true;
        compareWithPlacement();
    }

    /// {@return whether a layout says which nodes should hold the partition}
    public boolean hasLayout() {
        return hasLayout;
    }

    /// {@return whether a node should hold the partition, or no layout says otherwise}
    public boolean isPlacedOn(NodeId node) {
        return !hasLayout || placement.nodes().contains(node);
    }

    /// {@return whether a node does not need its replica any more}
    ///
    /// The layout wants the partition on other nodes, and the log proves that they are its members.
    /// Until then, the old replica may be needed for the takeover that completes the change (N8).
    public boolean isDispensable(NodeId node) {
        return !isPlacedOn(node) && isSettled() && !memberships.nodes().contains(node);
    }

    /// {@return whether this replica may take part in the first start of the partition}
    public boolean mayBegin() {
        return lastIndex == 0 && placement.mayBeginLog();
    }

    /// {@return whether no other node holds the partition}
    ///
    /// A refusal to act would protect nothing then: no other replica could contradict this one, and
    /// none could rebuild it.
    public boolean isSole() {
        return isSole;
    }

    private void reviewOwnMembership() {
        isNamed = memberships.names(self, storageId);
        isSole = hasNoOtherHolder();
    }

    private boolean hasNoOtherHolder() {
        if (memberships.isEmpty() && !placement.mayBeginLog()) {
            // Other nodes may have the log.
            return false;
        }
        for (NodeId member : members()) {
            if (!member.equals(self)) {
                return false;
            }
        }
        // A new replica may be copying the log of a time when its node was the only member (N10).
        return isNamed || (!hasLayout && placement.nodes().size() == 1);
    }

    /// {@return whether this replica counts, as far as it knows: a configuration in force names it}
    public boolean isVoter() {
        return isSole || isNamed;
    }

    /// {@return whether a configuration in force names this replica}
    public boolean isNamed() {
        return isNamed;
    }

    /// {@return whether this replica will still be a voter after any restart}
    ///
    /// Then it is as good as one that never lost its memory: the proof that its readmission is
    /// confirmed is itself confirmed, and durable here.
    public boolean isPermanentVoter() {
        if (isSole() || (isFoundingMember && isVoter())) {
            return true;
        }
        try {
            return isVoter()
                    && log.configuration(Math.min(watermark.index(), durableIndex))
                            .filter(last -> last.index() > 1)
                            .flatMap(last -> log.configuration(last.index() - 1))
                            .filter(proven ->
                                    Configuration.decode(proven.payload()).names(self, storageId))
                            .isPresent();
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            if (repair.isWhole()) {
                repair.search();
            }
            return false;
        }
    }

    /// {@return whether this replica has no log, but has made a promise}
    ///
    /// It may then be named in the first configuration. Nodes of the first release ask for its
    /// promise only if it says so.
    public boolean mayBeFoundingMember() {
        return lastIndex == 0 && hard.promisedEpoch() > 0 && hard.promisedTo().startedAt() > 0;
    }

    // ---- promises ----

    /// Notes a higher epoch that another replica coordinates.
    public void raise(long epoch, Incarnation coordinator) {
        promised = epoch;
        boolean learnsOnly = lastIndex == 0 && hard.promisedEpoch() == 0;
        if (!learnsOnly) {
            saveHardState(epoch, isVoter() || mayBeFoundingMember() ? coordinator : nobody());
        }
    }

    /// Saves the epoch of the last entry as promised if a crash has kept the entry but lost the
    /// hard state that was saved with it.
    public void savePromiseOfLastEntry() {
        if (hard.promisedEpoch() < promised) {
            saveHardState(promised, nobody());
        }
    }

    /// The receiver of a promise by a replica that does not vote. A crash may keep the promise and
    /// lose the entries that came with it; an empty log with a promise to a real node would then
    /// claim to be a founding member.
    private Incarnation nobody() {
        return new Incarnation(self, 0);
    }

    /// Promises an epoch. The promise is durable after the next sync.
    public void promise(long epoch, Incarnation candidate) {
        promised = epoch;
        saveHardState(epoch, candidate);
    }

    private void saveHardState(long epoch, Incarnation promisedTo) {
        saveHardState(new HardState(epoch, promisedTo, hard.history()));
    }

    private void saveHardState(HardState next) {
        hard = next;
        log.saveHardState(next);
        syncsSinceSaved = 0;
        hardDurable = false;
        awaitSync();
    }

    /// Joins a higher history. Only an empty replica can, because it has nothing of the old one.
    ///
    /// @return whether it could
    public boolean joinHistory(int history) {
        if (lastIndex > 0 || history <= hard.history()) {
            return false;
        }
        saveHardState(new HardState(promised, nobody(), history));
        return true;
    }

    /// Enters the history that the last fork in this log has begun. The fork must be durable (F2).
    public void enterForkedHistory() {
        List<Fork> forks = forks();
        if (!forks.isEmpty()) {
            enterHistoryOf(forks.getLast());
        }
    }

    /// Enters the history that a fork has begun. The fork must be durable (F2).
    public void enterHistoryOf(Fork fork) {
        if (fork.newHistory() > hard.history()) {
            saveHardState(new HardState(promised, hard.promisedTo(), fork.newHistory()));
        }
    }

    /// Makes the replica blank: its log is empty and has a new storage id.
    public void format() {
        log.format();
        LogState state = log.state();
        storageId = state.storageId();
        hard = state.hardState();
        lastIndex = 0;
        lastEpoch = 0;
        nextSequence = 0;
        durableIndex = 0;
        watermark = LogPosition.NONE;
        heardWatermark = LogPosition.NONE;
        savedWatermark = LogPosition.NONE;
        confirmedSequence = -1;
        tail.reset(0);
        readConfigurations();
        awaitSync();
    }

    // ---- durability ----

    private void awaitSync() {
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
    /// @param whole whether nothing was written since it began. Otherwise a hard state counts as
    ///   durable only after the next sync, because it cannot be told from an older one
    public void onSynced(boolean whole) {
        awaitsSync = false;
        LogPosition durable = log.state().durable();
        if (epochAt(durable.index()) == durable.epoch()) {
            durableIndex = Math.max(durableIndex, durable.index());
        }
        syncsSinceSaved++;
        hardDurable = whole || syncsSinceSaved >= 2;
        if (durableIndex < lastIndex || !hardDurable) {
            awaitSync();
        }
        saveWatermark();
    }

    /// {@return whether the promised epoch would survive a power cut, so that entries of it may be
    /// acknowledged}
    public boolean isEpochDurable() {
        return hardDurable;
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
        if (memberships.confirm(index)) {
            reviewOwnMembership();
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
    }

    /// {@return the position up to which a read may be served}
    public ReadIndexResult.Ready readIndex() {
        return new ReadIndexResult.Ready(
                partition, hard.history(), watermark, confirmedSequence, confirmedEnd());
    }

    // ---- state ----

    /// Compares the ends of two logs: the one with the higher last epoch is better, then the longer
    /// one (Raft, section 5.4.1).
    public static int compareEnds(LogPosition a, LogPosition b) {
        int byEpoch = Long.compare(a.epoch(), b.epoch());
        return byEpoch != 0 ? byEpoch : Long.compare(a.index(), b.index());
    }

    /// {@return a header in the promised epoch}
    public Header header() {
        return header(promised);
    }

    /// {@return a header in a given epoch}
    public Header header(long epoch) {
        return new Header(partition, hard.history(), epoch, storageId);
    }

    /// {@return an exception for a state that cannot be; throwing it stops the partition}
    public ProtocolViolation violation(String found) {
        return new ProtocolViolation(
                "partition " + partition + ", epoch " + promised + ", node " + self + ": " + found);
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

    /// {@return the history of the partition; only a last-resort repair raises it}
    public int history() {
        return hard.history();
    }

    /// {@return the highest epoch that was promised or accepted}
    public long promised() {
        return promised;
    }

    /// {@return the receiver of the saved promise}
    public Incarnation promisedTo() {
        return hard.promisedTo();
    }

    /// {@return whether the promised epoch is the saved one, not one that was only learned}
    public boolean isPromiseSaved() {
        return hard.promisedEpoch() == promised;
    }

    /// {@return whether an epoch is too high to be the result of takeovers}
    ///
    /// To follow it would depose a healthy coordinator and leave no room for later epochs.
    public boolean isFarAbove(long epoch) {
        return epoch - promised > context.limits().epochStepMax();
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
}
