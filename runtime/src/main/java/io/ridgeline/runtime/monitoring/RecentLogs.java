package io.ridgeline.runtime.monitoring;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import org.jboss.logmanager.formatters.PatternFormatter;

/// Keeps the last lines of the log in memory, since the node cannot read back its standard error.
/// Thread-safe.
public final class RecentLogs extends Handler {
    /// The pattern of a line, for a [PatternFormatter].
    public static final String FORMAT = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5p %c{1}: %s%e%n";

    private static final int CHARACTERS_MAX = 256 << 10;

    private final PatternFormatter formatter = new PatternFormatter(FORMAT);
    private final Deque<String> lines = new ArrayDeque<>();
    private int characters;

    @Override
    public synchronized void publish(LogRecord record) {
        lines.addLast(formatter.format(record));
        characters += lines.getLast().length();
        while (characters > CHARACTERS_MAX) {
            characters -= lines.removeFirst().length();
        }
    }

    /// {@return the lines}
    public synchronized String text() {
        return String.join("", lines);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
