package io.ridgeline.client.process;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Finds the places at which the groups of a process continue if they are lost, as after an import.
/// They follow from references to events, since an import changes all ordinals. A place may be too
/// early, but never too late.
record ResumePoints(RidgelineClient client, ProcessStreams streams, ProcessGroups groups) {
    private static final String HANDLED_TYPE = "ProcessEventsHandled";

    static GroupStart after(long ordinal) {
        return ordinal < 0 ? GroupStart.START : GroupStart.afterOrdinal(ordinal);
    }

    /// {@return the ordinal after which the router continues; empty if it has routed nothing} Its
    /// last batch may be incomplete, so this goes back by a whole batch of references.
    ///
    /// @param beginning the ordinal of the first registration
    OptionalLong ofRouter(long beginning) {
        List<RecordedEvent> routed = last(streams.inboxPrefix(), Router.BATCH_EVENTS_MAX);
        Stream<RecordedEvent> inputs =
                routed.stream()
                        .filter(event -> event.type().equals(InputReference.TYPE))
                        .flatMap(event -> InputReference.decode(event).read(client).stream());
        // Retention may have emptied the inboxes.
        List<RecordedEvent> own = routed.isEmpty() ? last(streams.eventsPrefix(), 1) : routed;
        OptionalLong oldest =
                Stream.concat(inputs, own.stream()).mapToLong(event -> event.ordinal() - 1).min();
        return oldest.isPresent() && routed.size() < Router.BATCH_EVENTS_MAX
                ? OptionalLong.of(Math.min(oldest.getAsLong(), beginning))
                : oldest;
    }

    private List<RecordedEvent> last(String prefix, int count) {
        return backward(prefix).limit(count).stream().toList();
    }

    private Read backward(String prefix) {
        return client.read(Source.all()).streamPrefix(prefix).backward();
    }

    /// {@return the ordinal after which the handlers continue}
    ///
    /// @param beginning the ordinal of the first registration
    long ofHandlers(long beginning) {
        Source source = Source.stream(streams.handled(), streams.eventsPrefix());
        try (EventIterator marks = client.read(source).backward().linearizable().iterator()) {
            while (marks.hasNext()) {
                Optional<Long> ordinal = resolve(marks.next(), beginning);
                if (ordinal.isPresent()) {
                    return ordinal.get();
                }
            }
        }
        return beginning;
    }

    /// {@return the ordinal of a mark's event; empty if that is gone since an import} The stored
    /// ordinal outlasts its event, and is valid as long as the first registration keeps its own.
    private Optional<Long> resolve(RecordedEvent mark, long beginning) {
        if (!mark.type().equals(HANDLED_TYPE)) {
            return Optional.empty();
        }
        JsonObject json = JsonParser.parseString(mark.dataText()).getAsJsonObject();
        return json.get("beginning").getAsLong() == beginning
                ? Optional.of(json.get("ordinal").getAsLong())
                : InputReference.decode(mark).read(client).map(RecordedEvent::ordinal);
    }

    /// Ordinals are written as text, since they are too large for many readers of JSON.
    private EventData mark(RecordedEvent handled, long beginning) {
        JsonObject json = new JsonObject();
        json.addProperty("ordinal", Long.toString(handled.ordinal()));
        json.addProperty("beginning", Long.toString(beginning));
        return InputReference.to(handled).encode(HANDLED_TYPE, streams.handled(), json);
    }

    /// Stores the progress of the handlers, which leave no other trace. It stores nothing while a
    /// stream is retried, and never passes a parked event.
    ///
    /// @param beginning the ordinal of the first registration
    /// @return the ordinal up to which it is stored; −1 for none
    long markHandled(long beginning) {
        Optional<GroupStatus> group =
                groups.status(groups.handlers()).filter(it -> it.retryingStreams() == 0);
        long until = group.map(groups::handledUntil).orElse(-1L);
        if (until >= 0) {
            backward(streams.eventsPrefix())
                    .afterOrdinal(until + 1)
                    .first()
                    .map(last -> mark(last, beginning))
                    .ifPresent(mark ->
                            client.append(streams.handled())
                                    .partitionKey(streams.eventsPrefix())
                                    .event(mark)
                                    .send());
        }
        return until;
    }
}
