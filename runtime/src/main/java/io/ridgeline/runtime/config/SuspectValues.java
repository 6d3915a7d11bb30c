package io.ridgeline.runtime.config;

import io.ridgeline.spi.config.ProviderConfig;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds values that probably include more than their writer meant: a comment, quotes or a space.
///
/// Such a value keeps its literal meaning, since a node may already have its data in a folder of
/// that name.
final class SuspectValues {
    private static final Pattern COMMENT = Pattern.compile("\\s#");
    private static final Pattern QUOTED = Pattern.compile("([\"']).*\\1");

    /// The parsers of numbers, sizes and durations ignore white space.
    private static final Pattern AMOUNT = Pattern.compile("[0-9.]+[A-Za-z]{0,3}\\s*");

    private SuspectValues() {}

    /// {@return a warning, which does not repeat the value, since that may be a secret}
    static Optional<String> warning(String key, String value, String source) {
        if (isFlag(value) || AMOUNT.matcher(value).matches()) {
            return Optional.empty();
        }
        return suspectPart(value)
                .map(part -> "the value of " + key + " (" + source + ") includes " + part);
    }

    private static Optional<String> suspectPart(String value) {
        if (COMMENT.matcher(value).find()) {
            return Optional.of("# and the text after it; a comment needs a line of its own");
        } else if (QUOTED.matcher(value.strip()).matches()) {
            return Optional.of("its quotes; remove them unless they are part of it");
        } else if (!value.isBlank() && !value.equals(value.stripTrailing())) {
            return Optional.of("white space at its end; remove it unless it is part of it");
        }
        return Optional.empty();
    }

    private static boolean isFlag(String value) {
        try {
            boolean _ = ProviderConfig.parseFlag(value);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
