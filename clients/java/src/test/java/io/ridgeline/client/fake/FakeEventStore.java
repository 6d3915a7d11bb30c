package io.ridgeline.client.fake;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.AppendAcrossRequest;
import io.ridgeline.api.v1.AppendAcrossResponse;
import io.ridgeline.api.v1.AppendInOrderRequest;
import io.ridgeline.api.v1.AppendInOrderResponse;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.AppendResult;
import io.ridgeline.api.v1.AppendStreamRequest;
import io.ridgeline.api.v1.AppendStreamResponse;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.Error;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.GetEventResponse;
import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.api.v1.GetRoutingResponse;
import io.ridgeline.api.v1.NodeAddress;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.PartitionReplicas;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.ShortReadsRequest;
import io.ridgeline.api.v1.ShortReadsResponse;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.client.Lineage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

final class FakeEventStore extends EventStoreGrpc.EventStoreImplBase {
    private final FakeServer server;

    FakeEventStore(FakeServer server) {
        this.server = server;
    }

    private AppendResult decide(AppendRequest request) {
        return server.refusal.apply(request).orElseGet(() -> server.store.append(request));
    }

    @Override
    public void append(AppendRequest request, StreamObserver<AppendResponse> answers) {
        server.appendRequests.add(request);
        AppendResult result = decide(request);
        if (result.hasError()) {
            answers.onError(exception(result.getError()));
        } else {
            answers.onNext(result.getAppended());
            answers.onCompleted();
        }
    }

    @Override
    public void appendInOrder(
            AppendInOrderRequest request, StreamObserver<AppendInOrderResponse> answers) {
        AppendInOrderResponse.Builder response = AppendInOrderResponse.newBuilder();
        List<AppendRequest> kept =
                request.getAppendsList().stream().filter(server.lostInOrder.negate()).toList();
        if (kept.size() < request.getAppendsCount()) {
            kept.forEach(server.store::append);
            answers.onError(
                    exception(
                            Error.newBuilder()
                                    .setCode(ErrorCode.TIMEOUT)
                                    .setMessage("takeover")
                                    .build()));
            return;
        }
        for (AppendRequest append : kept) {
            AppendResult result = decide(append);
            if (result.hasError() && response.getResultsCount() == 0) {
                answers.onError(exception(result.getError()));
                return;
            } else if (result.hasError()) {
                break;
            }
            response.addResults(result.getAppended());
        }
        answers.onNext(response.build());
        answers.onCompleted();
    }

    /// Only records the parts.
    @Override
    public void appendAcross(
            AppendAcrossRequest request, StreamObserver<AppendAcrossResponse> answers) {
        server.appendRequests.addAll(request.getPartsList());
        answers.onNext(AppendAcrossResponse.getDefaultInstance());
        answers.onCompleted();
    }

    /// {@return the status for an error, as `docs/reference/errors-and-limits.md` defines it}
    static StatusRuntimeException exception(Error error) {
        Code code =
                switch (error.getCode()) {
                    case VERSION_CONFLICT, WRONG_CLUSTER, COMMAND_REFUSED, WOULD_LOSE_REDUNDANCY ->
                            Code.FAILED_PRECONDITION;
                    case INVALID_REQUEST, TOO_LARGE -> Code.INVALID_ARGUMENT;
                    case NOT_FOUND -> Code.NOT_FOUND;
                    case OVERLOADED, STORAGE_FULL -> Code.RESOURCE_EXHAUSTED;
                    case HISTORY_MISMATCH -> Code.OUT_OF_RANGE;
                    default -> Code.UNAVAILABLE;
                };
        return StatusProto.toStatusRuntimeException(
                com.google.rpc.Status.newBuilder()
                        .setCode(code.getNumber())
                        .setMessage(error.getMessage())
                        .addDetails(
                                Any.pack(
                                        ErrorInfo.newBuilder()
                                                .setDomain("ridgeline")
                                                .setReason(error.getCode().name())
                                                .putAllMetadata(error.getMetadataMap())
                                                .build()))
                        .build());
    }

    @Override
    public StreamObserver<AppendStreamRequest> appendStream(
            StreamObserver<AppendStreamResponse> answers) {
        // The client may disconnect at any time.
        ((ServerCallStreamObserver<AppendStreamResponse>) answers).setOnCancelHandler(() -> {});
        return new StreamObserver<>() {
            private boolean failed;

            @Override
            public void onNext(AppendStreamRequest message) {
                if (failed) {
                    return;
                }
                server.messages.add(message);
                AppendStreamResponse.Builder answer = AppendStreamResponse.newBuilder();
                message.getAppendsList().forEach(it -> answer.addResults(decide(it)));
                if (server.losing.getAndUpdate(it -> Math.max(0, it - 1)) > 0) {
                    failed = true;
                    server.answer(() ->
                            answers.onError(
                                    Status.UNAVAILABLE.withDescription("lost").asException()));
                    return;
                }
                server.answer(() -> {
                    synchronized (answers) {
                        answers.onNext(answer.build());
                    }
                });
            }

            @Override
            public void onError(Throwable error) {
                failed = true;
            }

            @Override
            public void onCompleted() {
                answers.onCompleted();
            }
        };
    }

    @Override
    public StreamObserver<ShortReadsRequest> shortReads(
            StreamObserver<ShortReadsResponse> answers) {
        server.shortReadsCalls.incrementAndGet();
        return new FakeShortReads(server, answers);
    }

    @Override
    public void getEvent(GetEventRequest request, StreamObserver<GetEventResponse> answers) {
        String key = request.getPartitionKey();
        Set<Integer> asked =
                key.isEmpty()
                        ? server.requestedPartitions(request.getPartitionsList())
                        : Set.of(InMemoryEventStore.partitionOf(key));
        Set<Integer> here = new TreeSet<>(asked);
        here.removeIf(partition -> !server.reaches(partition));
        RecordedEvent event = server.store.find(request.getId(), here);
        if (event == null && refuses(asked, answers)) {
            return;
        } else if (event == null) {
            answers.onError(
                    exception(
                            InMemoryEventStore.error(ErrorCode.NOT_FOUND, "no such event", Map.of())
                                    .getError()));
        } else {
            answers.onNext(GetEventResponse.newBuilder().setEvent(event).build());
            answers.onCompleted();
        }
    }

    @Override
    public void readStream(ReadStreamRequest request, StreamObserver<ReadResponse> answers) {
        String key =
                request.getPartitionKey().isEmpty()
                        ? request.getStream()
                        : request.getPartitionKey();
        int partition = InMemoryEventStore.partitionOf(key);
        if (refuses(Set.of(partition), answers)
                || refuses(request.getAfter(), Set.of(partition), answers)) {
            return;
        }
        server.requiredPositions.add(request.getAfter());
        List<RecordedEvent> all =
                server.store.stream(request.getPartitionKey(), request.getStream());
        if (request.hasStartAfter()) {
            long place = place(request.getStartAfter(), partition);
            all = all.stream().filter(it -> it.getSequence() > place).toList();
        }
        boolean backward = request.getDirection() == Direction.BACKWARD;
        send(
                cut(
                        all,
                        request.hasFromVersion(),
                        request.getFromVersion(),
                        backward,
                        request.hasLimit() ? request.getLimit() : Long.MAX_VALUE),
                answers);
    }

    @Override
    public void readPartition(ReadPartitionRequest request, StreamObserver<ReadResponse> answers) {
        if (refuses(Set.of(request.getPartition()), answers)) {
            return;
        }
        boolean backward = request.getDirection() == Direction.BACKWARD;
        long place = place(request.getStartAfter(), request.getPartition());
        send(
                cut(
                        server.store.partition(request.getPartition()).stream()
                                .filter(it -> it.getSequence() > place)
                                .filter(it ->
                                        it.getCreatedMicros()
                                                >= request.getFilter().getCreatedFromMicros())
                                .toList(),
                        request.hasFromSequence(),
                        request.getFromSequence(),
                        backward,
                        request.hasLimit() ? request.getLimit() : Long.MAX_VALUE),
                answers);
    }

    @Override
    public void readAll(ReadAllRequest request, StreamObserver<ReadResponse> answers) {
        server.readAlls.add(request);
        Set<Integer> asked = server.requestedPartitions(request.getPartitionsList());
        if (!refuses(asked, answers)) {
            new FakeMerge(server).read(request, answers);
        }
    }

    @Override
    public void readQuery(ReadQueryRequest request, StreamObserver<ReadResponse> answers) {
        int newest =
                request.getAfter().getPartitionsList().stream()
                        .mapToInt(PartitionPosition::getPartition)
                        .max()
                        .orElse(0);
        List<RecordedEvent> events = new ArrayList<>();
        long firstOffset = 0;
        for (int partition : server.store.partitionsOf(request.getPartitionKey())) {
            List<RecordedEvent> log = server.store.partition(partition);
            for (RecordedEvent event : log) {
                if (event.getStream().equals(request.getPartitionKey())
                        && firstOffset + event.getSequence() >= request.getFromSequence()
                        && partition >= newest
                        && event.getSequence() > place(request.getAfter(), partition)) {
                    events.add(event);
                }
            }
            firstOffset += log.size();
        }
        send(events, answers);
    }

    @Override
    public void getBounds(GetBoundsRequest request, StreamObserver<GetBoundsResponse> answers) {
        GetBoundsResponse.Builder bounds = GetBoundsResponse.newBuilder();
        if (request.hasPartitionKey()) {
            SortedSet<Integer> all = server.store.partitionsOf(request.getPartitionKey());
            all.headSet(all.last()).forEach(each -> bounds.addAncestors(end(each)));
            bounds.setEnd(end(all.last()))
                    .setNextVersion(
                            server.store.stream(request.getPartitionKey(), request.getStream())
                                    .size());
        } else {
            server.store.ended(request.getPartition()).ifPresent(bounds::setEnded);
            bounds.setEnd(end(request.getPartition()));
        }
        answers.onNext(bounds.build());
        answers.onCompleted();
    }

    private PartitionPosition end(int partition) {
        return place(partition, server.store.partition(partition).size() - 1L);
    }

    /// {@return the sequence of a partition in a position; -1 if there is none}
    static long place(Position position, int partition) {
        return position.getPartitionsList().stream()
                .filter(it -> it.getPartition() == partition)
                .mapToLong(PartitionPosition::getSequence)
                .findFirst()
                .orElse(-1);
    }

    /// Sends an error if a partition ends before the position.
    ///
    /// @return whether an error was sent
    private boolean refuses(Position position, Set<Integer> partitions, StreamObserver<?> answers) {
        for (int partition : partitions) {
            if (place(position, partition) >= server.store.partition(partition).size()) {
                answers.onError(
                        exception(
                                InMemoryEventStore.error(
                                                ErrorCode.HISTORY_MISMATCH,
                                                "beyond the end",
                                                Map.of("partition", Integer.toString(partition)))
                                        .getError()));
                return true;
            }
        }
        return false;
    }

    /// Sends an error if the server does not have all partitions, or cannot read one.
    ///
    /// @return whether an error was sent
    private boolean refuses(Set<Integer> partitions, StreamObserver<?> answers) {
        for (int partition : partitions) {
            if (!server.reaches(partition)) {
                List<FakeServer> replicas =
                        server.cluster().stream().filter(it -> it.holds(partition)).toList();
                server.notReplicaErrors.incrementAndGet();
                answers.onError(
                        exception(
                                InMemoryEventStore.error(
                                                ErrorCode.NOT_REPLICA,
                                                "not here",
                                                Map.of(
                                                        "partition",
                                                        Integer.toString(partition),
                                                        "replicas",
                                                        list(replicas, it -> it.name),
                                                        "replica_addresses",
                                                        list(replicas, FakeServer::address)))
                                        .getError()));
                return true;
            }
        }
        return refusesUnreadable(partitions, answers);
    }

    private boolean refusesUnreadable(Set<Integer> partitions, StreamObserver<?> answers) {
        for (int partition : partitions) {
            if (partition == server.unreadable()) {
                answers.onError(
                        exception(
                                InMemoryEventStore.error(
                                                server.unreadableAs(),
                                                "not yet",
                                                Map.of("partition", Integer.toString(partition)))
                                        .getError()));
                return true;
            }
        }
        return false;
    }

    private static String list(List<FakeServer> servers, Function<FakeServer, String> what) {
        return String.join(",", servers.stream().map(what).toList());
    }

    @Override
    public void getRouting(GetRoutingRequest request, StreamObserver<GetRoutingResponse> answers) {
        if (request.getHealthOnly()) {
            LockSupport.parkNanos(server.probeDelay.toNanos());
            answers.onNext(GetRoutingResponse.newBuilder().setSick(server.isSick).build());
            answers.onCompleted();
            return;
        }
        server.routingRequests.incrementAndGet();
        if (!server.hasRouting()) {
            super.getRouting(request, answers);
            return;
        }
        GetRoutingResponse frozen = server.frozenRouting;
        answers.onNext(frozen == null ? routing(server) : frozen);
        answers.onCompleted();
    }

    static GetRoutingResponse routing(FakeServer server) {
        GetRoutingResponse.Builder routing = GetRoutingResponse.newBuilder().setSick(server.isSick);
        Lineage lineage;
        synchronized (server.store) {
            lineage = server.store.lineage();
            routing.addAllSlots(server.store.slots());
        }
        for (int partition : lineage.partitions()) {
            routing.addReplicas(
                    PartitionReplicas.newBuilder()
                            .setPartition(partition)
                            .addAllParents(lineage.parentsOf(partition))
                            .addAllNodes(
                                    server.cluster().stream()
                                            .filter(it -> it.holds(partition))
                                            .map(it -> it.name)
                                            .toList()));
        }
        server.cluster()
                .forEach(it ->
                        routing.addNodes(
                                NodeAddress.newBuilder()
                                        .setNode(it.name)
                                        .setAddress(it.address())));
        return routing.build();
    }

    private static List<RecordedEvent> cut(
            List<RecordedEvent> all, boolean hasFrom, long from, boolean backward, long limit) {
        List<RecordedEvent> events = new ArrayList<>(all);
        if (backward) {
            if (hasFrom && from < events.size()) {
                events = events.subList(0, (int) from + 1);
            }
            Collections.reverse(events);
        } else if (hasFrom) {
            events = events.subList((int) Math.min(from, events.size()), events.size());
        }
        return limit < events.size() ? events.subList(0, (int) limit) : events;
    }

    private void send(List<RecordedEvent> events, StreamObserver<ReadResponse> answers) {

        ServerCallStreamObserver<ReadResponse> call =
                (ServerCallStreamObserver<ReadResponse>) answers;
        int[] at = {0, 0};
        call.setOnReadyHandler(() -> {
            while (call.isReady() && at[0] >= 0) {
                if (at[0] >= events.size()) {
                    at[0] = -1;
                    call.onCompleted();
                } else if (at[1]++ == server.breakingAfter) {
                    at[0] = -1;
                    call.onError(Status.UNAVAILABLE.asException());
                } else {
                    int end = Math.min(at[0] + server.eventsPerMessage, events.size());
                    server.framesSent.incrementAndGet();
                    call.onNext(
                            ReadResponse.newBuilder()
                                    .addAllEvents(events.subList(at[0], end))
                                    .build());
                    at[0] = end;
                }
            }
        });
    }

    @Override
    public void subscribe(SubscribeRequest request, StreamObserver<SubscribeFrame> answers) {
        server.subscriptions.incrementAndGet();
        server.subscribes.add(request);
        if (refuses(FakeSubscription.partitions(server, request), answers)) {
            return;
        } else if (request.getAll().getOrdered()) {
            new FakeMerge(server).subscribe(request, answers);
            return;
        }
        FakeSubscription subscription =
                new FakeSubscription(
                        server, request, (ServerCallStreamObserver<SubscribeFrame>) answers);
        server.store.onAppend(subscription::pump);
        subscription.start();
    }

    static PartitionPosition place(int partition, long sequence) {
        return PartitionPosition.newBuilder().setPartition(partition).setSequence(sequence).build();
    }
}
