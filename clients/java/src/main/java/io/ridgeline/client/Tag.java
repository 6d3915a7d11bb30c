package io.ridgeline.client;

import java.util.Comparator;

/// A label of an event, which subscriptions can filter by. An event can have several tags with the
/// same key, such as two genres; only the pair of key and value is unique. Ordered by key, then by
/// value.
///
/// @param key 1 to 256 bytes of UTF-8 without control characters, not beginning with `$`
/// @param value at most 1,024 bytes of UTF-8 without control characters
public record Tag(String key, String value) implements Comparable<Tag> {
    private static final Comparator<Tag> ORDER =
            Comparator.comparing(Tag::key).thenComparing(Tag::value);

    @Override
    public int compareTo(Tag other) {
        return ORDER.compare(this, other);
    }
}
