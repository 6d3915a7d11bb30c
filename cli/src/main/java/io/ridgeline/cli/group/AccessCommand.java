package io.ridgeline.cli.group;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.output.TerminalText;
import io.ridgeline.client.GroupChange;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Groups;
import io.ridgeline.client.RidgelineClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands that change the access to a group: `claim`, `grant` and `revoke`.
@Command
abstract class AccessCommand extends GroupSubcommand {
    abstract GroupChange change(Groups groups);

    @Override
    public final Integer call() {
        try (RidgelineClient client = connect()) {
            GroupChange change = change(client.groups());
            GroupStatus group = change.status();
            print(
                    change.isChanged() ? "changed" : "unchanged",
                    TerminalText.escapeLine("group " + name + " belongs to " + describe(group)),
                    new JsonFields()
                            .put("group", name)
                            .put("changed", change.isChanged())
                            .put("owner", group.owner())
                            .put("grants", group.grants()));
        }
        return 0;
    }

    /// {@return the owner of a group, and its grants}
    static String describe(GroupStatus group) {
        return group.owner()
                + (group.grants().isEmpty()
                        ? ""
                        : ", with grants for " + String.join(", ", group.grants()));
    }

    @Command(
            name = "claim",
            description = "Give a group to a user, so that others need a grant to join it.",
            footer = {
                "",
                "This needs the role operator. Members of users without a grant end within seconds."
            })
    static final class Claim extends AccessCommand {
        @Option(
                names = "--owner",
                paramLabel = "USER",
                required = true,
                description = "The user of the group's application.")
        String owner = "";

        @Option(
                names = "--grant",
                paramLabel = "USER",
                description = "A further user who may join; can be repeated.")
        String[] grants = {};

        @Override
        GroupChange change(Groups groups) {
            if (owner.isEmpty()) {
                throw usage("--owner must not be empty");
            }
            return groups.claim(name, owner, grants);
        }
    }

    @Command(
            name = "grant",
            description = "Let further users join a group.",
            footer = {"", "This is for the group's owner, and for operators."})
    static final class Grant extends AccessCommand {
        @Parameters(index = "1..*", arity = "1..*", paramLabel = "USER", description = "The users.")
        String[] users = {};

        @Override
        GroupChange change(Groups groups) {
            return groups.grant(name, users);
        }
    }

    @Command(
            name = "revoke",
            description = "Take grants back, and end the members of these users.",
            footer = {"", "This is for the group's owner, and for operators."})
    static final class Revoke extends AccessCommand {
        @Parameters(index = "1..*", arity = "1..*", paramLabel = "USER", description = "The users.")
        String[] users = {};

        @Override
        GroupChange change(Groups groups) {
            return groups.revoke(name, users);
        }
    }
}
