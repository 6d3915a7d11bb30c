package io.ridgeline.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Users;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.MemberStatus;
import io.ridgeline.api.v1.PartitionStatus;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.client.Append;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.PluginTemplate;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Upgrades a cluster of the previous release under load, one node after the other, as
/// `docs/operating/upgrade.md` describes. Needs a build of that release: `-Dit.previous=DIR`, see
/// `docs/internals/testing.md`.
@Processes
class UpgradeIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int WRITERS = 4;
    private static final int FILE_NODE = 1;
    private static final int POSTGRES_NODE = 2;

    /// This node keeps its events in memory, so it is rebuilt after each restart.
    private static final int PLUGIN_NODE = 3;

    /// The number of appends that must succeed between two restarts.
    private static final int WRITES = 1_000;

    @Test
    void nodesCanGoBackUntilTheUpgradeIsFinishedAndNoAppendFails() {
        Path previous = TestEnvironment.previousReleaseOrSkip();
        Path folder = TestEnvironment.folder(UpgradeIT.class, "cluster");
        try (LocalCluster cluster =
                LocalCluster.of(folder, 3, launcher -> launcher.release(previous)).start()) {
            upgradeUnderLoad(cluster, previous);
            cluster.numbers().forEach(number -> verifyStorage(cluster, number));
        }
    }

    /// Each node has another storage: files, PostgreSQL, and the plugin template as built for the
    /// previous release.
    @Test
    @Tag("long")
    void allStoragesAreUpgradedUnderLoad() throws IOException {
        Path previous = TestEnvironment.previousReleaseOrSkip();
        Path folder = TestEnvironment.folder(UpgradeIT.class, "storages");
        try (TestDatabase database = TestDatabase.start(folder.resolve("postgres"), Map.of());
                LocalCluster cluster = withAllStorages(folder, previous, database).start()) {
            upgradeUnderLoad(cluster, previous);
            verifyStorage(cluster, FILE_NODE);
            verifyStorage(cluster, POSTGRES_NODE);
        }
    }

    /// Upgrades all nodes, takes them back, upgrades them again, and finishes the upgrade.
    private static void upgradeUnderLoad(LocalCluster cluster, Path previous) {
        Queue<UUID> delivered = new ConcurrentLinkedQueue<>();
        try (RidgelineClient client =
                        RidgelineClient.builder()
                                .servers(cluster.addresses())
                                .timeout(PATIENCE)
                                .build();
                ClusterLoad load =
                        ClusterLoad.start(cluster.addresses(), WRITERS, Duration.ofSeconds(30));
                Subscription subscriber =
                        client.subscribe(Source.all()).start(event -> delivered.add(event.id()));
                StoredIds projections = new StoredIds(client)) {
            cluster.logOnFailure(() -> {
                int before = newestVersion(cluster, 1);
                addSettings(client, 1);
                load.awaitMore(WRITES);

                for (int number : cluster.numbers()) {
                    replace(cluster, number, null, load);
                    projections.catchUp();
                }
                int after = newestVersion(cluster, 1);
                addSettings(client, 2);
                trySettingATimer(client, before);
                assertThat(logVersions(cluster)).containsOnly(before);

                for (int number : cluster.numbers()) {
                    replace(cluster, number, previous, load);
                    Set<Integer> refusing = Admin.of(client).finishUpgrade().keySet();
                    if (after == before) {
                        assertThat(refusing).as("both releases have the same version").isEmpty();
                    } else if (number < cluster.numbers().size()) {
                        // Once all nodes are back, the previous release has nothing to finish.
                        assertThat(refusing)
                                .as("partitions that refuse to finish the upgrade too early")
                                .containsExactlyInAnyOrderElementsOf(cluster.partitionsOf(number));
                    }
                    assertThat(logVersions(cluster)).containsOnly(before);
                }
                assertThat(newestVersion(cluster, 1)).isEqualTo(before);
                addSettings(client, 3);
                trySettingATimer(client, before);

                cluster.numbers().forEach(number -> replace(cluster, number, null, load));
                assertThat(logVersions(cluster)).containsOnly(before);

                assertThat(Admin.of(client).finishUpgrade()).isEmpty();
                Awaitility.await("the newest log version on all nodes")
                        .atMost(PATIENCE)
                        .until(() -> logVersions(cluster).equals(Set.of(after)));
                addSettings(client, 4);
                trySettingATimer(client, after);
                load.awaitMore(WRITES);
                load.finish();
                assertThat(load.failures()).isEmpty();
                List<RecordedEvent> all = inOrder(client);
                assertThat(all.stream().map(RecordedEvent::ordinal).toList())
                        .hasSize((int) load.acknowledged())
                        .isSorted();
                assertThat(all.getLast().commitTime()).isPresent();
                Awaitility.await("the subscriber")
                        .atMost(PATIENCE)
                        .until(() -> subscriber.done().isDone() || delivered.size() >= all.size());
                assertThat(delivered.stream().sorted().toList())
                        .isEqualTo(all.stream().map(RecordedEvent::id).sorted().toList());
                projections.assertHave(all);
                check(cluster, load);
            });
        }
    }

    @Test
    @Tag("long")
    void usersChangeInAMixedClusterAndTheWayBackStaysOpen() {
        Path previous = TestEnvironment.previousReleaseOrSkip();
        Path folder = TestEnvironment.folder(UpgradeIT.class, "users");
        Path users = folder.resolve("users.properties");
        String admin = Cli.addUser(folder, users, "admin", "--role", "admin");
        UserInfo shop = UserInfo.newBuilder().setName("shop").build();
        try (LocalCluster cluster =
                LocalCluster.of(
                        folder,
                        2,
                        launcher ->
                                launcher.with("ridgeline.auth.users", users.toString())
                                        .with("ridgeline.partitions", "1"))) {
            cluster.launcher(2).release(previous);
            cluster.start();
            try (RidgelineClient client =
                    RidgelineClient.builder()
                            .servers("127.0.0.1:" + cluster.node(1).port())
                            .token(admin)
                            .timeout(PATIENCE)
                            .build()) {
                cluster.logOnFailure(() -> {
                    assertThat(
                                    Admin.of(client)
                                            .users()
                                            .add(
                                                    UserInfo.newBuilder().setName("mixed").build(),
                                                    Users.newToken())
                                            .getNodesList())
                            .containsExactly("n1", "n2");
                    assertThat(cluster.node(2).log()).doesNotContain("malformed");

                    cluster.terminate(2);
                    cluster.launcher(2).release(null);
                    cluster.restart(2);
                    assertThat(Admin.of(client).users().add(shop, Users.newToken()).getNodesList())
                            .containsExactly("n1", "n2");

                    cluster.terminate(2);
                    cluster.launcher(2).release(previous);
                    assertThat(cluster.launcher(2).verifyStorage().exit()).isZero();
                    cluster.restart(2);
                    client.append("after").event("WentBack", "{}").send();
                });
            }
        }
    }

    /// Adds a rule and a group, and requires those that the other release has stored.
    private static void addSettings(RidgelineClient client, int stage) {
        List<String> names =
                IntStream.rangeClosed(1, stage).mapToObj(each -> "stage-" + each).toList();
        String name = names.getLast();
        client.retention().set(RetentionRule.ofPrefix(name).withMaxCount(1));
        client.group(name).streamPrefix(name).create();
        assertThat(client.retention().list()).map(RetentionRule::prefix).isEqualTo(names);
        assertThat(client.groups().list())
                .map(GroupStatus::name)
                .filteredOn(group -> !group.startsWith(StoredIds.NAME))
                .isEqualTo(names);
    }

    /// Nodes that do not know timers must refuse them, and so must those that can still go back.
    private static void trySettingATimer(RidgelineClient client, int logVersion) {
        Append append = client.append("timed").timer("t", Duration.ofDays(1), "Due");
        if (logVersion >= 8) {
            append.send();
            assertThat(client.timers().pending("timed")).hasSize(1);
        } else {
            assertThatThrownBy(append::send)
                    .isInstanceOfSatisfying(
                            RidgelineException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.UPGRADE_REQUIRED));
        }
    }

    private static LocalCluster withAllStorages(Path folder, Path release, TestDatabase database)
            throws IOException {
        LocalCluster cluster = LocalCluster.of(folder, 3, launcher -> launcher.release(release));
        // Unlike options, variables also reach `storage verify`.
        Node.Launcher postgres =
                cluster.launcher(POSTGRES_NODE).environment("RIDGELINE_STORAGE_TYPE", "postgres");
        database.newSettings()
                .forEach((key, value) ->
                        postgres.environment(
                                "RIDGELINE_STORAGE_POSTGRES_" + key.toUpperCase(Locale.ROOT),
                                value));
        // A native executable loads no jars.
        if (!TestEnvironment.isNative()) {
            cluster.launcher(PLUGIN_NODE)
                    .with(
                            "ridgeline.providers",
                            PluginTemplate.build(release, folder.resolve("plugin")).toString())
                    .with("ridgeline.storage.type", "memory");
        }
        return cluster;
    }

    private static List<RecordedEvent> inOrder(RidgelineClient client) {
        try (Stream<RecordedEvent> events =
                client.read(Source.all()).ordered().linearizable().stream()) {
            return events.toList();
        }
    }

    /// Restarts a node with another release.
    ///
    /// @param release the checkout of the release, or null for the one to test
    private static void replace(
            LocalCluster cluster, int number, @Nullable Path release, ClusterLoad load) {
        Outcome stopped = cluster.terminate(number);
        assertThat(stopped.exit()).as("SIGTERM: %s", stopped).isZero();
        cluster.launcher(number).release(release);
        cluster.restart(number);
        Awaitility.await("n" + number + " votes in all partitions")
                .atMost(PATIENCE)
                .until(() -> isVoter(cluster.status(number)));
        load.awaitMore(WRITES);
        System.out.printf(
                "UpgradeIT: n%d runs the %s release, %,d appends, coordinators %s%n",
                number,
                release == null ? "new" : "previous",
                load.acknowledged(),
                Set.copyOf(cluster.coordinators(number).values()));
    }

    private static boolean isVoter(GetStatusResponse status) {
        return status.getPartitionsList().stream().allMatch(each -> each.getLog().getVoter());
    }

    /// {@return the newest protocol version that a node supports}
    private static int newestVersion(LocalCluster cluster, int number) {
        return cluster.status(number).getMembersList().stream()
                .filter(member -> member.getNode().equals("n" + number))
                .mapToInt(MemberStatus::getProtocolMax)
                .findFirst()
                .orElseThrow();
    }

    /// {@return the versions of all logs on all nodes}
    private static Set<Integer> logVersions(LocalCluster cluster) {
        return cluster.numbers().stream()
                .flatMap(number -> cluster.status(number).getPartitionsList().stream())
                .map(PartitionStatus::getLogVersion)
                .collect(Collectors.toSet());
    }

    /// Requires that each node has every acknowledged event exactly once and in order, and no other
    /// event.
    private static void check(LocalCluster cluster, ClusterLoad load) {
        for (int number : cluster.numbers()) {
            StoredEvents stored = StoredEvents.amongHiddenOnes(cluster.node(number).events());
            load.check(stored);
            assertThat((long) stored.size())
                    .as("events on n%d", number)
                    .isEqualTo(load.acknowledged());
        }
    }

    private static void verifyStorage(LocalCluster cluster, int number) {
        cluster.terminate(number);
        Outcome verified = cluster.launcher(number).verifyStorage();
        assertThat(verified.exit()).as("storage verify: %s", verified).isZero();
    }
}
