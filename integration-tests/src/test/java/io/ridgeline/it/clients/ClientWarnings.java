package io.ridgeline.it.clients;

import io.ridgeline.client.Aggregates;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/// Collects what [Aggregates] log while it is open.
final class ClientWarnings extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger(Aggregates.class.getName());
    private final Queue<String> messages = new ConcurrentLinkedQueue<>();

    ClientWarnings() {
        logger.addHandler(this);
    }

    /// {@return the number of messages that contain a text, themselves or in their exception}
    long count(String text) {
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
