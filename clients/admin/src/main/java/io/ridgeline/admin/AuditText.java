package io.ridgeline.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.ridgeline.api.forms.JsonText;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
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

/// Turns the request of an audit record, which is in protobuf's text format, into names and values
/// for people. It needs no descriptors, so it also reads the records of other releases, and those
/// that were cut off at their limit.
public final class AuditText {
    /// The beginning of a message, its end, or a field with a string or another value.
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?<open>\\w++) \\{|\\}|(?<name>\\w++): (?:\"(?<string>(?:[^\"\\\\]++|\\\\.)*+)(?<end>\")?|(?<word>[^\\s}]++))");

    /// Messages whose names add nothing to those of their fields.
    private static final Set<String> WRAPPERS =
            Set.of("definition", "filter", "retries", "rule", "schema", "order");

    private static final int UUID_BYTES = 16;
    private static final int HEX_BYTES_MAX = 32;

    /// The length at which the nodes cut the text of a request.
    private static final int REQUEST_LENGTH_MAX = 1_000;

    /// A message within a request.
    ///
    /// @param number its place among the messages of the same name in its parent, from 1
    /// @param children the number of the messages in it, by their names
    private record Message(String name, int number, Map<String, Integer> children) {}

    /// @param path the messages around it, beginning with the request
    /// @param name empty for a message without fields
    private record Field(List<Message> path, String name, String value) {}

    private AuditText() {}

    /// {@return whether the end of a request may be missing}
    public static boolean isCut(String request) {
        return request.length() >= REQUEST_LENGTH_MAX;
    }

    /// {@return the values by their names, in the order of the request} Those of a repeated field
    /// are joined, and repeated messages are numbered.
    public static Map<String, String> fields(String request) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (Field field : parse(request)) {
            fields.merge(label(field), field.value(), (one, other) -> one + ", " + other);
        }
        return fields;
    }

    /// {@return the [#fields] as one text, such as `partition: 7; target: n2`}
    public static String summary(String request) {
        String summary =
                fields(request).entrySet().stream()
                        .map(field -> field.getKey() + ": " + field.getValue())
                        .collect(Collectors.joining("; "));
        return isCut(request) ? summary + " (cut off)" : summary;
    }

    private static List<Field> parse(String request) {
        List<Field> fields = new ArrayList<>();
        List<Message> path = new ArrayList<>(List.of(new Message("", 1, new HashMap<>())));
        boolean isEmptyMessage = false;
        for (Matcher token = TOKEN.matcher(request); token.find(); ) {
            String name = token.group("name");
            String opened = token.group("open");
            Message inner = path.get(path.size() - 1);
            if (opened != null) {
                path.add(
                        new Message(
                                opened,
                                inner.children().merge(opened, 1, Integer::sum),
                                new HashMap<>()));
            } else if ("end".equals(name) && path.size() == 2 && inner.name().equals("start")) {
                fields.add(new Field(List.copyOf(path), "", "new events"));
            } else if (name != null) {
                boolean isAtCut = isCut(request) && token.end() == request.length();
                fields.add(new Field(List.copyOf(path), name, value(name, token, isAtCut)));
            } else if (path.size() > 1) {
                if (isEmptyMessage && !WRAPPERS.contains(inner.name())) {
                    fields.add(
                            new Field(
                                    List.copyOf(path),
                                    "",
                                    inner.name().equals("start") ? "oldest event" : "yes"));
                }
                path.remove(path.size() - 1);
            }
            isEmptyMessage = opened != null;
        }
        return fields;
    }

    private static String label(Field field) {
        List<String> words = new ArrayList<>();
        for (int i = 1; i < field.path().size(); i++) {
            Message message = field.path().get(i);
            if (field.path().get(i - 1).children().getOrDefault(message.name(), 0) > 1) {
                words.add(message.name() + " " + message.number());
            } else if (!WRAPPERS.contains(message.name())) {
                words.add(message.name());
            }
        }
        words.add(field.name());
        return String.join(" ", words)
                .strip()
                .replaceFirst("commit_micros$", "commit time")
                .replaceFirst("from_micros$", "from")
                .replace('_', ' ')
                .replaceFirst("\\b(\\w+) \\1$", "$1");
    }

    private static String value(String name, Matcher token, boolean isAtCut) {
        String word = token.group("word");
        if (word == null) {
            return string(name, token.group("string"), token.group("end") == null);
        }
        return isAtCut ? word + "…" : word(name, word);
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
        } catch (TextFormat.InvalidEscapeSequenceException e) {
            return escaped;
        }
        ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
        String text = JsonText.isBinary(buffer) ? null : JsonText.utf8(buffer.duplicate());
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
