package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.ridgeline.admin.Admin;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamPage;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import io.ridgeline.client.Tag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Compares reads and subscriptions that use an index with a filter over an unfiltered read.
///
/// Runs on the node of the schema tests, since the tests of the default node expect no gaps.
@QuarkusTest
@TestProfile(SchemaApiTest.Enforcing.class)
class FilteredReadsTest {
    private final String key = "f" + UUID.randomUUID().toString().substring(0, 8);
    private final SplittableRandom random = new SplittableRandom(1);
    private RidgelineClient client;

    /// Empty values select everything.
    private record Filter(List<String> prefixes, List<String> types, String tag, String queried) {
        boolean matches(RecordedEvent event) {
            return (prefixes.isEmpty() || prefixes.stream().anyMatch(event.stream()::startsWith))
                    && (types.isEmpty() || types.contains(event.type()))
                    && (tag.isEmpty() || event.tags().contains(new Tag("t", tag)))
                    && (queried.isEmpty() || event.type().equals(queried));
        }

        Read of(Read read) {
            prefixes.forEach(read::streamPrefix);
            types.forEach(read::type);
            return (tag.isEmpty() ? read : read.tag("t", tag)).matching(query());
        }

        SubscriptionBuilder of(SubscriptionBuilder subscription) {
            prefixes.forEach(subscription::streamPrefix);
            types.forEach(subscription::type);
            return (tag.isEmpty() ? subscription : subscription.tag("t", tag)).matching(query());
        }

        private Query query() {
            return queried.isEmpty() ? Query.all() : Query.ofTypes(queried);
        }
    }

    @BeforeEach
    void connect() {
        client =
                RidgelineClient.builder()
                        .servers("localhost:" + TestNode.port())
                        .timeout(Duration.ofMinutes(1))
                        .build();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    /// {@return a number of which low values are common, and high ones rare}
    private int skewed() {
        return random.nextInt(1 << random.nextInt(6));
    }

    private String stream() {
        return key + "/c" + skewed() + "-" + random.nextInt(3);
    }

    private Append randomAppend() {
        Append append = client.append(stream()).partitionKey(key);
        for (int i = random.nextInt(8); i >= 0; i--) {
            // Large enough for several pages of the common streams.
            append.event(
                    EventData.of("T" + skewed(), "a/b", new byte[600])
                            .withTag("t", "v" + skewed()));
            if (i > 0 && random.nextBoolean()) {
                append.stream(stream());
            }
        }
        return append;
    }

    private static List<RecordedEvent> all(Read read) {
        try (Stream<RecordedEvent> events = read.stream()) {
            return events.toList();
        }
    }

    private static List<String> names(List<RecordedEvent> events) {
        return events.stream().map(event -> event.sequence() + " " + event.type()).toList();
    }

    @Test
    void indexesFindTheSameEventsAsAScan() throws Exception {
        AppendResult first = randomAppend().send();
        List<CompletableFuture<AppendResult>> sent = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            sent.add(randomAppend().sendAsync());
        }
        sent.forEach(CompletableFuture::join);
        Source partition = Source.partition(first.partition());
        long start = first.firstSequence();
        List<RecordedEvent> written = all(client.read(partition).from(start));
        for (int place : List.of(3, 700, 701, 1_900)) {
            Admin.of(client).skip(written.get(place), "test");
        }
        client.trim(key + "/c1-0").partitionKey(key).keepLast(5).send();
        client.append(key + "/gone").partitionKey(key).event("T0", "{}").send();
        client.trim(key + "/gone").partitionKey(key).keepLast(0).send();
        assertThat(client.streams(key + "/g", "", 10).streams())
                .map(StreamPage.Summary::events)
                .containsExactly(0L);
        AppendResult last = randomAppend().send();
        List<RecordedEvent> visible = all(client.read(partition).from(start));

        for (Filter filter :
                List.of(
                        new Filter(List.of(), List.of("T20", "T21"), "", ""),
                        new Filter(List.of(), List.of("T20", "$skipped"), "", ""),
                        new Filter(List.of(), List.of("$skipped"), "", ""),
                        new Filter(List.of(), List.of(), "v17", ""),
                        new Filter(List.of(), List.of("T0", "T9"), "v1", "T0"),
                        new Filter(List.of(key + "/c1-", key + "/c19-"), List.of(), "", ""),
                        new Filter(List.of(key + "/"), List.of(), "", "T12"),
                        new Filter(List.of(key + "/c0"), List.of(), "", ""),
                        new Filter(List.of(key + "/c1-0", key + "/c7-1"), List.of(), "", ""),
                        new Filter(List.of(key + "/c1"), List.of(), "", ""),
                        new Filter(List.of(key + "/absent"), List.of(), "", ""))) {
            List<String> expected = names(visible.stream().filter(filter::matches).toList());
            assertThat(names(all(filter.of(client.read(partition).from(start)))))
                    .as("%s", filter)
                    .isEqualTo(expected);
            List<RecordedEvent> backward = all(filter.of(client.read(partition).backward()));
            assertThat(names(backward.stream().filter(each -> each.sequence() >= start).toList()))
                    .as("%s backward", filter)
                    .isEqualTo(expected.reversed());
            assertThat(names(catchUp(filter.of(client.subscribe(partition).from(start)), last)))
                    .as("%s subscribed", filter)
                    .isEqualTo(expected);
        }
    }

    /// {@return the existing events} Checks that the subscription reaches the last append.
    private static List<RecordedEvent> catchUp(SubscriptionBuilder subscription, AppendResult last)
            throws Exception {
        List<RecordedEvent> events = new CopyOnWriteArrayList<>();
        CompletableFuture<Position> caughtUp = new CompletableFuture<>();
        EventHandler handler =
                new EventHandler() {
                    @Override
                    public void onEvent(RecordedEvent event) {
                        events.add(event);
                    }

                    @Override
                    public void onCaughtUp(Position position) {
                        caughtUp.complete(position);
                    }
                };
        try (Subscription _ = subscription.start(handler)) {
            // The releases of the trims may follow the last append.
            assertThat(caughtUp.get(1, TimeUnit.MINUTES).partitions())
                    .containsOnlyKeys(last.partition())
                    .allSatisfy((_, place) ->
                            assertThat(place.sequence())
                                    .isGreaterThanOrEqualTo(last.lastSequence()));
        }
        return events;
    }
}
