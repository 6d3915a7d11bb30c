package io.ridgeline.it.kurrentdb.errors;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kurrent.dbclient.CreatePersistentSubscriptionToStreamOptions;
import io.kurrent.dbclient.EventData;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBPersistentSubscriptionsClient;
import io.kurrent.dbclient.PersistentSubscriptionListener;
import io.kurrent.dbclient.SubscriptionListener;
import io.ridgeline.admin.Admin;
import io.ridgeline.api.v1.EventStoreGrpc.EventStoreBlockingStub;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.it.process.Certificates;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Findings;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.SegmentFiles;
import io.ridgeline.it.process.TmpfsDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/// Three nodes with logins and TLS, which have the data that the table names, and go through the
/// [Stage]s. A single node beside them serves the stages that replicas would hide, or not survive.
final class FailingCluster implements AutoCloseable {
    static final String ADMIN = "root";
    static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final int SUBSCRIPTIONS_MAX = 16;
    private static final int FIRST = 1;
    private static final int SECOND = 2;
    private static final int LAST = 3;

    /// Less than the 6 MiB that a node with these segments keeps for deleting.
    private static final int FREE_BYTES = 5 << 20;

    private final Map<String, String> logins = new HashMap<>();
    private final JavaClient setup = new JavaClient();
    private final Certificates certificates;
    private final LocalCluster cluster;
    private final LocalCluster single;
    private final Map<Integer, TmpfsDisk> disks = new HashMap<>();
    private final String adminToken;

    FailingCluster(Path folder) {
        Path users = folder.resolve("users.properties");
        adminToken = addUser(folder, users, ADMIN, "--role", "admin");
        addUser(folder, users, "reader", "--role", "reader");
        addUser(folder, users, "leaver", "--role", "reader");
        addUser(folder, users, "tenant", "--role", "writer", "--streams", "own-");
        logins.put("stranger", ADMIN + ":wrong@");
        logins.put("anonymous", "");
        certificates = new Certificates(folder, "unused");
        UnaryOperator<Node.Launcher> secured =
                node ->
                        certificates
                                .configure(node)
                                .without("ridgeline.tls.reload")
                                .with("ridgeline.partitions", "1")
                                .with("ridgeline.storage.file.segment-size", "2M")
                                .with("ridgeline.auth.users", users.toString())
                                .trusting(certificates.authority())
                                .loggingIn(adminToken);
        single =
                LocalCluster.of(
                        folder.resolve("single"),
                        1,
                        node ->
                                secured.apply(node)
                                        .with("ridgeline.storage.file.cache-size", "0")
                                        .environment("RIDGELINE_HEAP", "128m"));
        cluster =
                LocalCluster.of(
                        folder.resolve("nodes"),
                        3,
                        node ->
                                secured.apply(node)
                                        .withoutHandBack()
                                        .with("ridgeline.limits.event-bytes", "4K")
                                        .with("ridgeline.limits.transaction-bytes", "64K")
                                        .with("ridgeline.limits.transaction-events", "20")
                                        .with("ridgeline.schema.validation", "enforce")
                                        .with(
                                                "ridgeline.limits.subscriptions",
                                                Integer.toString(SUBSCRIPTIONS_MAX)));
        cluster.launcher(FIRST).withoutHandOver();
        cluster.launcher(SECOND).with("ridgeline.kurrentdb.redirects", "true");
        cluster.launcher(LAST).withoutHandOver();
        shortenRetries(cluster.launcher(LAST));
        shortenRetries(single.launcher(FIRST));
    }

    /// Shortens the time for which a node repeats calls that lack a quorum or memory.
    private static void shortenRetries(Node.Launcher node) {
        node.with("ridgeline.timings.write-timeout", "2s")
                .with("ridgeline.timings.write-timeout-max", "2s");
    }

    private String addUser(Path folder, Path users, String name, String... options) {
        String token = Cli.addUser(folder, users, name, options);
        logins.put(name, name + ":" + token + "@");
        return token;
    }

    /// Starts the nodes, and stores the data.
    void start() {
        for (int node : List.of(FIRST, SECOND)) {
            TmpfsDisk.mount(cluster.disk(node), 64).ifPresent(disk -> disks.put(node, disk));
        }
        single.launch(FIRST);
        cluster.start();
        single.awaitReady(FIRST);
        try (RidgelineClient client = ridgeline(address(FIRST))) {
            client.schemas()
                    .register("Checked", SchemaDefinition.jsonSchema("{\"type\": \"string\"}"));
            Admin.of(client).transfer(0, "n" + FIRST);
        }
        KurrentDBClient client = setup.connect(url(ADMIN, Stage.HEALTHY));
        client.appendToStream("kept", event(1), event(2)).join();
        client.tombstoneStream("gone").join();
        KurrentDBPersistentSubscriptionsClient groups =
                KurrentDBPersistentSubscriptionsClient.from(client);
        groups.createToStream(
                        "kept",
                        "full",
                        CreatePersistentSubscriptionToStreamOptions.get().maxSubscriberCount(1))
                .join();
        groups.subscribeToStream("kept", "full", new PersistentSubscriptionListener() {}).join();
        for (Language language : Language.values()) {
            groups.createToStream(
                            "kept",
                            "doomed-" + language.key(),
                            CreatePersistentSubscriptionToStreamOptions.get().fromStart())
                    .join();
        }
    }

    private static EventData event(int id) {
        return EventData.builderAsJson(new UUID(0, id), "Kept", "{}".getBytes(UTF_8)).build();
    }

    private RidgelineClient ridgeline(String servers) {
        return RidgelineClient.builder()
                .servers(servers)
                .tls(certificates.authority())
                .token(adminToken)
                .timeout(PATIENCE)
                .build();
    }

    /// {@return the connection string for the one node that clients use in a stage}
    String url(String user, Stage stage) {
        boolean isSingle = stage == Stage.DAMAGED || stage == Stage.OUT_OF_MEMORY;
        return url(user, isSingle ? single.addresses() : address(nodeOf(stage)));
    }

    /// {@return the connection string for all nodes}
    String urlOfAll(String user) {
        return url(user, cluster.addresses());
    }

    private String url(String user, String hosts) {
        return "kurrentdb://%s%s?tlsCAFile=%s&defaultDeadline=%d&gossipTimeout=%4$d"
                .formatted(logins.get(user), hosts, certificates.authority(), PATIENCE.toMillis());
    }

    private String address(int node) {
        return cluster.addresses().split(",", -1)[node - 1];
    }

    private int nodeOf(Stage stage) {
        return switch (stage) {
            case DAMAGED, OUT_OF_MEMORY, HEALTHY, DISK_FULL, REMOVED, KILLED -> FIRST;
            case SICK, STOPPED -> SECOND;
            case OVERLOADED, NO_QUORUM, FROZEN, DOWN -> LAST;
        };
    }

    boolean canEnter(Stage stage) {
        return !stage.needsFullDisk() || disks.size() == 2;
    }

    /// Brings about a stage, after all earlier ones.
    void enter(Stage stage) {
        int node = nodeOf(stage);
        switch (stage) {
            case HEALTHY -> {}
            case OVERLOADED -> useUpSubscriptions();
            case DAMAGED -> damageAnEvent();
            case OUT_OF_MEMORY -> useUpMemory();
            case SICK, DISK_FULL -> {
                Objects.requireNonNull(disks.get(node)).fillExcept(FREE_BYTES);
                Findings.awaitSick(cluster.node(node), "its disk is full");
            }
            case REMOVED -> {
                freeDisks();
                removeUserAndGroups();
            }
            case KILLED, DOWN -> cluster.kill(node);
            case STOPPED -> assertThat(cluster.terminate(node).exit()).isZero();
            case NO_QUORUM -> awaitNoQuorum(node);
            case FROZEN -> cluster.pause(node);
        }
    }

    private void damageAnEvent() {
        String data = UUID.randomUUID().toString();
        try (RidgelineClient client = ridgeline(single.addresses())) {
            client.append("damaged").event("Victim", data).send();
            client.append("kept").event("Kept", "{}").event("Kept", "x".repeat(300_000)).send();
            assertThat(SegmentFiles.damage(single.node(FIRST).data(), data)).isOne();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The subscriptions stay open until the node stops.
    private void useUpMemory() {
        Node node = single.node(FIRST);
        SubscribeRequest request =
                SubscribeRequest.newBuilder()
                        .setAll(
                                SubscribeRequest.AllSource.newBuilder()
                                        .setEnd(SubscribeRequest.End.getDefaultInstance()))
                        .build();
        EventStoreBlockingStub store = node.events().withDeadline(null);
        assertThatThrownBy(() ->
                        IntStream.range(0, 20_000).forEach(_ -> store.subscribe(request).next()))
                .hasMessageContainingAll("RESOURCE_EXHAUSTED", "RIDGELINE_HEAP");
    }

    private void freeDisks() {
        disks.values().forEach(TmpfsDisk::free);
        cluster.eventually(
                PATIENCE, () -> assertThat(cluster.nodes()).flatMap(Findings::diagnoses).isEmpty());
    }

    private void useUpSubscriptions() {
        KurrentDBClient client = setup.connect(url(ADMIN, Stage.OVERLOADED));
        for (int i = 0; i < SUBSCRIPTIONS_MAX; i++) {
            client.subscribeToStream("kept", new SubscriptionListener() {}).join();
        }
    }

    private void removeUserAndGroups() {
        try (RidgelineClient client = ridgeline(address(FIRST))) {
            Admin.of(client).users().remove("leaver");
        }
        KurrentDBClient client = setup.connect(url(ADMIN, Stage.REMOVED));
        for (Language language : Language.values()) {
            KurrentDBPersistentSubscriptionsClient.from(client)
                    .deleteToStream("kept", "doomed-" + language.key())
                    .join();
        }
    }

    private void awaitNoQuorum(int node) {
        try (RidgelineClient client = ridgeline(address(node))) {
            Awaitility.await("a node that misses the others")
                    .atMost(PATIENCE)
                    .until(() ->
                            Admin.of(client).status().members().stream()
                                            .filter(each -> each.state().equals("alive"))
                                            .count()
                                    <= 1);
        }
    }

    /// {@return the logs of the nodes}
    String logs() {
        return cluster.logs() + single.logs();
    }

    @Override
    public void close() {
        cluster.close();
        single.close();
        disks.values().forEach(TmpfsDisk::close);
        setup.close();
    }
}
