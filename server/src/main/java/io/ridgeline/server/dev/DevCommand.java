package io.ridgeline.server.dev;

import io.quarkus.runtime.ImageMode;
import io.ridgeline.cli.server.DevSyntax;
import io.ridgeline.server.command.CommandError;
import io.ridgeline.spi.config.ConfigurationException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The command `ridgeline dev`: runs a cluster of node processes on this machine. Each node has its
/// own identity, data and log, as it would on its own host.
///
/// The command runs until it receives a signal, and then stops its nodes first.
public final class DevCommand {
    /// The system property in which the start script passes its own path.
    static final String SCRIPT = "ridgeline.script";

    private static final int OK = 0;
    private static final int FAILED = 1;

    private static final long READY_SECONDS = 120;
    private static final String FAILURE = "failed: ";

    /// Begins the request with which `ridgeline bench --report` takes a node down.
    private static final String KILL = "kill ";

    private final DevArguments arguments;
    private final Path folder;
    private volatile boolean failed;

    private DevCommand(DevArguments arguments) {
        this.arguments = arguments;
        this.folder = arguments.data().toAbsolutePath().normalize();
    }

    /// {@return the exit code of `dev`}
    public static int run(DevSyntax line) {
        return run(DevArguments.of(line, line.common.json), null);
    }

    /// {@return the exit code of `dev restart`}
    public static int run(DevSyntax.Restart line) {
        return run(DevArguments.of(line.dev, line.common.json), line.node);
    }

    /// @param restarted the node to restart, empty for all that have died; null to run the cluster
    private static int run(DevArguments arguments, @Nullable String restarted) {
        boolean json = arguments.json();
        try {
            DevCommand command = new DevCommand(arguments);
            return restarted == null ? command.run() : command.restart(restarted);
        } catch (ConfigurationException e) {
            new CommandError("INVALID_CONFIGURATION", String.valueOf(e.getMessage())).print(json);
        } catch (IllegalStateException e) {
            new CommandError("FAILED", String.valueOf(e.getMessage())).print(json);
        } catch (IOException e) {
            new CommandError("IO_ERROR", e.toString()).print(json);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return FAILED;
    }

    /// {@return the executable that starts a node: the script that started this process, or this
    /// native executable}
    private static Path executable() {
        String otherwise =
                ImageMode.current().isNativeImage()
                        ? ProcessHandle.current().info().command().orElseThrow()
                        : "ridgeline";
        return Path.of(System.getProperty(SCRIPT, otherwise));
    }

    private int run() throws IOException, InterruptedException {
        DevOutput output = new DevOutput(arguments.json(), arguments.data());
        Supervisor supervisor = new Supervisor(executable(), output);
        try (ControlSocket control = ControlSocket.claim(folder)) {
            List<DevNode> nodes = new DevCluster(arguments, folder).prepare();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(supervisor), "stop"));
            List<Supervisor.NodeProcess> all = new ArrayList<>();
            for (DevNode node : nodes) {
                Supervisor.NodeProcess started = supervisor.start(node);
                output.started(node, started.process().pid());
                all.add(started);
            }
            for (Supervisor.NodeProcess each : all) {
                Optional<String> failure = awaitReady(each);
                if (failure.isPresent()) {
                    failed = true;
                    supervisor.stop();
                    throw new IllegalStateException(failure.get());
                }
            }
            output.ready(all);
            control.serve(request -> {
                if (request.startsWith(KILL)) {
                    supervisor.kill(request.substring(KILL.length()));
                    return "killed";
                }
                return restart(request, nodes, supervisor, output);
            });
        }
        return OK;
    }

    /// A signal is the normal way to stop a cluster, so the exit code is 0.
    private void shutDown(Supervisor supervisor) {
        supervisor.stop();
        if (!failed) {
            Runtime.getRuntime().halt(OK);
        }
    }

    private static Optional<String> awaitReady(Supervisor.NodeProcess started)
            throws InterruptedException {
        try {
            started.ready().get(READY_SECONDS, TimeUnit.SECONDS);
            return Optional.empty();
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            return Optional.of(String.valueOf((cause == null ? e : cause).getMessage()));
        } catch (TimeoutException _) {
            return Optional.of(
                    "%s is not ready after %d seconds (log: %s)"
                            .formatted(started.node().name(), READY_SECONDS, started.node().log()));
        }
    }

    /// Restarts a node, or all nodes that have died.
    ///
    /// @param name the name of the node; empty for all that have died
    /// @return names with process ids, such as `n1 123,n2 456`; or `failed: ` and the reason
    private static String restart(
            String name, List<DevNode> nodes, Supervisor supervisor, DevOutput output) {
        List<DevNode> chosen =
                nodes.stream()
                        .filter(node ->
                                name.isEmpty() ? !supervisor.runs(node) : node.name().equals(name))
                        .toList();
        if (chosen.isEmpty()) {
            return FAILURE
                    + (name.isEmpty() ? "no node has died" : "there is no node " + name)
                    + "; the nodes are "
                    + String.join(", ", nodes.stream().map(DevNode::name).toList());
        }
        try {
            List<Supervisor.NodeProcess> all = new ArrayList<>();
            for (DevNode node : chosen) {
                all.add(supervisor.start(node));
            }
            List<String> answer = new ArrayList<>();
            for (Supervisor.NodeProcess each : all) {
                Optional<String> failure = awaitReady(each);
                if (failure.isPresent()) {
                    return FAILURE + failure.get();
                }
                long pid = each.process().pid();
                output.restarted(each.node(), pid);
                answer.add(each.node().name() + " " + pid);
            }
            return String.join(",", answer);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return FAILURE + "the cluster is stopping";
        } catch (IllegalStateException e) {
            return FAILURE + e.getMessage();
        }
    }

    private int restart(String name) throws IOException {
        String answer = ControlSocket.ask(folder, name);
        if (answer.startsWith(FAILURE)) {
            throw new IllegalStateException(answer.substring(FAILURE.length()));
        }
        DevOutput output = new DevOutput(arguments.json(), arguments.data());
        for (String each : answer.split(",", -1)) {
            int space = each.indexOf(' ');
            output.restarted(
                    DevNode.load(folder.resolve(each.substring(0, space))),
                    Long.parseLong(each.substring(space + 1)));
        }
        return OK;
    }
}
