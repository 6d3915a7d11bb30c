package io.ridgeline.cli.retention;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.output.Units;
import io.ridgeline.client.RetentionChange;
import io.ridgeline.client.RetentionRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Describes rules, and the events that they delete.
final class RuleText {
    private RuleText() {}

    static String streams(RetentionRule rule) {
        return rule.prefix() + (rule.isWholeName() ? "" : "*");
    }

    static String limits(RetentionRule rule) {
        List<String> limits = new ArrayList<>();
        rule.maxCount().ifPresent(count -> limits.add("the last %,d events".formatted(count)));
        rule.maxAge().ifPresent(age -> limits.add("for " + exactly(age)));
        return limits.isEmpty()
                ? "everything"
                : String.join(" ", limits) + (rule.ignoresGroups() ? ", ignoring groups" : "");
    }

    /// {@return a time in the largest unit that divides it}
    private static String exactly(Duration age) {
        if (age.toSecondsPart() != 0) {
            return age.toSeconds() + "s";
        } else if (age.toMinutesPart() != 0) {
            return age.toMinutes() + "min";
        }
        return age.toHoursPart() != 0 ? age.toHours() + "h" : age.toDays() + "d";
    }

    static String effect(RetentionChange preview) {
        String atLeast = preview.isComplete() ? "" : "at least ";
        StringBuilder text = new StringBuilder("%s%,d events".formatted(atLeast, preview.events()));
        if (preview.events() > 0) {
            text.append(" (")
                    .append(Units.bytes(preview.bytes()))
                    .append(", in streams such as ")
                    .append(String.join(", ", preview.streams().stream().limit(3).toList()))
                    .append(')');
        }
        text.append(" at once");
        if (preview.waitingEvents() > 0) {
            text.append(
                    ", and %s%,d once consumer groups have handled them"
                            .formatted(atLeast, preview.waitingEvents()));
            text.append(
                    preview.groups().isEmpty()
                            ? ""
                            : " (" + String.join(", ", preview.groups()) + ")");
        }
        return text.toString();
    }

    static JsonFields json(RetentionRule rule) {
        JsonFields json =
                new JsonFields().put("prefix", rule.prefix()).put("wholeName", rule.isWholeName());
        rule.maxAge().ifPresent(age -> json.put("maxAgeSeconds", age.toSeconds()));
        rule.maxCount().ifPresent(count -> json.put("maxCount", count));
        return json.put("ignoreGroups", rule.ignoresGroups());
    }

    static JsonFields json(RetentionChange preview) {
        return new JsonFields()
                .put("events", preview.events())
                .put("bytes", preview.bytes())
                .put("streams", preview.streams())
                .put("waitingEvents", preview.waitingEvents())
                .put("groups", preview.groups())
                .put("complete", preview.isComplete());
    }
}
