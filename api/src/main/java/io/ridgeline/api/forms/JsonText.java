package io.ridgeline.api.forms;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Functions for bytes that may be JSON. Needs `jackson-core`.
public final class JsonText {
    /// Creates parsers and generators.
    public static final JsonFactory FACTORY = factory(0);

    private static final int SNIFFED_BYTES = 256;

    /// The ends of the library's messages that are about its own features and classes.
    private static final Pattern INTERNALS =
            Pattern.compile(
                    "(: enable `| \\(not recognized as one| \\([^(]* at \\[Source).*|, from `Stream[^`]*`");

    private JsonText() {}

    /// {@return a factory for parsers and generators} Field names are data here, so they are not
    /// interned. Of the library's limits, only the one on nesting remains, because the server
    /// limits the size of values.
    ///
    /// @param levels the allowed nesting around a value
    public static JsonFactory factory(int levels) {
        return new JsonFactoryBuilder()
                .configure(JsonFactory.Feature.INTERN_FIELD_NAMES, false)
                .configure(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES, false)
                .streamReadConstraints(
                        StreamReadConstraints.builder()
                                .maxNestingDepth(StreamReadConstraints.DEFAULT_MAX_DEPTH + levels)
                                .maxStringLength(Integer.MAX_VALUE)
                                .maxNameLength(Integer.MAX_VALUE)
                                .maxNumberLength(Integer.MAX_VALUE)
                                .build())
                .build();
    }

    /// {@return the decoded text; null if the bytes are not valid UTF-8}
    public static @Nullable String utf8(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(bytes.position(), copy);
        String text = new String(copy, StandardCharsets.UTF_8);
        // Malformed bytes become this character, and are then encoded differently.
        return text.indexOf('\uFFFD') < 0
                        || Arrays.equals(copy, text.getBytes(StandardCharsets.UTF_8))
                ? text
                : null;
    }

    /// {@return the text if the bytes are exactly one JSON value on one line, or else null}
    public static @Nullable String oneLine(ByteBuffer bytes) {
        String text = utf8(bytes);
        return text == null || !isValue(text) ? null : oneLine(text);
    }

    /// {@return valid JSON on one line, without surrounding whitespace}
    public static String oneLine(String json) {
        // In valid JSON, line breaks occur only between tokens, never in a string.
        return json.replace('\n', ' ').replace('\r', ' ').strip();
    }

    /// {@return whether two JSON values have the same tokens, regardless of whitespace}
    public static boolean isSame(String one, String other) {
        try (JsonParser first = FACTORY.createParser(one);
                JsonParser second = FACTORY.createParser(other)) {
            JsonToken token;
            do {
                token = first.nextToken();
                if (token != second.nextToken()
                        || (token != null && !first.getText().equals(second.getText()))) {
                    return false;
                }
            } while (token != null);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /// {@return the library's description of an error, without its place}
    public static String problem(JsonProcessingException error) {
        return INTERNALS.matcher(error.getOriginalMessage()).replaceFirst("");
    }

    /// {@return what is wrong with a text that is not exactly one JSON value}
    public static String problem(String text) {
        try (JsonParser parser = FACTORY.createParser(text)) {
            if (parser.nextToken() == null) {
                return "it is empty";
            }
            parser.skipChildren();
            parser.nextToken();
            return "there is more than one value";
        } catch (JsonProcessingException e) {
            return problem(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return whether a text is exactly one JSON value, with optional whitespace around it}
    public static boolean isValue(String text) {
        if (text.isEmpty() || text.startsWith("\uFEFF")) {
            // The library skips a byte order mark, which is not valid JSON.
            return false;
        }
        try (JsonParser parser = FACTORY.createParser(text)) {
            JsonToken token = parser.nextToken();
            if (token == null) {
                return false;
            }
            parser.skipChildren();
            return parser.nextToken() == null;
        } catch (IOException e) {
            return false;
        }
    }

    /// {@return whether the content type of an event stands for JSON}
    public static boolean isJsonType(String contentType) {
        String mediaType = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        return mediaType.isEmpty() || mediaType.endsWith("/json") || mediaType.endsWith("+json");
    }

    /// {@return whether a text is safe to print}
    public static boolean isPrintable(String text) {
        return text.chars().noneMatch(c -> Character.isISOControl(c) && c != '\n' && c != '\t');
    }

    /// {@return a JSON value over several indented lines}
    public static String pretty(String json, String indentation) {
        DefaultIndenter indenter = new DefaultIndenter("  ", "\n" + indentation);
        DefaultPrettyPrinter printer = new DefaultPrettyPrinter();
        printer.indentObjectsWith(indenter);
        StringWriter out = new StringWriter();
        try (JsonParser parser = FACTORY.createParser(json);
                JsonGenerator generator = FACTORY.createGenerator(out)) {
            generator.setPrettyPrinter(printer);
            parser.nextToken();
            copy(parser, generator);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return indentation + out;
    }

    private static void copy(JsonParser parser, JsonGenerator generator) throws IOException {
        // Copy numbers as text, because a double could change them.
        int depth = 0;
        do {
            JsonToken token = parser.currentToken();
            if (token.isNumeric()) {
                generator.writeNumber(parser.getText());
            } else {
                generator.copyCurrentEvent(parser);
            }
            depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        } while (parser.nextToken() != null || depth > 0);
    }

    /// {@return whether data begins with a control character that texts do not have} Nodes do not
    /// check content types, so binary data can claim to be JSON.
    public static boolean isBinary(ByteBuffer data) {
        for (int i = 0; i < Math.min(data.remaining(), SNIFFED_BYTES); i++) {
            byte b = data.get(data.position() + i);
            if (b >= 0 && b < ' ' && b != '\t' && b != '\n' && b != '\r') {
                return true;
            }
        }
        return false;
    }
}
