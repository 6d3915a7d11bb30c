package io.ridgeline.it.cli;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.kurrent.dbclient.proto.shared.Shared;
import io.kurrent.dbclient.proto.streams.StreamsGrpc;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp.ReadEvent.RecordedEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// The read calls of KurrentDB, by the protos of its client. Like a server that has not scavenged
/// yet, it keeps deleted events in `$all`.
final class FakeKurrentDb extends StreamsGrpc.StreamsImplBase implements AutoCloseable {
    /// The time of all events.
    static final Instant CREATED = Instant.parse("2020-02-02T02:02:02Z");

    private static final String TOMBSTONE = "$streamDeleted";

    private final List<RecordedEvent> log = new CopyOnWriteArrayList<>();
    private final Map<String, Long> truncatedBefore = new ConcurrentHashMap<>();
    private final Server server;

    /// Listens on a free port.
    FakeKurrentDb() throws IOException {
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(this)
                        .build()
                        .start();
    }

    /// {@return the connection string}
    String url() {
        return "kurrentdb://127.0.0.1:" + server.getPort() + "?tls=false&gossipTimeout=60000";
    }

    /// Appends an event with JSON, and returns its id.
    UUID append(String stream, String type, String data) {
        return append(stream, type, data, UUID.randomUUID());
    }

    /// Appends an event with an id, which the stream may have already.
    UUID append(String stream, String type, String data, UUID id) {
        long position = 100L * (log.size() + 1);
        log.add(
                RecordedEvent.newBuilder()
                        .setId(Shared.UUID.newBuilder().setString(id.toString()))
                        .setStreamIdentifier(
                                Shared.StreamIdentifier.newBuilder()
                                        .setStreamName(ByteString.copyFromUtf8(stream)))
                        .setStreamRevision(eventsOf(stream).count())
                        .setCommitPosition(position)
                        .setPreparePosition(position)
                        .putMetadata("type", type)
                        .putMetadata("content-type", "application/json")
                        .putMetadata("created", Long.toString(CREATED.toEpochMilli() * 10_000))
                        .setCustomMetadata(ByteString.copyFromUtf8("{\"by\":\"ann\"}"))
                        .setData(ByteString.copyFromUtf8(data))
                        .build());
        return id;
    }

    /// Hides the events of a stream before a revision.
    void truncate(String stream, long revision) {
        append("$$" + stream, "$metadata", "{\"$tb\":" + revision + "}");
        truncatedBefore.put(stream, revision);
    }

    /// Deletes a stream for good.
    void tombstone(String stream) {
        append(stream, TOMBSTONE, "");
    }

    private Stream<RecordedEvent> eventsOf(String stream) {
        return log.stream()
                .filter(event ->
                        event.getStreamIdentifier().getStreamName().toStringUtf8().equals(stream));
    }

    @Override
    public void read(ReadReq request, StreamObserver<ReadResp> responses) {
        ReadReq.Options options = request.getOptions();
        Stream<RecordedEvent> events;
        if (options.hasAll()) {
            events =
                    options.getAll().hasEnd()
                            ? log.reversed().stream()
                            : log.stream()
                                    .filter(event ->
                                            event.getCommitPosition()
                                                    >= options.getAll()
                                                            .getPosition()
                                                            .getCommitPosition());
        } else {
            Shared.StreamIdentifier name = options.getStream().getStreamIdentifier();
            String stream = name.getStreamName().toStringUtf8();
            if (eventsOf(stream)
                    .anyMatch(event -> event.getMetadataOrThrow("type").equals(TOMBSTONE))) {
                Metadata trailers = new Metadata();
                trailers.put(
                        Metadata.Key.of("exception", Metadata.ASCII_STRING_MARSHALLER),
                        "stream-deleted");
                responses.onError(Status.FAILED_PRECONDITION.asException(trailers));
                return;
            }
            long first = truncatedBefore.getOrDefault(stream, 0L);
            if (first == Long.MAX_VALUE) {
                responses.onNext(
                        ReadResp.newBuilder()
                                .setStreamNotFound(
                                        ReadResp.StreamNotFound.newBuilder()
                                                .setStreamIdentifier(name))
                                .build());
            }
            events = eventsOf(stream).skip(first);
        }
        events.limit(options.getCount())
                .forEach(event ->
                        responses.onNext(
                                ReadResp.newBuilder()
                                        .setEvent(ReadResp.ReadEvent.newBuilder().setEvent(event))
                                        .build()));
        responses.onCompleted();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
