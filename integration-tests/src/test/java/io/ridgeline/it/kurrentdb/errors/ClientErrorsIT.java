package io.ridgeline.it.kurrentdb.errors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.opentest4j.TestAbortedException;

/// Each client of KurrentDB gives its program the error that `kurrentdb-errors.yaml` names.
@Tag("slow")
@Processes
class ClientErrorsIT {
    @TestFactory
    List<DynamicNode> clientsReportEachError() throws IOException {
        return run(Language.JAVA, Language.NODE, Language.PYTHON, Language.GO);
    }

    /// Compiling this client takes minutes.
    @Tag("long")
    @TestFactory
    List<DynamicNode> theClientForRustReportsEachError() throws IOException {
        return run(Language.RUST);
    }

    private static List<DynamicNode> run(Language... languages) throws IOException {
        List<DynamicNode> tests = new ArrayList<>();
        Map<Language, PublishedClient> clients = new EnumMap<>(Language.class);
        try {
            for (Language language : languages) {
                try {
                    clients.put(language, language.start(ClientErrorsIT.class));
                } catch (TestAbortedException e) {
                    tests.add(skipped(language, e));
                }
            }
            if (!clients.isEmpty()) {
                tests.addAll(run(clients));
            }
        } finally {
            clients.values().forEach(PublishedClient::close);
        }
        return tests;
    }

    private static DynamicTest skipped(Language language, TestAbortedException cause) {
        String reason =
                "KurrentDB's client for %s is not tested: %s"
                        .formatted(language.key(), cause.getMessage());
        // Maven does not print why a test was skipped.
        System.out.println(reason);
        return dynamicTest(language.key(), () -> abort(reason));
    }

    private static List<? extends DynamicNode> run(Map<Language, PublishedClient> clients)
            throws IOException {
        List<Situation> table = Situation.all();
        try (FailingCluster cluster =
                new FailingCluster(TestEnvironment.folder(ClientErrorsIT.class, "cluster"))) {
            cluster.start();
            Map<TableRun.Cell, List<Answer>> results = TableRun.of(table, cluster, clients);
            assertThat(cluster.logs()).doesNotContain("internal error");
            return clients.keySet().stream()
                    .map(language ->
                            dynamicContainer(
                                    language.key(),
                                    table.stream()
                                            .filter(row -> row.appliesTo(language))
                                            .map(row ->
                                                    check(
                                                            new TableRun.Cell(row, language),
                                                            results))))
                    .toList();
        }
    }

    private static DynamicTest check(TableRun.Cell cell, Map<TableRun.Cell, List<Answer>> results) {
        Situation row = cell.situation();
        return dynamicTest(
                row.name(),
                () ->
                        assertThat(answersOf(cell, results))
                                .allSatisfy(answer ->
                                        assertThat(row.describe(answer))
                                                .as(
                                                        "%s, in %s: %s",
                                                        row.name(),
                                                        cell.language().key(),
                                                        answer.message())
                                                .isIn(row.expected(cell.language()))));
    }

    private static List<Answer> answersOf(
            TableRun.Cell cell, Map<TableRun.Cell, List<Answer>> results) {
        Stage stage = cell.situation().stage();
        assumeTrue(
                results.containsKey(cell) || !stage.needsFullDisk(),
                "only root can mount a disk to fill");
        return Objects.requireNonNull(results.get(cell));
    }
}
