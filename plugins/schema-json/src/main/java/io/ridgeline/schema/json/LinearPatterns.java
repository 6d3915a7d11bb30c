package io.ridgeline.schema.json;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import com.networknt.schema.regex.RegularExpression;
import com.networknt.schema.regex.RegularExpressionFactory;
import io.ridgeline.spi.schema.InvalidSchemaException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;

/// Compiles the regular expressions of one schema with RE2/J, which matches in linear time.
final class LinearPatterns implements RegularExpressionFactory {
    /// RE2/J expands counted repetitions, so a short pattern could fill the heap.
    private static final long PATTERN_SIZE_MAX = 10_000;

    private static final long TOTAL_SIZE_MAX = 200_000;

    /// An escape, a character class, a counted repetition, or any other character.
    private static final Pattern TOKEN =
            Pattern.compile("(?s)\\\\.|\\[(?:\\\\.|[^\\]\\\\])*\\]|\\{(?:\\d+,)?(\\d{1,4}),?\\}|.");

    private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\u([0-9a-fA-F]{4})|\\\\.");

    /// A class of Unicode characters, such as `\pL`, each of which gets a table of its own.
    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");

    private static final int UNICODE_CLASS_BYTES = 6 << 10;
    private static final int PATTERN_BYTES = 768;
    private static final int ATOM_BYTES = 128;

    private final AtomicLong totalSize = new AtomicLong();
    private final HeapEstimate heap;

    LinearPatterns(HeapEstimate heap) {
        this.heap = heap;
    }

    @Override
    public RegularExpression getRegularExpression(String source) {
        long size = expandedSize(source);
        if (size > PATTERN_SIZE_MAX || totalSize.addAndGet(size) > TOTAL_SIZE_MAX) {
            throw new InvalidSchemaException(
                    "the pattern " + source + " is too large; use maxLength instead of counts");
        }
        heap.add(
                PATTERN_BYTES
                        + size * ATOM_BYTES
                        + (UNICODE_CLASS.split(source, -1).length - 1L) * UNICODE_CLASS_BYTES);
        try {
            Pattern pattern = Pattern.compile(withRe2Escapes(source));
            return text -> pattern.matcher(text).find();
        } catch (PatternSyntaxException e) {
            throw new InvalidSchemaException(
                    "the pattern %s is not valid in RE2, which has no lookarounds and backreferences: %s"
                            .formatted(source, e.getDescription()),
                    e);
        }
    }

    /// {@return the number of atoms with all repetitions expanded, or some number above the limit}
    private static long expandedSize(String source) {
        Deque<Long> groupStarts = new ArrayDeque<>();
        long size = 0;
        long lastAtom = 0;
        Matcher token = TOKEN.matcher(source);
        while (size <= PATTERN_SIZE_MAX && token.find()) {
            if (token.group(1) != null) {
                long more = lastAtom * Integer.parseInt(token.group(1));
                size += more;
                lastAtom += more;
            } else if (token.group().equals("(")) {
                groupStarts.push(size++);
            } else if (token.group().equals(")") && !groupStarts.isEmpty()) {
                lastAtom = size - groupStarts.pop();
            } else {
                size++;
                lastAtom = 1;
            }
        }
        return size;
    }

    /// RE2 has another syntax for the Unicode escapes of ECMAScript.
    private static String withRe2Escapes(String source) {
        StringBuilder result = new StringBuilder();
        Matcher escape = ESCAPE.matcher(source);
        int copied = 0;
        while (escape.find()) {
            if (escape.group(1) != null) {
                result.append(source, copied, escape.start())
                        .append("\\x{" + escape.group(1) + "}");
                copied = escape.end();
            }
        }
        return result.append(source, copied, source.length()).toString();
    }
}
