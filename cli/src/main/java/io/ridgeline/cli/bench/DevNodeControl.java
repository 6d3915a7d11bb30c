package io.ridgeline.cli.bench;

import io.ridgeline.admin.NodeStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Kills and starts one node of a running `ridgeline dev`, through the control socket of that
/// process.
public final class DevNodeControl {
    private static final int NODES_MIN = 3;
    private static final int TIMEOUT_MILLIS = 150_000;

    private final String node;
    private final int port;
    private final String token;

    private DevNodeControl(String node, int port, String token) {
        this.node = node;
        this.port = port;
        this.token = token;
    }

    /// {@return the control of the last node; empty unless the cluster runs in the folder, and has
    /// three or more nodes that are all running}
    public static Optional<DevNodeControl> find(Path folder, NodeStatus status) throws IOException {
        List<NodeStatus.Member> members = status.members();
        if (members.size() < NODES_MIN
                || members.stream().anyMatch(each -> each.state().equals("down"))) {
            return Optional.empty();
        }
        NodeStatus.Member last = members.getLast();
        Path control = folder.resolve("dev.control");
        Path configuration = folder.resolve(last.node()).resolve("ridgeline.properties");
        if (!Files.isReadable(control) || !Files.isReadable(configuration)) {
            return Optional.empty();
        }
        // The process id, the port and the token.
        List<String> lines = Files.readAllLines(control);
        boolean isSameNode =
                Files.readAllLines(configuration)
                        .contains(last.clientAddress().replace("127.0.0.1:", "ridgeline.port="));
        return lines.size() == 3
                        && isSameNode
                        && ProcessHandle.of(Long.parseLong(lines.getFirst())).isPresent()
                ? Optional.of(
                        new DevNodeControl(
                                last.node(), Integer.parseInt(lines.get(1)), lines.get(2)))
                : Optional.empty();
    }

    String node() {
        return node;
    }

    void kill() {
        ask("kill " + node);
    }

    /// Blocks until the node is ready.
    void start() {
        ask(node);
    }

    private void ask(String request) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream()
                    .write((token + "\n" + request + "\n").getBytes(StandardCharsets.UTF_8));
            String answer =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                            .strip();
            if (answer.isEmpty() || answer.startsWith("failed: ")) {
                throw new IOException(
                        "cannot kill or start node %s (%s); run 'ridgeline dev restart'"
                                .formatted(node, answer));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
