package io.ridgeline.admin.syntax;

import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/// The commands of the server program.
public enum ServerCommand {
    START("start", "", "run a node in the foreground"),
    CONFIG_SHOW("config show", "", "list all keys with values and sources"),
    PROVIDERS("providers", "", "list all plugins, and show which are active"),
    STORAGE_VERIFY("storage verify", "", "check the data of a stopped node"),
    STORAGE_REPAIR("storage repair", "", "give up data that is damaged for good"),
    IDENTITY_SHOW("identity show", "", "show what other nodes need to know of this one"),
    IDENTITY_CREATE("identity create", "", "create it before the first start"),
    CLUSTER_INIT("cluster init", "FOLDER", "write a ready folder for each host"),
    CLUSTER_ADD("cluster add", "FOLDER", "write one for a further node"),
    CLUSTER_RENEW("cluster renew", "FOLDER", "issue new certificates for all nodes"),
    USER_ADD("user add", "NAME", "add a user to a local file, and print its token"),
    DEV("dev", "", "run a cluster on this machine"),
    DEV_RESTART("dev restart", "[NODE]", "restart a node, or all that have died");

    final String words;

    /// The label of the parameter, in brackets if it is optional; empty without one.
    final String parameter;

    final String purpose;

    ServerCommand(String words, String parameter, String purpose) {
        this.words = words;
        this.parameter = parameter;
        this.purpose = purpose;
    }

    /// {@return the command that a model stands for; empty for a group, such as `config`}
    public static Optional<ServerCommand> of(CommandSpec model) {
        for (ServerCommand command : values()) {
            if (model.qualifiedName().equals("ridgeline " + command.words)) {
                return Optional.of(command);
            }
        }
        return Optional.empty();
    }

    String firstWord() {
        return words.split(" ", -1)[0];
    }
}
