package io.ridgeline.simulation.trace;

import java.util.List;
import java.util.regex.Pattern;

/// Formats a trace as text or as a Mermaid sequence diagram.
public final class TraceFormatter {
    private static final Pattern UNSAFE = Pattern.compile("[;#<>{}\\n]");
    private static final int LABEL_MAX = 140;

    private TraceFormatter() {}

    /// {@return the last lines as text, without heartbeats}
    public static String text(List<Trace.Line> lines, int linesMax) {
        List<Trace.Line> relevant = withoutHeartbeats(lines);
        StringBuilder text = new StringBuilder();
        for (Trace.Line line :
                relevant.subList(Math.max(0, relevant.size() - linesMax), relevant.size())) {
            String who = line.to().isEmpty() ? line.from() : line.from() + " -> " + line.to();
            text.append("%12.6f  %-9s %s%n".formatted(line.nanos() / 1e9, who, line.text()));
        }
        return text.toString();
    }

    /// {@return the last lines as a sequence diagram, without heartbeats}
    public static String mermaid(List<Trace.Line> lines, int linesMax) {
        List<Trace.Line> relevant = withoutHeartbeats(lines);
        StringBuilder text = new StringBuilder("sequenceDiagram\n");
        for (Trace.Line line :
                relevant.subList(Math.max(0, relevant.size() - linesMax), relevant.size())) {
            String label = UNSAFE.matcher(line.text()).replaceAll(" ");
            if (label.length() > LABEL_MAX) {
                label = label.substring(0, LABEL_MAX);
            }
            if (!line.to().isEmpty()) {
                String arrow = line.text().startsWith("[") ? "-x" : "->>";
                text.append("    ").append(line.from()).append(arrow).append(line.to());
                text.append(": ").append(label).append('\n');
            } else if (!line.from().isEmpty()) {
                text.append("    Note over ").append(line.from()).append(": ");
                text.append(label).append('\n');
            }
        }
        return text.toString();
    }

    private static List<Trace.Line> withoutHeartbeats(List<Trace.Line> lines) {
        return lines.stream()
                .filter(line ->
                        line.to().isEmpty()
                                || !line.text().startsWith("Heartbeat")
                                || line.text().contains("; "))
                .toList();
    }
}
