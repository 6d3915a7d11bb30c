package io.ridgeline.admin.json;

import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.Source;
import io.ridgeline.client.projection.ProjectionVersion;
import java.time.Duration;
import java.util.Locale;

/// The JSON of consumer groups. The names of the fields are part of the public interface.
public final class GroupJson {
    private GroupJson() {}

    /// {@return a group, without the list of its members}
    public static JsonFields summary(GroupStatus group) {
        JsonFields json = new JsonFields().put("group", group.name()).put("mode", mode(group));
        group.affinity()
                .ifPresent(each -> json.put("affinity", each.name().toLowerCase(Locale.ROOT)));
        return json.put("state", group.state())
                .putOrNull("pauseReason", group.pauseReason())
                .putOrNull("owner", group.owner())
                .put("grants", group.grants())
                .putOrNull("gap", group.gap())
                .putOrNull("problem", group.problem())
                .put("selection", selection(group))
                .put("attempts", group.attempts())
                .put("backoffSeconds", seconds(group.backoff()))
                .put("maxParked", group.parkedMax())
                // A string, since JavaScript and jq would round the number.
                .put("checkpointOrdinal", Long.toString(group.checkpoint()))
                .put("checkpointTime", group.checkpointTime().orElse(null))
                .put(
                        "lagEvents",
                        group.lagEvents().isPresent() ? group.lagEvents().getAsLong() : null)
                .put("lagSeconds", seconds(group.lag()))
                .put("stalledSeconds", seconds(group.stalledFor()))
                .put("busySeconds", seconds(group.busyFor()))
                .put("eventsPerSecond", group.eventsPerSecond())
                .put("catchUpSeconds", group.timeToCatchUp().map(GroupJson::seconds).orElse(null))
                .put("parkedStreams", group.parkedStreams())
                .put("retryingStreams", group.retryingStreams())
                .put("memberCount", group.memberCount())
                .put("leader", group.leader())
                .put("handledEvents", group.handledEvents())
                .put("failedAttempts", group.failedAttempts());
    }

    /// {@return a group with its members}
    public static JsonFields of(GroupStatus group) {
        return summary(group).put("members", group.members(), GroupJson::of);
    }

    /// {@return the group of a projection's version, with the name and the number of that}
    public static JsonFields of(ProjectionVersion version) {
        return summary(version.group())
                .put("projection", version.name())
                .put("version", version.version());
    }

    /// {@return `shared`, `exclusive` or `by-event`}
    public static String mode(GroupStatus group) {
        if (group.isByEvent()) {
            return "by-event";
        }
        return group.isShared() ? "shared" : "exclusive";
    }

    private static JsonFields selection(GroupStatus group) {
        JsonFields json = new JsonFields();
        if (group.source() instanceof Source.OneStream one) {
            json.put("stream", one.stream())
                    .put(
                            "partitionKey",
                            one.partitionKey().isEmpty() ? one.stream() : one.partitionKey());
        } else if (group.source() instanceof Source.OneKey one) {
            json.put("partitionKey", one.partitionKey());
        }
        return json.put("erasureNotices", group.hasErasureNotices())
                .put("prefixes", group.streamPrefixes())
                .put("types", group.types())
                .put(
                        "tags",
                        group.tags(),
                        tag -> new JsonFields().put("key", tag.key()).put("value", tag.value()))
                .put("hasQuery", group.hasQuery());
    }

    private static JsonFields of(GroupStatus.Member member) {
        return new JsonFields()
                .put("member", member.name())
                .putOrNull("node", member.node())
                .put("generation", member.generation())
                .put("share", member.share())
                .put("eventsInFlight", member.eventsInFlight())
                .put("busySeconds", seconds(member.busyFor()))
                .put("handledEvents", member.handledEvents());
    }

    /// {@return a parked stream}
    public static JsonFields of(ParkedStream parked) {
        return new JsonFields()
                .put("stream", parked.stream())
                .put("partitionKey", parked.partitionKey())
                .put("version", parked.version())
                .put("ordinal", Long.toString(parked.ordinal()))
                .put("attempts", parked.attempts())
                .put("parkedAt", parked.parkedAt())
                .put("lastError", parked.error());
    }

    private static double seconds(Duration time) {
        return time.toMillis() / 1e3;
    }
}
