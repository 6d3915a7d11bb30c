package io.ridgeline.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// Lets the commands that share a key run one after the other, in the order of their arrival. A key
/// takes memory only while it is in use. Thread-safe.
final class TurnLocks<K> {
    private final Map<K, Line> lines = new ConcurrentHashMap<>();

    /// @param endedTurns counts the times that the lock was released
    /// @param users the number of open tickets
    private record Line(ReentrantLock lock, AtomicLong endedTurns, int users) {
        Line plus(int count) {
            return new Line(lock, endedTurns, users + count);
        }
    }

    /// {@return a ticket, which must be closed} Does not block.
    ///
    /// @param keys in the same order in all calls, so that no two tickets wait for each other
    Ticket join(List<K> keys) {
        return new Ticket(keys);
    }

    /// {@return the exception for a wait that was interrupted} Keeps the thread's interrupt status.
    static RidgelineException interrupted() {
        Thread.currentThread().interrupt();
        return RidgelineException.of(RidgelineException.INTERRUPTED);
    }

    /// One command's place in the lines of its keys. For one thread.
    final class Ticket implements AutoCloseable {
        private final List<K> keys;
        private final List<Line> joined = new ArrayList<>();
        private final List<Line> held = new ArrayList<>();
        private final long endedBefore;

        private Ticket(List<K> keys) {
            this.keys = keys;
            for (K key : keys) {
                joined.add(
                        lines.merge(
                                key,
                                new Line(new ReentrantLock(true), new AtomicLong(), 1),
                                (line, unused) -> line.plus(1)));
            }
            endedBefore = endedTurns();
        }

        /// Waits for the turn.
        void await() {
            await(Duration.ofNanos(Long.MAX_VALUE));
        }

        /// Waits for the turn, but goes on without it if a line has not moved for some time.
        void await(Duration patience) {
            try {
                for (Line line : joined) {
                    long ended = -1;
                    while (ended != line.endedTurns.get()) {
                        ended = line.endedTurns.get();
                        if (line.lock.tryLock(
                                TimeUnit.NANOSECONDS.convert(patience), TimeUnit.NANOSECONDS)) {
                            held.add(line);
                            break;
                        }
                    }
                }
            } catch (InterruptedException e) {
                throw interrupted();
            }
        }

        /// {@return whether it has got the turn of its only key without waiting}
        boolean tryTake() {
            await(Duration.ZERO);
            return !held.isEmpty();
        }

        /// {@return whether another command has ended its turn since this one joined}
        boolean followsAnother() {
            return endedTurns() != endedBefore;
        }

        private long endedTurns() {
            long sum = 0;
            for (Line line : joined) {
                sum += line.endedTurns.get();
            }
            return sum;
        }

        @Override
        public void close() {
            for (Line line : held) {
                line.endedTurns.incrementAndGet();
                line.lock.unlock();
            }
            for (K key : keys) {
                lines.computeIfPresent(
                        key, (unused, line) -> line.users == 1 ? null : line.plus(-1));
            }
        }
    }
}
