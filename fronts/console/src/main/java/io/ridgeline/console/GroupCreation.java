package io.ridgeline.console;

import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupAffinity;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Tag;

/// Creates a consumer group.
final class GroupCreation {
    private GroupCreation() {}

    static JsonFields run(RidgelineClient client, Parameters parameters) {
        String name = parameters.required("group");
        Group group = client.group(name).from(parameters.groupStart());
        setMode(group, parameters);
        setSelection(group, parameters);
        Integer attempts = parameters.count("attempts");
        if (attempts != null) {
            group.attempts(attempts);
        }
        return GroupJson.summary(group.createNew().status());
    }

    private static void setMode(Group group, Parameters parameters) {
        switch (parameters.required("mode")) {
            case "exclusive" -> group.exclusive();
            case "shared" -> group.shared();
            case "by-event" -> group.byEvent(affinity(parameters.text("affinity")));
            default ->
                    throw new IllegalArgumentException(
                            "the mode is '%s'; choose exclusive, shared or by-event"
                                    .formatted(parameters.text("mode")));
        }
    }

    private static GroupAffinity affinity(String text) {
        return switch (text) {
            case "", "none" -> GroupAffinity.NONE;
            case "stream" -> GroupAffinity.STREAM;
            case "all" -> GroupAffinity.ALL;
            default ->
                    throw new IllegalArgumentException(
                            "the affinity is '%s'; choose none, stream or all".formatted(text));
        };
    }

    private static void setSelection(Group group, Parameters parameters) {
        String stream = parameters.text("stream");
        String key = parameters.text("key");
        if (!stream.isEmpty()) {
            group.source(Source.stream(stream, key));
        } else if (!key.isEmpty()) {
            group.source(Source.key(key));
        }
        parameters.lines("prefixes").forEach(group::streamPrefix);
        parameters.lines("types").forEach(group::type);
        for (String line : parameters.lines("tags")) {
            Tag tag = EventSelection.parseTag(line);
            group.tag(tag.key(), tag.value());
        }
    }
}
