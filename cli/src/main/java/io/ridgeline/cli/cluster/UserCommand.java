package io.ridgeline.cli.cluster;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Users;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.UserChange;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.cli.command.Confirmation;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.DurationConverter;
import io.ridgeline.cli.command.MonitoringCommand;
import io.ridgeline.cli.command.Prefix;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.cli.server.CommonOptions;
import io.ridgeline.cli.server.ConfigOptions;
import io.ridgeline.cli.server.NewUserOptions;
import io.ridgeline.client.Outcome;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "user",
        description = "Add, list and remove users, and give them new tokens.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "These commands need the role admin, and take effect on all nodes."},
        subcommands = {
            UserCommand.Add.class,
            UserCommand.ListAll.class,
            UserCommand.Remove.class,
            UserCommand.Rotate.class
        })
public final class UserCommand {
    @Mixin CommonOptions common = new CommonOptions();

    /// A command that changes one user.
    abstract static class Change extends MonitoringCommand {
        @Parameters(paramLabel = "NAME", description = "The name of the user.")
        String name = "";

        /// Makes the change and reports it. Only the token goes to standard output, so that scripts
        /// can store it.
        ///
        /// @param done what has happened, such as `Added user`
        /// @param token the new token; empty without one
        final void change(String done, String token, Supplier<UserChange> command) {
            JsonFields fields = new JsonFields().put("user", name);
            if (!token.isEmpty()) {
                terminal().keepOutputPrivate();
                fields.put("token", token);
            }
            UserChange change;
            try {
                change = command.get();
            } catch (RidgelineException e) {
                if (e.outcome() == Outcome.UNKNOWN && !token.isEmpty()) {
                    // It may be the user's only token by now.
                    print(fields, token);
                }
                throw e;
            }
            fields.put("nodes", List.copyOf(change.getNodesList()));
            fields.put("pendingNodes", List.copyOf(change.getPendingNodesList()));
            print(fields, token);
            if (!common.json) {
                terminal().flush();
                PrintStream err = terminal().err();
                String advice = token.isEmpty() ? "" : " The token above is stored nowhere else.";
                err.println(
                        "%s %s on %s.%s"
                                .formatted(
                                        done,
                                        name,
                                        String.join(", ", change.getNodesList()),
                                        advice));
                if (change.getPendingNodesCount() > 0) {
                    err.println(
                            "No answer from %s; a node learns the change as soon as it reaches another one."
                                    .formatted(String.join(", ", change.getPendingNodesList())));
                }
            }
        }

        private void print(JsonFields fields, String token) {
            if (common.json) {
                printJson(fields);
            } else if (!token.isEmpty()) {
                printLine(token);
            }
        }
    }

    /// A change that ends tokens. They are stored nowhere, so it cannot be undone.
    @Command
    abstract static class Revocation extends Change {
        @Mixin Confirmation confirmation = new Confirmation();

        final boolean confirm(RidgelineClient client, String action) {
            if (confirmation.dryRun
                    && Admin.of(client).users().list().stream()
                            .noneMatch(user -> user.getName().equals(name))) {
                throw new UserError("NOT_FOUND", "there is no user " + name, Map.of("user", name));
            }
            return confirm(confirmation, action);
        }
    }

    @Command(
            name = "add",
            description = "Add a user, and print its token.",
            footer = {
                "",
                "With --server, or with RIDGELINE_SERVER and neither --config nor -D, the user is added to all nodes of a running cluster. Otherwise, it is added to the local file that ridgeline.auth.users names, and only --role and --streams describe it."
            })
    static final class Add extends Change {
        @Mixin NewUserOptions rights = new NewUserOptions();

        /// For the form that the server runs.
        @Mixin ConfigOptions config = new ConfigOptions();

        @Option(
                names = "--streams",
                paramLabel = "PREFIX",
                split = "\\s*,\\s*",
                splitSynopsisLabel = ",",
                converter = Converters.Prefixes.class,
                description = NewUserOptions.STREAMS)
        List<Prefix> streams = new ArrayList<>();

        @Option(
                names = "--certificate",
                paramLabel = "SUBJECT",
                description =
                        "No token: the user logs in with a client certificate, such as CN=backup,O=Example.")
        String certificate = "";

        @Option(
                names = "--subject",
                paramLabel = "SUBJECT",
                description =
                        "No token: the user logs in with JSON Web Tokens that have this claim 'sub'.")
        String subject = "";

        @Override
        protected void run(RidgelineClient client) {
            if (config.file != null || !config.settings.isEmpty()) {
                throw usage("--config and -D choose a local file, and do not go with --server");
            }
            UserInfo.Builder user =
                    UserInfo.newBuilder()
                            .setName(name)
                            .addAllRoles(rights.roles.stream().map(String::strip).toList())
                            .setCertificate(certificate)
                            .setSubject(subject);
            if (!streams.equals(List.of(new Prefix("*")))) {
                streams.forEach(prefix -> user.addStreams(prefix.shortest()));
            }
            String token = certificate.isEmpty() && subject.isEmpty() ? Users.newToken() : "";
            change("Added user", token, () -> Admin.of(client).users().add(user.build(), token));
        }
    }

    @Command(name = "list", description = "List the users with their rights.")
    static final class ListAll extends MonitoringCommand {
        @Override
        protected void run(RidgelineClient client) {
            List<UserInfo> users = Admin.of(client).users().list();
            Table table =
                    new Table("user", "roles", "streams", "certificate or subject", "defined by");
            for (UserInfo user : users) {
                table.row(
                        user.getName(),
                        String.join(",", user.getRolesList()),
                        user.getStreamsCount() == 0
                                ? "(all)"
                                : String.join(",", user.getStreamsList()),
                        (user.getCertificate() + " " + user.getSubject()).strip(),
                        user.getFromFile() ? "file" : "command");
            }
            print(users, table, "no users");
        }
    }

    @Command(
            name = "remove",
            description = "Remove a user, also one from a file, and end its open calls.")
    static final class Remove extends Revocation {
        @Override
        protected void run(RidgelineClient client) {
            if (confirm(client, "remove user " + name)) {
                change("Removed user", "", () -> Admin.of(client).users().remove(name));
            }
        }
    }

    @Command(
            name = "rotate",
            description = "Replace the tokens of a user by a new one, and print it.")
    static final class Rotate extends Revocation {
        @Option(
                names = "--grace",
                paramLabel = "DURATION",
                converter = DurationConverter.class,
                description =
                        "Keep the previous tokens valid for this long, such as 1h; by default they end at once.")
        Duration grace = Duration.ZERO;

        @Override
        protected void run(RidgelineClient client) {
            if (!confirm(client, "replace the tokens of user " + name)) {
                return;
            }
            String token = Users.newToken();
            change(
                    "Replaced the token of user",
                    token,
                    () -> Admin.of(client).users().rotate(name, token, grace));
        }
    }
}
