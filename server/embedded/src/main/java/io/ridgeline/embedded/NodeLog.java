package io.ridgeline.embedded;

import io.ridgeline.runtime.monitoring.RecentLogs;
import java.io.FileWriter;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.logging.ErrorManager;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jboss.logmanager.formatters.PatternFormatter;
import org.jspecify.annotations.Nullable;

/// The log file of one node. A line belongs to the node on whose thread it is logged, and a new
/// thread belongs to the node of its creator. Thread-safe.
///
/// All libraries of a node log through `java.util.logging`, which it shares with the application.
/// Of the node's own lines, only errors reach the log of the application, too.
final class NodeLog implements AutoCloseable {
    private static final InheritableThreadLocal<@Nullable NodeLog> CURRENT =
            new InheritableThreadLocal<>();

    private static final Logger ROOT = Logger.getLogger("");

    /// The field keeps the logger, and so its handler, from being collected.
    private static final Logger OWN = Logger.getLogger("io.ridgeline");

    private static final Handler OWN_LINES = new Dispatcher(true);
    private static final Handler OTHER_LINES = new Dispatcher(false);

    /// Guarded by the class.
    private static int openLogs;

    private final PatternFormatter formatter = new PatternFormatter(RecentLogs.FORMAT);
    private final RecentLogs recent = new RecentLogs();
    private final Level level;
    private @Nullable Writer file;

    /// A stretch of code that runs for a node.
    interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    private NodeLog(Writer file, Level level) {
        this.file = file;
        this.level = level;
    }

    /// @param level the value of `ridgeline.log.level`
    static NodeLog open(Path path, String level) throws IOException {
        Level threshold =
                switch (level.toUpperCase(Locale.ROOT)) {
                    case "ERROR" -> Level.SEVERE;
                    case "WARN" -> Level.WARNING;
                    case "DEBUG" -> Level.FINE;
                    case "TRACE" -> Level.FINEST;
                    default -> Level.INFO;
                };
        // A channel would be closed by a thread that logs while it is interrupted.
        Writer file = new FileWriter(path.toFile(), StandardCharsets.UTF_8, true);
        onOpened(threshold);
        return new NodeLog(file, threshold);
    }

    private static synchronized void onOpened(Level threshold) {
        openLogs++;
        // The application may have reset the handlers since the last start.
        removeHandlers();
        OWN.addHandler(OWN_LINES);
        OWN.setUseParentHandlers(false);
        ROOT.addHandler(OTHER_LINES);
        if (threshold.intValue() < Level.INFO.intValue() && !OWN.isLoggable(threshold)) {
            OWN.setLevel(threshold);
        }
    }

    private static synchronized void onClosed() {
        if (--openLogs == 0) {
            removeHandlers();
        }
    }

    private static void removeHandlers() {
        OWN.setUseParentHandlers(true);
        OWN.removeHandler(OWN_LINES);
        ROOT.removeHandler(OTHER_LINES);
    }

    /// Makes the calling thread one of this node, until the scope is closed.
    Scope enter() {
        NodeLog before = CURRENT.get();
        CURRENT.set(this);
        return () -> CURRENT.set(before);
    }

    /// {@return the last lines}
    String recent() {
        return recent.text();
    }

    private synchronized void write(LogRecord line) throws IOException {
        if (file != null && line.getLevel().intValue() >= level.intValue()) {
            recent.publish(line);
            file.write(formatter.format(line));
            file.flush();
        }
    }

    @Override
    public void close() throws IOException {
        Writer open;
        synchronized (this) {
            open = file;
            file = null;
        }
        if (open != null) {
            onClosed();
            open.close();
        }
    }

    /// Passes a line to the log of its node.
    private static final class Dispatcher extends Handler {
        private final boolean isForOwnLines;

        Dispatcher(boolean isForOwnLines) {
            this.isForOwnLines = isForOwnLines;
        }

        @Override
        public void publish(LogRecord line) {
            NodeLog log = CURRENT.get();
            int level = line.getLevel().intValue();
            // Like the server, it keeps only the warnings of libraries.
            if (log != null && (isForOwnLines || level >= Level.WARNING.intValue())) {
                try {
                    log.write(line);
                } catch (IOException e) {
                    reportError("cannot write the log of a node", e, ErrorManager.WRITE_FAILURE);
                }
            }
            if (isForOwnLines && (log == null || level >= Level.SEVERE.intValue())) {
                for (Handler each : ROOT.getHandlers()) {
                    if (each != OTHER_LINES) {
                        each.publish(line);
                    }
                }
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
