package io.ridgeline.client.internal;

import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.ShortRead;
import io.ridgeline.api.v1.ShortReadsRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Sends reads of streams, queries, events and bounds over one [ReadPipeline] for each node.
/// Thread-safe.
final class ShortReads {
    /// Larger requests get a call of their own.
    private static final int REQUEST_BYTES_MAX = 1_024;

    private final CallerRunsEventLoop loop;
    private final ConnectionSecurity security;
    private final Map<Node, ReadPipeline> pipelines = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicInteger unanswered = new AtomicInteger();

    ShortReads(CallerRunsEventLoop loop, ConnectionSecurity security) {
        this.loop = loop;
        this.security = security;
    }

    /// Sends a request if it can share a call.
    ///
    /// @param timeoutNanos how long the node may wait for others; 0 for its own limit
    /// @return null if the request needs a call of its own
    @Nullable PendingRead send(Node node, Object request, long timeoutNanos) {
        PendingRead read = prepare(request, timeoutNanos);
        if (read != null) {
            pipelineTo(node).submit(read);
        }
        return read;
    }

    /// Sends a request like [#send], for a thread that is going to wait for the answer.
    @Nullable PendingRead sendBlocking(Node node, Object request) {
        PendingRead read = prepare(request, 0);
        if (read != null) {
            loop.startBlocking(read, () -> pipelineTo(node).submit(read));
        }
        return read;
    }

    int unansweredCount() {
        return unanswered.get();
    }

    private ReadPipeline pipelineTo(Node node) {
        ReadPipeline pipeline = pipelines.get(node);
        return pipeline != null
                ? pipeline
                : pipelines.computeIfAbsent(node, key -> new ReadPipeline(key, loop));
    }

    private @Nullable PendingRead prepare(Object request, long timeoutNanos) {
        ShortRead.Builder read = readOf(request);
        if (read == null) {
            return null;
        }
        if (timeoutNanos > 0) {
            read.setTimeoutMillis(
                    (int)
                            Math.min(
                                    TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + 1,
                                    Integer.MAX_VALUE));
        }
        long id = lastId.incrementAndGet();
        byte[] encoded =
                ShortReadsRequest.newBuilder().addReads(read.setId(id)).build().toByteArray();
        if (encoded.length > REQUEST_BYTES_MAX) {
            return null;
        }
        return new PendingRead(id, encoded, security.token(), unanswered);
    }

    private static ShortRead.@Nullable Builder readOf(Object request) {
        if (request instanceof ReadStreamRequest stream) {
            return ShortRead.newBuilder().setStream(stream);
        } else if (request instanceof ReadQueryRequest query) {
            return ShortRead.newBuilder().setQuery(query);
        } else if (request instanceof GetEventRequest event) {
            return ShortRead.newBuilder().setEvent(event);
        } else if (request instanceof GetBoundsRequest bounds) {
            return ShortRead.newBuilder().setBounds(bounds);
        }
        return null;
    }
}
