package io.ridgeline.it.modelbased.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.client.Source;
import io.ridgeline.it.modelbased.cluster.Deployment;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.Events;
import io.ridgeline.it.modelbased.expected.ShownEvent;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.Front;
import io.ridgeline.it.modelbased.front.JavaFront;
import io.ridgeline.it.modelbased.front.Patience;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Outcome;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;

/// A finished receipt means that erased content is in no file and no table.
public record ErasureChecks(Deployment cluster, Events events) {
    /// Waits for the receipt, and then searches once.
    public void afterReceipt(Front front) {
        Patience.eventually(() ->
                assertThat(front.isErasureFinished()).as("the receipt through %s", front).isTrue());
        requireAbsent(cluster.storages()::find);
        // This shows that the search can find anything.
        events.withSecrets().stream()
                .findFirst()
                .ifPresent(kept ->
                        assertThat(cluster.storages().find(List.of(kept.secret())))
                                .as("the places of %s", kept)
                                .isNotEmpty());
    }

    /// Searches a scrubbed folder.
    public void inBackups(Path folder) {
        requireAbsent(secrets -> ByteSearch.inBackups(folder, secrets.toArray(String[]::new)));
    }

    private void requireAbsent(Function<List<String>, List<String>> search) {
        List<String> places = search.apply(events.erased().stream().map(Event::secret).toList());
        assertThat(places)
                .as(() ->
                        "the places with erased content of "
                                + events.erased().stream()
                                        .filter(event ->
                                                !search.apply(List.of(event.secret())).isEmpty())
                                        .toList())
                .isEmpty();
    }

    /// Requires a notice for each erased event that is not trimmed, and for no intact one.
    public void notices() {
        Set<String> noticed = new HashSet<>();
        for (ShownEvent notice :
                JavaFront.list(cluster.client().read(Source.all()).ordered().erasureNotices())) {
            if (notice.isNotice()) {
                JsonNode data = Outcome.parse(notice.data());
                StreamId stream = new StreamId(notice.stream().key(), data.get("stream").asText());
                data.get("versions")
                        .forEach(range ->
                                LongStream.rangeClosed(range.get(0).asLong(), range.get(1).asLong())
                                        .forEach(version -> noticed.add(stream + "@" + version)));
            }
        }
        List<Event> present =
                events.present().stream().filter(event -> !event.stream().isMetadata()).toList();
        assertThat(present)
                .filteredOn(event -> noticed.contains(event.toString()))
                .as("the events with a notice of their erasure")
                .isEqualTo(present.stream().filter(events.erased()::contains).toList());
    }
}
