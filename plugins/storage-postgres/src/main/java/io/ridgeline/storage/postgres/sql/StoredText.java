package io.ridgeline.storage.postgres.sql;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import org.postgresql.PGConnection;

/// Gives texts a form that the table `event` can hold, and that differs for different texts. The
/// original is in the encoded entry.
///
/// The database must never refuse an event, since it is acknowledged before it gets there.
public final class StoredText {
    public static final String UTF8 = "UTF8";

    private static final int NAME_BYTES_MAX = 600;
    private static final int KEPT_CHARACTERS = 120;

    /// A control character, which no name or tag has.
    private static final char BEFORE_HASH = 0x7F;

    private static final StoredText UNICODE = new StoredText(_ -> true);
    private static final Map<String, StoredText> BY_ENCODING = new ConcurrentHashMap<>();

    /// Asks the server, since its conversion tables differ from those of Java. No encoding other
    /// than UTF8 has characters beyond the third plane, and none with single bytes beyond U+25FF.
    private static final String FIND_CHARACTERS =
            """
            DO $$
            DECLARE
              known int[] := '{}';
              has_single_bytes boolean :=
                pg_encoding_max_length(pg_char_to_encoding(getdatabaseencoding())) = 1;
            BEGIN
              FOR code IN 128 .. CASE WHEN has_single_bytes THEN x'25FF' ELSE x'2FFFF' END::int LOOP
                BEGIN
                  IF unistr('\\+' || lpad(to_hex(code), 6, '0')) <> '' THEN
                    known := known || code;
                  END IF;
                EXCEPTION WHEN data_exception OR syntax_error OR feature_not_supported THEN
                END;
              END LOOP;
              PERFORM set_config('ridgeline.characters', known::text, true);
            END $$;
            SELECT unnest(current_setting('ridgeline.characters')::int[])
            """;

    private final IntPredicate isEncodable;

    private StoredText(IntPredicate isEncodable) {
        this.isEncodable = isEncodable;
    }

    /// {@return the encoding of the database}
    public static String encoding(Connection connection) throws SQLException {
        return String.valueOf(
                connection.unwrap(PGConnection.class).getParameterStatus("server_encoding"));
    }

    /// {@return the forms for the encoding of a database}
    public static StoredText of(Connection connection) throws SQLException {
        String encoding = encoding(connection);
        // SQL_ASCII stores any bytes.
        if (encoding.equals(UTF8) || encoding.equals("SQL_ASCII")) {
            return UNICODE;
        }
        StoredText known = BY_ENCODING.get(encoding);
        if (known == null) {
            known = new StoredText(characters(connection)::get);
            BY_ENCODING.put(encoding, known);
        }
        return known;
    }

    private static BitSet characters(Connection connection) throws SQLException {
        BitSet characters = new BitSet();
        characters.set(0, 128);
        try (Statement statement = connection.createStatement()) {
            statement.execute(FIND_CHARACTERS);
            statement.getMoreResults();
            try (ResultSet rows = statement.getResultSet()) {
                while (rows.next()) {
                    characters.set(rows.getInt(1));
                }
            }
        }
        return characters;
    }

    /// {@return the form of a stream, key or type} One of more than 600 bytes is cut and gets a
    /// hash, since PostgreSQL limits the size of an index entry.
    public String name(String name) {
        if (name.length() <= NAME_BYTES_MAX / 3
                || name.getBytes(StandardCharsets.UTF_8).length <= NAME_BYTES_MAX) {
            return text(name);
        }
        return text(
                name.substring(0, name.offsetByCodePoints(0, KEPT_CHARACTERS)) + "… " + hash(name));
    }

    /// {@return the text itself, or one with question marks and a hash if the encoding lacks some
    /// of its characters}
    public String text(String text) {
        if (this == UNICODE || text.codePoints().allMatch(isEncodable)) {
            return text;
        }
        StringBuilder form = new StringBuilder();
        text.codePoints()
                .forEach(code -> form.appendCodePoint(isEncodable.test(code) ? code : '?'));
        return form.append(BEFORE_HASH).append(hash(text)).toString();
    }

    /// {@return the beginning that the forms of all names with a short prefix share}
    public String prefix(String prefix) {
        String form = text(prefix);
        return form.equals(prefix) ? form : form.substring(0, form.lastIndexOf(BEFORE_HASH));
    }

    private static String hash(String text) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
