package io.ridgeline.cli.webhook;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.Channel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Closes a channel at a deadline, which ends the calls that block on it. The timeout of a socket
/// covers neither writes nor an answer that drips. Thread-safe.
///
/// Its thread looks at intervals, so that moving the deadline wakes no thread.
final class SocketDeadline {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Channel channel;
    private long dueNanos;
    private boolean hasPassed;

    private SocketDeadline(Channel channel, Duration timeout) {
        this.channel = channel;
        dueNanos = after(timeout);
    }

    /// {@return a deadline whose thread runs until the channel is closed}
    static SocketDeadline start(Channel channel, Duration timeout) {
        SocketDeadline deadline = new SocketDeadline(channel, timeout);
        Thread.ofPlatform().daemon().name("webhook-deadline").start(deadline::watch);
        return deadline;
    }

    private static long after(Duration timeout) {
        return System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
    }

    /// Sets the deadline to some time from now.
    ///
    /// @return false if the previous one has closed the channel
    synchronized boolean moveTo(Duration timeout) {
        dueNanos = after(timeout);
        return !hasPassed;
    }

    /// {@return a timeout if the deadline has caused a failure, or else that failure}
    synchronized IOException explain(IOException failure) {
        return hasPassed ? new SocketTimeoutException() : failure;
    }

    void closeNow() {
        try {
            channel.close();
        } catch (IOException _) {
            // The channel counts as closed all the same.
        }
    }

    private void watch() {
        while (channel.isOpen()) {
            LockSupport.parkNanos(Math.min(closeIfDue(), INTERVAL_NANOS));
        }
    }

    /// {@return the nanoseconds that are left}
    private synchronized long closeIfDue() {
        long leftNanos = dueNanos - System.nanoTime();
        if (leftNanos <= 0) {
            hasPassed = true;
            closeNow();
        }
        return leftNanos;
    }
}
