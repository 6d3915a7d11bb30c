package io.ridgeline.client.projection;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the scripts that create tables.
final class SqlScript {
    /// Quoted texts and comments in the syntax of MariaDB, and semicolons outside them.
    private static final Pattern TOKEN =
            Pattern.compile(
                    "'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|`[^`]*+`|(?<comment>(?:#|--(?=\\s|$))[^\\r\\n]*+|/\\*(?!M?!).*?\\*/)|;",
                    Pattern.DOTALL);

    private SqlScript() {}

    /// {@return the text of a resource} It may be in UTF-8, or in UTF-16 with a byte order mark.
    ///
    /// @throws IllegalArgumentException if it is missing, or has another encoding
    static String load(ClassLoader loader, String resource) {
        String name = resource.replaceFirst("^(classpath:)?/?", "");
        try (InputStream in = loader.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalArgumentException(
                        "the script %s is not on the class path; put it into src/main/resources"
                                .formatted(name));
            }
            return decode(in.readAllBytes());
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("the script %s is not in UTF-8".formatted(name), e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the script " + name, e);
        }
    }

    static String decode(byte[] bytes) throws CharacterCodingException {
        int mark = bytes.length < 2 ? 0 : Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort());
        Charset charset =
                mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        if (text.indexOf(0) >= 0) {
            throw new CharacterCodingException();
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /// {@return the statements of a script for MariaDB, without comments}
    static List<String> split(String script) {
        List<String> statements = new ArrayList<>();
        StringBuilder statement = new StringBuilder();
        int copied = 0;
        for (Matcher token = TOKEN.matcher(script); token.find(); copied = token.end()) {
            statement.append(script, copied, token.start());
            if (token.group().equals(";")) {
                statements.add(statement.toString().strip());
                statement.setLength(0);
            } else {
                statement.append(token.group("comment") == null ? token.group() : " ");
            }
        }
        statements.add(statement.append(script, copied, script.length()).toString().strip());
        statements.removeIf(String::isEmpty);
        return statements;
    }
}
