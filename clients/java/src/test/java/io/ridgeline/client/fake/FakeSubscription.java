package io.ridgeline.client.fake;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// A subscription, which checks for new events after every append.
final class FakeSubscription {
    private static final int PARTITIONS_MAX = 32;

    private final FakeServer server;
    private final SubscribeRequest request;
    private final ServerCallStreamObserver<SubscribeFrame> call;
    private final Set<Integer> partitions;
    private final long[] next = new long[PARTITIONS_MAX];
    private long nextVersion;
    private long caughtUpAt = -1;
    private int frames;
    private boolean ended;

    FakeSubscription(
            FakeServer server,
            SubscribeRequest request,
            ServerCallStreamObserver<SubscribeFrame> call) {
        this.server = server;
        this.request = request;
        this.call = call;
        this.partitions = new TreeSet<>(partitions(server, request));
    }

    /// {@return the partitions that a request covers}
    static Set<Integer> partitions(FakeServer server, SubscribeRequest request) {
        SubscribeRequest.StreamSource stream = request.getStream();
        return switch (request.getSourceCase()) {
            case STREAM ->
                    Set.of(
                            InMemoryEventStore.partitionOf(
                                    stream.getPartitionKey().isEmpty()
                                            ? stream.getStream()
                                            : stream.getPartitionKey()));
            case PARTITION -> Set.of(request.getPartition().getPartition());
            case ALL, KEY, SOURCE_NOT_SET ->
                    server.requestedPartitions(request.getAll().getPartitionsList());
        };
    }

    void start() {
        boolean atEnd =
                request.getAll().hasEnd()
                        || request.getPartition().hasEnd()
                        || request.getStream().hasEnd();
        Position from = atEnd ? server.store.end() : request.getAll().getAfter();
        for (PartitionPosition place : from.getPartitionsList()) {
            next[place.getPartition()] = place.getSequence() + 1;
        }
        if (request.getPartition().hasFromSequence()) {
            next[request.getPartition().getPartition()] = request.getPartition().getFromSequence();
        }
        if (request.getPartition().hasAfter()) {
            int partition = request.getPartition().getPartition();
            next[partition] =
                    FakeEventStore.place(request.getPartition().getAfter(), partition) + 1;
        }
        nextVersion = request.getStream().getFromVersion();
        if (request.getStream().hasAfter()) {
            long place =
                    FakeEventStore.place(
                            request.getStream().getAfter(), partitions.iterator().next());
            nextVersion =
                    server.store.stream(
                                    request.getStream().getPartitionKey(),
                                    request.getStream().getStream())
                            .stream()
                            .filter(it -> it.getSequence() <= place)
                            .count();
        }
        caughtUpAt = server.store.size();
        call.setOnCancelHandler(() -> {
            synchronized (this) {
                ended = true;
            }
        });
        call.setOnReadyHandler(this::pump);
    }

    synchronized void pump() {
        while (!ended && call.isReady() && server.store.size() <= server.replicatedEvents) {
            List<RecordedEvent> looked = look();
            if (looked.isEmpty()) {
                if (!request.hasStream() && reportsAnEnd()) {
                    continue;
                }
                if (caughtUpAt >= 0) {
                    caughtUpAt = -1;
                    call.onNext(
                            SubscribeFrame.newBuilder()
                                    .setCaughtUp(
                                            SubscribeFrame.CaughtUp.newBuilder()
                                                    .setPosition(position()))
                                    .build());
                    continue;
                }
                return;
            }
            List<RecordedEvent> matching =
                    looked.stream().filter(event -> matches(request.getFilter(), event)).toList();
            if (matching.isEmpty()) {
                call.onNext(
                        SubscribeFrame.newBuilder()
                                .setCheckpoint(
                                        SubscribeFrame.Checkpoint.newBuilder()
                                                .setPosition(position()))
                                .build());
            } else if (frames++ == server.breakingAfter) {
                ended = true;
                call.onError(Status.UNAVAILABLE.asException());
            } else {
                server.framesSent.incrementAndGet();
                call.onNext(
                        SubscribeFrame.newBuilder()
                                .setEvents(
                                        SubscribeFrame.Events.newBuilder().addAllEvents(matching))
                                .build());
            }
        }
    }

    /// {@return whether a partition that was sent completely has ended}
    private boolean reportsAnEnd() {
        for (int partition : List.copyOf(partitions)) {
            var end =
                    server.store
                            .ended(partition)
                            .filter(it -> next[partition] > it.getLastSequence());
            if (end.isPresent()) {
                partitions.remove(partition);
                call.onNext(SubscribeFrame.newBuilder().setPartitionEnded(end.get()).build());
                if (request.hasAll() && request.getAll().getPartitionsCount() == 0) {
                    partitions.addAll(end.get().getChildrenList());
                } else if (partitions.isEmpty()) {
                    ended = true;
                    call.onCompleted();
                }
                return true;
            }
        }
        return false;
    }

    private List<RecordedEvent> look() {
        List<RecordedEvent> found = new ArrayList<>();
        if (request.hasStream()) {
            List<RecordedEvent> stream =
                    server.store.stream(
                            request.getStream().getPartitionKey(), request.getStream().getStream());
            while (nextVersion < stream.size() && found.size() < server.eventsPerMessage) {
                found.add(stream.get((int) nextVersion++));
                next[found.getLast().getPartition()] = found.getLast().getSequence() + 1;
            }
            if (found.isEmpty() && !stream.isEmpty()) {
                // As a node does, it reports a position after the events that it has passed over.
                next[stream.getLast().getPartition()] = stream.getLast().getSequence() + 1;
            }
            return found;
        }
        List<RecordedEvent> merged =
                partitions.stream()
                        .flatMap(i ->
                                server.store.partition(i).stream()
                                        .skip(next[i])
                                        .limit(server.eventsPerMessage))
                        .sorted(Comparator.comparingLong(RecordedEvent::getOrdinal))
                        .limit(server.eventsPerMessage)
                        .toList();
        merged.forEach(event -> next[event.getPartition()]++);
        return merged;
    }

    private Position position() {
        Position.Builder position = Position.newBuilder();
        for (int i : partitions) {
            position.addPartitions(FakeEventStore.place(i, next[i] - 1));
        }
        return position.build();
    }

    static boolean matches(Filter filter, RecordedEvent event) {
        return (filter.getTypesCount() == 0 || filter.getTypesList().contains(event.getType()))
                && (filter.getStreamPrefixesCount() == 0
                        || filter.getStreamPrefixesList().stream()
                                .anyMatch(event.getStream()::startsWith))
                && event.getTagsList().containsAll(filter.getTagsList());
    }
}
