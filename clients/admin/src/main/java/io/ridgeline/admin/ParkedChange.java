package io.ridgeline.admin;

import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.Groups;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.ParkedStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;

/// Continues parked streams of a consumer group, with or after their failed events.
///
/// @param streams as they were parked
/// @param skips whether the failed events are left out
/// @param events in a group by event, the number of selected ones, of which `streams` has the
///   oldest 1,000
public record ParkedChange(
        String group, List<ParkedStream> streams, boolean skips, OptionalInt events)
        implements OperationResult {
    /// Copies the list.
    public ParkedChange {
        streams = List.copyOf(streams);
    }

    private ParkedChange(String group, Groups.Unparked result, boolean skips) {
        this(group, result.streams(), skips, result.events());
    }

    /// Retries streams, unless this is a dry run.
    public static ParkedChange retry(
            OperationContext context, String group, ParkedSelection selection) {
        // The dry run of a skip selects the same streams.
        return new ParkedChange(
                group,
                context.dryRun()
                        ? context.groups().skipAndCount(group, selection, true)
                        : context.groups().retryAndCount(group, selection),
                false);
    }

    /// {@return a skip that has not run yet}
    public static Plan planSkip(OperationContext context, String group, ParkedSelection selection) {
        return new Plan(
                new ParkedChange(
                        group, context.groups().skipAndCount(group, selection, true), true));
    }

    /// A skip of certain events. It fails if one of their streams has moved on since, so it never
    /// skips an event that the operator has not seen, nor one that was too many to list.
    public record Plan(ParkedChange change) {
        /// {@return a text that differs between plans for different events}
        public String token() {
            StringBuilder events = new StringBuilder(change.group);
            change.streams.forEach(each ->
                    events.append('\n')
                            .append(each.partitionKey())
                            .append('\n')
                            .append(each.stream())
                            .append('\n')
                            .append(each.version()));
            return UUID.nameUUIDFromBytes(events.toString().getBytes(StandardCharsets.UTF_8))
                    .toString();
        }

        /// Skips the events, unless this is a dry run.
        public ParkedChange run(OperationContext context) {
            return context.dryRun() || change.streams.isEmpty()
                    ? change
                    : new ParkedChange(
                            change.group,
                            context.groups()
                                    .skip(change.group, ParkedSelection.of(change.streams), false),
                            true,
                            change.events);
        }
    }

    @Override
    public boolean changes() {
        return !streams.isEmpty();
    }

    @Override
    public String describe() {
        if (streams.isEmpty()) {
            return "group "
                    + group
                    + " has no parked "
                    + (events.isPresent() ? "events" : "streams");
        }
        if (events.isPresent()) {
            return describeEvents(events.getAsInt());
        }
        return (skips
                        ? "group %s continues %s after the failed event, which it never handles"
                        : "group %s continues %s with the failed event")
                .formatted(group, Plurals.counted(streams.size(), "stream"));
    }

    private String describeEvents(int selected) {
        if (!skips) {
            return "group %s retries %s".formatted(group, Plurals.counted(selected, "event"));
        }
        String skipped =
                "group %s never handles %s"
                        .formatted(group, Plurals.counted(streams.size(), "parked event"));
        return selected == streams.size()
                ? skipped
                : "%s; repeat the command for the other %,d"
                        .formatted(skipped, selected - streams.size());
    }

    @Override
    public List<String> details() {
        return streams.stream()
                .map(each ->
                        "%s at version %d"
                                .formatted(
                                        GroupText.withKey(each.stream(), each.partitionKey()),
                                        each.version()))
                .toList();
    }

    @Override
    public JsonFields toJson() {
        JsonFields json =
                new JsonFields().put("group", group).put("streams", streams, GroupJson::of);
        events.ifPresent(selected -> {
            int changed = skips ? streams.size() : selected;
            json.put("events", changed).put("eventsLeft", selected - changed);
        });
        return json;
    }
}
