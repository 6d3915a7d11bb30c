package io.ridgeline.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.Aggregates;
import io.ridgeline.client.ClientHooks;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.InvalidRequestException;
import io.ridgeline.client.MissingEventsException;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SnapshotCodec;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamPage;
import io.ridgeline.client.typed.EventType;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.it.events.TextCodec;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The snapshots of aggregates on a real node, for a writer with access to only some streams.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SnapshotsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final TextCodec TEXT = new TextCodec();

    private final Path folder = TestEnvironment.folder(SnapshotsIT.class, "node");
    private final Path users = folder.resolve("users.properties");
    private final String adminToken = Cli.addUser(folder, users, "root", "--role", "admin");
    private final String writerToken =
            Cli.addUser(folder, users, "ann", "--role", "writer", "--streams", "a-");
    private final Node node =
            Node.on(folder.resolve("data"))
                    .with("ridgeline.partitions", "1")
                    .with("ridgeline.auth.users", users.toString())
                    .start();
    private final RidgelineClient admin = connect(adminToken);
    private final RidgelineClient writer = connect(writerToken);

    /// The number of events that were applied.
    private final AtomicInteger applied = new AtomicInteger();

    private RidgelineClient connect(String token) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + node.port())
                .token(token)
                .timeout(PATIENCE)
                .build();
    }

    @AfterAll
    void stop() {
        writer.close();
        admin.close();
        node.close();
    }

    /// The state is the data of all events, one after the other.
    private Aggregates.Builder<String> texts(String format) {
        return writer.aggregates(
                        "",
                        (state, event) -> {
                            applied.incrementAndGet();
                            return state + event.dataText();
                        })
                .snapshots(format, TEXT)
                .snapshotEvery(3);
    }

    private static EventData event(String text) {
        return EventData.of("T", "text/plain", text.getBytes(StandardCharsets.UTF_8));
    }

    /// Runs a command for each character, and waits for their snapshots.
    private void write(String stream, String key, String characters) {
        Aggregates<String> aggregates = texts("1").build();
        for (String each : Splitter.fixedLength(1).split(characters)) {
            aggregates.execute(stream, key, _ -> List.of(event(each)));
            settle();
        }
    }

    private void settle() {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> ClientHooks.of(writer).appendsInFlight() == 0);
    }

    /// {@return the state that a new instance loads, and the number of events that it applies}
    private String load(Aggregates.Builder<String> builder, String stream) {
        applied.set(0);
        return builder.build().load(stream).state() + " " + applied.get();
    }

    private List<String> snapshots(String stream, String key) {
        return admin.read(Source.stream("$snapshot/" + stream, key)).linearizable().stream()
                .map(RecordedEvent::dataText)
                .toList();
    }

    private void awaitSnapshots(String stream, String... states) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(snapshots(stream, "")).containsExactly(states));
    }

    @Test
    void aLoadAppliesOnlyTheEventsAfterTheNewestSnapshot() {
        write("a-1", "", "1234567");
        awaitSnapshots("a-1", "123456");
        RecordedEvent last = admin.read(Source.stream("a-1")).from(5).first().orElseThrow();

        assertThat(admin.read(Source.stream("$snapshot/a-1")).first().orElseThrow().metadataText())
                .as("the stored format")
                .isEqualTo(
                        "{\"format\":\"1\",\"version\":5,\"firstVersion\":0,\"erasureNotices\":0,\"skippedEvents\":0,\"lastId\":\"%s\",\"lastOrdinal\":\"%s\",\"state\":\"55c8e12d5e45d4b4\",\"initialState\":\"e638fad0b8f74a2b\"}"
                                .formatted(last.id(), last.ordinal()));
        assertThat(load(texts("1"), "a-1")).isEqualTo("1234567 1");
        applied.set(0);
        assertThat(texts("1").build().execute("a-1", _ -> List.of(event("8"))).aggregate().state())
                .isEqualTo("12345678");
        assertThat(applied).hasValue(2);
    }

    @Test
    void anotherFormatReadsAllEventsAndReplacesTheSnapshot() {
        write("a-2", "", "1234");
        awaitSnapshots("a-2", "123");

        assertThat(load(texts("2"), "a-2")).isEqualTo("1234 4");
        awaitSnapshots("a-2", "1234");
        assertThat(load(texts("2"), "a-2")).isEqualTo("1234 0");
    }

    @Test
    void aSnapshotNeverHidesAChangeOfThePast() {
        write("a-3", "", "1234");
        awaitSnapshots("a-3", "123");

        Admin.of(admin).skip(admin.read(Source.stream("a-3")).first().orElseThrow(), "test");
        assertThatThrownBy(() -> load(texts("1"), "a-3")).hasMessageContaining("is skipped");
        assertThat(
                        texts("1")
                                .allowErased()
                                .build()
                                .execute("a-3", _ -> List.of(event("5")))
                                .aggregate()
                                .state())
                .isEqualTo("2345");
        awaitSnapshots("a-3", "234");
        assertThatThrownBy(() -> load(texts("1").refusePlaceholders(), "a-3"))
                .isInstanceOf(MissingEventsException.class);

        admin.trim("a-3").keepLast(99).send();
        assertThat(snapshots("a-3", "")).as("after a trim of nothing").containsExactly("234");
        admin.trim("a-3").keepLast(1).send();
        assertThat(snapshots("a-3", "")).isEmpty();
        assertThatThrownBy(() -> load(texts("1"), "a-3"))
                .isInstanceOf(MissingEventsException.class);
        assertThat(load(texts("1").allowTrimmed(), "a-3")).isEqualTo("5 1");
        awaitSnapshots("a-3", "5");
        assertThatThrownBy(() -> load(texts("1"), "a-3"))
                .isInstanceOf(MissingEventsException.class);
    }

    @Test
    void aSkipHidesThoseThatWereBuiltBeforeIt() {
        write("a-skip", "", "1234");
        awaitSnapshots("a-skip", "123");
        RecordedEvent before = admin.read(Source.stream("$snapshot/a-skip")).first().orElseThrow();

        Admin.of(admin).skip(admin.read(Source.stream("a-skip")).first().orElseThrow(), "test");
        awaitSnapshots("a-skip", "");
        assertThat(admin.get(before.id()).orElseThrow().isSkipped()).as("by its id").isTrue();
        assertThat(
                        new Http(node.managementPort())
                                .given()
                                .auth()
                                .oauth2(adminToken)
                                .header("If-None-Match", "\"0\"")
                                .get("/streams/%24snapshot%2Fa-skip")
                                .then()
                                .statusCode(200)
                                .extract()
                                .asString())
                .as("over HTTP, for a client with a copy")
                .contains("$skipped");

        assertThat(load(texts("1").allowErased(), "a-skip")).isEqualTo("234 3");
        awaitSnapshots("a-skip", "234");
        assertThat(load(texts("1").allowErased(), "a-skip")).isEqualTo("234 0");
    }

    @Test
    void aTombstoneDeletesThem() {
        write("a-8", "", "123");
        admin.trim("a-8").tombstone().send();

        assertThat(snapshots("a-8", "")).isEmpty();
    }

    @Test
    void aCodecThatFailsOrLosesSomethingOnlyCostsTime() {
        write("a-4", "", "1234");
        awaitSnapshots("a-4", "123");
        for (Function<byte[], String> decode :
                List.<Function<byte[], String>>of(
                        bytes -> "" + bytes[99],
                        bytes -> bytes.length == 3 ? "" + bytes[99] : "less")) {
            SnapshotCodec<String> broken =
                    new SnapshotCodec<>() {
                        @Override
                        public byte[] encode(String state) {
                            return TEXT.encode(state);
                        }

                        @Override
                        public String decode(byte[] bytes) {
                            return decode.apply(bytes);
                        }
                    };

            assertThat(load(texts("1").snapshots("1", broken), "a-4")).isEqualTo("1234 4");
            settle();
            assertThat(snapshots("a-4", "")).containsExactly("123");
        }
    }

    sealed interface Event {}

    record Added(int amount) implements Event {}

    record Sum(int total) {}

    @Test
    void typedStatesAreStoredAsJson() {
        TypedAggregates<Sum, Event> sums =
                TypedClient.of(writer)
                        .events(Event.class)
                        .aggregates(
                                new Sum(0),
                                (sum, event) -> new Sum(sum.total() + ((Added) event).amount()))
                        .snapshots(Sum.class, 1)
                        .snapshotEvery(2)
                        .build();
        sums.execute("a-5", _ -> List.of(new Added(3), new Added(4)));
        awaitSnapshots("a-5", "{\"total\":7}");

        sums.clearCache();
        assertThat(sums.load("a-5").state()).isEqualTo(new Sum(7));
    }

    @EventType(value = "Added", schema = 2)
    record AddedLater(int amount, String currency) {}

    private <S> TypedAggregates<S, Event> typed(
            Class<S> state, S initial, BiFunction<S, Integer, S> add) {
        return TypedClient.of(writer)
                .events(Event.class)
                .aggregates(initial, (before, event) -> add.apply(before, ((Added) event).amount()))
                .snapshots(state, 1)
                .snapshotEvery(2)
                .build();
    }

    @Test
    void aStateWithAnEventOfANewerSchemaGetsNoSnapshot() {
        TypedClient.of(writer)
                .events(AddedLater.class)
                .append("a-9", List.of(new AddedLater(3, "EUR")))
                .send();
        TypedAggregates<Sum, Event> sums =
                typed(Sum.class, new Sum(0), (sum, amount) -> new Sum(sum.total() + amount));

        for (int total = 4; total < 8; total++) {
            assertThat(sums.execute("a-9", _ -> List.of(new Added(1))).state().total())
                    .isEqualTo(total);
        }
        settle();
        assertThat(snapshots("a-9", "")).isEmpty();
    }

    record Arrivals(Set<Integer> inOrder) {
        Arrivals plus(int amount) {
            Set<Integer> more = new LinkedHashSet<>(inOrder);
            more.add(amount);
            return new Arrivals(more);
        }
    }

    @Test
    void aStateThatLosesItsOrderGetsNoSnapshotAndAWarningOnceAMinute() {
        TypedAggregates<Arrivals, Event> arrivals =
                typed(Arrivals.class, new Arrivals(Set.of()), Arrivals::plus);
        Instant start = Instant.now();
        try (ClientWarnings warnings = new ClientWarnings()) {
            for (int seconds : List.of(0, 59, 60)) {
                ClientHooks.of(writer).useClock(InstantSource.fixed(start.plusSeconds(seconds)));
                arrivals.execute("a-10", _ -> List.of(new Added(2), new Added(1)));

                assertThat(warnings.count("state.inOrder has another value, class or order"))
                        .isEqualTo(1 + seconds / 60);
            }
        } finally {
            ClientHooks.of(writer).useClock(InstantSource.system());
        }
        settle();
        assertThat(snapshots("a-10", "")).isEmpty();
    }

    @Test
    void aSnapshotOfAnotherInitialStateIsNotUsed() {
        write("a-12", "", "123");

        assertThat(
                        writer.aggregates("0", (text, event) -> text + event.dataText())
                                .snapshots("1", TEXT)
                                .build()
                                .load("a-12")
                                .state())
                .isEqualTo("0123");
    }

    @Test
    void aSnapshotThatDecodesToAnotherStateIsNotUsed() {
        write("a-11", "", "123");
        SnapshotCodec<String> changed =
                new SnapshotCodec<>() {
                    @Override
                    public byte[] encode(String state) {
                        return TEXT.encode(" " + state);
                    }

                    @Override
                    public String decode(byte[] bytes) {
                        return TEXT.decode(bytes).substring(1);
                    }
                };

        assertThat(load(texts("1").snapshots("1", changed), "a-11")).isEqualTo("123 3");
    }

    @Test
    void onlyAReaderOfTheirStreamGetsThem() {
        write("a-6", "a-shared", "123");
        assertThat(snapshots("a-6", "a-shared")).containsExactly("123");

        for (Source source : List.of(Source.all(), Source.key("a-shared"))) {
            assertThat(admin.read(source).stream().map(RecordedEvent::stream))
                    .contains("a-6")
                    .noneMatch(stream -> stream.startsWith("$"));
        }
        assertThat(admin.streams("", "", 1_000).streams())
                .map(StreamPage.Summary::stream)
                .noneMatch(stream -> stream.startsWith("$"));
        assertThatThrownBy(() -> writer.read(Source.stream("$snapshot/b-1")).first())
                .isInstanceOf(AccessDeniedException.class);
    }

    @Test
    void appendsThatCouldEvadeAnErasureAreRefused() {
        EventData snapshot = EventData.json("$snapshot", "{}");
        List<Runnable> writes =
                List.of(
                        () -> writer.append("$snapshot/a-7").event(snapshot).send(),
                        () -> writer.append("$snapshot/a-7").event("T", "{}").send(),
                        () -> writer.append("a-7").event(snapshot).send(),
                        () ->
                                writer.append("$snapshot/a-7")
                                        .event(snapshot.withTag("k", "v"))
                                        .send(),
                        () ->
                                writer.append("a-7").event("T", "{}").stream("$snapshot/a-7")
                                        .partitionKey("a-7")
                                        .event(snapshot)
                                        .send(),
                        () -> writer.trim("$snapshot/a-7").tombstone().send());
        for (Runnable write : writes) {
            assertThatThrownBy(write::run)
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("snapshot");
        }
    }

    @Test
    void erasuresDestroyAndSkipsHideThemAlsoAfterASplit() {
        List<Erase> erasures = new ArrayList<>();
        for (String kind : List.of("stream", "key", "tag", "event")) {
            EventData secret = event("Secret-" + kind).withTag("person", kind);
            texts("1").build().execute("a-" + kind, _ -> List.of(secret, event("1"), event("2")));
            write("a-" + kind, "", "345");
            awaitSnapshots("a-" + kind, "Secret-" + kind + "12345");
            erasures.add(
                    (switch (kind) {
                                case "stream" -> Erase.stream("a-stream");
                                case "key" -> Erase.key("a-key");
                                case "tag" -> Erase.tag("person", kind);
                                default -> Erase.event(secret.id()).keepingSnapshots();
                            })
                            .withId(kind));
        }
        write("a-parent", "", "12");
        Admin.of(admin).changeLayout(LayoutChange.split(0));
        await().atMost(PATIENCE).until(() -> Admin.of(admin).layout().settled());

        write("a-parent", "", "3");
        awaitSnapshots("a-parent", "123");
        Admin.of(admin).skip(admin.read(Source.stream("a-parent")).first().orElseThrow(), "t");
        awaitSnapshots("a-parent", "");

        erasures.forEach(admin.erasures()::erase);
        assertThat(load(texts("1").allowErased(), "a-tag")).isEqualTo("12345 5");
        awaitSnapshots("a-tag", "12345");
        write("a-stream", "", "67");
        assertThat(texts("1").build().load("a-stream").state())
                .as("after a whole erasure")
                .isEqualTo("67");

        await().atMost(PATIENCE)
                .until(() -> erasures.stream().allMatch(admin.erasures()::isFinished));
        assertThat(ByteSearch.inFiles(folder.resolve("data"), "Secret-")).isEmpty();
        assertThat(snapshots("a-tag", "")).as("the one after the erasure").containsExactly("12345");
    }

    @Test
    void noSnapshotThatRacesWithAnErasureSurvivesIt() {
        for (int round = 0; round < 5; round++) {
            String stream = "a-race-" + round;
            EventData secret = event("Racing").withTag("person", stream);
            Aggregates<String> busy = texts("1").allowErased().snapshotEvery(1).build();
            busy.execute(stream, _ -> List.of(secret));
            AtomicBoolean isErased = new AtomicBoolean();
            CompletableFuture<Void> commands =
                    CompletableFuture.runAsync(() -> {
                        while (!isErased.get()) {
                            busy.execute(stream, _ -> List.of(event("")));
                        }
                    });
            try {
                admin.erasures().erase(Erase.tag("person", stream));
            } finally {
                isErased.set(true);
            }
            commands.join();
        }

        await().atMost(PATIENCE).until(() -> admin.erasures().receipt().isFinished());
        assertThat(ByteSearch.inFiles(folder.resolve("data"), "Racing")).isEmpty();
    }
}
