package io.ridgeline.engine.shard;

import io.ridgeline.engine.context.ByteBudget;
import io.ridgeline.engine.context.Ports;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Holds inputs back while other threads read their lookups from the disk, so that the shard can go
/// on with other inputs (M19). To the protocol, this is a delay of the network.
final class ColdInputs {
    private static final int HELD_MAX = 4_096;

    /// All held inputs may run in one turn, so this is about the size of a large one.
    private static final int HELD_BYTES_MAX = 4 << 20;

    /// @param key inputs with equal keys keep their order
    /// @param bytes the memory that it keeps
    /// @param isAppend whether it is an append that has arrived at this node
    record Input(Object key, int bytes, boolean isAppend, Runnable action) {}

    private final class Held {
        final Input input;
        final long untilNanos = clock.getAsLong() + holdNanosMax;
        boolean isReady;

        Held(Input input) {
            this.input = input;
        }
    }

    private final Ports ports;
    private final LongSupplier clock;
    private final long holdNanosMax;
    private final ByteBudget memory;
    private final SequencedMap<Long, Held> byTicket = new LinkedHashMap<>();

    /// The tickets of each key, oldest first.
    private final Map<Object, Queue<Long>> queues = new HashMap<>();

    private long nextTicket;
    private int appends;
    private int bytes;

    /// @param clock the time of the shard's current input
    /// @param holdNanosMax the time after which an input runs even if its lookups have not ended
    ColdInputs(Ports ports, LongSupplier clock, long holdNanosMax, ByteBudget memory) {
        this.memory = memory;
        this.ports = ports;
        this.clock = clock;
        this.holdNanosMax = holdNanosMax;
    }

    /// Runs an input after its lookups, and after all earlier inputs of its key.
    void run(Input input, List<Runnable> lookups) {
        Object key = input.key();
        if (lookups.isEmpty() && !queues.containsKey(key)) {
            input.action().run();
            return;
        }
        long ticket = nextTicket++;
        Held held = new Held(input);
        count(input, 1);
        held.isReady = lookups.isEmpty();
        byTicket.put(ticket, held);
        queues.computeIfAbsent(key, _ -> new ArrayDeque<>()).add(ticket);
        if (!held.isReady) {
            ports.lookUp(lookups, ticket);
        }
        while (!isEmpty()
                && (byTicket.size() > HELD_MAX || bytes > HELD_BYTES_MAX || memory.isExceeded())) {
            releaseOldest();
        }
    }

    private void count(Input input, int change) {
        appends += input.isAppend() ? change : 0;
        bytes += change * input.bytes();
        memory.take((long) change * input.bytes());
    }

    /// Ends the wait of an input for its lookups. Ignores an input that has run already.
    void release(long ticket) {
        Held held = byTicket.get(ticket);
        if (held == null) {
            return;
        }
        held.isReady = true;
        // An input may add others while it runs.
        Object key = held.input.key();
        for (Input next = takeReady(key); next != null; next = takeReady(key)) {
            next.action().run();
        }
    }

    private @Nullable Input takeReady(Object key) {
        Queue<Long> queue = queues.get(key);
        if (queue == null || !Objects.requireNonNull(byTicket.get(queue.element())).isReady) {
            return null;
        }
        Input first = Objects.requireNonNull(byTicket.remove(queue.remove())).input;
        count(first, -1);
        if (queue.isEmpty()) {
            queues.remove(key);
        }
        return first;
    }

    private void releaseOldest() {
        release(byTicket.firstEntry().getKey());
    }

    void releaseAll() {
        while (!isEmpty()) {
            releaseOldest();
        }
    }

    /// Runs the inputs that have waited for too long.
    void onTimer() {
        while (dueNanos() <= clock.getAsLong()) {
            releaseOldest();
        }
    }

    /// {@return the time at which [#onTimer] has work; the largest number if nothing waits}
    long dueNanos() {
        return isEmpty() ? Long.MAX_VALUE : byTicket.firstEntry().getValue().untilNanos;
    }

    /// {@return the number of held appends that have arrived at this node}
    int appends() {
        return appends;
    }

    /// {@return the size of all held inputs}
    int bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return byTicket.isEmpty();
    }
}
