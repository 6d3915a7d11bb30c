package io.ridgeline.client.typed;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.Tag;
import io.ridgeline.client.TimerChange;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Refuses the events and timers of one transaction as a node with the default limits does. It is
/// for fixtures, since a real node may have other limits. Not thread-safe.
final class AppendCheck {
    private static final int NAME_BYTES_MAX = 512;
    private static final int TIMER_NAME_BYTES_MAX = 128;
    private static final int TAG_KEY_BYTES_MAX = 256;
    private static final int TAG_VALUE_BYTES_MAX = 1_024;
    private static final int TAGS_MAX = 64;
    private static final int EVENT_BYTES_MAX = 1 << 20;
    private static final int TRANSACTION_BYTES_MAX = 4 << 20;
    private static final int TRANSACTION_EVENTS_MAX = 1_000;

    private long bytes;
    private int count;

    void addEvent(String type, List<Tag> tags, int dataBytes) {
        requireName("the type of an event", type, NAME_BYTES_MAX);
        requireAtMost("tags of " + type, tags.stream().distinct().count(), TAGS_MAX);
        for (Tag tag : tags) {
            requireName("the key of a tag of " + type, tag.key(), TAG_KEY_BYTES_MAX);
            requireText("the tag " + tag.key() + " of " + type, tag.value(), TAG_VALUE_BYTES_MAX);
        }
        requireAtMost("bytes of " + type, dataBytes, EVENT_BYTES_MAX);
        bytes += dataBytes;
        requireAtMost("bytes of the decision", bytes, TRANSACTION_BYTES_MAX);
        count();
    }

    void addTimer(TimerChange encoded) {
        String name = encoded.name();
        requireText("the name of a timer", name, TIMER_NAME_BYTES_MAX);
        require(
                !name.isEmpty() && !name.contains("/"),
                "the name of a timer is \"%s\", expected a text without a slash".formatted(name));
        encoded.type().ifPresentOrElse(type -> addEvent(type, encoded.tags(), 0), this::count);
    }

    private void count() {
        requireAtMost("events and timers of the decision", ++count, TRANSACTION_EVENTS_MAX);
    }

    private static void requireName(String subject, String name, int bytesMax) {
        requireText(subject, name, bytesMax);
        require(
                !name.isEmpty() && !name.startsWith(ReservedNames.PREFIX),
                "%s is \"%s\", expected a name that does not begin with $"
                        .formatted(subject, name));
    }

    private static void requireText(String subject, String text, int bytesMax) {
        requireAtMost(
                "bytes of " + subject, text.getBytes(StandardCharsets.UTF_8).length, bytesMax);
        require(
                text.chars().noneMatch(Character::isISOControl),
                subject + " has a control character");
    }

    private static void requireAtMost(String subject, long found, long max) {
        require(
                found <= max,
                "there are %d %s, expected at most %d".formatted(found, subject, max));
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new EventMappingException("a node would refuse this: " + problem, null);
        }
    }
}
