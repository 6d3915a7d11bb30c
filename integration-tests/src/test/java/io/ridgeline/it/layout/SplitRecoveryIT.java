package io.ridgeline.it.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.QuorumRecovery;
import io.ridgeline.admin.RecoveryPlan;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.client.Source;
import io.ridgeline.client.TimerChange;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The only node that survives has missed a split, and the others return after its recovery (E13).
/// Follows `docs/reference/recovery.md`.
@Tag("long")
class SplitRecoveryIT {
    private static final String STREAM = "account-1";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final ConditionFactory AWAIT = Awaitility.await().atMost(PATIENCE);

    private final Path folder = TestEnvironment.folder(SplitRecoveryIT.class, "cluster");

    @Test
    void theEventsOfTheChildrenAreExportedAndTheSplitIsRepeated() {
        try (LocalCluster cluster =
                        LocalCluster.of(
                                        folder,
                                        3,
                                        launcher -> launcher.with("ridgeline.partitions", "1"))
                                .start();
                RidgelineClient client =
                        RidgelineClient.builder()
                                .servers(cluster.addresses())
                                .timeout(PATIENCE)
                                .build()) {
            cluster.logOnFailure(() -> {
                splitWithoutTheThirdNode(cluster, client);
                recoverOnTheThirdNode(cluster, client);
                client.append(STREAM).event("AfterRecovery", "{}").send();

                Cli cli = new Cli(folder, cluster.node(3).port());
                // Fenced nodes do not become ready.
                cluster.launch(1);
                cluster.launch(2);
                rejoin(cli, client, "n1");
                rejoin(cli, client, "n2");
                AWAIT.untilAsserted(() -> {
                    assertThat(Admin.of(client).layout().settled()).isTrue();
                    assertThat(Admin.of(client).health().findings())
                            .allMatch(finding -> finding.code().equals("RECOVERED"));
                });

                assertThat(folder.resolve("n1-children.jsonl"))
                        .content()
                        .contains("InChild")
                        .doesNotContain("$schemas");
                cli.lines("import", "n1-children.jsonl");
                try (Stream<RecordedEvent> events =
                        client.read(Source.stream(STREAM)).linearizable().stream()) {
                    assertThat(
                                    events.map(event ->
                                            event.type()
                                                    + (event.partition() == 0
                                                            ? " in the parent"
                                                            : " in a child")))
                            .containsExactly(
                                    "BeforeSplit in the parent",
                                    "AfterRecovery in the parent",
                                    "InChild in a child");
                }
                assertThat(client.timers().pending(STREAM))
                        .singleElement()
                        .returns("\"kept\"", PendingTimer::name)
                        .returns("7", timer -> timer.tags().getFirst().value())
                        .returns(true, PendingTimer::isPaused);
                assertPositionsInTheOldChildrenAreRefused(client);
                assertThat(cluster.logs()).doesNotContain("internal error");
            });
        }
    }

    private static void assertPositionsInTheOldChildrenAreRefused(RidgelineClient client) {
        int child = client.end(Source.key(STREAM)).partitions().firstKey();
        Position old = Position.parse(child + ":0:-1");
        for (Source source : List.of(Source.all(), Source.stream(STREAM))) {
            assertThatThrownBy(() -> client.read(source).after(old).first())
                    .isInstanceOfSatisfying(
                            RidgelineException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.HISTORY_MISMATCH));
        }

        // A client writes this after it has read the parent to its new end.
        Position valid = Position.parse(client.end(Source.partition(0)) + "," + old);
        assertThat(client.read(Source.stream(STREAM)).after(valid).first().map(RecordedEvent::type))
                .contains("InChild");
    }

    private static void splitWithoutTheThirdNode(LocalCluster cluster, RidgelineClient client) {
        client.append(STREAM).event("BeforeSplit", "{}").send();
        // The first start of the system partition needs all nodes.
        AWAIT.untilAsserted(() -> {
            GetStatusResponse status = cluster.status(3);
            assertThat(status.getSystemPartition().getLog().getVoter()).isTrue();
            assertThat(status.getPartitions(0).getWatermark()).isZero();
        });
        cluster.kill(3);
        Admin.of(client).changeLayout(LayoutChange.split(0));
        AWAIT.until(() ->
                client.append(STREAM + "-probe").event("Probed", "{}").send().partition() > 0);
        Duration delay = Duration.ofDays(30);
        client.append(STREAM)
                .event("InChild", "{}")
                .timer(TimerChange.after("\"kept\"", delay, "Due").withTag("user", "7"))
                .timer("cancelled", delay, "Due")
                .send();
        client.append(STREAM).cancelTimer("cancelled").send();
        client.schemas().register("Count", SchemaDefinition.jsonSchema("{}"));
    }

    private static void recoverOnTheThirdNode(LocalCluster cluster, RidgelineClient client) {
        cluster.kill(1);
        cluster.kill(2);
        cluster.launch(3);
        AWAIT.ignoreExceptions()
                .untilAsserted(() -> {
                    QuorumRecovery recovery = Admin.of(client).recovery();
                    RecoveryPlan plan = recovery.plan(recovery.unavailablePartitions(), null);
                    assertThat(plan.steps()).hasSize(2);
                    assertThat(recovery.recover(plan, "test")).isEmpty();
                });
        cluster.awaitReady(3);
    }

    private static void rejoin(Cli cli, RidgelineClient client, String node) {
        AWAIT.until(
                () -> Admin.of(client).recovery().fencedPartitions(node),
                fenced -> fenced.size() == 4);
        cli.lines(
                "partition",
                "rejoin",
                "--yes",
                "0",
                "2147483648",
                "--node",
                node,
                "--export",
                node + "-parent.jsonl");
        AWAIT.until(() ->
                Admin.of(client).health().findings().stream()
                        .noneMatch(finding ->
                                finding.node().equals(node) && finding.partition() == 0));
        cli.lines(
                "partition",
                "rejoin",
                "--yes",
                "--all",
                "--node",
                node,
                "--export",
                node + "-children.jsonl");
    }
}
