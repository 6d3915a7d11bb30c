package io.ridgeline.runtime.group.feed;

import static io.ridgeline.api.forms.ReservedNames.PROJECTION_LABEL;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.forms.ProcessNames;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.GroupAffinity;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupMode;
import io.ridgeline.api.v1.RetryPolicy;
import io.ridgeline.api.v1.Tag;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.access.StreamPrefixes;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.cursor.ProcessEvents;
import io.ridgeline.runtime.read.scan.TrimmedEvents;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.wire.QueryParser;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The events of a group. Immutable.
public final class GroupSelection {
    /// The label in which a persistent subscription of KurrentDB keeps its settings.
    public static final String KURRENTDB_LABEL = "kurrentdb";

    /// The label with which such a subscription asks to begin at a version that its stream may not
    /// have yet. It becomes part of the [GroupOrigin] when the group is created.
    public static final String FIRST_VERSION_LABEL = KURRENTDB_LABEL + ".first-version";

    private static final int DEFINITION_BYTES_MAX = 16 << 10;

    /// The objects for one label, here and in the status of the group.
    private static final int LABEL_BYTES = 256;

    /// A definition is held encoded, parsed, and in the status of its group.
    private static final int COPIES = 3;

    /// A search for more streams than this would be slower than one for the whole group.
    private static final int NARROWING_STREAMS_MAX = 64;

    private final GroupDefinition definition;
    private final EventFilter filter;
    private final long createdOrdinal;

    /// Whether the group routes the inputs of a process; false if only the definition matters.
    private final boolean isRouter;

    private GroupSelection(GroupDefinition definition) {
        this(definition, EventFilter.of(definition.getFilter()), Long.MAX_VALUE, false);
    }

    private GroupSelection(
            GroupDefinition definition, EventFilter filter, long createdOrdinal, boolean isRouter) {
        this.isRouter = isRouter;
        this.definition = definition;
        this.filter = filter;
        this.createdOrdinal = createdOrdinal;
    }

    /// {@return the same selection, with the events that trims hold for a group}
    ///
    /// @param groupId the id of that group, which is the time of its creation
    public GroupSelection ofGroup(String name, long groupId) {
        return new GroupSelection(
                definition, filter, createdOrdinal(groupId), ProcessNames.isRouter(name));
    }

    /// {@return the last ordinal before the creation of a group; −1 if its time is 0}
    public static long createdOrdinal(long createdMicros) {
        return createdMicros == 0 ? -1 : Ordinals.atMicros(createdMicros) - 1;
    }

    /// {@return the ordinal after which trims hold their events for this selection}
    public long createdOrdinal() {
        return createdOrdinal;
    }

    /// {@return the selection of a request, in a form that is equal for the same events}
    ///
    /// @throws RefusedException if it is invalid
    public static GroupSelection of(GroupDefinition given) {
        Require.atMost("definition", "bytes", given.getSerializedSize(), DEFINITION_BYTES_MAX);
        if (given.getMode() == GroupMode.UNRECOGNIZED) {
            throw RefusedException.invalid(
                    "definition.mode", "this server does not know mode " + given.getModeValue());
        } else if (given.getAffinity() == GroupAffinity.UNRECOGNIZED) {
            throw RefusedException.invalid(
                    "definition.affinity",
                    "this server does not know affinity " + given.getAffinityValue());
        } else if (given.getAffinity() != GroupAffinity.GROUP_AFFINITY_UNSPECIFIED
                && given.getMode() != GroupMode.GROUP_MODE_BY_EVENT) {
            throw RefusedException.invalid("definition.affinity", "is only for a group by event");
        } else if (given.getMode() == GroupMode.GROUP_MODE_BY_EVENT
                && given.getFilter().getErasureNotices()) {
            throw RefusedException.invalid(
                    "definition.filter.erasure_notices",
                    "needs a shared or exclusive group; in a group by event, a notice could overtake the events that it erases");
        } else if (SystemNames.isReserved(given.getStream())
                || SystemNames.isReserved(given.getPartitionKey())) {
            throw RefusedException.invalid(
                    "definition", "names that begin with $ are reserved for the system");
        }
        Filter filter = given.getFilter();
        GroupDefinition.Builder normal = given.toBuilder();
        if (given.getMode() == GroupMode.GROUP_MODE_UNSPECIFIED) {
            normal.setMode(GroupMode.GROUP_MODE_EXCLUSIVE);
        }
        if (given.getPartitionKey().isEmpty()) {
            normal.setPartitionKey(given.getStream());
        }
        normal.getFilterBuilder()
                .clearStreamPrefixes()
                .addAllStreamPrefixes(new TreeSet<>(filter.getStreamPrefixesList()))
                .clearTypes()
                .addAllTypes(new TreeSet<>(filter.getTypesList()))
                .clearTags()
                .addAllTags(
                        filter.getTagsList().stream()
                                .distinct()
                                .sorted(
                                        Comparator.comparing(Tag::getKey)
                                                .thenComparing(Tag::getValue))
                                .toList());
        return new GroupSelection(normal.build());
    }

    /// {@return the selection of a stored group}
    public static GroupSelection of(GroupSettings settings) {
        return new GroupSelection(definitionOf(settings));
    }

    /// {@return the definition of a stored group, with its present labels}
    public static GroupDefinition definitionOf(GroupSettings settings) {
        return parse(settings.selection());
    }

    /// {@return the selection with an encoded definition, as a group stores it}
    public static GroupSelection decode(String name, ByteBuffer encoded) {
        GroupDefinition definition = parse(encoded);
        return new GroupSelection(
                definition,
                EventFilter.of(definition.getFilter()),
                Long.MAX_VALUE,
                ProcessNames.isRouter(name));
    }

    private static GroupDefinition parse(ByteBuffer definition) {
        try {
            return GroupDefinition.parseFrom(definition.duplicate());
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedDataException("the definition of a group: " + e.getMessage());
        }
    }

    public GroupDefinition definition() {
        return definition;
    }

    /// {@return the settings of a group with these events}
    public GroupSettings settings(RetryPolicy retries) {
        return new GroupSettings(
                mode(),
                ByteBuffer.wrap(definition.toByteArray()),
                retries.getAttempts(),
                retries.getBackoffMillis(),
                retries.getParkedMax());
    }

    private GroupSettings.Mode mode() {
        if (!isByEvent()) {
            return isShared() ? GroupSettings.Mode.SHARED : GroupSettings.Mode.EXCLUSIVE;
        }
        return switch (definition.getAffinity()) {
            case GROUP_AFFINITY_STREAM -> GroupSettings.Mode.BY_EVENT_PINNED;
            case GROUP_AFFINITY_ALL -> GroupSettings.Mode.BY_EVENT_SINGLE;
            case GROUP_AFFINITY_UNSPECIFIED, UNRECOGNIZED -> GroupSettings.Mode.BY_EVENT;
        };
    }

    /// {@return the same events with the affinity of another selection, and its labels if it has
    /// any} A projection keeps its label, without which a wait for erasures would miss it.
    ///
    /// @param group the name of the group with this selection
    public GroupSelection updatedBy(GroupSelection other, String group) {
        GroupDefinition.Builder updated =
                definition.toBuilder().setAffinity(other.definition.getAffinity());
        if (other.definition.getLabelsCount() > 0) {
            updated.clearLabels().putAllLabels(other.definition.getLabelsMap());
        }
        if (isProjection(group, definition)) {
            updated.putLabels(PROJECTION_LABEL, definition.getLabelsOrThrow(PROJECTION_LABEL));
        }
        return new GroupSelection(updated.build());
    }

    /// {@return whether a group is a version of a projection} Its name is then `LABEL.vVERSION`.
    public static boolean isProjection(String group, GroupDefinition definition) {
        String label = definition.getLabelsOrDefault(PROJECTION_LABEL, "");
        return group.matches(Pattern.quote(label) + "\\.v[1-9][0-9]*");
    }

    /// {@return whether the definitions differ at most in their labels and affinity}
    public boolean hasSameEventsAndMode(GroupSelection other) {
        return eventsAndMode(definition).equals(eventsAndMode(other.definition));
    }

    /// {@return the part of a definition that never changes}
    public static GroupDefinition eventsAndMode(GroupDefinition definition) {
        return definition.toBuilder().clearLabels().clearAffinity().build();
    }

    public boolean isByEvent() {
        return definition.getMode() == GroupMode.GROUP_MODE_BY_EVENT;
    }

    private boolean isShared() {
        return definition.getMode() == GroupMode.GROUP_MODE_SHARED;
    }

    /// {@return whether a user with these prefixes may see all of its events}
    public boolean isWithin(List<String> allowed) {
        List<String> selected =
                definition.getStream().isEmpty()
                        ? definition.getFilter().getStreamPrefixesList()
                        : List.of(definition.getStream());
        return allowed.isEmpty()
                || (!selected.isEmpty()
                        && selected.stream()
                                .allMatch(each ->
                                        !Prefixes.hasAnyTenant(each)
                                                && StreamPrefixes.match(allowed, each)));
    }

    /// {@return an estimate of the heap that it holds}
    public long heapBytes() {
        int besideFilter =
                definition.getSerializedSize() - definition.getFilter().getSerializedSize();
        return filter.heapBytes()
                + (long) definition.getLabelsCount() * LABEL_BYTES
                + (long) COPIES * besideFilter;
    }

    private boolean wantsNotices() {
        return definition.getFilter().getErasureNotices();
    }

    /// {@return whether the group gets an event}
    public boolean matches(Transaction transaction, Events event) {
        return hasSource(transaction, event)
                && (!SystemNames.isSystemEvent(event.type())
                        || (wantsNotices() && NoticeStreams.contains(event.stream())))
                && !isImportedGap(event)
                && filter.matches(event);
    }

    /// {@return whether an event only stands for one that was trimmed before an import} The import
    /// trims it at once.
    static boolean isImportedGap(Events event) {
        return event.type().equals(ReservedNames.TRIMMED_BEFORE_IMPORT_TYPE);
    }

    boolean hasSource(Transaction transaction, Events event) {
        return (definition.getPartitionKey().isEmpty()
                        ? !isOfUnnamedProcess(transaction, event)
                        : definition.getPartitionKey().equals(transaction.partitionKey()))
                && (definition.getStream().isEmpty()
                        || definition.getStream().equals(NoticeStreams.subjectOf(event.stream())));
    }

    /// A router needs the timers of its process, and may take the events of other processes.
    private boolean isOfUnnamedProcess(Transaction transaction, Events event) {
        String process = ProcessEvents.processOf(transaction, event);
        return process != null && !filter.asksFor(process) && !isRouter;
    }

    TrimmedEvents trimmedEvents() {
        return new TrimmedEvents(filter);
    }

    /// Checks that the filter needs only the facts that remain of a trimmed event.
    ///
    /// @param field the field of the request that needs this
    public void requireKnownAfterTrims(String field) {
        TrimmedEvents.requireKnownAfterTrims(field, definition.getFilter());
    }

    /// {@return a filter with which indexes find the events}
    ///
    /// @param streams if not empty, only these streams of the group are wanted
    EventFilter indexFilter(List<StreamKey> streams) {
        List<String> names =
                definition.getStream().isEmpty()
                        ? streams.stream().map(StreamKey::stream).toList()
                        : List.of(definition.getStream());
        EventFilter narrowed =
                names.isEmpty() || names.size() > NARROWING_STREAMS_MAX
                        ? filter
                        : EventFilter.of(
                                definition.getFilter().toBuilder()
                                        .clearStreamPrefixes()
                                        .addAllStreamPrefixes(names)
                                        .build());
        return narrowed.withHeldSince(createdOrdinal);
    }

    /// {@return the definition for people, such as `shared, prefix order-`}
    @Override
    public String toString() {
        Filter given = definition.getFilter();
        List<String> parts =
                new ArrayList<>(
                        List.of(
                                switch (mode()) {
                                    case EXCLUSIVE -> "exclusive";
                                    case SHARED -> "shared";
                                    case BY_EVENT -> "by event";
                                    case BY_EVENT_PINNED -> "by event with affinity stream";
                                    case BY_EVENT_SINGLE -> "by event with affinity all";
                                }));
        if (!definition.getStream().isEmpty()) {
            parts.add("stream " + definition.getStream());
        }
        if (!definition.getPartitionKey().equals(definition.getStream())) {
            parts.add("key " + definition.getPartitionKey());
        }
        given.getStreamPrefixesList().forEach(prefix -> parts.add("prefix " + prefix));
        given.getTypesList().forEach(type -> parts.add("type " + type));
        given.getTagsList().forEach(tag -> parts.add("tag " + tag.getKey() + "=" + tag.getValue()));
        if (!given.getStreamPattern().isEmpty()) {
            parts.add("streams like " + given.getStreamPattern());
        }
        if (!given.getTypePattern().isEmpty()) {
            parts.add("types like " + given.getTypePattern());
        }
        if (given.hasQuery()) {
            parts.add("query " + QueryParser.parse(given).items());
        }
        if (given.hasCreatedFromMicros()) {
            parts.add(
                    "created from "
                            + Instant.EPOCH.plus(given.getCreatedFromMicros(), ChronoUnit.MICROS));
        }
        return String.join(", ", parts)
                + (parts.size() == 1 ? ", all events" : "")
                + (given.getProcessStreams() ? ", streams of processes" : "")
                + (wantsNotices() ? ", erasure notices" : "");
    }
}
