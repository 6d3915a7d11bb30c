package io.ridgeline.client;

import java.security.SecureRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/// Generates event ids: UUIDs of version 7 (RFC 9562). They increase with time, which keeps the
/// server's index compact, and strictly within a process.
public final class EventIds {
    private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

    // 48 bits of milliseconds and 12 of a counter, the order of the ids made in this process.
    private static final AtomicLong lastOrder = new AtomicLong();

    /// A random value that distinguishes processes; 0 before the first id. It is not drawn when the
    /// class is initialised, because for a native image this can happen once during the build.
    private static volatile long secret;

    private EventIds() {}

    /// {@return a new event id, which is a UUID of version 7}
    public static UUID next() {
        long now = System.currentTimeMillis() << 12;
        long order;
        while (true) {
            long last = lastOrder.get();
            order = Math.max(last + 1, now);
            if (lastOrder.compareAndSet(last, order)) {
                break;
            }
        }
        long high = ((order >>> 12) << 16) | 0x7000L | (order & 0xFFF);
        // The counter is unique within the process, and the secret distinguishes processes. A
        // secure random number for each id would cost more than the rest of an append.
        long own = secret == 0 ? drawSecret() : secret;
        long low = mix(mix(own + order * GOLDEN_GAMMA) ^ own);
        return new UUID(high, (low >>> 2) | (1L << 63));
    }

    private static synchronized long drawSecret() {
        while (secret == 0) {
            secret = new SecureRandom().nextLong();
        }
        return secret;
    }

    // The finalizer of SplitMix64.
    private static long mix(long z) {
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
