package io.ridgeline.it.appends;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.Aggregate;
import io.ridgeline.client.Aggregates;
import io.ridgeline.client.Append;
import io.ridgeline.client.CommandResult;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.MissingEventsException;
import io.ridgeline.client.Query;
import io.ridgeline.client.QueryResult;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.VersionConflictException;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// Loading a stream and appending to it, on a real node: by hand, and with [Aggregates].
class CommandLoopIT {
    private static Node node;
    private static RidgelineClient client;
    private static RidgelineClient other;

    private final String stream = "s-" + UUID.randomUUID();

    @BeforeAll
    static void start() {
        node =
                Node.on(TestEnvironment.folder(CommandLoopIT.class, "node").resolve("data"))
                        .with("ridgeline.partitions", "1")
                        .start();
        client = RidgelineClient.connect("127.0.0.1:" + node.port());
        other = RidgelineClient.connect("127.0.0.1:" + node.port());
    }

    @AfterAll
    static void stop() {
        client.close();
        other.close();
        node.close();
    }

    /// Reads that end just before, at and after the limit of the shared call.
    @Nested
    class Reads {
        private static final String DATA = "1".repeat(1_000);

        private List<Long> versions(Read read) {
            return read.stream().map(RecordedEvent::version).toList();
        }

        private List<Long> range(long from, long end) {
            return LongStream.range(from, end).boxed().toList();
        }

        @Test
        void returnEachEventOnceWhereverTheyAreCutOff() {
            for (int transaction = 0; transaction < 20; transaction++) {
                Append append = client.append(stream);
                IntStream.range(0, 7)
                        .forEach(
                                _ -> append.event(EventData.json("T", DATA).withTag("of", stream)));
                append.send();
            }
            Source source = Source.stream(stream);
            for (int count = 55; count <= 70; count++) {
                assertThat(versions(client.read(source).limit(count))).isEqualTo(range(0, count));
                assertThat(versions(client.read(source).from(140 - count).linearizable()))
                        .isEqualTo(range(140 - count, 140));
                assertThat(versions(client.read(source).from(count).backward()))
                        .isEqualTo(range(0, count + 1).reversed());
            }
            QueryResult found = client.key(stream).read(Query.tags("of", stream));
            assertThat(found.events()).extracting(RecordedEvent::version).isEqualTo(range(0, 140));
            assertThat(found.position()).isEqualTo(client.end(source));
        }

        @Test
        void returnAnEventThatIsLargerThanTheLimit() {
            EventData large = EventData.json("Large", DATA.repeat(200));
            client.append(stream).event("Small", "1").event(large).event("Small", "2").send();

            assertThat(versions(client.read(Source.stream(stream)))).isEqualTo(range(0, 3));
            assertThat(client.key(stream).read(Query.all()).events()).hasSize(3);
            assertThat(client.get(large.id(), stream).orElseThrow().dataText()).hasSize(200_000);
        }

        @Test
        void findAMatchAfterALongSearch() {
            for (int transaction = 0; transaction < 10; transaction++) {
                Append append = client.append(stream);
                IntStream.range(0, 100).forEach(_ -> append.event("Other", DATA));
                append.send();
            }
            client.append(stream).event("Wanted", "1").send();

            assertThat(
                            versions(
                                    client.read(Source.stream(stream))
                                            .matching(Query.all().types("Wanted"))))
                    .containsExactly(1_000L);
        }
    }

    /// The state is the sum of the numbers in the events.
    @Nested
    class Commands {
        private final List<Long> evolved = Collections.synchronizedList(new ArrayList<>());
        private final Aggregates<Integer> sums = sums(client).build();

        private Aggregates.Builder<Integer> sums(RidgelineClient of) {
            return of.aggregates(
                    0,
                    (sum, event) -> {
                        evolved.add(event.version());
                        return sum + Integer.parseInt(event.dataText());
                    });
        }

        private static Function<Integer, List<EventData>> add(int number) {
            return sum -> {
                if (sum + number < 0) {
                    throw new IllegalArgumentException("only " + sum);
                }
                return List.of(EventData.json("Added", Integer.toString(number)));
            };
        }

        private void addElsewhere(int number) {
            other.append(stream).event("Added", Integer.toString(number)).send();
        }

        @Test
        void applyEachEventOnceWhetherItIsTheirOwnOrAnotherWriters() {
            sums.execute(stream, add(1));
            sums.execute(stream, add(2));
            addElsewhere(10);

            assertThat(sums.execute(stream, add(4)).aggregate()).isEqualTo(new Aggregate<>(17, 3));
            assertThat(evolved).containsExactly(0L, 1L, 2L, 3L);
        }

        @Test
        void seeTheirOwnEventsAsAReadReturnsThem() {
            CommandResult<Integer> result =
                    sums.execute(
                            stream,
                            "key",
                            _ ->
                                    List.of(
                                            EventData.of(
                                                            "Added",
                                                            "application/json",
                                                            new byte[] {'1'})
                                                    .withTag("b", "")
                                                    .withTag("a", "ü")
                                                    .withMetadata("{}"),
                                            EventData.of("Added", "text/plain", new byte[] {'2'})));

            assertThat(result.events())
                    .extracting(Commands::fields)
                    .isEqualTo(
                            client.read(Source.stream(stream, "key")).stream()
                                    .map(Commands::fields)
                                    .toList())
                    .hasSize(2);
        }

        private static List<Object> fields(RecordedEvent event) {
            return List.of(
                    event.toString(),
                    event.id(),
                    event.partitionKey(),
                    event.contentType(),
                    event.data(),
                    event.metadata(),
                    event.tags(),
                    event.created(),
                    event.schemaId());
        }

        @Test
        void areNotRefusedBecauseOfAnOutdatedState() {
            sums.execute(stream, add(1));
            addElsewhere(10);

            assertThat(sums.execute(stream, add(-5)).aggregate().state()).isEqualTo(6);
            assertThatThrownBy(() -> sums.execute(stream, add(-7))).hasMessage("only 6");
        }

        @Test
        void doNotDecideOnNothingBecauseOfAnOutdatedState() {
            Function<Integer, List<EventData>> reset =
                    sum -> sum == 0 ? List.of() : add(-sum).apply(sum);
            assertThat(sums.execute(stream, reset).append()).isEmpty();
            addElsewhere(10);

            assertThat(sums.execute(stream, reset).aggregate()).isEqualTo(new Aggregate<>(0, 1));
        }

        @Test
        void allCountIfTheyCompete() {
            List<Aggregates<Integer>> writers = List.of(sums, sums(other).build());

            IntStream.range(0, 60)
                    .mapToObj(i ->
                            CompletableFuture.runAsync(
                                    () -> writers.get(i % 2).execute(stream, add(1)),
                                    Thread::startVirtualThread))
                    .toList()
                    .forEach(CompletableFuture::join);

            assertThat(sums.load(stream)).isEqualTo(new Aggregate<>(60, 59));
        }

        @Test
        void giveUpAfterTheirAttempts() {
            AtomicInteger decisions = new AtomicInteger();

            assertThatThrownBy(() ->
                            sums(client)
                                    .attemptsMax(3)
                                    .build()
                                    .execute(
                                            stream,
                                            sum -> {
                                                decisions.incrementAndGet();
                                                addElsewhere(1);
                                                return add(1).apply(sum);
                                            }))
                    .isInstanceOf(VersionConflictException.class);

            assertThat(decisions).hasValue(3);
        }

        @Test
        void takeEffectOnceIfTheirIdsComeFromTheRequest() {
            EventData event = EventData.json("Added", "5");
            sums.execute(stream, _ -> List.of(event));

            CommandResult<Integer> repeated = sums.execute(stream, _ -> List.of(event));

            assertThat(repeated.aggregate()).isEqualTo(new Aggregate<>(5, 0));
            assertThat(repeated.append().orElseThrow().isDuplicate()).isTrue();
        }

        @Test
        void readAgainWhatTheCacheHasDropped() {
            Aggregates<Integer> one = sums(client).cacheSize(1).build();
            one.execute(stream, add(1));
            one.load(stream + "-other");

            assertThat(one.execute(stream, add(1)).aggregate().state()).isEqualTo(2);
            assertThat(evolved).containsExactly(0L, 0L, 1L);
        }

        @Test
        void decideWithoutErasedEventsWhetherOrNotTheyWereCached() {
            addElsewhere(100);
            Aggregates<Integer> loading = sums(client).build();
            Aggregates<Integer> refusing = sums(client).build();
            List.of(sums, loading, refusing).forEach(each -> each.load(stream));
            other.erasures().erase(Erase.stream(stream));

            assertThat(loading.load(stream)).isEqualTo(new Aggregate<>(0, 0));
            assertThatThrownBy(() -> refusing.execute(stream, add(-200))).hasMessage("only 0");
            assertThat(sums.execute(stream, add(1)).aggregate()).isEqualTo(new Aggregate<>(1, 1));
            assertThat(sums(client).attemptsMax(1).build().execute(stream, add(1)).aggregate())
                    .isEqualTo(new Aggregate<>(2, 2));
            assertThatThrownBy(() -> sums(client).refusePlaceholders().build().load(stream))
                    .hasMessageContaining("is erased");
        }

        @Test
        void loadWithoutEventsThatWereTrimmedSinceTheyWereCached() {
            Aggregates<Integer> lenient = sums(client).allowTrimmed().build();
            lenient.execute(stream, add(5));
            other.trim(stream).keepLast(0).send();
            assertThat(lenient.load(stream)).isEqualTo(new Aggregate<>(0, 0));
        }

        @Test
        void decideWithoutEventsThatWereTrimmedSinceTheyWereCached() {
            addElsewhere(100);
            addElsewhere(10);
            Aggregates<Integer> lenient = sums(client).allowTrimmed().attemptsMax(1).build();
            List.of(sums, lenient).forEach(each -> each.load(stream));
            other.trim(stream).keepLast(1).send();

            assertThatThrownBy(() -> sums.execute(stream, add(1)))
                    .hasMessageContaining("a trim has deleted versions 0 to 0");
            assertThat(lenient.execute(stream, add(1)).aggregate())
                    .isEqualTo(new Aggregate<>(11, 2));
        }

        @Test
        void readATrimmedStreamOnce() {
            addElsewhere(100);
            addElsewhere(10);
            client.trim(stream).keepLast(1).send();
            Aggregates<Integer> lenient = sums(client).allowTrimmed().build();

            lenient.execute(stream, add(1));
            lenient.execute(stream, add(1));
            lenient.load(stream);

            assertThat(evolved).containsExactly(1L, 2L, 3L);
        }

        @Test
        void refuseATrimmedStreamUnlessThatIsAllowed() {
            addElsewhere(1);
            addElsewhere(2);
            for (int kept : List.of(1, 0)) {
                client.trim(stream).keepLast(kept).send();

                assertThatThrownBy(() -> sums.execute(stream, add(1)))
                        .hasMessageContaining("a trim has deleted versions 0 to " + (1 - kept));
                assertThat(sums(client).allowTrimmed().build().load(stream))
                        .isEqualTo(new Aggregate<>(2 * kept, 1));
            }
            assertThat(sums(client).allowTrimmed().build().execute(stream, add(7)).aggregate())
                    .isEqualTo(new Aggregate<>(7, 2));
        }

        @Test
        void decideWithoutEventsThatWereSkippedSinceTheyWereCached() {
            Aggregates<Integer> once = sums(client).allowErased().attemptsMax(1).build();
            Aggregates<Integer> strict = sums(client).build();
            RecordedEvent wrong = once.execute(stream, add(100)).events().getFirst();
            strict.load(stream);
            Admin.of(other).skip(wrong, "test");

            assertThatThrownBy(() -> strict.execute(stream, add(1)))
                    .isInstanceOf(MissingEventsException.class);
            assertThat(once.execute(stream, add(1)).aggregate()).isEqualTo(new Aggregate<>(1, 1));
        }

        @Test
        void needNoSecondAttemptForEarlierSkipsAndThenUseTheCache() {
            Admin.of(other).skip(sums.execute(stream, add(100)).events().getFirst(), "test");
            addElsewhere(10);
            Aggregates<Integer> once = sums(client).allowErased().attemptsMax(1).build();

            assertThat(once.execute(stream, add(1)).aggregate()).isEqualTo(new Aggregate<>(11, 2));
            evolved.clear();
            once.execute(stream, add(1));

            assertThat(evolved).containsExactly(3L);
        }
    }
}
