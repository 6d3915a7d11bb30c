package io.ridgeline.cli.training;

import java.util.concurrent.atomic.AtomicLong;

/// Gives each thread a stream of its own for a few commands, so that commands do not conflict.
final class ThreadStreams {
    /// The data of each event.
    static final String DATA = "\"" + "x".repeat(200) + "\"";

    private static final int COMMANDS_PER_STREAM = 16;

    private final String prefix;
    private final ThreadLocal<AtomicLong> commands = ThreadLocal.withInitial(AtomicLong::new);

    ThreadStreams(String prefix) {
        this.prefix = prefix;
    }

    /// {@return the stream for the next command of this thread}
    String next() {
        return prefix
                + Thread.currentThread().threadId()
                + "-"
                + commands.get().getAndIncrement() / COMMANDS_PER_STREAM;
    }
}
