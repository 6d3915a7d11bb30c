package io.ridgeline.runtime.retention;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.Tag;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.retention.GroupHold;
import io.ridgeline.engine.retention.MetadataLimits;
import io.ridgeline.engine.retention.RetentionStore;
import io.ridgeline.engine.retention.RetentionStore.Event;
import io.ridgeline.engine.retention.RetentionStore.Inputs;
import io.ridgeline.engine.retention.RetentionStore.PlannedTrim;
import io.ridgeline.engine.retention.RetentionStore.StreamView;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.append.AppendRefusals;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.group.GroupService;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.read.InternalScans;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Connects the engine's retention to the cluster. For one thread; all methods block, and throw
/// [RefusedException].
final class ClusterStore implements RetentionStore {
    /// With the notices, because an erasure of metadata returns its stream to its prefix's rule.
    private static final Filter METADATA =
            Filter.newBuilder()
                    .setErasureNotices(true)
                    .addTags(
                            Tag.newBuilder()
                                    .setKey(LimitTags.KEY)
                                    .setValue(LimitTags.HAS_LIMITS.value()))
                    .build();

    private final NodeContext context;
    private final ReadService reads;
    private final InternalScans events;
    private final GroupService groups;
    private final RuleStore rules;
    private final IntConsumer onTrimmed;
    private long firstCommitMicros = Long.MAX_VALUE;

    /// Whether any group existed at the last load.
    private boolean hasGroups;

    private @Nullable ReadSnapshot loaded;

    /// Every scan includes the events up to here; null until one needs it after a load.
    private @Nullable Long lastOrdinal;

    /// @param onTrimmed gets the size of each batch of trims, and may block to limit their rate
    ClusterStore(
            NodeContext context,
            ReadService reads,
            GroupService groups,
            RuleStore rules,
            IntConsumer onTrimmed) {
        this.context = context;
        this.reads = reads;
        this.events = new InternalScans(reads);
        this.groups = groups;
        this.rules = rules;
        this.onTrimmed = onTrimmed;
    }

    @Override
    public Inputs load() {
        lastOrdinal = null;
        ReadSnapshot snapshot = new ReadSnapshot(reads);
        loaded = snapshot;
        Collection<Partition> all = snapshot.allPartitions();
        RuleStore.Stored stored = rules.read(snapshot);
        Map<String, GroupSelection> selections = new HashMap<>();
        SortedMap<String, GroupHold> holds = GroupHolds.load(groups);
        hasGroups = !holds.isEmpty();
        return new Inputs(
                stored.rules().forEngine(),
                !rules.pauseReasons(stored, all).isEmpty(),
                holds,
                stream -> new StoredStream(stream, snapshot, selections));
    }

    @Override
    public long scan(String prefix, long after, Predicate<Event> reader) {
        return readAfter(
                withPrefix(prefix), after, event -> reader.test(eventOf(event, event.stream())));
    }

    @Override
    public long scanEnforcedMetadata(long after, Predicate<Event> reader) {
        return readAfter(
                METADATA,
                after,
                event -> {
                    String name = NoticeStreams.subjectOf(event.stream().stream());
                    StreamKey subject =
                            new StreamKey(
                                    event.stream().partitionKey(), MetadataStreams.subjectOf(name));
                    return !MetadataStreams.isMetadata(name)
                            || reader.test(eventOf(event, subject));
                });
    }

    private long readAfter(Filter filter, long after, Predicate<StoredEvent> reader) {
        long end = lastOrdinal == null ? events.lastOrdinal() : lastOrdinal;
        lastOrdinal = end;
        AtomicLong last = new AtomicLong(after);
        boolean isComplete =
                after >= end
                        || events.readAfter(
                                filter,
                                after,
                                () -> false,
                                event -> {
                                    last.set(event.ordinal());
                                    return reader.test(event);
                                });
        return isComplete ? Math.max(end, last.get()) : last.get() - 1;
    }

    /// Delivers the events with a prefix from the beginning, until the reader declines one or the
    /// time is over.
    void scanUntil(String prefix, BooleanSupplier isOver, Predicate<Event> reader) {
        events.readAfter(
                withPrefix(prefix),
                -1,
                isOver,
                event -> reader.test(eventOf(event, event.stream())));
    }

    private static Filter withPrefix(String prefix) {
        return prefix.isEmpty()
                ? Filter.getDefaultInstance()
                : Filter.newBuilder().addStreamPrefixes(Prefixes.of(prefix)).build();
    }

    private Event eventOf(StoredEvent event, StreamKey stream) {
        Events content = event.content();
        return new Event(
                stream,
                content.version(),
                event.ordinal(),
                commitMicros(event.ordinal()),
                content.dataLength() + content.metadataLength());
    }

    /// An event from before commit times counts from the first one. The time that its writer has
    /// given proves nothing.
    private long commitMicros(long ordinal) {
        if (Ordinals.isTimed(ordinal)) {
            return Ordinals.toMicros(ordinal);
        }
        if (firstCommitMicros == Long.MAX_VALUE) {
            firstCommitMicros =
                    events.firstCommitMicros()
                            .orElseGet(() -> Ordinals.toMicros(context.time().clock().now()));
        }
        return firstCommitMicros;
    }

    @Override
    public List<StreamKey> trim(List<PlannedTrim> trims) {
        List<CompletableFuture<AppendResult>> results = trims.stream().map(this::submit).toList();
        // No trim may still be under way when the next decisions are made.
        results.forEach(CompletableFuture::join);
        List<StreamKey> conflicts = new ArrayList<>();
        for (int i = 0; i < trims.size(); i++) {
            AppendResult result = results.get(i).join();
            if (result instanceof AppendResult.VersionConflict) {
                conflicts.add(trims.get(i).stream());
            } else if (!(result instanceof AppendResult.Appended
                    || result instanceof AppendResult.StreamDeleted)) {
                throw new RefusedException(AppendRefusals.of(result, context.addresses()));
            }
        }
        onTrimmed.accept(trims.size());
        return conflicts;
    }

    private CompletableFuture<AppendResult> submit(PlannedTrim trim) {
        long micros = context.time().clock().ownWallMicros();
        return InternalAppend.submit(
                context.partitions().ofKey(trim.stream().partitionKey()),
                new Trim(trim.stream(), trim.lastVersion(), 0)
                        .toTransaction(kindOf(trim), timeOrderedId(micros), micros),
                List.of(
                        new StreamCondition(
                                MetadataHistory.streamOf(trim.stream()),
                                Expectation.nextVersion(trim.nextMetadataVersion()))));
    }

    /// The planner has checked only the events that readers see. A group may need earlier ones.
    private Trim.Kind kindOf(PlannedTrim trim) {
        if (!hasGroups) {
            return Trim.Kind.PLAIN;
        } else if (trim.ignoresGroups()) {
            return Trim.Kind.FORCED;
        }
        InternalStreamReader log = Objects.requireNonNull(loaded).of(trim.stream());
        return log.held().freedEnd() < log.firstVersion() ? Trim.Kind.HELD : Trim.Kind.RELEASE;
    }

    /// {@return a UUID of version 7} A trim is kept for good, and such ids compress better than
    /// random ones.
    static UUID timeOrderedId(long micros) {
        long version = 0x7000;
        return new UUID(
                (micros / 1_000) << 16 | version | (micros % 1_000),
                UUID.randomUUID().getLeastSignificantBits());
    }

    private final class StoredStream implements StreamView {
        private final StreamKey stream;
        private final InternalStreamReader log;
        private final MetadataHistory history;
        private final Map<String, GroupSelection> selections;

        /// @param selections a cache, by the names of the groups
        StoredStream(
                StreamKey stream, ReadSnapshot snapshot, Map<String, GroupSelection> selections) {
            this.stream = stream;
            this.selections = selections;
            log = snapshot.of(stream);
            InternalStreamReader metadata = snapshot.of(MetadataHistory.streamOf(stream));
            history = new MetadataHistory(metadata, metadata.nextVersion());
        }

        @Override
        public long firstVersion() {
            return log.firstVersion();
        }

        @Override
        public long nextVersion() {
            return log.nextVersion();
        }

        @Override
        public long nextMetadataVersion() {
            return history.end();
        }

        @Override
        public Iterator<MetadataLimits> metadata() {
            return history.limits();
        }

        @Override
        public void read(BiPredicate<Event, Predicate<GroupHold>> reader) {
            log.scan(
                    0,
                    Direction.FORWARD,
                    event ->
                            reader.test(
                                    eventOf(event, stream),
                                    hold ->
                                            selectionOf(hold)
                                                    .matches(
                                                            event.transaction(), event.content())));
        }

        private GroupSelection selectionOf(GroupHold hold) {
            return selections.computeIfAbsent(
                    hold.group(), name -> GroupSelection.decode(name, hold.selection()));
        }
    }
}
