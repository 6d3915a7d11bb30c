package io.ridgeline.kafka;

import static io.ridgeline.adapter.testing.TestCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.CloudEvents;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.testkit.TestStore;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/// A task on a real node, without Kafka. Each test has streams and a group of its own.
class TaskIT {
    private static final AtomicInteger TESTS = new AtomicInteger();
    private static final TestStore store = TestStore.start();
    private static final RidgelineClient client = store.client();

    private final String name = "order" + TESTS.incrementAndGet();
    private final String stream = name + "-1";
    private final String group = "kafka-" + name;

    @AfterAll
    static void stop() {
        store.close();
    }

    private TaskDriver start(@Nullable SourceRecord last, String... settings) {
        return new TaskDriver(Connectors.settings(name, store.servers(), settings), last);
    }

    /// Appends the events in one transaction.
    private void append(String... data) {
        var append = client.append(stream);
        List.of(data).forEach(each -> append.event("Placed", each));
        append.send();
    }

    private List<RecordedEvent> stored() {
        return client.read(Source.stream(stream)).stream().toList();
    }

    private static List<String> values(List<SourceRecord> records) {
        return records.stream().map(each -> new String((byte[]) each.value(), UTF_8)).toList();
    }

    private static Map<String, Object> headers(SourceRecord record) {
        Map<String, Object> headers = new LinkedHashMap<>();
        record.headers().forEach(header -> headers.put(header.key(), header.value()));
        return headers;
    }

    @Test
    void aRecordHasTheStreamAsItsKeyAndTheFactsOfItsEventAsHeaders() {
        String trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
        String metadata =
                "{\"traceparent\":\"" + trace + "\",\"tracestate\":\"a=b\",\"by\":\"Zoë\"}";
        client.append(stream)
                .partitionKey("shop")
                .event(EventData.json("Placed", "{}").withMetadata(metadata))
                .send();
        RecordedEvent event = client.read(Source.stream(stream, "shop")).first().orElseThrow();

        try (TaskDriver task = start(null, Settings.TOPIC, "shop.{category}.{type}")) {
            SourceRecord record = task.take(1).getFirst();

            assertThat(record.topic()).isEqualTo("shop." + name + ".Placed");
            assertThat(record.key()).isEqualTo(stream);
            assertThat(values(List.of(record))).containsExactly("{}");
            assertThat(headers(record))
                    .isEqualTo(
                            Map.of(
                                    "ridgeline_id",
                                    event.id().toString(),
                                    "ridgeline_type",
                                    "Placed",
                                    "ridgeline_version",
                                    "0",
                                    "ridgeline_ordinal",
                                    Long.toString(event.ordinal()),
                                    "ridgeline_partition_key",
                                    "shop",
                                    "ridgeline_created",
                                    event.created().toString(),
                                    "ridgeline_metadata",
                                    metadata,
                                    "content-type",
                                    "application/json",
                                    "traceparent",
                                    trace,
                                    "tracestate",
                                    "a=b"));
        }
    }

    @Test
    void cloudEventsAreStructured() {
        append("1");

        try (TaskDriver task = start(null, Settings.FORMAT, "cloudevents")) {
            SourceRecord record = task.take(1).getFirst();

            assertThat(record.value()).isEqualTo(CloudEvents.toJson(stored().getFirst()));
            assertThat(headers(record))
                    .containsEntry("content-type", "application/cloudevents+json; charset=UTF-8");
        }
    }

    @Test
    void aTaskContinuesAfterTheOffsetOfAnyRecord() {
        append("1", "2");
        append("3");
        List<SourceRecord> all;
        try (TaskDriver task = start(null)) {
            all = task.take(3);
        }
        append("4");

        for (int i = 0; i < 3; i++) {
            try (TaskDriver task = start(all.get(i))) {
                assertThat(values(task.take(3 - i)))
                        .isEqualTo(List.of("2", "3", "4").subList(i, 3));
            }
        }
    }

    @Test
    void theGroupFollowsOnlyTheStoredOffset() {
        append("1");
        try (TaskDriver task = start(null)) {
            SourceRecord first = task.take(1).getFirst();
            append("2");
            task.take(1);
            task.awaitOffsetRead();
            assertThat(client.groups().status(group).checkpoint())
                    .isLessThan(stored().get(0).ordinal());

            task.store(first);
            task.awaitOffsetRead();

            assertThat(client.groups().status(group).checkpoint())
                    .isBetween(stored().get(0).ordinal(), stored().get(1).ordinal() - 1);
            await().atMost(PATIENCE)
                    .until(() -> client.groups().status(group).lagEvents().orElse(0) == 1);
        }
    }

    @Test
    void theEndIsThatOfTheFirstStartEvenWithoutAnOffset() {
        append("1");
        try (TaskDriver task = start(null, Settings.START, "end")) {
            task.awaitOffsetRead();
        }
        append("2");

        try (TaskDriver task = start(null, Settings.START, "end")) {
            assertThat(values(task.take(1))).containsExactly("2");
        }
    }

    @Test
    void aTaskCanStartAtATime() {
        append("1");
        append("2");
        String time = stored().get(1).commitTime().orElseThrow().toString();

        try (TaskDriver task = start(null, Settings.START, time)) {
            assertThat(values(task.take(1))).containsExactly("2");
        }
    }

    @Test
    void heartbeatsMoveTheOffsetButNeverBack() {
        append("1", "2");
        String[] heartbeats = {
            Settings.HEARTBEAT_TOPIC, "beats", Settings.HEARTBEAT_INTERVAL, "100"
        };
        SourceRecord last;
        try (TaskDriver task = start(null)) {
            last = task.take(2).getLast();
        }
        try (TaskDriver task = start(last, heartbeats)) {
            client.append("other").event("Ignored", "{}").send();
            SourceRecord beat;
            do {
                beat = task.take(1).getFirst();
                assertThat(beat.topic()).isEqualTo("beats");
                assertThat(Offset.parse(beat.sourceOffset()).ordinal())
                        .isEqualTo(stored().getLast().ordinal());
            } while (beat.sourceOffset().equals(last.sourceOffset()));
            last = beat;
        }
        append("3");

        try (TaskDriver task = start(last)) {
            assertThat(values(task.take(1))).containsExactly("3");
        }
    }

    @Test
    void aTrimThatOvertakesTheTaskFailsItAfterTheEventsBefore() {
        client.append(name + "-0").event("Placed", "0").send();
        append("1", "2");
        client.trim(stream).upTo(0).send();

        try (TaskDriver task = start(null)) {
            assertThat(values(task.take(1))).containsExactly("0");
            assertThatThrownBy(() -> task.take(1))
                    .isInstanceOf(ConnectException.class)
                    .hasMessageContaining("version 0 of stream " + stream + ": it was trimmed")
                    .hasMessageContaining("ridgeline.on.trimmed=skip");
        }
        try (TaskDriver task = start(null, Settings.ON_TRIMMED, "skip")) {
            assertThat(values(task.take(2))).containsExactly("0", "2");
        }
    }

    @Test
    void trimsOfSentOrUnselectedEventsDoNotMatter() {
        append("1", "2");
        SourceRecord first;
        try (TaskDriver task = start(null, Settings.TYPES, "Placed")) {
            first = task.take(1).getFirst();
        }
        client.trim(stream).upTo(0).send();
        client.append(name + "-2").event("Viewed", "{}").send();
        client.trim(name + "-2").tombstone().send();
        append("3");

        try (TaskDriver task = start(first, Settings.TYPES, "Placed")) {
            assertThat(values(task.take(2))).containsExactly("2", "3");
        }
    }

    @Test
    void anErasedEventIsLeftOutAndItsNoticeHasATopic() {
        append("1");
        client.erasures().erase(Erase.stream(stream));

        try (TaskDriver task = start(null, Settings.ERASURE_TOPIC, "erasures")) {
            SourceRecord notice = task.take(1).getFirst();

            assertThat(notice.topic()).isEqualTo("erasures");
            assertThat(notice.key()).isEqualTo(stream);
            assertThat(values(List.of(notice)))
                    .containsExactly("{\"stream\":\"" + stream + "\",\"versions\":[[0,0]]}");
        }
        assertThat(client.erasures().receipt().outOfReach())
                .anyMatch(place -> place.contains("Kafka"));
    }

    @Test
    void lostHistoryFailsTheTaskWithAnOffsetThatContinues() {
        append("1");
        SourceRecord last;
        try (TaskDriver task = start(null)) {
            last = task.take(1).getFirst();
        }
        Offset remedy = new Offset("", stored().getFirst().ordinal());

        try (TestStore other = TestStore.start()) {
            other.advance(Duration.ofMinutes(1));
            other.client().append(stream).event("Placed", "2").send();
            try (TaskDriver task = start(last, Settings.SERVERS, other.servers())) {
                assertThatThrownBy(() -> task.take(1))
                        .hasMessageContaining("not in the history of this cluster")
                        .hasMessageEndingWith(remedy.toRequest());
            }
            SourceRecord patched =
                    new SourceRecord(Offset.PARTITION, remedy.toMap(), name, null, null);
            try (TaskDriver task = start(patched, Settings.SERVERS, other.servers())) {
                assertThat(values(task.take(1))).containsExactly("2");
            }
        }
    }

    @Test
    void aDeletedGroupIsCreatedAgainAtTheOffset() {
        append("1");
        try (TaskDriver task = start(null)) {
            SourceRecord first = task.take(1).getFirst();
            append("2");
            client.groups().delete(group, false);

            task.store(first);
            task.awaitOffsetRead();

            assertThat(client.groups().status(group).checkpoint())
                    .isBetween(stored().get(0).ordinal(), stored().get(1).ordinal() - 1);
        }
    }

    @Test
    void aTaskWaitsForRidgelineAtItsStart() {
        append("1");
        store.crash(1);

        try (TaskDriver task = start(null)) {
            store.restart(1);

            assertThat(values(task.take(1))).containsExactly("1");
        }
    }

    @Test
    void theGroupOfAnotherReaderOrFilterIsRefused() {
        client.group(name).create();
        try (TaskDriver task = start(null)) {
            task.awaitOffsetRead();
        }

        assertThat(errors(Settings.GROUP, name))
                .singleElement()
                .asString()
                .contains("belongs to another reader");
        assertThat(errors(Settings.TYPES, "Paid"))
                .singleElement()
                .asString()
                .contains("earlier filter");
        assertThat(errors(Settings.FORMAT, "cloudevents")).isEmpty();
    }

    private List<String> errors(String... settings) {
        return new RidgelineSourceConnector()
                        .validate(Connectors.settings(name, store.servers(), settings))
                        .configValues()
                        .stream()
                        .flatMap(value -> value.errorMessages().stream())
                        .toList();
    }

    @Test
    void aPollHasABoundedPartOfALargeBacklog() throws InterruptedException {
        String data = "\"" + "x".repeat(100_000) + "\"";
        IntStream.range(0, 200).forEach(_ -> append(data));
        BatchQueue queue = new BatchQueue();
        Settings settings = new Settings(Connectors.settings(name, store.servers()));

        try (var _ = settings.subscription(client).start(queue)) {
            for (int events = 0; events < 200; ) {
                // A call to the node gives the subscription time to fill the queue.
                stored();
                int polled =
                        queue.take(PATIENCE).stream()
                                .mapToInt(batch -> batch.events().size())
                                .sum();
                assertThat(polled).isLessThan(70);
                events += polled;
            }
        }
    }
}
