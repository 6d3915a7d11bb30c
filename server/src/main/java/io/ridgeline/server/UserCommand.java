package io.ridgeline.server;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.cli.server.UserSyntax;
import io.ridgeline.runtime.access.UserFile;
import io.ridgeline.server.command.UsageException;
import io.ridgeline.spi.config.PrivateFiles;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The command `user add`: adds a user to the file for `ridgeline.auth.users`, and prints the token
/// with which it logs in.
final class UserCommand {
    private static final String DEFAULT_FILE = "conf/users.properties";

    private UserCommand() {}

    /// {@return the exit code}
    static int run(UserSyntax.Add line) {
        try {
            add(
                    line.name,
                    String.join(",", line.user.roles),
                    withoutStars(line.streams.isEmpty() ? null : String.join(",", line.streams)),
                    ConfigLoader.load(line.config).values().auth().users().orElse(DEFAULT_FILE),
                    line.common.json);
            return 0;
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()), e);
        }
    }

    /// {@return prefixes without the star that people write after them; null for all streams}
    static @Nullable String withoutStars(@Nullable String streams) {
        if (streams == null || streams.strip().equals("*")) {
            return null;
        }
        return Stream.of(streams.split(",", -1))
                .map(each -> Prefixes.withoutStar(each.stripTrailing()))
                .collect(Collectors.joining(","));
    }

    private static void add(
            String name, String roles, @Nullable String streams, String file, boolean json) {
        String token = UserFile.addUser(Path.of(file), name, roles, streams);
        PrivateFiles.restrictStandardOutput();
        Path absolute = Path.of(file).toAbsolutePath().normalize();

        if (json) {
            System.out.println(
                    new JsonFields().put("user", name).put("token", token).put("file", file));
            return;
        }
        // Only the token goes to standard output, so that scripts can store it.
        System.out.println(token);
        System.err.println(
                "Added user "
                        + name
                        + " to the local file "
                        + absolute
                        + ". The token above is stored nowhere else.\n"
                        + "Nodes with ridgeline.auth.users="
                        + file
                        + " accept it within seconds; clients send it as RIDGELINE_TOKEN.\n"
                        + "To add a user to all nodes of a running cluster, use --server or RIDGELINE_SERVER.");
    }
}
