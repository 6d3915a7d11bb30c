package io.ridgeline.it.modelbased.front;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kurrent.dbclient.AppendStreamRequest;
import io.kurrent.dbclient.AppendToStreamOptions;
import io.kurrent.dbclient.CreatePersistentSubscriptionToAllOptions;
import io.kurrent.dbclient.EventData;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.KurrentDBPersistentSubscriptionsClient;
import io.kurrent.dbclient.NackAction;
import io.kurrent.dbclient.NamedConsumerStrategy;
import io.kurrent.dbclient.PersistentSubscription;
import io.kurrent.dbclient.PersistentSubscriptionListener;
import io.kurrent.dbclient.ReadAllOptions;
import io.kurrent.dbclient.ReadStreamOptions;
import io.kurrent.dbclient.RecordedEvent;
import io.kurrent.dbclient.ReplayParkedMessagesOptions;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.StreamDeletedException;
import io.kurrent.dbclient.StreamNotFoundException;
import io.kurrent.dbclient.StreamState;
import io.kurrent.dbclient.SubscribePersistentSubscriptionOptions;
import io.kurrent.dbclient.SubscriptionFilter;
import io.kurrent.dbclient.WrongExpectedVersionException;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.GroupDefinition;
import io.ridgeline.it.modelbased.expected.ShownEvent;
import io.ridgeline.it.modelbased.expected.StreamId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/// KurrentDB's Java client at one node. It knows neither partition keys nor tags.
public final class KurrentDbFront implements Front {
    private final KurrentDBClient client;
    private final KurrentDBPersistentSubscriptionsClient subscriptions;

    public KurrentDbFront(int port) {
        client =
                KurrentDBClient.create(
                        KurrentDBConnectionString.parseOrThrow(
                                "kurrentdb://127.0.0.1:%d?tls=false&defaultDeadline=%d&maxDiscoverAttempts=100"
                                        .formatted(port, Patience.LIMIT.toMillis())));
        subscriptions = KurrentDBPersistentSubscriptionsClient.from(client);
    }

    private static void await(CompletableFuture<?> call) {
        try {
            call.orTimeout(Patience.LIMIT.toSeconds(), TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            NotOffered.unless(!needsKey(e));
            if (e.getCause() instanceof WrongExpectedVersionException) {
                throw new Refused("VERSION_CONFLICT", e.toString());
            }
            throw isDeleted(e) ? new Refused("STREAM_DELETED", e.toString()) : e;
        }
    }

    /// A stream needs an explicit key until it exists, if it has a namesake under another key.
    private static boolean needsKey(CompletionException error) {
        return error.toString().contains("exists only under");
    }

    /// The client has an exception for a tombstone, but passes on the status of most calls.
    private static boolean isDeleted(CompletionException error) {
        return error.getCause() instanceof StreamDeletedException
                || error.toString().endsWith("' is deleted.");
    }

    private static String nameOf(StreamId stream) {
        NotOffered.unless(stream.hasDefaultKey());
        return stream.name();
    }

    private static String nameOf(GroupDefinition group) {
        NotOffered.unless(group.key().isEmpty() && !group.hasNotices());
        return group.name();
    }

    private ShownEvent shown(ResolvedEvent resolved) {
        RecordedEvent event = resolved.getOriginalEvent();
        return visiblePart(
                new ShownEvent(
                        StreamId.of(event.getStreamId()),
                        event.getRevision(),
                        event.getEventId().toString(),
                        event.getEventType(),
                        "",
                        new String(event.getEventData(), UTF_8),
                        new String(event.getUserMetadata(), UTF_8)));
    }

    @Override
    public ShownEvent visiblePart(ShownEvent event) {
        boolean isRemovedMetadata = event.stream().isMetadata() && event.type().equals("$skipped");
        return new ShownEvent(
                StreamId.of(event.stream().name()),
                event.version(),
                event.id(),
                event.type(),
                "",
                isRemovedMetadata ? "{}" : event.data(),
                event.metadata());
    }

    @Override
    public List<ShownEvent> readAll() {
        return client
                .readAll(ReadAllOptions.get().fromStart().deadline(Patience.LIMIT.toMillis()))
                .join()
                .getEvents()
                .stream()
                .filter(event -> !event.getEvent().getEventType().equals("$empty"))
                .map(this::shown)
                .toList();
    }

    @Override
    public List<ShownEvent> read(StreamId stream) {
        try {
            return client
                    .readStream(
                            nameOf(stream),
                            ReadStreamOptions.get().fromStart().deadline(Patience.LIMIT.toMillis()))
                    .join()
                    .getEvents()
                    .stream()
                    .map(this::shown)
                    .toList();
        } catch (CompletionException e) {
            if (e.getCause() instanceof StreamNotFoundException || isDeleted(e) || needsKey(e)) {
                return List.of();
            }
            throw e;
        }
    }

    @Override
    public void append(List<Event> events, boolean expectsVersion) {
        Map<String, List<EventData>> streams = new LinkedHashMap<>();
        for (Event event : events) {
            NotOffered.unless(event.person().isEmpty() && !event.stream().isMetadata());
            streams.computeIfAbsent(nameOf(event.stream()), _ -> new ArrayList<>())
                    .add(dataOf(event));
        }
        List<AppendStreamRequest> requests = new ArrayList<>();
        streams.forEach((stream, data) ->
                requests.add(
                        new AppendStreamRequest(
                                stream,
                                data.iterator(),
                                expectsVersion && requests.isEmpty()
                                        ? stateBefore(events.getFirst())
                                        : StreamState.any())));
        AppendStreamRequest first = requests.getFirst();
        await(
                requests.size() > 1
                        ? client.multiStreamAppend(requests.iterator())
                        : client.appendToStream(
                                first.getStreamName(),
                                AppendToStreamOptions.get().streamState(first.getExpectedState()),
                                first.getEvents()));
    }

    private static StreamState stateBefore(Event event) {
        return event.version() == 0
                ? StreamState.noStream()
                : StreamState.streamRevision(event.version() - 1);
    }

    private static EventData dataOf(Event event) {
        return EventData.builderAsJson(event.id(), event.type(), event.data().getBytes(UTF_8))
                .build();
    }

    @Override
    public void setMetadata(Event metadata, boolean mayDelete) {
        NotOffered.unless(mayDelete);
        await(client.appendToStream(nameOf(metadata.stream()), dataOf(metadata)));
    }

    @Override
    public void trim(StreamId stream, long upToVersion, long keepLast) {
        NotOffered.unless(keepLast == 0);
        await(client.deleteStream(nameOf(stream)));
    }

    @Override
    public void tombstone(StreamId stream) {
        await(client.tombstoneStream(nameOf(stream)));
    }

    @Override
    public void createGroup(GroupDefinition group, boolean fromEnd) {
        NotOffered.unless(group.mode() == GroupDefinition.Mode.SHARED && group.type().isEmpty());
        CreatePersistentSubscriptionToAllOptions options =
                CreatePersistentSubscriptionToAllOptions.get()
                        .namedConsumerStrategy(NamedConsumerStrategy.PINNED)
                        .maxRetryCount(GroupDefinition.ATTEMPTS - 1);
        if (!group.prefix().isEmpty()) {
            options.filter(
                    SubscriptionFilter.newBuilder().addStreamNamePrefix(group.prefix()).build());
        }
        await(
                subscriptions.createToAll(
                        nameOf(group), fromEnd ? options.fromEnd() : options.fromStart()));
    }

    @Override
    public Member join(GroupDefinition group, String poison) {
        List<Member.Received> received = new CopyOnWriteArrayList<>();
        PersistentSubscriptionListener listener =
                new PersistentSubscriptionListener() {
                    @Override
                    public void onEvent(
                            PersistentSubscription subscription,
                            int retries,
                            ResolvedEvent resolved) {
                        ShownEvent event = shown(resolved);
                        received.add(new Member.Received(event, Optional.empty()));
                        if (event.data().contains(poison)) {
                            subscription.nack(NackAction.Retry, event.data(), resolved);
                        } else {
                            subscription.ack(resolved);
                        }
                    }
                };
        // A larger buffer would also get the events after a failed one.
        PersistentSubscription subscription =
                subscriptions
                        .subscribeToAll(
                                nameOf(group),
                                SubscribePersistentSubscriptionOptions.get().bufferSize(1),
                                listener)
                        .join();
        return new Member() {
            @Override
            public List<Received> poll() {
                return List.copyOf(received);
            }

            @Override
            public void close() {
                subscription.stop();
            }
        };
    }

    @Override
    public void unpark(GroupDefinition group, boolean skips) {
        NotOffered.unless(!skips);
        await(
                subscriptions.replayParkedMessagesToAll(
                        nameOf(group), ReplayParkedMessagesOptions.get()));
    }

    @Override
    public void deleteGroup(GroupDefinition group) {
        await(subscriptions.deleteToAll(nameOf(group)));
    }

    @Override
    public void close() {
        await(client.shutdown());
    }

    @Override
    public String toString() {
        return "KurrentDB";
    }
}
