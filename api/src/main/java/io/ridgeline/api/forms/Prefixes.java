package io.ridgeline.api.forms;

/// The beginnings of names. All protocols take a prefix literally, since a name may contain a `*`.
/// Commands also accept the `*` that people write after it.
public final class Prefixes {
    private Prefixes() {}

    /// {@return whether a prefix ends with a `*`}
    public static boolean hasStar(String text) {
        return text.endsWith("*");
    }

    /// {@return the prefix, if a last `*` stands for anything}
    public static String withoutStar(String text) {
        return hasStar(text) ? text.substring(0, text.length() - 1) : text;
    }
}
