package io.ridgeline.it.clients;

import io.ridgeline.client.Aggregates;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/// Collects what a part of the client logs while it is open.
public final class ClientWarnings extends Handler implements AutoCloseable {
    private final Logger logger;
    private final Queue<String> messages = new ConcurrentLinkedQueue<>();

    ClientWarnings() {
        this(Aggregates.class.getName());
    }

    /// Listens to the logger with a name.
    public ClientWarnings(String name) {
        logger = Logger.getLogger(name);
        logger.addHandler(this);
    }

    /// {@return the number of messages that contain a text, themselves or in their exception}
    public long count(String text) {
        return messages.stream().filter(message -> message.contains(text)).count();
    }

    @Override
    public void publish(LogRecord entry) {
        messages.add(entry.getMessage() + " " + entry.getThrown());
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
    }
}
