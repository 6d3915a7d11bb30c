package io.ridgeline.runtime.retention;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The events and groups of the cluster, as a client with all rights sees them. All methods block,
/// and throw [RefusedException]. Thread-safe.
final class LocalEvents {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Supplier<Channel> channel;

    /// @param channel to this node's own API, for the node itself
    LocalEvents(Supplier<Channel> channel) {
        this.channel = channel;
    }

    <Q, R> R ask(MethodDescriptor<Q, R> method, Q request) {
        try {
            return ClientCalls.blockingUnaryCall(
                    channel.get(), method, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT), request);
        } catch (StatusRuntimeException e) {
            throw new RefusedException(Refusal.from(e));
        }
    }

    /// Passes events on until the reader declines one, or the time is over.
    ///
    /// @param isOver asked between pages, which also come during a long search without matches
    /// @return whether the read has reached its end
    <Q> boolean read(
            MethodDescriptor<Q, ReadResponse> method,
            Q request,
            BooleanSupplier isOver,
            Predicate<RecordedEvent> reader) {
        ClientCall<Q, ReadResponse> call = channel.get().newCall(method, CallOptions.DEFAULT);
        try {
            for (Iterator<ReadResponse> pages =
                            ClientCalls.blockingServerStreamingCall(call, request);
                    pages.hasNext(); ) {
                for (RecordedEvent event : pages.next().getEventsList()) {
                    if (!reader.test(event)) {
                        return false;
                    }
                }
                if (isOver.getAsBoolean()) {
                    return false;
                }
            }
            return true;
        } catch (StatusRuntimeException e) {
            throw new RefusedException(Refusal.from(e));
        } finally {
            call.cancel("retention needs no more events", null);
        }
    }

    /// Reads events in the cluster order, as [#read] does.
    ///
    /// @param after −1 for the beginning
    boolean readAfter(
            Filter filter, long after, BooleanSupplier isOver, Predicate<RecordedEvent> reader) {
        ReadAllRequest.Builder request = ordered().setFilter(filter);
        if (after >= 0) {
            request.getStartBuilder().setOrdinal(after);
        }
        return read(EventStoreGrpc.getReadAllMethod(), request.build(), isOver, reader);
    }

    /// {@return the filter for the streams with a prefix, which may be empty}
    static Filter withPrefix(String prefix) {
        return prefix.isEmpty()
                ? Filter.getDefaultInstance()
                : Filter.newBuilder().addStreamPrefixes(prefix).build();
    }

    /// {@return the ordinal of the newest event; −1 if there is none}
    long lastOrdinal() {
        return first(ordered().setDirection(Direction.BACKWARD))
                .map(RecordedEvent::getOrdinal)
                .orElse(-1L);
    }

    /// {@return the commit time of the oldest event that has one}
    Optional<Long> firstCommitMicros() {
        return first(ordered().setStart(OrderStart.newBuilder().setOrdinal(Ordinals.TIME_MIN - 1)))
                .map(RecordedEvent::getCommitMicros);
    }

    private static ReadAllRequest.Builder ordered() {
        return ReadAllRequest.newBuilder().setOrdered(true);
    }

    private Optional<RecordedEvent> first(ReadAllRequest.Builder request) {
        List<RecordedEvent> found = new ArrayList<>();
        read(
                EventStoreGrpc.getReadAllMethod(),
                request.setLimit(1).build(),
                () -> false,
                found::add);
        return found.stream().findFirst();
    }

    static StreamKey streamOf(RecordedEvent event) {
        return new StreamKey(
                event.getPartitionKey().isEmpty() ? event.getStream() : event.getPartitionKey(),
                event.getStream());
    }
}
