package io.ridgeline.admin;

import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.ParkedStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/// Continues parked streams of a consumer group, with or after their failed events.
///
/// @param streams as they were parked
/// @param skips whether the failed events are left out
public record ParkedChange(String group, List<ParkedStream> streams, boolean skips)
        implements OperationResult {
    /// Copies the list.
    public ParkedChange {
        streams = List.copyOf(streams);
    }

    /// Retries streams, unless this is a dry run.
    public static ParkedChange retry(
            OperationContext context, String group, ParkedSelection selection) {
        // The dry run of a skip selects the same streams.
        return new ParkedChange(
                group,
                context.dryRun()
                        ? context.groups().skip(group, selection, true)
                        : context.groups().retry(group, selection),
                false);
    }

    /// {@return a skip that has not run yet}
    public static Plan planSkip(OperationContext context, String group, ParkedSelection selection) {
        return new Plan(
                new ParkedChange(group, context.groups().skip(group, selection, true), true));
    }

    /// A skip of certain events. It fails if one of their streams has moved on since, so it never
    /// skips an event that the operator has not seen.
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
                            true);
        }
    }

    @Override
    public String describe() {
        if (streams.isEmpty()) {
            return "group " + group + " has no parked streams";
        }
        return (skips
                        ? "group %s continues %s after the failed event, which it never handles"
                        : "group %s continues %s with the failed event")
                .formatted(group, GroupText.counted(streams.size(), "stream"));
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
        return new JsonFields().put("group", group).put("streams", streams, GroupJson::of);
    }
}
