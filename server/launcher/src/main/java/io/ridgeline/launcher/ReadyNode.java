package io.ridgeline.launcher;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A node that `ridgeline start --json` or `ridgeline dev --json` has reported as ready.
///
/// @param port the port for clients
/// @param managementPort the port for HTTP, health checks and metrics
/// @param json the whole line that describes the node
public record ReadyNode(String name, int port, int managementPort, String json) {
    private static final Pattern NAME = Pattern.compile("\"node\":\"([^\"]*)\"");
    private static final Pattern PORT = Pattern.compile("\"port\":(\\d+)");
    private static final Pattern MANAGEMENT_PORT = Pattern.compile("\"managementPort\":(\\d+)");

    /// {@return the nodes in a standard output; none until its ready line is complete}
    static List<ReadyNode> parse(String output) {
        List<ReadyNode> nodes = new ArrayList<>();
        for (String line : output.substring(0, output.lastIndexOf('\n') + 1).lines().toList()) {
            Matcher name = NAME.matcher(line);
            Matcher port = PORT.matcher(line);
            Matcher managementPort = MANAGEMENT_PORT.matcher(line);
            if (name.find() && port.find() && managementPort.find()) {
                nodes.add(
                        new ReadyNode(
                                name.group(1),
                                Integer.parseInt(port.group(1)),
                                Integer.parseInt(managementPort.group(1)),
                                line));
            }
            if (line.contains("\"ready\":true")) {
                return List.copyOf(nodes);
            }
        }
        return List.of();
    }
}
