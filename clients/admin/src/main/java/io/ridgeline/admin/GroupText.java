package io.ridgeline.admin;

import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.client.GroupAffinity;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Describes consumer groups for people.
public final class GroupText {
    private GroupText() {}

    /// {@return the source and the filter of a group}
    public static String selection(GroupStatus group) {
        List<String> parts = new ArrayList<>();
        if (group.source() instanceof Source.OneStream one) {
            parts.add("stream " + withKey(one.stream(), one.partitionKey()));
        } else if (group.source() instanceof Source.OneKey one) {
            parts.add("key " + one.partitionKey());
        }
        if (!group.streamPrefixes().isEmpty()) {
            parts.add("prefix " + String.join(" or ", group.streamPrefixes()));
        }
        if (!group.types().isEmpty()) {
            parts.add("type " + String.join(" or ", group.types()));
        }
        group.tags().forEach(tag -> parts.add("tag " + tag.key() + "=" + tag.value()));
        if (!group.streamPattern().isEmpty()) {
            parts.add("streams like " + group.streamPattern());
        }
        if (!group.typePattern().isEmpty()) {
            parts.add("types like " + group.typePattern());
        }
        if (group.hasQuery()) {
            parts.add("a query");
        }
        return (parts.isEmpty() ? "all events" : String.join(", ", parts))
                + (group.hasErasureNotices() ? ", erasure notices" : "");
    }

    /// {@return the name of a stream, with its partition key if that differs}
    public static String withKey(String stream, String partitionKey) {
        return partitionKey.isEmpty() || partitionKey.equals(stream)
                ? stream
                : "%s (key %s)".formatted(stream, partitionKey);
    }

    /// {@return the state of a group, such as `no members`}
    public static String state(GroupStatus group) {
        return group.state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /// {@return the mode of a group, such as `by-event with affinity stream`}
    public static String mode(GroupStatus group) {
        return GroupJson.mode(group)
                + group.affinity()
                        .filter(each -> each != GroupAffinity.NONE)
                        .map(each -> " with affinity " + each.name().toLowerCase(Locale.ROOT))
                        .orElse("");
    }

    /// {@return the kind of thing that a group parks: `stream` or `event`}
    public static String unit(GroupStatus group) {
        return group.isByEvent() ? "event" : "stream";
    }
}
