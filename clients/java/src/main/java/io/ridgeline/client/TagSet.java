package io.ridgeline.client;

import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The tags of an [EventData]. Adding one takes constant time, because they are only sorted when
/// they are first read. Immutable and thread-safe.
final class TagSet {
    static final TagSet EMPTY = new TagSet(null);

    private final @Nullable Link last;
    private volatile @Nullable List<Tag> sorted;

    private record Link(Tag tag, @Nullable Link previous) {}

    private TagSet(@Nullable Link last) {
        this.last = last;
    }

    TagSet with(String key, String value) {
        Tag tag =
                new Tag(Objects.requireNonNull(key, "key"), Objects.requireNonNull(value, "value"));
        return new TagSet(new Link(tag, last));
    }

    /// {@return the distinct tags, in their order}
    List<Tag> toList() {
        List<Tag> result = sorted;
        if (result == null) {
            SortedSet<Tag> all = new TreeSet<>();
            for (Link link = last; link != null; link = link.previous()) {
                all.add(link.tag());
            }
            result = List.copyOf(all);
            sorted = result;
        }
        return result;
    }
}
