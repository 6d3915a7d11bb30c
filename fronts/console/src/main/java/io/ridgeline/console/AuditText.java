package io.ridgeline.console;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.ridgeline.admin.json.JsonText;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Turns the request of an audit record, which is in protobuf's text format, into names and values
/// for people. It needs no descriptors, so it also reads the records of other releases, and those
/// that were cut off at their limit.
final class AuditText {
    /// The beginning of a message, its end, or a field with a string or another value.
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?<open>\\w++) \\{|\\}|(?<name>\\w++): (?:\"(?<string>(?:[^\"\\\\]++|\\\\.)*+)(?<end>\")?|(?<word>[^\\s}]++))");

    /// Messages whose names add nothing to those of their fields.
    private static final Set<String> WRAPPERS =
            Set.of("definition", "filter", "retries", "rule", "schema", "order");

    private static final int UUID_BYTES = 16;
    private static final int HEX_BYTES_MAX = 32;

    private AuditText() {}

    /// {@return the values by their names, in the order of the request} Those of a repeated field
    /// are joined.
    static Map<String, String> fields(String request) {
        Map<String, String> fields = new LinkedHashMap<>();
        List<String> path = new ArrayList<>();
        boolean isEmptyMessage = false;
        for (Matcher token = TOKEN.matcher(request); token.find(); ) {
            String name = token.group("name");
            if (token.group("open") != null) {
                path.add(token.group("open"));
            } else if ("end".equals(name) && path.equals(List.of("start"))) {
                fields.put("start", "new events");
            } else if (name != null) {
                String value =
                        token.group("word") != null
                                ? word(name, token.group("word"))
                                : string(name, token.group("string"), token.group("end") == null);
                fields.merge(label(path, name), value, (one, other) -> one + ", " + other);
            } else if (!path.isEmpty()) {
                String closed = path.removeLast();
                if (isEmptyMessage && !WRAPPERS.contains(closed)) {
                    fields.put(
                            label(path, closed), closed.equals("start") ? "oldest event" : "yes");
                }
            }
            isEmptyMessage = token.group("open") != null;
        }
        return fields;
    }

    private static String label(List<String> path, String name) {
        return Stream.concat(
                        path.stream().filter(each -> !WRAPPERS.contains(each)), Stream.of(name))
                .collect(Collectors.joining(" "))
                .replaceFirst("commit_micros$", "commit time")
                .replaceFirst("from_micros$", "from")
                .replace('_', ' ');
    }

    private static String word(String name, String text) {
        if (text.equals("true") || text.equals("false")) {
            return text.equals("true") ? "yes" : "no";
        } else if (name.startsWith("partition") && text.equals("2147483648")) {
            return "system";
        } else if (name.matches(".*(commit|from)_micros") && text.matches("[0-9]{1,18}")) {
            return Instant.EPOCH.plus(Long.parseLong(text), ChronoUnit.MICROS).toString();
        } else if (!text.matches("[A-Z][A-Z0-9_]*")) {
            return text;
        }
        // The constants of an enum begin with its name, which often ends with that of the field.
        String constant = text.toLowerCase(Locale.ROOT);
        int start = constant.indexOf(name + "_");
        return constant.substring(start < 0 ? 0 : start + name.length() + 1).replace('_', ' ');
    }

    private static String string(String name, String escaped, boolean isCut) {
        ByteString bytes;
        try {
            // A cut can split an escape, or the bytes of a character.
            bytes =
                    TextFormat.unescapeBytes(
                            isCut ? escaped.replaceFirst("(\\\\[0-7]{1,3}){1,4}$", "") : escaped);
        } catch (TextFormat.InvalidEscapeSequenceException _) {
            return escaped;
        }
        ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
        String text = EventDecoder.isBinary(buffer) ? null : JsonText.utf8(buffer.duplicate());
        if (text != null) {
            return isCut ? text + "…" : text;
        } else if (name.endsWith("id") && bytes.size() == UUID_BYTES) {
            return new UUID(buffer.getLong(), buffer.getLong()).toString();
        }
        return isCut || bytes.size() > HEX_BYTES_MAX
                ? "binary data"
                : HexFormat.of().formatHex(bytes.toByteArray());
    }
}
