package io.ridgeline.client.process;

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
        return client.read(Source.stream(streams.handled(), streams.eventsPrefix()))
                .backward()
                .linearizable()
                .first()
                .filter(mark -> mark.type().equals(HANDLED_TYPE))
                .flatMap(mark -> InputReference.decode(mark).read(client))
                .map(RecordedEvent::ordinal)
                .orElse(beginning);
    }

    /// Stores the progress of the handlers, which leave no other trace.
    ///
    /// @return the ordinal up to which it is stored; −1 for none
    long markHandled() {
        Optional<GroupStatus> group =
                groups.status(groups.handlers()).filter(it -> it.retryingStreams() == 0);
        long until = group.map(groups::handledUntil).orElse(-1L);
        if (until >= 0) {
            backward(streams.eventsPrefix())
                    .afterOrdinal(until + 1)
                    .first()
                    .map(last -> InputReference.to(last).encode(HANDLED_TYPE, streams.handled()))
                    .ifPresent(mark ->
                            client.append(streams.handled())
                                    .partitionKey(streams.eventsPrefix())
                                    .event(mark)
                                    .send());
        }
        return until;
    }
}
