package io.ridgeline.http.exchange;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The entity tags of streams, which are their last versions.
public final class EntityTags {
    /// A proxy that compresses a response makes its tag weak. The version remains exact.
    private static final Pattern VERSION = Pattern.compile("(?:W/)?\"([0-9]+)\"");

    private EntityTags() {}

    /// {@return the tag of a stream with this last version}
    public static String of(long lastVersion) {
        return "\"" + lastVersion + "\"";
    }

    /// {@return the versions in a list of tags, without repeats} Tags of other forms match no
    /// stream.
    ///
    /// @param header its name, for errors
    /// @throws Problem if there is none
    public static List<Long> versions(String header, String list) {
        List<Long> versions =
                Stream.of(list.split(",", -1))
                        .map(tag -> VERSION.matcher(tag.strip()))
                        .filter(Matcher::matches)
                        .map(tag -> Parameters.wholeNumber(header, tag.group(1), Long.MAX_VALUE))
                        .distinct()
                        .toList();
        if (versions.isEmpty()) {
            throw Problem.invalid(
                    header,
                    "is '%s'; expected *, or ETags with their quotes, such as \"3\""
                            .formatted(list));
        }
        return versions;
    }
}
