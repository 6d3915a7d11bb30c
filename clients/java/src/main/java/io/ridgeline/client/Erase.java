package io.ridgeline.client;

import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.EventKeys;
import io.ridgeline.client.internal.Utf8;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/// A selection of events whose data, metadata and tags [Erasures#erase] is to destroy. Immutable.
public final class Erase {
    private static final int REQUEST_EVENTS_MAX = 1_000;

    private final EraseRequest request;

    private Erase(EraseRequest.Builder request) {
        this.request = request.build();
    }

    /// {@return a selection of the events of a stream and of its metadata, under the default
    /// partition key}
    public static Erase stream(String stream) {
        return new Erase(EraseRequest.newBuilder().setStream(Utf8.checked(stream)));
    }

    /// {@return a selection of the events of all streams under a partition key}
    public static Erase key(String partitionKey) {
        return new Erase(EraseRequest.newBuilder().setKey(Utf8.checked(partitionKey)));
    }

    /// {@return a selection of the events with a tag, under any partition key}
    public static Erase tag(String key, String value) {
        return new Erase(
                EraseRequest.newBuilder()
                        .setTag(
                                io.ridgeline.api.v1.Tag.newBuilder()
                                        .setKey(Utf8.checked(key))
                                        .setValue(Utf8.checked(value))));
    }

    /// {@return a selection of the events with an id, under any partition key}
    public static Erase event(UUID id) {
        return new Erase(EraseRequest.newBuilder().setEventId(Ids.encode(id)));
    }

    /// {@return a selection of exactly the given events, of which there may be any number}
    public static Erase events(Collection<EventKey> events) {
        EventKeys.Builder keys = EventKeys.newBuilder();
        events.forEach(each ->
                keys.addKeysBuilder()
                        .setPartitionKey(Utf8.checked(each.partitionKey()))
                        .setId(Ids.encode(each.id())));
        return new Erase(EraseRequest.newBuilder().setEvents(keys));
    }

    /// {@return a copy with a request id, which limits repeats of the erasure to the original
    /// events} Every call with the id covers only the events from before the first
    /// [Erasures#erase], so a repeat completes that erasure, and leaves newer events alone. By
    /// default, each call gets a new id.
    ///
    /// Using the id with another selection fails with [ErrorCode#EVENT_ID_CONFLICT]. Nodes ignore
    /// the id for a list of [#events], and until the upgrade to log version 7 is finished.
    ///
    /// @param id 1 to 1,024 bytes. Prefer a random UUID: with the id and a node's files, one can
    ///   test guesses of an erased tag
    /// @throws IllegalArgumentException if it is empty
    public Erase withId(String id) {
        if (id.isEmpty()) {
            throw new IllegalArgumentException("the id of an erasure is empty");
        }
        return new Erase(request.toBuilder().setRequestId(Utf8.checked(id)));
    }

    /// {@return a copy that keeps the snapshots which the Axon 4 and Pekko adapters have stored for
    /// the affected streams} By default, they are erased, too. Keep them only if they cannot
    /// contain the erased content.
    public Erase keepingSnapshots() {
        return new Erase(request.toBuilder().setKeepSnapshots(true));
    }

    /// {@return a copy that selects its stream, tag or event id only under the given partition key}
    /// By default, a stream is selected under its default key, and a tag or an id under all keys.
    public Erase underKey(String partitionKey) {
        return new Erase(request.toBuilder().setPartitionKey(Utf8.checked(partitionKey)));
    }

    /// {@return one request, or as many as a list of events needs}
    List<EraseRequest> toRequests(boolean dryRun) {
        EraseRequest.Builder next = request.toBuilder().setDryRun(dryRun);
        if (!request.hasEvents()) {
            // The client's own retries must not reach newer events either.
            return List.of(
                    (dryRun || !next.getRequestId().isEmpty()
                                    ? next
                                    : next.setRequestId(UUID.randomUUID().toString()))
                            .build());
        }
        List<EventKeys.Key> keys = request.getEvents().getKeysList();
        List<EraseRequest> requests = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += REQUEST_EVENTS_MAX) {
            requests.add(
                    next.setEvents(
                                    EventKeys.newBuilder()
                                            .addAllKeys(
                                                    keys.subList(
                                                            from,
                                                            Math.min(
                                                                    keys.size(),
                                                                    from + REQUEST_EVENTS_MAX))))
                            .build());
        }
        return requests;
    }
}
