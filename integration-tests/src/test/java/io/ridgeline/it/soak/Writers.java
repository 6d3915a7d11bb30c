package io.ridgeline.it.soak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kurrent.dbclient.AppendToStreamOptions;
import io.kurrent.dbclient.StreamState;
import io.ridgeline.client.Aggregates;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendAcross;
import io.ridgeline.client.Expect;
import io.ridgeline.client.Query;
import io.ridgeline.client.QueryResult;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.ServerFaultException;
import io.ridgeline.client.Source;
import io.ridgeline.it.events.TextCodec;
import io.ridgeline.it.soak.Ledger.Line;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;

/// Fills the [Ledger] in every way that an application can append. Each stream has one writer,
/// which repeats an append until it is acknowledged, so any conflict is a defect.
final class Writers implements AutoCloseable {
    private static final String SHARED_KEY = "orders";

    private final Endpoints endpoints;
    private final Ledger ledger;
    private final Activities activities;
    private final RidgelineClient client;
    private final KurrentDbConnection kurrentDb;
    private final HttpClient http;
    private volatile boolean isUpgraded;

    private interface Writer {
        void append(Line line) throws Exception;
    }

    /// Starts the writers.
    ///
    /// @param latencies receives the nanoseconds of each plain command
    Writers(Endpoints endpoints, Ledger ledger, Activities activities, LongConsumer latencies) {
        this.endpoints = endpoints;
        this.ledger = ledger;
        this.activities = activities;
        client = endpoints.connect();
        http = endpoints.newHttpClient();
        kurrentDb = new KurrentDbConnection(endpoints);
        start(
                "java",
                30,
                line -> {
                    long start = System.nanoTime();
                    loadAndAppend(line);
                    latencies.accept(System.nanoTime() - start);
                });
        start("query", 200, this::appendByQuery);
        start("http", 100, this::appendOverHttp);
        start("kurrentdb", 100, this::appendAsKurrentDb);
        startAggregates();
        startTransactions();
    }

    /// Notes that no node of the previous release is left.
    void onUpgraded() {
        isUpgraded = true;
    }

    /// Also repeats an internal error until the upgrade is finished: a stopping node of 0.3 gives
    /// one for an append that it can no longer check against its schema.
    private <T> T persistently(Callable<T> call) throws Exception {
        return Activities.persistently(() -> {
            try {
                return call.call();
            } catch (ServerFaultException e) {
                if (isUpgraded) {
                    throw e;
                }
                throw new IOException(e);
            }
        });
    }

    private void start(String name, int pauseMillis, Writer writer) {
        Ledger.Series series = ledger.new Series(name);
        activities.repeat(
                "writer " + name,
                Duration.ofMillis(pauseMillis),
                random -> {
                    Line line = series.next(random);
                    writer.append(line);
                    ledger.acknowledge(line);
                });
    }

    private Append appendOf(Line line) {
        return client.append(line.stream())
                .expect(Expect.version(line.version() - 1))
                .event(line.event());
    }

    private void loadAndAppend(Line line) throws Exception {
        assertThat(
                        persistently(() ->
                                client.read(Source.stream(line.stream())).linearizable().stream()
                                        .count()))
                .as("the events before %s", line)
                .isEqualTo(line.version());
        persistently(appendOf(line)::send);
    }

    private void appendByQuery(Line line) throws Exception {
        Query query = Query.tags(Ledger.CATEGORY, line.stream());
        QueryResult read = persistently(() -> client.key(SHARED_KEY).read(query));
        assertThat(read.events()).as("the events before %s", line).hasSize((int) line.version());
        persistently(
                client.append(line.stream())
                                .partitionKey(SHARED_KEY)
                                .expectNone(query, read.position())
                                .event(line.event())
                        ::send);
    }

    private void appendOverHttp(Line line) throws Exception {
        String path =
                "/v1/streams/%s?expect=%s"
                        .formatted(
                                line.stream(), line.version() == 0 ? "none" : line.version() - 1);
        String body =
                "{\"id\": \"%s\", \"type\": \"%s\", \"data\": %s}"
                        .formatted(line.id(), Ledger.TYPE, line.data());
        Endpoints.send(
                http,
                () ->
                        endpoints
                                .http(path)
                                .header("Content-Type", "application/json")
                                .POST(BodyPublishers.ofString(body)));
    }

    private void appendAsKurrentDb(Line line) throws Exception {
        StreamState expected =
                line.version() == 0
                        ? StreamState.noStream()
                        : StreamState.streamRevision(line.version() - 1);
        kurrentDb.call(connection ->
                connection.appendToStream(
                        line.stream(),
                        AppendToStreamOptions.get().streamState(expected),
                        io.kurrent.dbclient.EventData.builderAsJson(
                                        line.id(), Ledger.TYPE, line.data().getBytes(UTF_8))
                                .build()));
    }

    /// The state has a character for each event. Without a cache, each command loads a snapshot.
    private void startAggregates() {
        Aggregates<String> aggregates =
                client.aggregates("", (state, _) -> state + "x")
                        .cacheSize(0)
                        .snapshots("1", new TextCodec())
                        .snapshotEvery(7)
                        .build();
        start(
                "aggregate",
                100,
                line -> {
                    // After an unknown outcome, the event may be in the state already.
                    String state =
                            persistently(() ->
                                    aggregates
                                            .execute(
                                                    line.stream(),
                                                    before ->
                                                            before.length() == line.version()
                                                                    ? List.of(line.event())
                                                                    : List.of())
                                            .aggregate()
                                            .state());
                    assertThat(state)
                            .as("the state after %s", line)
                            .hasSize((int) line.version() + 1);
                });
    }

    private void startTransactions() {
        Ledger.Series debits = ledger.new Series("debit");
        Ledger.Series credits = ledger.new Series("credit");
        activities.repeat(
                "writer over two keys",
                Duration.ofMillis(300),
                random -> {
                    Line debit = debits.next(random);
                    Line credit = credits.next(random);
                    AppendAcross transaction =
                            client.appendAcross(appendOf(debit), appendOf(credit));
                    persistently(transaction::send);
                    ledger.acknowledge(debit);
                    ledger.acknowledge(credit);
                });
    }

    @Override
    public void close() {
        http.shutdownNow();
        kurrentDb.close();
        client.close();
    }
}
