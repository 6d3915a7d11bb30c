package io.ridgeline.it.kurrentdb.errors;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/// Takes a cluster through its stages, and has all clients make the calls of each.
final class TableRun {
    /// A cell of the table.
    record Cell(Situation situation, Language language) {}

    private final FailingCluster cluster;
    private final Map<Language, PublishedClient> clients;
    private final Map<Cell, List<Answer>> results = new HashMap<>();
    private int calls;

    private TableRun(FailingCluster cluster, Map<Language, PublishedClient> clients) {
        this.cluster = cluster;
        this.clients = clients;
    }

    /// {@return the answer for each cell; for a failover, all errors before the success} The cells
    /// of a stage that the cluster cannot enter are missing.
    static Map<Cell, List<Answer>> of(
            List<Situation> table, FailingCluster cluster, Map<Language, PublishedClient> clients) {
        TableRun run = new TableRun(cluster, clients);
        run.run(table);
        return run.results;
    }

    private void run(List<Situation> table) {
        table.stream().filter(Situation::connectsEarly).forEach(this::connect);
        Map<Cell, ClientCall> overloaded = new HashMap<>();
        for (Stage stage : Stream.of(Stage.values()).filter(cluster::canEnter).toList()) {
            List<Situation> rows = table.stream().filter(each -> each.stage() == stage).toList();
            Map<Cell, ClientCall> open = begin(rows, Situation::isOpenBefore);
            open.forEach((cell, call) ->
                    assertThat(await(cell.language(), call, _ -> true).outcome())
                            .as("%s", cell)
                            .isEqualTo(Answer.EVENT));
            cluster.enter(stage);
            finish(open);
            switch (stage) {
                // The node repeats these calls for ten seconds, which the next stages use.
                case OUT_OF_MEMORY, OVERLOADED -> overloaded.putAll(begin(rows, _ -> true));
                case HEALTHY -> {
                    // One at a time, since some errors end all appends of a client.
                    rows.forEach(row -> finish(begin(List.of(row), _ -> true)));
                    finish(overloaded);
                }
                default -> finish(begin(rows, row -> !row.isOpenBefore()));
            }
        }
    }

    private void connect(Situation row) {
        Situation harmless = row.harmless();
        Map<Cell, ClientCall> begun = new HashMap<>();
        clients.keySet()
                .forEach(language ->
                        begun.put(
                                new Cell(harmless, language), begin(harmless, url(row), language)));
        begun.forEach(this::repeatUntilDone);
    }

    /// A client that has lost its node fails differently, so those that connect early serve one
    /// row.
    private String url(Situation row) {
        String url =
                row.failsOver()
                        ? cluster.urlOfAll(row.user())
                        : cluster.url(row.user(), row.stage());
        return row.connectsEarly() ? url + "&connectionName=" + row.name().replace(' ', '-') : url;
    }

    private Map<Cell, ClientCall> begin(List<Situation> rows, Predicate<Situation> isWanted) {
        Map<Cell, ClientCall> begun = new HashMap<>();
        for (Situation row : rows) {
            for (Language language : clients.keySet()) {
                if (isWanted.test(row) && row.appliesTo(language)) {
                    begun.put(new Cell(row, language), begin(row, url(row), language));
                }
            }
        }
        return begun;
    }

    private ClientCall begin(Situation row, String url, Language language) {
        ClientCall call = row.toCall(++calls, url, language);
        client(language).begin(call);
        return call;
    }

    private void finish(Map<Cell, ClientCall> begun) {
        begun.forEach((cell, call) ->
                results.put(
                        cell,
                        cell.situation().failsOver()
                                ? repeatUntilDone(cell, call)
                                : List.of(awaitEnd(cell.language(), call))));
    }

    private List<Answer> repeatUntilDone(Cell cell, ClientCall first) {
        List<Answer> answers = new ArrayList<>(List.of(awaitEnd(cell.language(), first)));
        Awaitility.await()
                .atMost(FailingCluster.PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> {
                    if (!answers.getLast().outcome().equals(Answer.OK)) {
                        answers.add(
                                awaitEnd(
                                        cell.language(),
                                        begin(cell.situation(), first.url(), cell.language())));
                    }
                    assertThat(answers.getLast().outcome())
                            .as("%s: %s", cell, answers.getLast())
                            .isEqualTo(Answer.OK);
                });
        return answers.subList(0, answers.size() - 1);
    }

    private Answer awaitEnd(Language language, ClientCall call) {
        return await(language, call, answer -> !answer.outcome().equals(Answer.EVENT));
    }

    private Answer await(Language language, ClientCall call, Predicate<Answer> isWanted) {
        return Awaitility.await(
                        "%s of %s in %s".formatted(call.operation(), call.streams(), language))
                .atMost(FailingCluster.PATIENCE)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () ->
                                client(language).answers().stream()
                                        .filter(each -> each.number() == call.number())
                                        .filter(isWanted)
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private PublishedClient client(Language language) {
        return Objects.requireNonNull(clients.get(language));
    }
}
