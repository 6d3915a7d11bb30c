package io.ridgeline.runtime.read.cursor;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// The regular expression of a filter. RE2 matches in linear time, so no pattern can hold up a
/// node.
///
/// RE2 has no lookarounds, but clients of KurrentDB exclude names with negative lookaheads at the
/// beginning. Those are matched separately.
final class NamePattern {
    private static final int LENGTH_MAX = 1_024;
    private static final int PROGRAM_SIZE_MAX = 2_000;

    /// RE2/J expands counted repetitions, so a short pattern could fill the heap before its size is
    /// known.
    private static final long EXPANSION_MAX = 200_000;

    /// A counted repetition, with the end of a group before it, whose content may be repeated, too.
    private static final Pattern COUNT =
            Pattern.compile("(\\)|\\\\E)?\\{(?:\\d+,)?(\\d{1,4}),?\\}");

    private static final String LOOKAHEAD = "^(?!";

    /// A class of Unicode characters, such as `\pL`, each of which gets a table of its own.
    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");

    private static final int UNICODE_CLASS_BYTES = 6 << 10;
    private static final int INSTRUCTION_BYTES = 128;

    /// Matches nowhere.
    private static final String NOTHING = "\\b\\B";

    private NamePattern() {}

    /// {@return the test for a part of a name}
    ///
    /// @param field the request field, for the error message
    /// @throws RefusedException if the pattern is not valid, or too large
    static Predicate<String> compile(String field, String source) {
        Require.atMost(field, "characters", source.length(), LENGTH_MAX);
        if (expansion(source) > EXPANSION_MAX) {
            throw tooLarge(field);
        }
        try {
            return withLookaheads(field, source);
        } catch (PatternSyntaxException e) {
            throw RefusedException.invalid(
                    field,
                    "is not valid in RE2, which has no backreferences, and no lookarounds but ^(?!...) at the beginning: "
                            + e.getDescription());
        }
    }

    /// {@return an estimate of the heap for a valid pattern and its matcher}
    static long heapBytes(String source) {
        if (source.isEmpty()) {
            return 0;
        }
        long once =
                Math.min(expansion(source), PROGRAM_SIZE_MAX) * INSTRUCTION_BYTES
                        + (UNICODE_CLASS.split(source, -1).length - 1L) * UNICODE_CLASS_BYTES;
        return source.startsWith(LOOKAHEAD) ? 2 * once : once;
    }

    /// A lookahead ends at the first parenthesis that makes it a valid pattern.
    private static Predicate<String> withLookaheads(String field, String source) {
        List<String> excluded = new ArrayList<>();
        String rest = source;
        for (int end = source.indexOf(')');
                end > 0 && rest.startsWith(LOOKAHEAD);
                end = rest.indexOf(')', end + 1)) {
            String lookahead = "(?:" + rest.substring(LOOKAHEAD.length(), end + 1);
            if (isValid(lookahead)) {
                excluded.add(lookahead);
                rest = "^" + rest.substring(end + 1);
                end = 0;
            }
        }
        Predicate<String> all = finder(field, rest);
        if (excluded.isEmpty()) {
            return all;
        }
        // The lookaheads belong only to the first alternative of the rest.
        Predicate<String> isExcluded = finder(field, "^(?:" + String.join("|", excluded) + ")");
        Predicate<String> otherAlternatives = finder(field, NOTHING + rest.substring(1));
        return name -> (isExcluded.test(name) ? otherAlternatives : all).test(name);
    }

    private static boolean isValid(String source) {
        try {
            Pattern.compile(source);
            return true;
        } catch (PatternSyntaxException _) {
            return false;
        }
    }

    private static Predicate<String> finder(String field, String source) {
        Pattern pattern = Pattern.compile(source);
        if (pattern.programSize() > PROGRAM_SIZE_MAX) {
            throw tooLarge(field);
        }
        return name -> pattern.matcher(name).find();
    }

    /// {@return at least the length with all repetitions expanded, or some number above the limit}
    private static long expansion(String source) {
        long length = source.length();
        int ofOneAtom = 1;
        for (Matcher count = COUNT.matcher(source); length <= EXPANSION_MAX && count.find(); ) {
            int times = Math.max(1, Integer.parseInt(count.group(2)));
            if (count.group(1) == null) {
                ofOneAtom = Math.max(ofOneAtom, times);
            } else {
                length *= times;
            }
        }
        return length * ofOneAtom;
    }

    private static RefusedException tooLarge(String field) {
        return RefusedException.invalid(
                field, "is too large; use + or * instead of counted repetitions");
    }
}
