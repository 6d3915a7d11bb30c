package io.ridgeline.runtime.access;

import io.ridgeline.runtime.access.Account.Login;
import io.ridgeline.spi.config.ConfigFiles;
import io.ridgeline.spi.config.ConfigurationException;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A file with the properties of [Account]s:
///
/// ```properties
/// shop.roles=writer
/// shop.streams=orders-,invoices-
/// shop.token=sha256:…
/// backup.roles=reader
/// backup.certificate=CN=backup,O=Example
/// ```
///
/// A mistake affects only its user, so that it cannot hold up the revocation of another one.
public final class UserFile {
    static final UserFile EMPTY = new UserFile();

    private static final int TOKEN_BYTES = 32;

    /// An escape that would make [Properties] refuse the whole file.
    private static final Pattern BROKEN_ESCAPE =
            Pattern.compile("(?<!\\\\)((?:\\\\\\\\)*)\\\\u(?![0-9a-fA-F]{4})");

    private final SortedMap<String, Account> accounts = new TreeMap<>();

    /// The mistakes, by the name of the user.
    private final SortedMap<String, String> mistakes = new TreeMap<>();

    private String file = "";

    private UserFile() {}

    /// Reads a file.
    ///
    /// @throws ConfigurationException if it cannot be read
    static UserFile read(Path file) {
        try {
            byte[] bytes = Files.readAllBytes(file);
            return parse(new String(bytes, ConfigFiles.charset(bytes)), file.toString());
        } catch (NoSuchFileException e) {
            throw new ConfigurationException(
                    file + " does not exist; create it with: ridgeline user add", e);
        } catch (IOException e) {
            throw new ConfigurationException(
                    "cannot read " + file + ": " + FileProblems.describe(e), e);
        }
    }

    /// Parses the text of a file.
    ///
    /// @param file the name of the file, for error messages
    static UserFile parse(String text, String file) {
        UserFile users = new UserFile();
        users.file = file;
        Map<Login, String> owners = new HashMap<>();
        properties(text)
                .forEach((name, values) -> {
                    try {
                        Account account = new Account(name, values);
                        users.accounts.put(name, account);
                        for (Login login : account.logins()) {
                            String other = owners.put(login, name);
                            if (other != null && !other.equals(name)) {
                                users.mistakes.put(
                                        name, "has the same " + login.kind() + " as user " + other);
                                users.accounts.remove(other);
                            }
                        }
                    } catch (IllegalArgumentException e) {
                        users.mistakes.put(name, String.valueOf(e.getMessage()));
                    }
                });
        users.accounts.keySet().removeAll(users.mistakes.keySet());
        return users;
    }

    /// {@return the properties of each user}
    private static SortedMap<String, SortedMap<String, String>> properties(String text) {
        Properties properties = new Properties();
        try {
            properties.load(
                    new StringReader(
                            BROKEN_ESCAPE
                                    .matcher(text.replace("\uFEFF", ""))
                                    .replaceAll("$1\uFFFD")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        SortedMap<String, SortedMap<String, String>> users = new TreeMap<>();
        for (String key : properties.stringPropertyNames()) {
            int dot = key.lastIndexOf('.');
            users.computeIfAbsent(key.substring(0, Math.max(0, dot)), _ -> new TreeMap<>())
                    .put(key.substring(dot + 1), properties.getProperty(key).strip());
        }
        return users;
    }

    /// {@return the users without a mistake, by name}
    SortedMap<String, Account> accounts() {
        return Collections.unmodifiableSortedMap(accounts);
    }

    /// {@return this file}
    ///
    /// @throws ConfigurationException if a user has a mistake
    UserFile requireValid() {
        if (!mistakes.isEmpty()) {
            throw new ConfigurationException(
                    about(mistakes.firstKey(), mistakes.firstEntry().getValue()));
        }
        return this;
    }

    /// {@return a message for each user that cannot log in}
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        mistakes.forEach(
                (name, mistake) -> problems.add(about(name, mistake) + "; it cannot log in"));
        accounts.forEach((name, account) -> {
            if (!account.canLogIn()) {
                problems.add(
                        about(
                                name,
                                "has neither a token nor a certificate, and cannot log in; remove its other lines"));
            }
        });
        return problems;
    }

    private String about(String name, String problem) {
        return file + ", user " + name + ": " + problem;
    }

    /// Adds a user with a new token to a file, which is created if it does not exist.
    ///
    /// @param roles the names of its roles, separated by commas
    /// @param streams the prefixes of its streams, separated by commas; null for all streams
    /// @return the token, which is stored nowhere
    /// @throws IllegalArgumentException if a value is not valid, or if the user exists
    /// @throws ConfigurationException if the file is not valid
    public static String addUser(Path file, String name, String roles, @Nullable String streams) {
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        String token = "rl_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        // The token comes last, so that a node never sees it without the limits of its user.
        Map<String, String> values = new LinkedHashMap<>();
        values.put(Account.ROLES, roles);
        if (streams != null) {
            values.put(Account.STREAMS, streams);
        }
        values.put(Account.TOKEN, Account.hash(token));
        Account _ = new Account(name, values);
        try {
            byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
            String text = new String(bytes, ConfigFiles.charset(bytes));
            if (properties(text).containsKey(name)) {
                throw new IllegalArgumentException(
                        "user " + name + " exists; remove its lines from " + file + " first");
            }
            StringBuilder lines =
                    new StringBuilder(text.isEmpty() || text.endsWith("\n") ? "" : "\n");
            values.forEach(
                    (key, value) -> lines.append(name + "." + key + "=" + escaped(value) + "\n"));
            parse(text + lines, file.toString()).requireValid();
            append(file, ConfigFiles.charset(bytes).encode(lines.toString()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        return token;
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
    }

    /// Writes in place, since a new file would have another owner and mode.
    private static void append(Path file, ByteBuffer lines) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null && !Files.isDirectory(folder)) {
            Files.createDirectories(folder);
        }
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            long size = channel.size();
            try {
                while (lines.hasRemaining()) {
                    channel.write(lines);
                }
                channel.force(true);
            } catch (IOException e) {
                channel.truncate(size);
                throw e;
            }
        }
    }
}
