package io.ridgeline.console;

import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.forms.ProcessNames;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Groups;
import io.ridgeline.client.NotFoundException;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Tells how far each consumer group has got with one event. Groups keep no record of single
/// events, so this follows from their checkpoints and their parked streams.
final class DeliveryStates {
    private static final int GROUPS_MAX = 200;
    private static final int PARKED_PER_PAGE = 1_000;
    private static final int PARKED_READ_MAX = 20_000;

    private enum State {
        /// The checkpoint is at or beyond the event. The group has handled it, unless it began
        /// later, or an operator has skipped the event or reset the group beyond it.
        PASSED,
        /// The checkpoint is before the event.
        PENDING,
        /// The event has failed.
        PARKED,
        /// An earlier event of its stream has failed.
        BLOCKED,
        /// The checkpoint has passed the event, but it may be parked, or among those of a retry.
        UNKNOWN
    }

    private final Groups groups;
    private final RecordedEvent event;
    private int parkedLeft = PARKED_READ_MAX;

    private DeliveryStates(Groups groups, RecordedEvent event) {
        this.groups = groups;
        this.event = event;
    }

    /// {@return the groups that select an event, and their number} A notice or a placeholder has
    /// only its `kind`, since the rules for ordinary events do not apply to it.
    static JsonFields of(RidgelineClient client, Parameters parameters) {
        RecordedEvent event = EventQueries.find(client, parameters);
        if (event.isErasureNotice()) {
            return new JsonFields().put("kind", "notice");
        } else if (event.isSkipped() || event.type().equals(ReservedNames.GIVEN_UP_TYPE)) {
            return new JsonFields().put("kind", "placeholder");
        }
        DeliveryStates progress = new DeliveryStates(client.groups(), event);
        List<GroupStatus> all = client.groups().list();
        Optional<ProcessNames> process =
                all.stream()
                        .flatMap(each ->
                                ProcessNames.ofDecisions(each.name(), each.streamPrefixes())
                                        .stream())
                        .filter(each -> event.partitionKey().startsWith(each.eventsPrefix()))
                        .findFirst();
        List<GroupStatus> selecting =
                all.stream()
                        .filter(progress::maySelect)
                        .filter(each -> process.isEmpty() || asksFor(each, process.get()))
                        .toList();
        List<JsonFields> items = new ArrayList<>();
        for (GroupStatus group : selecting.subList(0, Math.min(selecting.size(), GROUPS_MAX))) {
            try {
                items.add(progress.describe(group));
            } catch (NotFoundException _) {
                // The group was deleted meanwhile.
            }
        }
        return new JsonFields().put("items", items).put("total", selecting.size());
    }

    /// The nodes leave out the streams of a process unless a group names them.
    private static boolean asksFor(GroupStatus group, ProcessNames process) {
        return ProcessNames.isRouter(group.name())
                || !group.source().equals(Source.all())
                || (group.streamPrefixes().isEmpty()
                        ? !group.types().isEmpty() || !group.tags().isEmpty()
                        : group.streamPrefixes().stream()
                                .anyMatch(each -> each.startsWith(process.process() + "/")));
    }

    /// Ignores queries and patterns, which only the nodes evaluate.
    private boolean maySelect(GroupStatus group) {
        if (event.type().startsWith(ReservedNames.PREFIX)) {
            return false;
        }
        boolean isInSource =
                switch (group.source()) {
                    case Source.OneStream(String stream, String key) -> isOfStream(stream, key);
                    case Source.OneKey(String key) -> key.equals(event.partitionKey());
                    default -> true;
                };
        return isInSource
                && (group.streamPrefixes().isEmpty()
                        || group.streamPrefixes().stream()
                                .anyMatch(each -> Prefixes.indexAfter(each, event.stream()) >= 0))
                && (group.types().isEmpty() || group.types().contains(event.type()))
                && event.tags().containsAll(group.tags())
                && isCreatedInTime(group);
    }

    private boolean isCreatedInTime(GroupStatus group) {
        return group.createdFrom().filter(event.created()::isBefore).isEmpty();
    }

    private boolean isOfStream(String stream, String key) {
        return stream.equals(event.stream())
                && (key.isEmpty() ? stream : key).equals(event.partitionKey());
    }

    private JsonFields describe(GroupStatus group) {
        JsonFields json =
                new JsonFields()
                        .put("group", group.name())
                        .put("mode", GroupJson.mode(group))
                        .put("groupState", group.state())
                        .put(
                                "isSelected",
                                !group.hasQuery()
                                        && group.streamPattern().isEmpty()
                                        && group.typePattern().isEmpty());
        if (group.parkedStreams() == 0) {
            return json.put("state", byCheckpoint(group));
        }
        int wanted = group.isByEvent() ? 1 : group.parkedStreams();
        if (wanted > parkedLeft) {
            return json.put("state", hasPassed(group) ? State.UNKNOWN : State.PENDING);
        }
        List<ParkedStream> candidates = parkedCandidates(group);
        parkedLeft -= candidates.size();
        for (ParkedStream parked : candidates) {
            if (holdsEvent(parked, group)) {
                return json.put("parked", GroupJson.of(parked))
                        .put(
                                "state",
                                parked.version() == event.version() ? State.PARKED : State.BLOCKED);
            }
        }
        // A retry may have taken the stream off the list since the status was read.
        GroupStatus after = groups.status(group.name());
        boolean isSettled = after.parkedStreams() == group.parkedStreams();
        return json.put(
                "state", isSettled || !hasPassed(after) ? byCheckpoint(after) : State.UNKNOWN);
    }

    /// {@return the parked entries that can concern the event} The page token of a group by event
    /// is the ordinal before the page. The streams of any other group fit on one page.
    private List<ParkedStream> parkedCandidates(GroupStatus group) {
        return group.isByEvent()
                ? groups.parked(group.name(), Long.toString(event.ordinal() - 1), 1).streams()
                : groups.parked(group.name(), "", PARKED_PER_PAGE).streams();
    }

    private boolean holdsEvent(ParkedStream parked, GroupStatus group) {
        return isOfStream(parked.stream(), parked.partitionKey())
                && (group.isByEvent()
                        ? parked.version() == event.version()
                        : parked.version() <= event.version());
    }

    private State byCheckpoint(GroupStatus group) {
        if (!hasPassed(group)) {
            return State.PENDING;
        }
        return group.retryingStreams() > 0 ? State.UNKNOWN : State.PASSED;
    }

    private boolean hasPassed(GroupStatus group) {
        return group.checkpoint() >= event.ordinal();
    }
}
