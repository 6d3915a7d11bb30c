package io.ridgeline.it.kurrentdb.errors;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.StatusRuntimeException;
import io.kurrent.dbclient.AppendStreamRequest;
import io.kurrent.dbclient.AppendToStreamOptions;
import io.kurrent.dbclient.DeleteStreamOptions;
import io.kurrent.dbclient.EventData;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.KurrentDBPersistentSubscriptionsClient;
import io.kurrent.dbclient.KurrentDBProjectionManagementClient;
import io.kurrent.dbclient.PersistentSubscription;
import io.kurrent.dbclient.PersistentSubscriptionListener;
import io.kurrent.dbclient.ReadStreamOptions;
import io.kurrent.dbclient.RecordSizeExceededException;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.StreamDeletedException;
import io.kurrent.dbclient.StreamNotFoundException;
import io.kurrent.dbclient.StreamState;
import io.kurrent.dbclient.StreamTombstonedException;
import io.kurrent.dbclient.SubscribeToAllOptions;
import io.kurrent.dbclient.SubscribeToStreamOptions;
import io.kurrent.dbclient.Subscription;
import io.kurrent.dbclient.SubscriptionFilter;
import io.kurrent.dbclient.SubscriptionListener;
import io.kurrent.dbclient.TransactionMaxSizeExceededException;
import io.kurrent.dbclient.WrongExpectedVersionException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The client for Java, which runs in the process of the test.
final class JavaClient implements PublishedClient {
    private final Map<String, KurrentDBClient> clients = new ConcurrentHashMap<>();
    private final List<Answer> answers = new CopyOnWriteArrayList<>();

    /// {@return the client for a connection string, which is closed with this object}
    KurrentDBClient connect(String url) {
        return clients.computeIfAbsent(
                url, _ -> KurrentDBClient.create(KurrentDBConnectionString.parseOrThrow(url)));
    }

    @Override
    public void begin(ClientCall call) {
        CompletableFuture<?> _ =
                make(call).whenComplete((_, failure) -> answers.add(answer(call, failure)));
    }

    @Override
    public List<Answer> answers() {
        return List.copyOf(answers);
    }

    private CompletableFuture<?> make(ClientCall call) {
        KurrentDBClient client = connect(call.url());
        KurrentDBPersistentSubscriptionsClient groups =
                KurrentDBPersistentSubscriptionsClient.from(client);
        String stream = call.streams().getFirst();
        StreamState expected = StreamState.fromRawLong(call.expected());
        DeleteStreamOptions deletion =
                DeleteStreamOptions.get().streamState(expected).deadline(call.deadlineMillis());
        return switch (call.operation()) {
            case "append" ->
                    client.appendToStream(
                            stream,
                            AppendToStreamOptions.get().streamState(expected),
                            events(call));
            case "multi-append" ->
                    client.multiStreamAppend(
                            call.streams().stream()
                                    .map(each ->
                                            new AppendStreamRequest(each, events(call), expected))
                                    .iterator());
            case "read" -> client.readStream(stream, ReadStreamOptions.get());
            case "delete" -> client.deleteStream(stream, deletion);
            case "tombstone" -> client.tombstoneStream(stream, deletion);
            case "subscribe" ->
                    follow(
                            call,
                            listener ->
                                    client.subscribeToStream(
                                            stream,
                                            listener,
                                            SubscribeToStreamOptions.get()
                                                    .fromRevision(call.after())));
            case "subscribe-to-all" -> {
                SubscriptionFilter filter =
                        SubscriptionFilter.newBuilder()
                                .withEventTypeRegularExpression(call.regex())
                                .build();
                yield follow(
                        call,
                        listener ->
                                client.subscribeToAll(
                                        listener, SubscribeToAllOptions.get().filter(filter)));
            }
            case "create-group" -> groups.createToStream(stream, call.group());
            case "delete-group" -> groups.deleteToStream(stream, call.group());
            case "consume" -> consume(call, groups);
            case "create-projection" ->
                    KurrentDBProjectionManagementClient.from(client)
                            .create("projection", "fromAll()");
            default -> throw new IllegalArgumentException("unknown operation " + call.operation());
        };
    }

    private static Iterator<EventData> events(ClientCall call) {
        byte[] data = call.data().getBytes(UTF_8);
        return call.ids().stream()
                .map(id -> EventData.builderAsJson(id, call.type(), data).build())
                .iterator();
    }

    private CompletableFuture<?> follow(
            ClientCall call, Function<SubscriptionListener, CompletableFuture<?>> subscribe) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        SubscriptionListener listener =
                new SubscriptionListener() {
                    @Override
                    public void onEvent(Subscription subscription, ResolvedEvent event) {
                        answers.add(new Answer(call.number(), Answer.EVENT, ""));
                    }

                    @Override
                    public void onCancelled(
                            Subscription subscription, @Nullable Throwable failure) {
                        complete(end, failure);
                    }
                };
        return subscribe.apply(listener).thenCompose(_ -> end);
    }

    private CompletableFuture<?> consume(
            ClientCall call, KurrentDBPersistentSubscriptionsClient groups) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        PersistentSubscriptionListener listener =
                new PersistentSubscriptionListener() {
                    @Override
                    public void onEvent(
                            PersistentSubscription subscription, int retries, ResolvedEvent event) {
                        answers.add(new Answer(call.number(), Answer.EVENT, ""));
                    }

                    @Override
                    public void onCancelled(
                            PersistentSubscription subscription, @Nullable Throwable failure) {
                        complete(end, failure);
                    }
                };
        return groups.subscribeToStream(call.streams().getFirst(), call.group(), listener)
                .thenCompose(_ -> end);
    }

    private static void complete(CompletableFuture<Void> end, @Nullable Throwable failure) {
        if (failure == null) {
            end.complete(null);
        } else {
            end.completeExceptionally(failure);
        }
    }

    private static Answer answer(ClientCall call, @Nullable Throwable failure) {
        if (failure == null) {
            return new Answer(call.number(), Answer.OK, "");
        } else if (failure instanceof CompletionException) {
            return answer(call, Objects.requireNonNull(failure.getCause()));
        }
        return new Answer(
                call.number(),
                (failure.getClass().getSimpleName() + " " + fieldsOf(failure)).strip(),
                String.valueOf(failure.getMessage()));
    }

    private static String fieldsOf(Throwable failure) {
        return switch (failure) {
            case StatusRuntimeException e -> e.getStatus().getCode().name();
            case WrongExpectedVersionException e ->
                    "stream=%s expected=%d actual=%d"
                            .formatted(
                                    e.getStreamName(),
                                    e.getExpectedState().toRawLong(),
                                    e.getActualState().toRawLong());
            case StreamNotFoundException e -> "stream=" + e.getStreamName();
            case StreamDeletedException e -> "stream=" + e.getStreamName();
            case StreamTombstonedException e -> "stream=" + e.getStreamName();
            case RecordSizeExceededException e ->
                    "stream=%s recordId=%s size=%d maxSize=%d"
                            .formatted(e.getStream(), e.getRecordId(), e.getSize(), e.getMaxSize());
            case TransactionMaxSizeExceededException e ->
                    "size=%d maxSize=%d".formatted(e.getSize(), e.getMaxSize());
            default -> "";
        };
    }

    @Override
    public void close() {
        clients.values().forEach(client -> client.shutdown().join());
    }
}
