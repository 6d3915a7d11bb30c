package io.ridgeline.engine.query;

import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.support.TrimHistory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides what readers and conditions see of each stored event.
///
/// Events that a trim has deleted do not exist, whether or not their space is free yet, and neither
/// do the trims themselves (X3). A skipped event has a placeholder with its id, position and time,
/// but another type and no content (S2). So has an erased one, whose metadata says so, and a
/// snapshot that may contain a skipped event (S3).
public final class HiddenEvents {
    /// The type of placeholders. Clients cannot append events whose type begins with `$`.
    public static final String PLACEHOLDER_TYPE = "$skipped";

    /// Hides only purged events and the trims themselves.
    public static final HiddenEvents NONE = new HiddenEvents(Map.of());

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private static final ByteBuffer ERASED_METADATA =
            ByteBuffer.wrap("{\"erased\":true}".getBytes(StandardCharsets.UTF_8))
                    .asReadOnlyBuffer();

    private final Map<StreamKey, Long> firstVersions;
    private final SkippedEvents skipped;

    /// Null for a partition without parents.
    private final @Nullable Supplier<List<SkippedEvents>> skippedInAncestors;

    private final boolean showsDeleted;

    private HiddenEvents(Map<StreamKey, Long> firstVersions) {
        this(firstVersions, SkippedEvents.NONE, null, false);
    }

    private HiddenEvents(
            Map<StreamKey, Long> firstVersions,
            SkippedEvents skipped,
            @Nullable Supplier<List<SkippedEvents>> skippedInAncestors,
            boolean showsDeleted) {
        this.skippedInAncestors = skippedInAncestors;
        this.showsDeleted = showsDeleted;
        this.firstVersions = firstVersions;
        this.skipped = skipped;
    }

    /// {@return the trimmed events among some transactions}
    ///
    /// @param lastIndex the last entry whose trim counts
    public static HiddenEvents among(List<Entry> transactions, LogReader reader, long lastIndex) {
        if (transactions.isEmpty() || !reader.mayHaveTrims()) {
            return NONE;
        }
        Set<StreamKey> streams = new LinkedHashSet<>();
        transactions.forEach(entry -> streams.addAll(entry.transaction().streams()));
        return new HiddenEvents(reader.firstVersions(streams, lastIndex));
    }

    /// {@return the trimmed events of a stream}
    ///
    /// @param lastIndex the last entry whose trim counts
    public static HiddenEvents of(StreamKey stream, LogReader reader, long lastIndex) {
        return reader.mayHaveTrims()
                ? new HiddenEvents(reader.firstVersions(Set.of(stream), lastIndex))
                : NONE;
    }

    /// {@return the events among some transactions that a consumer group does not get} These are
    /// the freed ones, and those that were trimmed before the group existed (X9).
    ///
    /// @param lastIndex the last entry whose trim counts
    /// @param createdOrdinal the time at which the group was created
    public static HiddenEvents forGroup(
            List<Entry> transactions, LogReader reader, long lastIndex, long createdOrdinal) {
        Map<StreamKey, Long> trimmed = among(transactions, reader, lastIndex).firstVersions;
        Map<StreamKey, Long> lost = new HashMap<>();
        for (Entry entry : trimmed.isEmpty() ? List.<Entry>of() : transactions) {
            List<StreamKey> streams = entry.transaction().streams();
            for (int i = 0; i < streams.size(); i++) {
                long first = trimmed.getOrDefault(streams.get(i), 0L);
                if (entry.transaction().firstVersion(i) < first) {
                    lost.computeIfAbsent(
                            streams.get(i),
                            stream ->
                                    firstForGroup(
                                            new TrimHistory(reader, stream, lastIndex),
                                            first,
                                            createdOrdinal));
                }
            }
        }
        return new HiddenEvents(lost);
    }

    private static long firstForGroup(TrimHistory trims, long firstVersion, long createdOrdinal) {
        long freed = trims.freedEnd();
        return freed == firstVersion
                ? freed
                : Math.max(freed, trims.firstVersionAt(createdOrdinal));
    }

    /// {@return the events that these or other trims have deleted}
    public HiddenEvents plus(HiddenEvents other) {
        if (other.firstVersions.isEmpty()) {
            return this;
        }
        Map<StreamKey, Long> highest = new HashMap<>(firstVersions);
        other.firstVersions.forEach((stream, version) -> highest.merge(stream, version, Math::max));
        return new HiddenEvents(highest, skipped, skippedInAncestors, showsDeleted);
    }

    /// {@return the same trims, with placeholders for some events}
    public HiddenEvents skipping(SkippedEvents events) {
        return events.isEmpty()
                ? this
                : new HiddenEvents(firstVersions, events, skippedInAncestors, showsDeleted);
    }

    /// {@return the same for a child, whose snapshots may contain events of its ancestors}
    ///
    /// @param inAncestors gives their skipped events; called only for a snapshot
    public HiddenEvents inheriting(Supplier<List<SkippedEvents>> inAncestors) {
        return new HiddenEvents(firstVersions, skipped, inAncestors, showsDeleted);
    }

    /// {@return the same for a reader that counts all events ever appended} It also gets
    /// placeholders for trimmed events, and each placeholder has the [original
    /// type][#originalType].
    public HiddenEvents showingDeleted() {
        return new HiddenEvents(firstVersions, skipped, skippedInAncestors, true);
    }

    /// {@return the type with which an event was appended, for a reader from [#showingDeleted]}
    public static String originalType(Events shown) {
        return shown.type().equals(PLACEHOLDER_TYPE) ? shown.contentType() : shown.type();
    }

    /// {@return the lowest version of a stream that has not been trimmed}
    public long firstVersion(StreamKey stream) {
        return firstVersions.isEmpty() ? 0 : firstVersions.getOrDefault(stream, 0L);
    }

    /// Passes an event or its placeholder to a reader, unless it is trimmed.
    ///
    /// @return the result of the reader, or of `ifTrimmed`
    public boolean show(
            Transaction transaction,
            Events event,
            BiPredicate<Transaction, Events> reader,
            BooleanSupplier ifTrimmed) {
        boolean isTrimmed = isTrimmed(transaction, event);
        if (isTrimmed && (!showsDeleted || transaction.isTrim())) {
            return ifTrimmed.getAsBoolean();
        } else if (!isTrimmed
                && !event.isErased()
                && (skipped.isEmpty() || skipped.get(event.sequence()) == null)
                && !isOutdatedSnapshot(transaction, event)) {
            return reader.test(transaction, event);
        }
        Transaction placeholder = placeholder(transaction, event);
        Events only = placeholder.events();
        only.next();
        return reader.test(placeholder, only);
    }

    private boolean isOutdatedSnapshot(Transaction transaction, Events event) {
        if ((skipped.isEmpty() && skippedInAncestors == null)
                || !SnapshotStreams.contains(event.stream())) {
            return false;
        }
        List<SkippedEvents> all = new ArrayList<>(List.of(skipped));
        if (skippedInAncestors != null) {
            all.addAll(skippedInAncestors.get());
        }
        return OutdatedSnapshots.contains(transaction.partitionKey(), event, all);
    }

    private boolean isTrimmed(Transaction transaction, Events event) {
        // A replica that catches up gets purged events before their trim (X5).
        return event.isPurged()
                || transaction.isTrim()
                || event.version() < firstVersion(transaction.streams().get(event.streamPlace()));
    }

    private Transaction placeholder(Transaction original, Events event) {
        Transaction placeholder =
                Transaction.of(
                        original.partitionKey(),
                        List.of(
                                new NewEvent(
                                        event.id(),
                                        event.stream(),
                                        PLACEHOLDER_TYPE,
                                        showsDeleted ? event.type() : "",
                                        event.createdMicros(),
                                        0,
                                        List.of(),
                                        event.isErased() ? ERASED_METADATA : NOTHING,
                                        NOTHING)));
        placeholder.assign(event.sequence(), new long[] {event.version()});
        return original.commitTime() == 0
                ? placeholder
                : placeholder.committedAt(Ordinals.ofEvent(original.commitTime(), event.place()));
    }
}
