package io.ridgeline.admin;

/// Writes counts for people.
public final class Plurals {
    private Plurals() {}

    /// {@return a number with its noun, such as `2 members`}
    ///
    /// @param noun in the singular; its plural must be formed with an `s`
    public static String counted(long number, String noun) {
        return "%,d %s%s".formatted(number, noun, number == 1 ? "" : "s");
    }
}
