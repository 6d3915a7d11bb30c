package io.ridgeline.api.forms;

import java.util.List;

/// The beginnings of names. A prefix may end with a `*`, which stands for anything. So `order-` and
/// `order-*` are the same, and `a**` selects the names that begin with `a*`.
///
/// In a filter, a prefix may also begin with `*/`, which stands for any tenant. So `*/box-` selects
/// `acme/box-1` and `bolt/box-2`.
///
/// A node reads each prefix of a request once, and stores only the beginning.
public final class Prefixes {
    private static final String ANY_TENANT = "*/";

    private Prefixes() {}

    /// {@return whether a prefix selects streams under any tenant}
    public static boolean hasAnyTenant(String prefix) {
        return prefix.startsWith(ANY_TENANT);
    }

    /// {@return the index in a stream's name after the part that a filter's beginning matches; −1
    /// if it does not select the stream} A tenant ends at the first slash, and is not reserved.
    public static int indexAfter(String beginning, String stream) {
        if (!hasAnyTenant(beginning)) {
            return stream.startsWith(beginning) ? beginning.length() : -1;
        }
        int slash = stream.indexOf('/');
        int length = beginning.length() - 1;
        boolean matches =
                slash > 0
                        && !stream.startsWith(ReservedNames.PREFIX)
                        && stream.regionMatches(slash, beginning, 1, length);
        return matches ? slash + length : -1;
    }

    /// {@return whether a text ends with a `*`}
    public static boolean hasStar(String text) {
        return text.endsWith("*");
    }

    /// {@return a text without its last `*`}
    public static String withoutStar(String text) {
        return hasStar(text) ? text.substring(0, text.length() - 1) : text;
    }

    /// {@return whether a text ends with a space of any kind, which is usually a mistake}
    public static boolean endsWithSpace(String text) {
        return !text.isEmpty() && Character.isSpaceChar(text.charAt(text.length() - 1));
    }

    /// {@return the beginning that a prefix stands for}
    ///
    /// @throws IllegalArgumentException if the prefix ends with a space
    public static String beginningOf(String prefix) {
        if (endsWithSpace(prefix)) {
            throw new IllegalArgumentException(
                    "the prefix '%1$s' ends with a space; remove it, or write '%1$s*' if the names have it"
                            .formatted(prefix));
        }
        return withoutStar(prefix);
    }

    /// {@return the beginnings for the prefixes of a filter; none if one of them is just a `*`}
    ///
    /// @throws IllegalArgumentException if a prefix ends with a space
    public static List<String> beginningsOf(List<String> prefixes) {
        List<String> beginnings = prefixes.stream().map(Prefixes::beginningOf).toList();
        return prefixes.contains("*") ? List.of() : beginnings;
    }

    /// {@return the shortest prefix that stands for exactly this beginning}
    public static String of(String beginning) {
        return hasStar(beginning) || endsWithSpace(beginning) ? beginning + "*" : beginning;
    }
}
