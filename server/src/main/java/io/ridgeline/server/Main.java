package io.ridgeline.server;

import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.annotations.QuarkusMain;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.server.ClusterSyntax;
import io.ridgeline.cli.server.ConfigSyntax;
import io.ridgeline.cli.server.ConfiguredCommand;
import io.ridgeline.cli.server.DevSyntax;
import io.ridgeline.cli.server.IdentitySyntax;
import io.ridgeline.cli.server.PlainArguments;
import io.ridgeline.cli.server.ProvidersSyntax;
import io.ridgeline.cli.server.ServerCommand;
import io.ridgeline.cli.server.ServerTree;
import io.ridgeline.cli.server.StartSyntax;
import io.ridgeline.cli.server.StorageSyntax;
import io.ridgeline.cli.server.UserSyntax;
import io.ridgeline.runtime.config.ConfigSetting;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.config.TlsProperties;
import io.ridgeline.runtime.node.service.ListenPorts;
import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.runtime.repair.StorageVerification;
import io.ridgeline.server.command.CommandError;
import io.ridgeline.server.command.UsageException;
import io.ridgeline.server.dev.DevCommand;
import io.ridgeline.server.setup.ClusterCommand;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.storage.VerificationReport;
import java.net.BindException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.ParameterException;

/// The entry point of the command `ridgeline`.
@QuarkusMain
public final class Main {
    private static final int FAILED = 1;
    private static final int USAGE = 2;
    private static final String CLUSTER_TRANSPORT = "libp2p";

    private static final int PORT_LOOPS_MAX = 8;

    /// The event loops for timers and for the clients inside the node.
    private static final int OTHER_LOOPS = 2;

    private Main() {}

    /// Runs a command. The exit code is 0 for success, 1 for an error, and 2 for invalid arguments.
    public static void main(String... args) {
        // Messages are English, and some are stored or parsed, so numbers have ASCII digits.
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        List<String> arguments = List.of(args);
        boolean json = arguments.contains("--json");
        Utf8Text.encodeOutput();
        try {
            Utf8Text.requireIntactArguments(arguments);
            Utf8Text.requireIntactVariables(System.getenv());
        } catch (ConfigurationException e) {
            System.exit(fail(e, json));
        }
        int code;
        try {
            ServerCommand command =
                    PlainArguments.recognize(args).or(() -> ServerTree.parse(args)).orElse(null);
            code = command == null ? 0 : run(command);
            if (command instanceof StartSyntax) {
                // A started node exits when Quarkus does.
                return;
            }
        } catch (ParameterException e) {
            code = usage(e, e.getCommandLine().getCommandSpec().qualifiedName(), json);
        } catch (UsageException e) {
            code = usage(e, ServerTree.qualifiedName(args), json);
        } catch (BindException | RuntimeException e) {
            code = exitCode(e, json);
        }
        System.exit(code);
    }

    private static int usage(Exception wrong, String command, boolean json) {
        new CommandError("USAGE", wrong.getMessage() + "; see '" + command + " --help'")
                .print(json);
        return USAGE;
    }

    private static int run(ServerCommand command) throws BindException {
        boolean json = command.common.json;
        return switch (command) {
            case StartSyntax line -> start(configuration(line), json);
            case ConfigSyntax.Show line -> showConfig(configuration(line), json);
            case ProvidersSyntax line -> ProvidersCommand.run(configuration(line), json);
            case StorageSyntax.Verify line -> verify(configuration(line), json);
            case StorageSyntax.Repair line -> RepairCommand.run(line);
            case IdentitySyntax.Show line -> IdentityCommand.show(withIdentity(line), json);
            case IdentitySyntax.Create line -> IdentityCommand.create(withIdentity(line), json);
            case ClusterSyntax.FolderCommand line -> ClusterCommand.run(line);
            case UserSyntax.Add line -> UserCommand.run(line);
            case DevSyntax line -> DevCommand.run(line);
            case DevSyntax.Restart line -> DevCommand.run(line);
        };
    }

    private static NodeConfiguration configuration(ConfiguredCommand line) {
        return ConfigLoader.load(line.config);
    }

    /// Loads the configuration with the cluster transport in place of the default one, which has no
    /// identity. Only a cluster needs an identity.
    private static NodeConfiguration withIdentity(ConfiguredCommand line) {
        NodeConfiguration configuration = configuration(line);
        if (!transportIsDefault(configuration)) {
            return configuration;
        }
        System.setProperty(ProviderKind.TRANSPORT.typeKey(), CLUSTER_TRANSPORT);
        return configuration(line);
    }

    private static boolean transportIsDefault(NodeConfiguration configuration) {
        return configuration.settings().stream()
                .anyMatch(each ->
                        each.key().equals(ProviderKind.TRANSPORT.typeKey())
                                && each.source().equals("default"));
    }

    private static int start(NodeConfiguration configuration, boolean json) throws BindException {
        RidgelineConfig values = configuration.values();
        int port = ListenPorts.reserve(values.host(), values.port(), "--port");
        if (values.managementPort() == port) {
            throw new ConfigurationException(
                    "ridgeline.management-port",
                    Integer.toString(port),
                    "another port than ridgeline.port");
        }
        // Quarkus would notice it only after the data folder is founded.
        ListenPorts.check(values.host(), values.managementPort(), "--management-port");
        // Otherwise Quarkus would read the variables itself, and take the address of a Kubernetes
        // service for a port.
        System.setProperty("ridgeline.port", Integer.toString(port));
        System.setProperty("ridgeline.management-port", Integer.toString(values.managementPort()));
        setEventLoops(Runtime.getRuntime().availableProcessors());
        TlsProperties.of(values.tls()).forEach(System::setProperty);
        values.tracing()
                .endpoint()
                .ifPresent(endpoint -> {
                    System.setProperty("quarkus.otel.sdk.disabled", "false");
                    System.setProperty("quarkus.otel.exporter.otlp.endpoint", endpoint);
                });
        NodeApplication.setJson(json);
        NodeExit.install(configuration.values().stopGrace());
        Quarkus.run(
                NodeApplication.class,
                (code, thrown) -> NodeExit.exit(thrown == null ? code : exitCode(thrown, json)));
        return 0;
    }

    /// After a signal, errors of an interrupted start are expected.
    private static int exitCode(Throwable thrown, boolean json) {
        return NodeExit.isSignalled() ? 0 : fail(thrown, json);
    }

    /// Sets the number of event loops per port to half the number of processors. A machine with two
    /// or three gets two loops, since a single one would be the bottleneck.
    private static void setEventLoops(int processors) {
        int ofPort = Math.clamp(processors / 2, Math.min(processors, 2), PORT_LOOPS_MAX);
        System.setProperty("io.ridgeline.grpc-loops", Integer.toString(ofPort));
        System.setProperty("io.ridgeline.all-loops", Integer.toString(2 * ofPort + OTHER_LOOPS));
    }

    private static int fail(Throwable thrown, boolean json) {
        CommandError.of(thrown)
                .orElseGet(() -> {
                    thrown.printStackTrace();
                    return new CommandError("INTERNAL", "internal error: " + thrown);
                })
                .print(json);
        return FAILED;
    }

    private static int showConfig(NodeConfiguration configuration, boolean json) {
        if (!json) {
            configuration.warnings().forEach(each -> System.err.println("ridgeline: " + each));
        }
        List<ConfigSetting> all = configuration.settings();
        int keys = all.stream().mapToInt(each -> each.key().length()).max().orElse(0);
        int values =
                Math.min(40, all.stream().mapToInt(each -> each.value().length()).max().orElse(0));
        for (ConfigSetting each : all) {
            System.out.println(
                    json
                            ? new JsonFields()
                                    .put("key", each.key())
                                    .put("value", each.value())
                                    .put("source", each.source())
                                    .toString()
                            : ("%-" + keys + "s  %-" + Math.max(1, values) + "s  %s")
                                    .formatted(each.key(), each.value(), each.source()));
        }
        return 0;
    }

    private static int verify(NodeConfiguration configuration, boolean json) {
        VerificationReport report = StorageVerification.run(configuration);
        boolean ok = report.problems().isEmpty();
        if (json) {
            System.out.println(
                    new JsonFields()
                            .put("ok", ok)
                            .put("buckets", report.buckets())
                            .put("partitions", report.partitions())
                            .put("entries", report.entries())
                            .put("events", report.events())
                            .put("bytes", report.bytes())
                            .put("notes", report.notes())
                            .put("problems", report.problems()));
        } else {
            System.out.printf(
                    "%d buckets, %d partitions, %d entries, %d events, %d bytes%n",
                    report.buckets(),
                    report.partitions(),
                    report.entries(),
                    report.events(),
                    report.bytes());
            report.notes().forEach(note -> System.out.println("note: " + note));
            report.problems().forEach(problem -> System.out.println("PROBLEM: " + problem));
            System.out.println(ok ? "No damage found." : "The data is damaged.");
        }
        return ok ? 0 : FAILED;
    }
}
