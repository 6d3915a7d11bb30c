package io.ridgeline.it.modelbased.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.StreamRange;
import io.ridgeline.it.modelbased.cluster.Deployment;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.Events;
import io.ridgeline.it.modelbased.expected.Model;
import io.ridgeline.it.modelbased.expected.RetentionPolicy;
import io.ridgeline.it.modelbased.expected.ShownEvent;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.Front;
import io.ridgeline.it.modelbased.front.HttpFront;
import io.ridgeline.it.modelbased.front.JavaFront;
import io.ridgeline.it.modelbased.front.KurrentDbFront;
import io.ridgeline.it.modelbased.front.NotOffered;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Every front shows the events of the model, and no others.
public record EventChecks(Deployment cluster, Events events, RetentionPolicy retention) {
    private static final int DIFFERENCES_SHOWN = 5;

    /// Creates the checks for a cluster in which no limits are in force, or for [#atEachNode].
    public EventChecks(Deployment cluster, Events events) {
        this(cluster, events, new Model().retention());
    }

    /// Compares all events at each node, which also brings each node up to date for later reads.
    public void atEachNode() {
        cluster.running().forEach(number -> all(cluster.http(number)));
    }

    public void all(Front front) {
        compare(front, "everything", front::readAll, events.present());
    }

    public void stream(Front front, StreamId stream) {
        if (!(front instanceof KurrentDbFront)) {
            compare(front, "stream " + stream, () -> front.read(stream), events.present(stream));
            return;
        }
        // The time of the read decides about the events between these versions.
        long hiddenBelow = retention.mustHideBelow(stream);
        long shownFrom = retention.mayHideBelow(stream);
        compare(
                front,
                "stream " + stream,
                () ->
                        front.read(stream).stream()
                                .filter(event ->
                                        event.version() < hiddenBelow
                                                || event.version() >= shownFrom)
                                .toList(),
                events.present(stream).stream()
                        .filter(event -> event.version() >= shownFrom)
                        .toList());
    }

    /// Compares every kind of read, through all fronts.
    public void thoroughly(int number) {
        atEachNode();
        for (Front front : cluster.fronts(number)) {
            all(front);
            events.streams().forEach(stream -> stream(front, stream));
            events.written().stream()
                    .map(Event::person)
                    .filter(person -> !person.isEmpty())
                    .distinct()
                    .forEach(person ->
                            compare(
                                    front,
                                    "the tag " + person,
                                    () -> front.readTagged(person),
                                    events.readable().stream()
                                            .filter(event -> event.person().equals(person))
                                            .toList()));
        }
        events.streams().forEach(stream -> boundsAndMetadata(stream, cluster.http(number)));
    }

    /// Looks up each event by its key and id.
    public void byId() {
        for (Event event : events.written()) {
            if (!event.stream().isMetadata()) {
                assertThat(
                                cluster.client()
                                        .get(event.id(), event.stream().key())
                                        .map(JavaFront::shown))
                        .as("%s by its id", event)
                        .isEqualTo(
                                events.isTrimmed(event)
                                        ? Optional.empty()
                                        : Optional.of(events.show(event)));
            }
        }
    }

    private void boundsAndMetadata(StreamId stream, HttpFront http) {
        assertThat(cluster.client().isDeleted(stream.name(), stream.key()))
                .as("the tombstone of %s", stream)
                .isEqualTo(events.hasTombstone(stream));
        if (events.hasTombstone(stream)) {
            return;
        }
        assertThat(cluster.client().range(stream.name(), stream.key()))
                .as("the versions of %s", stream)
                .isEqualTo(
                        new StreamRange(
                                events.firstVersion(stream), events.nextVersion(stream) - 1));
        List<Event> metadata = events.present(stream.metadata());
        assertThat(http.metadata(stream).toString())
                .as("the metadata of %s", stream)
                .isEqualTo(
                        metadata.isEmpty() || events.isPlaceholder(metadata.getLast())
                                ? "{}"
                                : metadata.getLast().data());
    }

    private void compare(
            Front front, String what, Supplier<List<ShownEvent>> read, List<Event> expected) {
        List<ShownEvent> found;
        try {
            found = read.get().stream().filter(event -> !event.isGivenUp()).toList();
        } catch (NotOffered _) {
            return;
        }
        List<ShownEvent> wanted =
                expected.stream().map(events::show).map(front::visiblePart).toList();
        List<String> differences =
                Stream.concat(
                                wanted.stream()
                                        .filter(event -> !found.contains(event))
                                        .map(event -> "\n  missing: " + event),
                                found.stream()
                                        .filter(event -> !wanted.contains(event))
                                        .map(event -> "\n  unexpected: " + event))
                        .toList();
        if (!differences.isEmpty()) {
            throw new AssertionError(
                    "%s through %s has %d differences:%s"
                            .formatted(
                                    what,
                                    front,
                                    differences.size(),
                                    differences.stream()
                                            .limit(DIFFERENCES_SHOWN)
                                            .collect(Collectors.joining())));
        }
        assertThat(found)
                .as("the order of %s through %s", what, front)
                .containsExactlyElementsOf(wanted);
    }
}
