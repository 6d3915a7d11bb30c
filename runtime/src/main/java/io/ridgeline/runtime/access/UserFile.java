package io.ridgeline.runtime.access;

import io.ridgeline.spi.config.ConfigurationException;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// A file with users, for logins with a token or a client certificate:
///
/// ```properties
/// shop.roles=writer
/// shop.streams=orders-,invoices-
/// shop.token=sha256:…
/// backup.roles=reader
/// backup.certificate=CN=backup,O=Example
/// ```
///
/// The file contains only hashes of tokens. Because tokens are long and random, a fast hash is
/// enough. A user can have several tokens, separated by commas, while one replaces another.
public final class UserFile {
    private static final String HASH_PREFIX = "sha256:";
    private static final Pattern HASH = Pattern.compile(HASH_PREFIX + "[0-9a-f]{64}");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,63}");
    private static final int TOKEN_BYTES = 32;

    private final Map<String, User> byTokenHash = new HashMap<>();
    private final Map<X500Principal, User> byCertificate = new HashMap<>();

    private UserFile() {}

    /// Reads a file.
    ///
    /// @throws ConfigurationException if it cannot be read, or is not valid
    static UserFile read(Path file) {
        try {
            return parse(Files.readString(file), file.toString());
        } catch (NoSuchFileException e) {
            throw new ConfigurationException(
                    file + " does not exist; create it with: ridgeline user add", e);
        } catch (IOException e) {
            throw new ConfigurationException("cannot read " + file + " as UTF-8: " + e, e);
        }
    }

    /// Parses the text of a file.
    ///
    /// @param file the name of the file, for error messages
    /// @throws ConfigurationException if the text is not valid
    static UserFile parse(String text, String file) {
        UserFile users = new UserFile();
        properties(text, file)
                .forEach((name, values) -> {
                    try {
                        users.add(name, values);
                    } catch (IllegalArgumentException e) {
                        throw new ConfigurationException(
                                file + ", user " + name + ": " + e.getMessage(), e);
                    }
                });
        return users;
    }

    /// {@return the properties of each user}
    private static SortedMap<String, SortedMap<String, String>> properties(
            String text, String file) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigurationException(
                    file + " is not a properties file: " + e.getMessage(), e);
        }
        SortedMap<String, SortedMap<String, String>> users = new TreeMap<>();
        for (String key : properties.stringPropertyNames()) {
            int dot = key.lastIndexOf('.');
            users.computeIfAbsent(key.substring(0, Math.max(0, dot)), _ -> new TreeMap<>())
                    .put(key.substring(dot + 1), properties.getProperty(key).strip());
        }
        return users;
    }

    private void add(String name, SortedMap<String, String> values) {
        requireName(name);
        for (String property : values.keySet()) {
            if (!Set.of("roles", "streams", "token", "certificate").contains(property)) {
                throw new IllegalArgumentException(
                        "unknown property "
                                + property
                                + "; expected roles, streams, token or certificate");
            }
        }
        User user = user(name, values.getOrDefault("roles", ""), values.get("streams"));
        String hashes = values.getOrDefault("token", "");
        String certificate = values.getOrDefault("certificate", "");
        if (hashes.isEmpty() && certificate.isEmpty()) {
            throw new IllegalArgumentException("has neither a token nor a certificate");
        }
        for (String hash : list(hashes)) {
            if (!HASH.matcher(hash).matches()) {
                throw new IllegalArgumentException(
                        "token: expected "
                                + HASH_PREFIX
                                + " and 64 lower-case hexadecimal digits, as written by: ridgeline"
                                + " user add");
            }
            requireUnique(byTokenHash.put(hash, user), "token");
        }
        if (!certificate.isEmpty()) {
            requireUnique(byCertificate.put(new X500Principal(certificate), user), "certificate");
        }
    }

    private static void requireUnique(@Nullable User other, String credential) {
        if (other != null) {
            throw new IllegalArgumentException(
                    "has the same " + credential + " as user " + other.name());
        }
    }

    private static List<String> list(String values) {
        return values.isEmpty()
                ? List.of()
                : Stream.of(values.split(",", -1)).map(String::strip).toList();
    }

    private static User user(String name, String roles, @Nullable String streams) {
        return user(name, list(roles), streams == null ? null : list(streams));
    }

    /// {@return a user}
    ///
    /// @param streams the prefixes of its streams; null for all streams
    /// @throws IllegalArgumentException if a value is not valid
    static User user(String name, List<String> roles, @Nullable List<String> streams) {
        Set<Role> known = EnumSet.noneOf(Role.class);
        for (String role : roles) {
            known.add(
                    Role.named(role)
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "unknown role \""
                                                    + role
                                                    + "\"; expected reader, writer, trimmer, operator or"
                                                    + " admin")));
        }
        if (streams == null) {
            return new User(name, known, List.of());
        }
        if (streams.isEmpty() || streams.contains("")) {
            throw new IllegalArgumentException(
                    "streams: expected prefixes, separated by commas; leave it out to allow all"
                            + " streams");
        }
        if (known.contains(Role.ADMIN)) {
            throw new IllegalArgumentException(
                    "streams: an admin has access to all streams; choose reader or writer");
        }
        return new User(name, known, streams);
    }

    private static void requireName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "\""
                            + name
                            + "\": expected a name of 1 to 63 characters a-z, A-Z, 0-9, ., _, -");
        }
    }

    /// {@return the user with a token; null if there is none}
    @Nullable User withToken(String token) {
        return byTokenHash.get(hash(token));
    }

    /// {@return the user with a certificate; null if there is none}
    @Nullable User withCertificate(X500Principal subject) {
        return byCertificate.get(subject);
    }

    private static String hash(String token) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256")
                            .digest(token.getBytes(StandardCharsets.UTF_8));
            return HASH_PREFIX + HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Adds a user with a new token to a file, which is created if it does not exist.
    ///
    /// @param roles the names of its roles, separated by commas
    /// @param streams the prefixes of its streams, separated by commas; null for all streams
    /// @return the token, which is stored nowhere
    /// @throws IllegalArgumentException if a value is not valid, or if the user exists
    /// @throws ConfigurationException if the file is not valid
    public static String addUser(Path file, String name, String roles, @Nullable String streams) {
        requireName(name);
        user(name, roles, streams);
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        String token = "rl_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        try {
            String text = Files.exists(file) ? Files.readString(file) : "";
            if (properties(text, file.toString()).containsKey(name)) {
                throw new IllegalArgumentException(
                        "user " + name + " exists; remove its lines from " + file + " first");
            }
            StringBuilder all = new StringBuilder(text);
            if (!text.isEmpty() && !text.endsWith("\n")) {
                all.append('\n');
            }
            all.append(name).append(".roles=").append(roles).append('\n');
            if (streams != null) {
                all.append(name).append(".streams=");
                all.append(streams.replace("\\", "\\\\")).append('\n');
            }
            all.append(name).append(".token=").append(hash(token)).append('\n');
            parse(all.toString(), file.toString());
            replace(file, all.toString());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        return token;
    }

    /// Replaces the file in one step, because a running node may read it at any time.
    private static void replace(Path file, String text) throws IOException {
        Path absolute = file.toAbsolutePath();
        Path folder = absolute.getParent();
        if (folder != null) {
            Files.createDirectories(folder);
        }
        Path written = absolute.resolveSibling(absolute.getFileName() + ".new");
        Files.writeString(written, text);
        Files.move(
                written,
                Files.exists(absolute) ? absolute.toRealPath() : absolute,
                StandardCopyOption.ATOMIC_MOVE);
    }
}
