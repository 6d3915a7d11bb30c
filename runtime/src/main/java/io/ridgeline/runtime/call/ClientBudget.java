package io.ridgeline.runtime.call;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Refusal;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/// Divides one share of the heap among the connections and calls of clients, and closes idle
/// connections when it runs short (decision 17). Thread-safe.
public final class ClientBudget {
    /// The size of a call in the transport, without its headers.
    static final int CALL_BYTES = 4 << 10;

    private static final Logger LOG = Logger.getLogger(ClientBudget.class);
    private static final int PARTS = 64;
    private static final long IDLE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SEARCH_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long WARNING_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// The users of memory, each with the 64ths of the share beyond which it is refused.
    public enum Kind {
        UPLOAD("large request", 56),
        SUBSCRIPTION("subscription or member", 56),
        STREAMING_CALL("streaming call", 59),
        READ("read", 61),
        CALL("call", 61),
        /// Its body may stall for long, so it must leave room for the connection of a probe.
        POST("POST request", 62),
        /// A further request of a member, which should outlast new calls.
        MESSAGE("message", 62),
        CONNECTION("connection", 63),
        APPEND("append", 64);

        private static final int SMALL_BODY_BYTES = 4 << 10;

        private final String noun;
        private final int parts;

        Kind(String noun, int parts) {
            this.noun = noun;
            this.parts = parts;
        }

        /// {@return the kind of a request that takes this much heap}
        static Kind ofBody(long bytes) {
            return bytes > SMALL_BODY_BYTES ? UPLOAD : CALL;
        }
    }

    /// A connection that can give up its memory.
    interface Connection {
        /// {@return whether it is established, has no call, and nothing has arrived since a time}
        boolean isIdleSince(long nanos);

        /// {@return the memory that [#evict] would return}
        long heldBytes();

        /// Returns its memory at once, and begins to close it.
        void evict();
    }

    private final MemoryShare share;
    private final SequencedSet<Connection> connections = new LinkedHashSet<>();
    private long nextSearchNanos = System.nanoTime();
    private long nextWarningNanos = nextSearchNanos;

    public ClientBudget(MemoryShare share) {
        this.share = share;
    }

    /// Takes memory, if necessary from idle connections.
    ///
    /// @return whether there was enough
    public boolean tryTake(Kind kind, long bytes) {
        if (share.tryTake(bytes, limitBytes(kind))) {
            return true;
        } else if (kind == Kind.UPLOAD && exceedsIdleConnections(bytes)) {
            return false;
        }
        while (evictOne()) {
            if (share.tryTake(bytes, limitBytes(kind))) {
                return true;
            }
        }
        return false;
    }

    /// A request that would be refused anyway must not close every idle connection first.
    private synchronized boolean exceedsIdleConnections(long bytes) {
        long missing = share.usedBytes() + bytes - limitBytes(Kind.UPLOAD);
        long idleSince = System.nanoTime() - IDLE_AFTER_NANOS;
        for (Connection connection : connections) {
            missing -= connection.isIdleSince(idleSince) ? connection.heldBytes() : 0;
            if (missing <= 0) {
                return false;
            }
        }
        return true;
    }

    /// Returns memory.
    public void release(long bytes) {
        share.release(bytes);
    }

    /// {@return the error for a call that did not get its memory}
    Refusal refusal(Kind kind, long bytes) {
        return Refusal.of(
                ErrorCode.OVERLOADED,
                "this node has no memory for another %s, which needs %,d KiB of %,d KiB for all connections and calls; use another node, or raise RIDGELINE_HEAP"
                        .formatted(
                                kind.noun, Math.ceilDiv(bytes, 1_024), limitBytes(kind) / 1_024));
    }

    long limitBytes(Kind kind) {
        return share.limitBytes() / PARTS * kind.parts;
    }

    /// {@return the number of connections on both ports}
    public synchronized int connections() {
        return connections.size();
    }

    synchronized void add(Connection connection) {
        connections.add(connection);
    }

    synchronized void remove(Connection connection) {
        connections.remove(connection);
    }

    /// Busy connections go to the end of the line, so that a search rarely visits them twice.
    private synchronized boolean evictOne() {
        long now = System.nanoTime();
        if (now - nextSearchNanos < 0) {
            return false;
        }
        if (now - nextWarningNanos >= 0) {
            nextWarningNanos = now + WARNING_PAUSE_NANOS;
            LOG.warnf(
                    "the memory for clients is exhausted, with %,d connections; closing idle ones and refusing new calls; look for a client that leaks connections or calls, or raise RIDGELINE_HEAP",
                    connections.size());
        }
        for (int left = connections.size(); left > 0; left--) {
            Connection oldest = connections.removeFirst();
            if (oldest.isIdleSince(now - IDLE_AFTER_NANOS)) {
                oldest.evict();
                return true;
            }
            connections.addLast(oldest);
        }
        nextSearchNanos = now + SEARCH_PAUSE_NANOS;
        return false;
    }
}
