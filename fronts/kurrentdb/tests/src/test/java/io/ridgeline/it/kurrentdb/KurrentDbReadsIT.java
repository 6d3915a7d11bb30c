package io.ridgeline.it.kurrentdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kurrent.dbclient.DeleteStreamOptions;
import io.kurrent.dbclient.EventData;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.KurrentDBPersistentSubscriptionsClient;
import io.kurrent.dbclient.Position;
import io.kurrent.dbclient.ReadStreamOptions;
import io.kurrent.dbclient.RecordedEvent;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.StreamMetadata;
import io.kurrent.dbclient.SubscribeToAllOptions;
import io.kurrent.dbclient.Subscription;
import io.kurrent.dbclient.SubscriptionListener;
import io.restassured.RestAssured;
import io.ridgeline.client.Append;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The events that KurrentDB's readers get, given the limits of streams, their own rights, and
/// positions that they have rounded.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KurrentDbReadsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Path folder = TestEnvironment.folder(KurrentDbReadsIT.class, "node");
    private final Path users = folder.resolve("users.properties");
    private final String adminToken = Cli.addUser(folder, users, "root", "--role", "admin");
    private final String tenantToken =
            Cli.addUser(folder, users, "tenant", "--role", "reader", "--streams", "own-,part-a");
    private final Node node =
            Node.on(folder.resolve("data"))
                    .with("ridgeline.partitions", "2")
                    .with("ridgeline.auth.users", users.toString())
                    .start();
    private final KurrentDBClient client = connect("root", adminToken);
    private final KurrentDBClient tenant = connect("tenant", tenantToken);
    private final RidgelineClient ridgeline =
            RidgelineClient.builder()
                    .servers("127.0.0.1:" + node.port())
                    .token(adminToken)
                    .timeout(PATIENCE)
                    .build();

    private KurrentDBClient connect(String user, String token) {
        return KurrentDBClient.create(
                KurrentDBConnectionString.parseOrThrow(
                        "kurrentdb://%s:%s@127.0.0.1:%d?tls=false&defaultDeadline=60000&gossipTimeout=60000"
                                .formatted(user, token, node.port())));
    }

    @AfterAll
    void stop() {
        client.shutdown().join();
        tenant.shutdown().join();
        ridgeline.close();
        String log = node.log();
        node.close();
        assertThat(log).doesNotContain(" ERROR ");
    }

    /// {@return the position of the last event}
    private long append(String stream, long count) {
        Stream<EventData> events =
                Stream.generate(
                        () -> EventData.builderAsJson("Happened", "{}".getBytes(UTF_8)).build());
        return client.appendToStream(stream, events.limit(count).iterator())
                .join()
                .getLogPosition()
                .getCommitUnsigned();
    }

    /// A persistent subscription without consumers keeps retention from trimming these events.
    private void appendHeld(String stream, long count) {
        KurrentDBPersistentSubscriptionsClient.from(client).createToStream(stream, "holder").join();
        append(stream, count);
    }

    private void setMetadata(String stream, Consumer<StreamMetadata> values) {
        StreamMetadata metadata = new StreamMetadata();
        values.accept(metadata);
        client.setStreamMetadata(stream, metadata).join();
    }

    private static List<RecordedEvent> read(
            KurrentDBClient reader, String stream, ReadStreamOptions options) {
        return reader.readStream(stream, options).join().getEvents().stream()
                .map(ResolvedEvent::getEvent)
                .toList();
    }

    private List<Long> revisions(String stream, ReadStreamOptions options) {
        return read(client, stream, options).stream().map(RecordedEvent::getRevision).toList();
    }

    private static ReadStreamOptions forwards() {
        return ReadStreamOptions.get();
    }

    private static ReadStreamOptions backwards() {
        return ReadStreamOptions.get().fromEnd().backwards();
    }

    @Test
    void theNextReadObeysMaxCountAlthoughNothingIsDeleted() {
        appendHeld("counted", 5);
        setMetadata("counted", metadata -> metadata.setMaxCount(3L));

        assertThat(revisions("counted", forwards())).containsExactly(2L, 3L, 4L);
        assertThat(revisions("counted", forwards().maxCount(2))).containsExactly(2L, 3L);
        assertThat(revisions("counted", forwards().fromRevision(3))).containsExactly(3L, 4L);
        assertThat(revisions("counted", forwards().fromRevision(9))).isEmpty();
        assertThat(revisions("counted", backwards())).containsExactly(4L, 3L, 2L);
        assertThat(revisions("counted", backwards().maxCount(1))).containsExactly(4L);
        assertThat(revisions("counted", forwards().fromRevision(3).backwards()))
                .containsExactly(3L, 2L);
        assertThat(revisions("counted", forwards().fromRevision(1).backwards())).isEmpty();
        append("counted", 1);
        assertThat(revisions("counted", forwards())).containsExactly(3L, 4L, 5L);
        assertThat(ridgeline.read(Source.stream("counted")).linearizable().stream()).hasSize(6);

        setMetadata("counted", _ -> {});
        assertThat(revisions("counted", forwards())).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void readsObeyMaxAgeAlthoughNothingIsDeleted() {
        appendHeld("aged", 3);
        setMetadata("aged", metadata -> metadata.setMaxAge(3_600L));
        assertThat(revisions("aged", forwards())).containsExactly(0L, 1L, 2L);

        setMetadata("aged", metadata -> metadata.setMaxAge(1L));

        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(revisions("aged", forwards())).isEmpty());
        assertThat(revisions("aged", backwards())).isEmpty();
        assertThat(ridgeline.read(Source.stream("aged")).linearizable().stream()).hasSize(3);
    }

    @Test
    void limitsThatAreNotInForceHideNothing() {
        append("stored", 3);
        ridgeline.append("$$stored").event("$metadata", "{\"$maxCount\": 1}").send();
        appendHeld("exempt", 3);
        setMetadata("exempt", metadata -> metadata.setMaxCount(1L));
        ridgeline.retention().set(RetentionRule.ofStream("exempt"));

        assertThat(revisions("stored", forwards())).containsExactly(0L, 1L, 2L);
        // Reads use the rules as their node knows them.
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(revisions("exempt", forwards())).containsExactly(0L, 1L, 2L));
    }

    @Test
    void aLimitedUserReadsOnlyTheCategoriesThatItsPrefixesCover() {
        List.of("own-1", "part-a", "part-b", "own-2").forEach(stream -> append(stream, 1));

        assertThat(read(tenant, "$ce-own", forwards().resolveLinkTos()))
                .map(RecordedEvent::getStreamId)
                .containsExactly("own-1", "own-2");
        for (String links : List.of("$ce-part", "$ce-other", "$et-Happened")) {
            double denied = metric("ridgeline_denied_calls_total");
            assertThatThrownBy(() -> read(tenant, links, forwards()))
                    .hasMessageContaining("PERMISSION_DENIED");
            assertThatThrownBy(() -> read(tenant, links, backwards()))
                    .hasMessageContaining("PERMISSION_DENIED");
            assertThatThrownBy(() ->
                            tenant.subscribeToStream(links, new SubscriptionListener() {}).join())
                    .hasMessageContaining("PERMISSION_DENIED");
            assertThat(metric("ridgeline_denied_calls_total"))
                    .as("denials of %s", links)
                    .isEqualTo(denied + 3);
        }
    }

    private double metric(String series) {
        String metrics =
                RestAssured.given()
                        .port(node.managementPort())
                        .header("Authorization", "Bearer " + adminToken)
                        .get("/q/metrics")
                        .asString();
        return metrics.lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .sum();
    }

    @Test
    void aSubscriberThatHasRoundedItsPositionRepeatsEventsInsteadOfSkippingThem() {
        // An append begins at a position that a double holds exactly, or just after it.
        long step = (long) Math.ulp((double) append("earlier", 1));
        long count = step * 3 / 4;
        long first = append("rounded", count) - (count - 1);
        long exact = (long) (double) first;
        long seen = exact + step * 5 / 8;
        long roundedUp = (long) (double) seen;
        assertThat(roundedUp).isEqualTo(exact + step);

        assertThat(revisionsAfter(first)).isEqualTo(range(1, count));
        assertThat(revisionsAfter(seen)).isEqualTo(range(seen - first + 1, count));
        assertThat(revisionsAfter(roundedUp)).isEqualTo(range(exact + step / 2 - first, count));
        Awaitility.await("the finding")
                .atMost(PATIENCE)
                .until(() -> metric("ridgeline_health_findings{code=\"POSITION_ROUNDED\"}") > 0);
    }

    @Test
    void thePositionOfADeletedEventIsNotTakenForARoundedOne() {
        int step = (int) Math.ulp((double) append("earlier", 1));
        Append append = ridgeline.append("staying").partitionKey("mixed");
        IntStream.range(0, step - 8).forEach(_ -> append.event("Happened", "{}"));
        append.stream("mixed");
        IntStream.range(0, 16).forEach(_ -> append.event("Happened", "{}"));
        append.send();
        long deleted =
                read(client, "mixed", forwards()).stream()
                        .mapToLong(event -> event.getPosition().getCommitUnsigned())
                        .filter(position -> position % step == 0)
                        .findFirst()
                        .orElseThrow();
        client.deleteStream("mixed", DeleteStreamOptions.get()).join();

        assertThat(revisionsAfter(deleted)).isEmpty();
    }

    private static List<Long> range(long first, long end) {
        return LongStream.range(first, end).boxed().toList();
    }

    /// {@return the revisions that a subscription to `$all` gets until it has caught up}
    private List<Long> revisionsAfter(long position) {
        List<Long> revisions = new ArrayList<>();
        CompletableFuture<List<Long>> caughtUp = new CompletableFuture<>();
        SubscriptionListener listener =
                new SubscriptionListener() {
                    @Override
                    public void onEvent(Subscription subscription, ResolvedEvent event) {
                        revisions.add(event.getEvent().getRevision());
                    }

                    @Override
                    public void onCaughtUp(
                            Subscription subscription,
                            Instant time,
                            @Nullable Long revision,
                            @Nullable Position last) {
                        caughtUp.complete(List.copyOf(revisions));
                    }
                };
        Subscription subscription =
                client.subscribeToAll(
                                listener,
                                SubscribeToAllOptions.get()
                                        .fromPosition(new Position(position, position)))
                        .join();
        try {
            return caughtUp.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        } finally {
            subscription.stop();
        }
    }
}
