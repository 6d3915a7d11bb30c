package io.ridgeline.client.fake;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A read or subscription of all partitions in the order of ordinals. Its opaque checkpoint is `c`
/// and the highest ordinal on the older side.
final class FakeMerge {
    private static final Context.Key<Boolean> LOCAL_ONLY = Context.keyWithDefault("local", false);

    private final FakeServer server;
    private long place;
    private int messages;
    private boolean isCaughtUp;
    private boolean ended;

    FakeMerge(FakeServer server) {
        this.server = server;
    }

    static ServerInterceptor localOnlyInterceptor() {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                boolean isLocal = headers.keys().contains("ridgeline-local-only");
                return Contexts.interceptCall(
                        Context.current().withValue(LOCAL_ONLY, isLocal), call, headers, next);
            }
        };
    }

    /// {@return whether the current call forbids the server to fetch partitions}
    static boolean isLocalOnly() {
        return LOCAL_ONLY.get();
    }

    private void begin(OrderStart start, boolean backward) {
        List<Long> places = new ArrayList<>(List.of(backward ? Long.MAX_VALUE : -1));
        if (!start.getOpaqueCheckpoint().isEmpty()) {
            places.add(Long.parseLong(start.getOpaqueCheckpoint().substring(1)));
        }
        if (start.hasOrdinal()) {
            places.add(start.getOrdinal() - (backward ? 1 : 0));
        }
        if (start.hasCommitMicros()) {
            long ticks = Math.floorDiv(start.getCommitMicros() - InMemoryEventStore.NOW_MICROS, 32);
            places.add(InMemoryEventStore.NOW_ORDINAL + ((ticks + (backward ? 1 : 0)) << 17) - 1);
        }
        place = backward ? Collections.min(places) : Collections.max(places);
    }

    /// {@return the events of the next message}
    private List<RecordedEvent> take(Position after, Filter filter, boolean backward, long limit) {
        Set<Integer> implied =
                server.store
                        .lineage()
                        .ancestorsOf(
                                after.getPartitionsList().stream()
                                        .map(PartitionPosition::getPartition)
                                        .toList());
        List<RecordedEvent> all = server.store.ordered();
        List<RecordedEvent> events =
                (backward ? all.reversed() : all)
                        .stream()
                                .filter(it ->
                                        backward
                                                ? it.getOrdinal() <= place
                                                : it.getOrdinal() > place)
                                .filter(it ->
                                        it.getSequence()
                                                > FakeEventStore.place(after, it.getPartition()))
                                .filter(it -> !implied.contains(it.getPartition()))
                                .filter(it -> FakeSubscription.matches(filter, it))
                                .limit(Math.min(limit, server.eventsPerMessage))
                                .toList();
        if (!events.isEmpty()) {
            place = events.getLast().getOrdinal() - (backward ? 1 : 0);
        }
        return events;
    }

    void read(ReadAllRequest request, StreamObserver<ReadResponse> answers) {
        ((ServerCallStreamObserver<ReadResponse>) answers).setOnCancelHandler(() -> {});
        boolean backward = request.getDirection() == Direction.BACKWARD;
        begin(request.getStart(), backward);
        long left = request.hasLimit() ? request.getLimit() : Long.MAX_VALUE;
        List<RecordedEvent> events = List.of();
        do {
            answers.onNext(
                    ReadResponse.newBuilder()
                            .addAllEvents(events)
                            .setOpaqueCheckpoint(request.getOrdered() ? "c" + place : "")
                            .build());
            left -= events.size();
            events = take(request.getAfter(), request.getFilter(), backward, left);
            if (request.getOrdered() && !server.stalled.isEmpty()) {
                answers.onError(
                        FakeEventStore.exception(
                                InMemoryEventStore.error(
                                                ErrorCode.QUORUM_UNAVAILABLE, "stalled", Map.of())
                                        .getError()));
                return;
            } else if (!events.isEmpty() && messages++ == server.breakingAfter) {
                answers.onError(Status.UNAVAILABLE.asException());
                return;
            }
        } while (!events.isEmpty());
        answers.onCompleted();
    }

    void subscribe(SubscribeRequest request, StreamObserver<SubscribeFrame> answers) {
        ((ServerCallStreamObserver<SubscribeFrame>) answers).setOnCancelHandler(() -> {});
        begin(request.getAll().getStart(), false);
        if (request.getAll().hasEnd()) {
            server.store.ordered().forEach(event -> place = event.getOrdinal());
        }
        if (request.getAll().getOrdered()) {
            send(
                    SubscribeFrame.newBuilder()
                            .setHeartbeat(SubscribeFrame.Heartbeat.getDefaultInstance()),
                    request,
                    answers);
        }
        server.store.onAppend(() -> pump(request, answers));
        pump(request, answers);
    }

    private synchronized void pump(
            SubscribeRequest request, StreamObserver<SubscribeFrame> answers) {
        while (!ended) {
            SubscribeFrame.Builder frame = SubscribeFrame.newBuilder();
            if (!server.stalled.isEmpty()) {
                frame.getHeartbeatBuilder().addAllStalledPartitions(server.stalled);
                send(frame, request, answers);
                server.stallsSent.incrementAndGet();
                return;
            }
            // Taken first, so that it covers no event that is appended after the search.
            Position end = server.store.end();
            List<RecordedEvent> events =
                    take(request.getAll().getAfter(), request.getFilter(), false, Long.MAX_VALUE);
            if (events.isEmpty()) {
                if (!isCaughtUp) {
                    isCaughtUp = true;
                    frame.getCaughtUpBuilder().setPosition(end);
                    send(frame, request, answers);
                }
                return;
            } else if (messages++ == server.breakingAfter) {
                ended = true;
                answers.onError(Status.UNAVAILABLE.asException());
            } else {
                frame.getEventsBuilder().addAllEvents(events);
                send(frame, request, answers);
            }
        }
    }

    private void send(
            SubscribeFrame.Builder frame,
            SubscribeRequest request,
            StreamObserver<SubscribeFrame> answers) {
        answers.onNext(
                frame.setOpaqueCheckpoint(request.getAll().getOrdered() ? "c" + place : "")
                        .build());
    }
}
