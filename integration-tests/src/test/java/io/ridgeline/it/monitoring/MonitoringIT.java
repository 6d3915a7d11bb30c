package io.ridgeline.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.restassured.RestAssured;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.admin.ReplicaAction;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetNodeDetailsRequest;
import io.ridgeline.api.v1.HealthFinding;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.Subscriber;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.Prometheus;
import io.ridgeline.it.process.SlowDisk;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import io.ridgeline.it.wire.OtlpReceiver;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.groups.Tuple;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Causes faults on three nodes, and finds them as an operator would. Each test begins with n1 as
/// the coordinator of everything.
@Tag("slow")
@Processes
class MonitoringIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path FOLDER = TestEnvironment.folder(MonitoringIT.class, "cluster");
    private static final Path ALERTS =
            TestEnvironment.root().resolve("dist/deploy/prometheus/alerts.yml");
    private static final int PARTITIONS = 2;
    private static final String SECRET = "open-sesame";

    private static OtlpReceiver receiver;
    private static LocalCluster cluster;
    private static RidgelineClient client;

    @BeforeAll
    static void start() throws IOException {
        receiver = new OtlpReceiver();
        cluster =
                LocalCluster.of(
                                FOLDER,
                                3,
                                launcher ->
                                        launcher.withoutHandBack()
                                                .withoutHandOver()
                                                .with("ridgeline.health.slow", "1m")
                                                .with(
                                                        "ridgeline.partitions",
                                                        Integer.toString(PARTITIONS))
                                                .with("ridgeline.monitoring.interval", "250ms")
                                                .with("ridgeline.monitoring.stalled-after", "3s")
                                                .with("ridgeline.monitoring.stuck-after", "1s")
                                                .with(
                                                        "ridgeline.tracing.endpoint",
                                                        receiver.endpoint()
                                                                .replace(
                                                                        "//",
                                                                        "//node:" + SECRET + "@"))
                                                .with("quarkus.otel.bsp.schedule.delay", "200ms"))
                        .start();
        client = RidgelineClient.builder().servers(cluster.addresses()).timeout(PATIENCE).build();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
        receiver.close();
    }

    @AfterEach
    void noNodeHasAnInternalError() {
        assertThat(cluster.logs()).doesNotContain("internal error");
    }

    @BeforeEach
    void coordinateOnTheFirstNode() {
        eventually(() -> {
            assertThat(Admin.of(client).health().findings()).isEmpty();
            IntStream.range(0, PARTITIONS)
                    .forEach(partition -> Admin.of(client).transfer(partition, "n1"));
            assertThat(cluster.coordinators(2).values()).containsOnly(1);
        });
    }

    private static void eventually(ThrowingRunnable assertion) {
        cluster.eventually(PATIENCE, assertion);
    }

    private static Cli cli() {
        return Cli.inThisJvm(FOLDER, cluster.node(2).port());
    }

    private static NodeDetails details(int node) {
        return cluster.node(node)
                .admin()
                .getNodeDetails(GetNodeDetailsRequest.getDefaultInstance());
    }

    private static void awaitFinding(int node, String code) {
        eventually(() ->
                assertThat(details(node).getFindingsList())
                        .extracting(HealthFinding::getCode)
                        .contains(code));
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    @Test
    void oneCommandExplainsTheWritesThatASlowDiskDelays() {
        try (SlowDisk _ = new SlowDisk(FOLDER, cluster.node(1), Duration.ofMillis(120));
                ClusterLoad _ = ClusterLoad.start(cluster.addresses(), 1, PATIENCE)) {
            awaitFinding(1, "DISK_SLOW");
            eventually(() ->
                    assertThat(cli().run("health").out())
                            .contains(
                                    "DISK_SLOW on n1: an fsync takes",
                                    "ridgeline partition transfer")
                            .containsPattern(
                                    "queue +order +replicate +fsync +quorum +confirm +forward +reply"));
        }
    }

    @Test
    void aNodeReportsItsStalledDiskAndTheOthersReportTheTakeover() {
        try (SlowDisk _ = new SlowDisk(FOLDER, cluster.node(1), Duration.ofMinutes(5))) {
            // Through n2, because a direct append may block the thread of the connection (decision
            // 1).
            var _ =
                    EventStoreGrpc.newFutureStub(cluster.node(2).channel())
                            .append(Requests.append(Requests.event("stalled", "Seen", "{}")));
            awaitFinding(1, "DISK_STALLED");
            eventually(() ->
                    cluster.node(2)
                            .events()
                            .withDeadlineAfter(5, TimeUnit.SECONDS)
                            .append(Requests.append(Requests.event("stalled", "Missed", "{}"))));
            eventually(() ->
                    assertThat(cli().lines("partition", "list"))
                            .anySatisfy(partition -> {
                                assertThat(partition.at("/lastTakeover/cause").asText())
                                        .isEqualTo("failure");
                                assertThat(List.of("entries", "bytes", "seconds"))
                                        .allMatch(unit ->
                                                partition.at("/replicas/0/" + unit).asDouble() > 0);
                            }));
        }
    }

    @Test
    void aHandlerThatHangsIsStalledEvenWithFewEvents() {
        CompletableFuture<String> released = new CompletableFuture<>();
        client.append("invoices").event("Sent", "{}").event("Paid", "{}").send();
        client.append("other").partitionKey("invoices").event("Sent", "{}").send();
        try (Subscription _ =
                        client.subscribe(Source.stream("invoices"))
                                .name("hung")
                                .start(_ -> released.join());
                Subscription _ =
                        client.subscribe(Source.all())
                                .type("Rare")
                                .name("filtered")
                                .start(_ -> {});
                Subscription _ = client.subscribe(Source.all()).start(_ -> {})) {
            awaitSubscribers(
                    tuple("hung", 2L, true), tuple("filtered", 0L, false), tuple("", 0L, false));
            assertThat(cli().json("subscribers", "--stalled").get("lagSeconds").asDouble())
                    .isPositive();
            released.complete("");
            awaitSubscribers(
                    tuple("hung", 0L, false), tuple("filtered", 0L, false), tuple("", 0L, false));
        }
    }

    /// Parks one stream, and hangs in another one until it is released.
    private static GroupMember startTroubledGroup(String name, CompletableFuture<String> released) {
        client.append(name + "-bad").event("Seen", "{}").send();
        GroupMember member =
                client.group(name)
                        .shared()
                        .streamPrefix(name + "-")
                        .attempts(1)
                        .listener(new GroupMember.Listener() {})
                        .start(event -> {
                            if (event.stream().endsWith("-bad")) {
                                throw new IllegalStateException("bad event");
                            }
                            released.join();
                        });
        eventually(() -> assertThat(client.groups().status(name).parkedStreams()).isOne());
        client.append(name + "-slow").event("Seen", "{}").send();
        return member;
    }

    private static List<Integer> nodesWithSeriesOf(String group) {
        return cluster.numbers().stream()
                .filter(node ->
                        RestAssured.get(
                                        "http://127.0.0.1:%d/q/metrics"
                                                .formatted(cluster.node(node).managementPort()))
                                .asString()
                                .contains("group=\"" + group + "\""))
                .toList();
    }

    @Test
    void theFindingsAndSeriesOfGroupsFollowTheirLeader() {
        CompletableFuture<String> released = new CompletableFuture<>();
        client.group("lonely").source(Source.stream("mail-bad")).create();
        try (GroupMember _ = startTroubledGroup("mail", released)) {
            try {
                eventually(() ->
                        assertThat(
                                        CommandTree.run(
                                                        "health",
                                                        "--server",
                                                        "127.0.0.1:" + cluster.node(2).port())
                                                .out())
                                .contains(
                                        "GROUP_MEMBER_BUSY on n1: group mail has a member",
                                        "GROUP_STREAMS_PARKED on n1: group mail has 1 parked stream")
                                .containsPattern(
                                        "GROUP_STALLED on n1: group lonely .* with 1 waiting, and has no members"));
                assertThat(nodesWithSeriesOf("mail")).containsExactly(1);
            } finally {
                released.complete("");
            }

            IntStream.range(0, PARTITIONS)
                    .forEach(partition ->
                            eventually(() -> Admin.of(client).transfer(partition, "n3")));
            awaitFinding(3, "GROUP_STREAMS_PARKED");
            eventually(() -> {
                assertThat(nodesWithSeriesOf("mail")).containsExactly(3);
                assertThat(details(1).getFindingsList())
                        .noneMatch(each -> each.getCode().startsWith("GROUP_"));
            });
        }
        client.groups().delete("mail", false);
        client.groups().delete("lonely", false);
        eventually(() -> assertThat(nodesWithSeriesOf("mail")).isEmpty());
    }

    private static void awaitSubscribers(Tuple... expected) {
        eventually(() ->
                assertThat(
                                Admin.of(client)
                                        .monitoring()
                                        .subscribers()
                                        .byNode()
                                        .values()
                                        .stream()
                                        .flatMap(List::stream))
                        .extracting(
                                Subscriber::getName,
                                Subscriber::getLagEvents,
                                each -> each.getStalledSeconds() > 0)
                        .containsOnly(expected));
    }

    @Test
    void auditRecordsSurviveAKill() {
        eventually(() -> Admin.of(client).changeReplica(0, "n3", ReplicaAction.DRAIN, true));
        Admin.of(client).transfer(0, "n3");
        assertThatThrownBy(() ->
                        cluster.node(1)
                                .admin()
                                .transferPartition(
                                        TransferPartitionRequest.newBuilder()
                                                .setNode("n9")
                                                .build()))
                .isInstanceOf(StatusRuntimeException.class);
        cluster.kill(1);
        try {
            awaitFinding(2, "NODE_UNREACHABLE");
            eventually(() ->
                    assertThat(Admin.of(client).monitoring().nodes().failures())
                            .containsOnlyKeys("n1"));
        } finally {
            cluster.restart(1);
        }
        eventually(() ->
                assertThat(cli().lines("audit"))
                        .map(record ->
                                Stream.of("clientAddress", "operation", "request", "result")
                                        .map(field -> record.get(field).asText())
                                        .collect(Collectors.joining(" ")))
                        .contains(
                                "127.0.0.1 TransferPartition partition: 0 node: \"n3\" OK",
                                "127.0.0.1 TransferPartition partition: 0 node: \"n9\" INVALID_REQUEST")
                        .noneMatch(line ->
                                line.contains("DRAIN") || line.contains("NOT_COORDINATOR")));
    }

    @Test
    void theArchiveDescribesAllNodesWithoutSecrets() throws IOException {
        eventually(() -> assertThat(Admin.of(client).monitoring().nodes().byNode()).hasSize(3));
        cli().json("diagnostics", "--output", FOLDER.resolve("report.zip").toString());
        Map<String, String> expected =
                Map.of(
                        "configuration.txt",
                        "node:********@",
                        "versions.txt",
                        "ridgeline=",
                        "metrics.txt",
                        "ridgeline_ready",
                        "threads.txt",
                        "ridgeline-bucket-0",
                        "log.txt",
                        "recovered in",
                        "node.json",
                        "\"watermark\"");
        try (FileSystem zip = FileSystems.newFileSystem(FOLDER.resolve("report.zip"))) {
            for (int node : cluster.numbers()) {
                expected.forEach((file, text) ->
                        assertThat(zip.getPath("n" + node, file))
                                .content()
                                .contains(text)
                                .doesNotContain(SECRET));
            }
        }
    }

    @Test
    void aTraceFollowsAForwardedWriteToAllReplicas() {

        String trace = "a".repeat(32);
        cluster.node(2)
                .events()
                .append(
                        Requests.append(Requests.event("traced", "Seen", "{}")).toBuilder()
                                .setTraceparent("00-" + trace + "-1111111111111111-01")
                                .build());
        eventually(() ->
                assertThat(tree(trace, "1111111111111111"))
                        .isEqualTo(
                                "append@n2(coordinate@n1(confirm fsync order queue quorum replicate store@n2(fsync queue) store@n3(fsync queue)) forward queue reply)"));
    }

    @Test
    void everyFrontPassesOnTheTraceWithItsState() {
        String trace = "c".repeat(32);
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER),
                "00-" + trace + "-1111111111111111-01");
        headers.put(Metadata.Key.of("tracestate", Metadata.ASCII_STRING_MARSHALLER), "dd=s:1");
        cluster.node(2)
                .events()
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .append(Requests.append(Requests.event("traced", "Seen", "{}")));
        new Http(cluster.node(2).managementPort())
                .with("{'type':'Seen'}")
                .header("traceparent", "00-" + trace + "-2222222222222222-01")
                .header("tracestate", "dd=s:1")
                .post("/streams/traced")
                .then()
                .statusCode(201);
        try (RidgelineClient client =
                RidgelineClient.builder()
                        .servers("127.0.0.1:" + cluster.node(2).port())
                        .correlate()
                        .build()) {
            client.append("traced")
                    .event("Seen", "{}")
                    .tracestate("dd=s:1")
                    .traceparent("00-" + trace + "-3333333333333333-01")
                    .send();
            try (var _ =
                    Span.wrap(
                                    SpanContext.create(
                                            trace,
                                            "4444444444444444",
                                            TraceFlags.getSampled(),
                                            TraceState.builder().put("dd", "s:1").build()))
                            .makeCurrent()) {
                client.append("traced").event("Seen", "{}").send();
            }
        }

        // The Java client may go to the coordinator directly.
        eventually(() ->
                assertThat(List.of("3333333333333333", "4444444444444444"))
                        .map(parent -> tree(trace, parent))
                        .allMatch(tree -> tree.startsWith("append@")));
        eventually(() ->
                assertThat(List.of("1111111111111111", "2222222222222222"))
                        .map(parent -> tree(trace, parent))
                        .allMatch(tree -> tree.startsWith("append@n2(coordinate@n1(")));
        assertThat(receiver.spans())
                .filteredOn(span -> span.trace().equals(trace))
                .allMatch(span -> span.state().equals("dd=s:1"));
    }

    @Test
    void onlySampledWritesAreTraced() {
        String trace = "b".repeat(32);
        try (RidgelineClient direct =
                RidgelineClient.connect("127.0.0.1:" + cluster.node(1).port())) {
            for (String flags : List.of("00", "nonsense", "01")) {
                direct.append("traced")
                        .event("Seen", "{}")
                        .traceparent("00-" + trace + "-1111111111111111-" + flags)
                        .send();
            }
        }
        eventually(() ->
                assertThat(tree(trace, "1111111111111111"))
                        .isEqualTo(
                                "append@n1(confirm fsync order queue quorum replicate reply store@n2(fsync queue) store@n3(fsync queue))"));
        assertThat(receiver.spans())
                .allMatch(span -> span.trace().matches("a+|b+|c+") && span.nanos() >= 0);
    }

    /// {@return the descendants of a span, sorted by name}
    private static String tree(String trace, String parent) {
        return receiver.spans().stream()
                .filter(span -> span.trace().equals(trace) && span.parent().equals(parent))
                .map(span -> {
                    String children = tree(trace, span.id());
                    return children.isEmpty()
                            ? span.name()
                            : "%s@%s(%s)".formatted(span.name(), span.node(), children);
                })
                .sorted()
                .collect(Collectors.joining(" "));
    }

    @Test
    void theAlertsPassTheirUnitTests() throws IOException {
        TestEnvironment.assumeInstalled("promtool");
        Path tests = ALERTS.resolveSibling("alerts-test.yml");
        Outcome outcome = Command.of(FOLDER, "promtool", "test", "rules", tests.toString()).run();
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        assertThat(tests).content().contains(find("alert: (\\w+)", Files.readString(ALERTS)));
    }

    @Test
    void prometheusHasDataForAllAlertsAndPanels() throws IOException {
        String dashboard =
                Files.readString(
                        TestEnvironment.root().resolve("dist/deploy/grafana/ridgeline.json"));
        List<String> queries =
                new ArrayList<>(find("(ridgeline_\\w+(\\{.*?})?)", Files.readString(ALERTS)));
        Outcome.parse(dashboard)
                .findValuesAsText("expr")
                .forEach(query ->
                        queries.add(
                                query.replace("$job", "ridgeline")
                                        .replace("$__rate_interval", "1m")));
        queries.add(
                "ALERTS{alertname='RidgelineSubscriberStalled', subscriber='billing', alertstate='firing'}");
        queries.add("sum(rate(ridgeline_events_total[1m])) > 0");
        queries.add("count(rate(ridgeline_bucket_cpu_seconds_total{bucket='0'}[1m]) > 0) == 3");
        queries.add(
                "ALERTS{alertname='RidgelineGroupStalled', group='unattended', alertstate='firing'}");
        client.group("unattended").create();
        queries.add(
                "count(sum by (phase) (rate(ridgeline_append_phase_seconds_sum{phase!='forward'}[1m])) > 0) == 7");
        CompletableFuture<String> released = new CompletableFuture<>();
        try (Prometheus prometheus = new Prometheus(FOLDER, cluster.nodes());
                ClusterLoad _ = ClusterLoad.start(cluster.addresses(), 1, PATIENCE);
                // The shared client may leave a node after the other tests' faults, and a
                // subscription
                // cannot come back while its handler is blocked.
                RidgelineClient own = RidgelineClient.connect(cluster.addresses());
                Subscription _ =
                        own.subscribe(Source.all()).name("billing").start(_ -> released.join())) {
            eventually(() -> {
                queries.removeIf(query -> !prometheus.query(query).isEmpty());
                assertThat(queries).as("queries without data").isEmpty();
            });
        } finally {
            released.complete("");
            client.groups().delete("unattended", false);
        }
    }

    @Test
    void everyAlertHasARunbookWhoseCommandsWork() throws IOException {
        String runbooks =
                Files.readString(TestEnvironment.root().resolve("docs/operating/runbooks.md"));
        assertThat(find("## (\\w+)", runbooks))
                .isEqualTo(find("alert: (\\w+)", Files.readString(ALERTS)));
        eventually(() -> Admin.of(client).planLayout(LayoutChange.balance()));
        client.group("billing").type("Never").create();
        assertThat(find("(?m)^  ridgeline (.*)", runbooks))
                .isNotEmpty()
                .allSatisfy(command -> {
                    boolean isTransfer = command.startsWith("partition transfer");
                    if (isTransfer) {
                        coordinateOnTheFirstNode();
                    }
                    // Only a process has its own folder, for the archive.
                    Outcome outcome =
                            command.equals("diagnostics")
                                    ? cli().command(command).run()
                                    : CommandTree.run(
                                            (command
                                                            + " --server 127.0.0.1:"
                                                            + cluster.node(2).port())
                                                    .split(" "));
                    assertThat(outcome.exit()).as("%s: %s", command, outcome).isZero();
                    if (isTransfer) {
                        assertThat(outcome.out())
                                .contains(
                                        "n2 coordinates partition 0", "n2 coordinates partition 1");
                    }
                });
    }
}
