package io.ridgeline.admin.syntax;

import java.io.File;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.ISetter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Commands of the server program that share their options and their page of help.
///
/// The model is built without annotations, which would need reflection in the native executable,
/// and would slow down every start of a node.
public final class ServerSyntax {
    private static final ServerSyntax NODE =
            new ServerSyntax(
                    "",
                    """
                    --data DIR              data folder (./data)
                    --host A                address to listen on (127.0.0.1)
                    --port N                gRPC, for clients (8080; 0: any free port)
                    --management-port N     HTTP; also takes writes (9000; 0: any free port). It serves the HTTP API
                                            and the console, which can change data, and health checks and metrics
                    --node NAME             name of the node (n1)
                    --config FILE           configuration file (conf/ridgeline.properties)
                    -Dkey=value             set any key; `config show` lists them
                    --dry-run               storage repair: change nothing, only report
                    --yes                   storage repair: do not ask before it gives up events or restores votes
                    --restored-copy         storage repair: the data is an older snapshot; run this before it starts
                    --partitions N,N,…|all  storage repair: restore their votes; first read "Damaged data"
                                            in docs/operating/repair.md
                    --json                  print results and errors as JSON, one object per line
                    """);

    private static final ServerSyntax CLUSTER =
            new ServerSyntax(
                    "cluster",
                    """
                    --nodes N=HOST,…  init, add: the nodes, as in n1=db1.example.org,n2=db2.example.org.
                                      HOST:PORT uses four ports from PORT on; HOST/ZONE names a zone
                    --cores N         init: the cores of each host. Half of them, and at most 8, get a bucket
                                      that writes. Without it, a cluster writes on one core of each host
                    --ca-cert FILE    init: your own authority instead of a new one, in PEM, with its issuers
                    --ca-key FILE     its private key, in PEM, which is not copied
                    -Dkey=value       init: set a key on all nodes
                    --json            print JSON
                    """);

    private static final ServerSyntax USER =
            new ServerSyntax(
                    "user",
                    """
                    --role R,…       reader, writer (also reads), trimmer (also writes, and deletes
                                     events), eraser, operator or admin; without a role, the user sees only
                                     the status and the metrics of nodes
                    --streams P,…    limits the user to streams that begin with one of these prefixes
                    --config FILE    configuration file (conf/ridgeline.properties), which can name the
                                     file with the users (ridgeline.auth.users)
                    -Dkey=value      set any key
                    --json           print JSON

                    This command edits a local file. With --server, or with RIDGELINE_SERVER and neither --config
                    nor -D, the user is added to all nodes of a running cluster instead. Manage those
                    with 'ridgeline user list', 'user rotate' and 'user remove', which have their own --help.
                    """);

    private static final ServerSyntax DEV =
            new ServerSyntax(
                    "dev",
                    """
                    --nodes N               number of nodes, 1 to 7 (3)
                    --data DIR              folder of the cluster (./cluster); an existing one is resumed
                    --base-port N           first port (8080; 0: any free ports). Node i uses
                                            N + 10 i (clients), + 1 (HTTP API, console), + 2 (other nodes)
                    --tls                   encrypt the connections of clients, also at later starts;
                                            clients need the file tls/ca.pem in the folder
                    -Dkey=value             set any key for all nodes, also for later starts
                    --json                  print JSON, one object per line
                    """);

    /// The first word of the commands; empty for those of a node, which have several.
    private final String word;

    /// The help for the options. Each line that begins with a hyphen defines one.
    private final String options;

    /// The label of each option's value; empty for a flag.
    private final Map<String, String> labels = new LinkedHashMap<>();

    private ServerSyntax(String word, String options) {
        this.word = word;
        this.options = options;
        for (String line : options.split("\n", -1)) {
            String[] words = line.split(" ", 3);
            if (line.startsWith("-D")) {
                labels.put("-D", "key=value");
            } else if (line.startsWith("--")) {
                labels.put(words[0], words[1]);
            }
        }
    }

    /// {@return whether a word is the name of an option with a value}
    public boolean takesValue(String name) {
        return !labels.getOrDefault(name, "").isEmpty();
    }

    /// {@return the syntax of the arguments that begin with a word}
    public static ServerSyntax of(String first) {
        return switch (first) {
            case "cluster" -> CLUSTER;
            case "user" -> USER;
            case "dev" -> DEV;
            default -> NODE;
        };
    }

    /// {@return a model with only the commands that arguments with this beginning can name}
    ///
    /// @param given receives each option with its value, in order, and the parameter with an empty
    ///   name
    public static CommandSpec model(String first, BiConsumer<String, String> given) {
        CommandSpec root = CommandSpec.create().name("ridgeline");
        for (ServerCommand command : ServerCommand.values()) {
            if (command.firstWord().equals(first)) {
                add(command, root, given);
            }
        }
        if (root.subcommands().isEmpty()) {
            // Options may precede the commands of a node.
            NODE.addOptions(root, given);
            NODE.commands().forEach(command -> add(command, root, given));
        }
        return root;
    }

    /// Adds all commands to a model that is not used for parsing, and may have some of them.
    public static void addAll(CommandSpec root) {
        for (ServerCommand command : ServerCommand.values()) {
            add(command, root, (a, b) -> {});
        }
    }

    private static void add(
            ServerCommand command, CommandSpec root, BiConsumer<String, String> given) {
        CommandSpec model = root;
        for (String word : command.words.split(" ", -1)) {
            if (!model.subcommands().containsKey(word)) {
                model.addSubcommand(word, CommandSpec.create());
            }
            model = Objects.requireNonNull(model.subcommands().get(word)).getCommandSpec();
            of(command.firstWord()).addOptions(model, given);
        }
        if (!command.parameter.isEmpty() && model.positionalParameters().isEmpty()) {
            boolean required = !command.parameter.startsWith("[");
            // A name may begin with a hyphen.
            model.parser().unmatchedOptionsArePositionalParams(true);
            model.addPositional(
                    PositionalParamSpec.builder()
                            .index("0")
                            .arity(required ? "1" : "0..1")
                            .required(required)
                            .paramLabel(command.parameter)
                            .type(String.class)
                            .setter(new Receiver("", given))
                            .build());
        }
    }

    private void addOptions(CommandSpec model, BiConsumer<String, String> given) {
        labels.forEach((name, label) -> {
            OptionSpec.Builder option = OptionSpec.builder(name).setter(new Receiver(name, given));
            if (!label.isEmpty()) {
                // The type only tells the completion to offer files.
                boolean isPath = label.equals("FILE") || label.equals("DIR");
                option.paramLabel(label).type(isPath ? File.class : String.class);
                option.converters(text -> text);
            }
            if (model.findOption(name) == null) {
                model.addOption(option.arity(label.isEmpty() ? "0" : "1").build());
            }
        });
    }

    private record Receiver(String name, BiConsumer<String, String> given) implements ISetter {
        @Override
        public <T> @Nullable T set(@Nullable T value) {
            // picocli clears each option before it parses.
            if (value != null) {
                given.accept(name, value.toString());
            }
            return null;
        }
    }

    private List<ServerCommand> commands() {
        return Stream.of(ServerCommand.values())
                .filter(command -> of(command.firstWord()) == this)
                .toList();
    }

    /// {@return the command that prints [#help]}
    public String helpCommand() {
        return "ridgeline " + (word.isEmpty() ? "start" : word) + " --help";
    }

    /// {@return the page of help} The compatibility guards read commands and defaults from it.
    public String help() {
        List<String> lines = new ArrayList<>();
        commands().forEach(command -> lines.add(synopsis(command)));
        if (this == NODE) {
            Stream.of(CLUSTER, USER, DEV)
                    .forEach(other ->
                            lines.add(
                                    synopsis(other.commands().get(0))
                                            + "; see "
                                            + other.word
                                            + " --help"));
        }
        return "usage: "
                + String.join("\n       ", lines)
                + "\n\n"
                + options.indent(2).replace("\n  \n", "\n\n").stripTrailing();
    }

    private static String synopsis(ServerCommand command) {
        return "ridgeline %-20s [options]  %s"
                .formatted(command.words + " " + command.parameter, command.purpose);
    }
}
