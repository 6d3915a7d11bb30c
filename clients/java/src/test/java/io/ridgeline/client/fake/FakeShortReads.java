package io.ridgeline.client.fake;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.Error;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.ShortRead;
import io.ridgeline.api.v1.ShortReadResult;
import io.ridgeline.api.v1.ShortReadsRequest;
import io.ridgeline.api.v1.ShortReadsResponse;
import java.util.List;

/// A `ShortReads` call that serves forward reads of streams, up to five events each, and leaves all
/// others to calls of their own.
final class FakeShortReads implements StreamObserver<ShortReadsRequest> {
    private static final int EVENTS_MAX = 5;

    private final FakeServer server;
    private final StreamObserver<ShortReadsResponse> answers;

    FakeShortReads(FakeServer server, StreamObserver<ShortReadsResponse> answers) {
        this.server = server;
        this.answers = answers;
        ((ServerCallStreamObserver<ShortReadsResponse>) answers).setOnCancelHandler(() -> {});
    }

    @Override
    public void onNext(ShortReadsRequest request) {
        if (server.sharesReads && server.losing.getAndUpdate(it -> Math.max(0, it - 1)) > 0) {
            answers.onError(Status.UNAVAILABLE.withDescription("lost").asException());
            return;
        }
        ShortReadsResponse.Builder response = ShortReadsResponse.newBuilder();
        // The last read first: clients must not rely on the order.
        request.getReadsList().reversed().forEach(read -> response.addResults(result(read)));
        Runnable answer =
                () -> {
                    synchronized (answers) {
                        answers.onNext(response.build());
                    }
                };
        if (server.sharesReads) {
            server.answer(answer);
        } else {
            answer.run();
        }
    }

    private ShortReadResult result(ShortRead read) {
        ShortReadResult.Builder result = ShortReadResult.newBuilder().setId(read.getId());
        if (!server.sharesReads || !read.hasStream()) {
            return result.build();
        }
        ReadStreamRequest request = read.getStream();
        if (InMemoryEventStore.partitionOf(request.getStream()) == server.unreadable()) {
            return result.setError(
                            Error.newBuilder().setCode(server.unreadableAs()).setMessage("not yet"))
                    .build();
        }
        List<RecordedEvent> events =
                server.store.stream(request.getPartitionKey(), request.getStream()).stream()
                        .skip(request.getFromVersion())
                        .toList();
        result.getEventsBuilder().addAllEvents(events.stream().limit(EVENTS_MAX).toList());
        return result.setIncomplete(events.size() > EVENTS_MAX).build();
    }

    @Override
    public void onError(Throwable error) {}

    @Override
    public void onCompleted() {
        server.answer(answers::onCompleted);
    }
}
