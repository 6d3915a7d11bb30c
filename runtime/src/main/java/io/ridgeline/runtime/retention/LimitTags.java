package io.ridgeline.runtime.retention;

import io.ridgeline.engine.retention.MetadataLimits;
import io.ridgeline.engine.retention.RetentionLimits;
import io.ridgeline.spi.event.Tag;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tags that mark metadata as enforced. Clients cannot write tags that begin with `$`, so only
/// [MetadataWriter] adds them.
///
/// The value is `SECONDS/COUNT` for limits, with 0 for none, and `tb` for a `$tb`. Limits also have
/// `set`, by which the index finds them, and `rule` if a rule stands for them.
final class LimitTags {
    static final String KEY = MetadataLimits.TAG;
    static final Tag HAS_LIMITS = new Tag(KEY, "set");
    static final Tag NEEDS_RULE = new Tag(KEY, "rule");
    static final Tag TRUNCATES = new Tag(KEY, "tb");

    private LimitTags() {}

    static List<Tag> of(RetentionLimits limits) {
        return List.of(HAS_LIMITS, new Tag(KEY, limits.maxAgeSeconds() + "/" + limits.maxCount()));
    }

    /// {@return the enforced limits; null if there are none}
    static @Nullable RetentionLimits limitsIn(List<Tag> tags) {
        for (Tag tag : tags) {
            if (tag.key().equals(KEY) && tag.value().contains("/")) {
                String[] numbers = tag.value().split("/", -1);
                return new RetentionLimits(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
            }
        }
        return null;
    }
}
