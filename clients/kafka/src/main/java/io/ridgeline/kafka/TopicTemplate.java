package io.ridgeline.kafka;

import static io.ridgeline.kafka.Settings.require;

import java.util.regex.Pattern;

/// The topic of an event, from a text with `{category}` and `{type}`.
final class TopicTemplate {
    private static final int NAME_LENGTH_MAX = 249;
    private static final Pattern ILLEGAL = Pattern.compile("[^A-Za-z0-9._-]");
    private static final String CATEGORY = "{category}";
    private static final String TYPE = "{type}";

    private final String template;
    private final boolean isFixed;

    /// @throws IllegalArgumentException if it cannot give the name of a topic
    TopicTemplate(String template) {
        this.template = template;
        isFixed = !template.contains("{");
        require(
                !template.startsWith("{"),
                "must begin with a fixed text, such as events.{category}; otherwise any writer could send records to any topic");
        String fixed = template.replace(CATEGORY, "_").replace(TYPE, "_");
        require(
                !fixed.contains("{"),
                "'%s' has an unknown placeholder, expected {category} or {type}"
                        .formatted(template));
        requireName(fixed);
    }

    /// @throws IllegalArgumentException unless Kafka accepts it as the name of a topic
    static void requireName(String name) {
        require(
                !ILLEGAL.matcher(name).find()
                        && name.length() <= NAME_LENGTH_MAX
                        && !name.matches("\\.{0,2}"),
                "'%s' is not the name of a topic, which has 1 to %s letters, digits, '.', '_' and '-'"
                        .formatted(name, NAME_LENGTH_MAX));
    }

    /// {@return the topic, with `_` for each character that Kafka does not allow}
    ///
    /// @throws IllegalArgumentException if it is too long
    String of(String stream, String type) {
        if (isFixed) {
            return template;
        }
        int dash = stream.indexOf('-');
        String topic =
                template.replace(CATEGORY, legal(dash < 0 ? stream : stream.substring(0, dash)))
                        .replace(TYPE, legal(type));
        if (topic.length() > NAME_LENGTH_MAX || topic.equals(".") || topic.equals("..")) {
            requireName(topic);
        }
        return topic;
    }

    private static String legal(String text) {
        return ILLEGAL.matcher(text).replaceAll("_");
    }
}
