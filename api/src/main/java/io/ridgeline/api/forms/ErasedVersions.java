package io.ridgeline.api.forms;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The versions of one stream that the notices of its erasures name. Not thread-safe.
public final class ErasedVersions {
    private static final Pattern RANGE = Pattern.compile("\\[(\\d+),(\\d+)]");

    /// The last version of each range, by its first one.
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    /// Consecutive versions, both inclusive.
    public record Range(long first, long last) {}

    /// {@return the ranges in the data of a notice}
    public static List<Range> parse(String notice) {
        List<Range> named = new ArrayList<>();
        // The name of the stream comes first, and may look like a range.
        Matcher range = RANGE.matcher(notice.substring(notice.lastIndexOf('"') + 1));
        while (range.find()) {
            named.add(new Range(Long.parseLong(range.group(1)), Long.parseLong(range.group(2))));
        }
        return named;
    }

    /// Adds the ranges of a notice.
    public void addAll(List<Range> named) {
        named.forEach(range -> ranges.merge(range.first(), range.last(), Math::max));
    }

    /// {@return the lowest version, from a given one on, that is not erased}
    public long nextIntact(long version) {
        long next = version;
        for (var range : ranges.entrySet()) {
            if (range.getKey() > next) {
                break;
            }
            next = Math.max(next, range.getValue() + 1);
        }
        return next;
    }
}
