package io.ridgeline.compatibility;

import com.sun.net.httpserver.HttpServer;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs every command against one real cluster, and describes its metrics and HTTP routes on the
/// way.
///
/// The cluster has one node more than replicas, so that replicas can move. A new command needs a
/// step here. The last release's descriptions name a step by its command line. Steps that run one
/// command in different states differ in `--timeout`, so that each has its own description.
final class Scenario {
    /// The commands for which no step prints JSON, each with the reason and the substitute.
    static final Map<String, String> WITHOUT_OUTPUT =
            Map.of(
                    "transaction list",
                    "needs a transaction that hangs; it prints the message LockedKey of the protos",
                    "transaction check",
                    "needs a transaction of which a recovery has lost a part; only its exit code is"
                            + " guarded");

    private static final String DEV =
            "dev --nodes 4 --data cluster --base-port 0 -Dridgeline.partitions=4";
    private static final String EVENT_ID = "00000000-0000-4000-8000-000000000001";

    private final Checkout checkout;
    private final Programs programs;
    private final Transcript transcript;
    private final Description metrics = new Description();
    private final Description routes = new Description();

    Scenario(Checkout checkout, Programs programs, Transcript transcript) {
        this.checkout = checkout;
        this.programs = programs;
        this.transcript = transcript;
    }

    Description metrics() {
        return metrics;
    }

    Description routes() {
        return routes;
    }

    void run() throws IOException, InterruptedException {
        try (DevCluster cluster = new DevCluster(programs, transcript.arguments(DEV));
                ManagementPort management = new ManagementPort()) {
            runWithoutNodes();
            cluster.awaitReady();
            transcript.set("servers", cluster.server(1));
            runBackups();
            runEvents();
            runSchemas();
            runBenchmarks();
            runGroups();
            runWebhooks();
            runProjections(cluster);
            runProcesses();
            runMonitoring(cluster, management);
            runReplicas();
            runLayout();
            runRecovery(cluster);
            transcript.addExitCode(DEV, cluster.stop());
            transcript.addOutput("dev", cluster.output());
            transcript.addOutput("start", cluster.nodeOutput());
        }
        runStorage();
        runUsers();
    }

    private void runWebhooks() throws IOException, InterruptedException {
        HttpServer receiver =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        receiver.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(204, -1);
                    }
                });
        receiver.start();
        try {
            transcript.set("receiver", "http://127.0.0.1:" + receiver.getAddress().getPort());
            write("webhook.secret", "whsec_" + "A".repeat(32));
            String[] timed = {".checkpointTime", ".lagEvents", ".catchUpSeconds", ".problem"};
            step("group create hooks --stream order-1").ignoring(timed).run();
            run(
                    "group forward hooks --url {receiver} --secret-file {folder}/webhook.secret --count 1");
            step("group delete hooks --yes").ignoring(timed).run();
        } finally {
            receiver.stop(0);
        }
    }

    /// Needs a node with logins.
    private void runUsers() throws IOException, InterruptedException {
        run("cluster init setup --nodes n1=db1.example.org -Dridgeline.partitions=4");
        run(
                "cluster init own --nodes n1=db1.example.org --ca-cert setup/ca.pem --ca-key setup/ca.key");
        run("cluster add own --nodes n2=db2.example.org:8090/b --ca-key setup/ca.key");
        run("cluster renew setup");
        run("cluster init large --nodes n1=db1.example.org,n2=db2.example.org --cores 8");
        String dev =
                "dev --nodes 1 --data secure --base-port 0 -Dridgeline.partitions=1 -Dridgeline.auth.users={folder}/setup/users.properties";
        try (DevCluster cluster = new DevCluster(programs, transcript.arguments(dev))) {
            cluster.awaitReady();
            transcript.set("servers", cluster.server(1));
            String login = " --server {servers} --token-file {folder}/setup/admin.token";
            run("user add shop --role writer --streams order-" + login);
            run("user rotate shop --grace 1h --yes" + login);
            run("user list" + login);
            run("user remove shop --yes" + login);
            step("user remove nobody --yes" + login).exitsWith(1).run();
        }
    }

    private void runWithoutNodes() throws IOException, InterruptedException {
        write("node.properties", "ridgeline.partitions=4\n");
        run(
                "config show --data single --host 127.0.0.1 --port 0 --management-port 0 --node n7"
                        + " --config node.properties -Dridgeline.replicas=1");
        run("providers");
        run("completion");
        run("identity create --data single");
        run("identity show --data single");
        run(
                "user add alice --role reader,writer --streams order- --config node.properties"
                        + " -Dridgeline.auth.users=users.properties");
        run("user add bob --role trimmer,operator,admin");
        step("start -Dridgeline.unknown=1").exitsWith(1).run();
        step("start --unknown").exitsWith(2).run();
        step("dev restart --tls --data missing").exitsWith(1).run();
        step("append order-1").exitsWith(2).run();
    }

    /// Comes first, because only a cluster without events accepts a restore.
    private void runBackups() throws IOException, InterruptedException {
        step("backup create {folder}/backup").awaiting().ignoring(".silentNodes[]").run();
        run("backup list {folder}/backup");
        run("backup verify {folder}/backup");
        run("backup prune {folder}/backup --keep 30d --yes");
        run("backup scrub {folder}/backup --offline");
        run("restore {folder}/backup --dry-run");
        run("restore {folder}/backup");
        step("backup verify {folder}/missing").exitsWith(1).run();
    }

    private void runEvents() throws IOException, InterruptedException {
        Files.write(programs.folder().resolve("binary"), new byte[] {0, (byte) 0xff});
        transcript.set("id", EVENT_ID);
        step("append order-1 --type Placed --id {id} --expect none --data {\"a\":1}"
                        + " --metadata {\"b\":true} --tag shop=1")
                .awaiting()
                .run();
        run("append order-1 --type Noted --expect exists --data text");
        run("append order-1 --type Scanned --expect 1 --data @{folder}/binary");
        run("append order-1 --type Typed --data 1 --schema-id 7 --content-type text/csv");
        step("append order-1 --type Placed --expect none").exitsWith(1).run();
        run("append empty-1 --type Empty --expect any");
        run("append tagged-1 --type Tagged --data 1 --partition-key shop --tag a=1 --tag a=2");
        run("read --stream order-1");
        run("read --stream empty-1");
        run("append text-1 --type Noted --data text");
        run("read --stream text-1");
        run("read --stream tagged-1 --partition-key shop");
        run("get {id} --partition-key order-1");
        step("get 00000000-0000-4000-8000-000000000002 --partition-key order-1").exitsWith(1).run();
        run("subscribe --stream order-1 --from start --count 1");
        run("streams");
        write("events.json", "{\"stream\":\"import-1\",\"type\":\"Imported\",\"data\":{}}\n");
        run("import {folder}/events.json");
        write(
                "cloudevents.json",
                "{\"specversion\":\"1.0\",\"id\":\"1\",\"source\":\"shop\",\"type\":\"Sold\","
                        + "\"subject\":\"cloud-1\",\"data\":{}}\n");
        run("import {folder}/cloudevents.json --from cloudevents");
        run("trim order-1 --keep-last 2 --yes");
        run("append erased-1 --type Told --data 1");
        run("erase --stream erased-1 --dry-run");
        run("erase --stream erased-1 --yes --wait");
        run("export");
        run("timer set timed-1 payment --type PaymentDue --in 30d --tag shop=1");
        run("timer set timed-1 reminder --type Reminded --at 2100-01-01T00:00:00Z");
        run("timer list --stream timed-1");
        run("timer cancel timed-1 payment --yes");
        run("timer fire timed-1 reminder --yes");
        run("timer resume");
        run("retention set order- --max-count 1 --max-age 90d --dry-run");
        run("retention set sensor- --max-count 5 --max-age 90d --yes");
        run("retention list");
        run("retention remove sensor-");
        run("retention resume");
        run("schema resume");
        Json appended = run("append poison-1 --type Poison --data 1");
        transcript.set(
                "event", first(appended, ".partition") + ":0:" + first(appended, ".lastSequence"));
        run("event skip {event} --reason unreadable --yes");
        run("transaction list");
        run("transaction check");
    }

    private void runSchemas() throws IOException, InterruptedException {
        write("object.json", "{\"type\":\"object\"}");
        write("string.json", "{\"type\":\"string\"}");
        run("schema register Placed {folder}/object.json --format json-schema");
        run("schema check Placed {folder}/object.json");
        step("schema check Placed {folder}/string.json").exitsWith(1).run();
        run("schema list");
        run("schema show Placed 1");
        for (String rule :
                List.of(
                        "none",
                        "backward",
                        "backward-transitive",
                        "forward",
                        "forward-transitive",
                        "full",
                        "full-transitive",
                        "inherit")) {
            run("schema compatibility Placed " + rule);
        }
    }

    /// Leaves the group `billing`, for its metrics.
    private void runGroups() throws IOException, InterruptedException {
        String[] timed = {".checkpointTime", ".lagEvents", ".catchUpSeconds", ".problem"};
        step("group create audit --stream order-1 --from end").ignoring(timed).run();
        run("group claim audit --owner shop --grant audit");
        run("group grant audit mail");
        run("group revoke audit mail");
        step("group pause audit").ignoring(timed).run();
        step("group resume audit").ignoring(timed).run();
        step("group reset audit --from start --yes").ignoring(".lagEvents").run();
        run("group consume audit --count 1");
        step("group delete audit --yes").ignoring(timed).run();
        step("group show audit").exitsWith(1).run();

        step("group create billing --mode shared --prefix bill- --type Billed --tag shop=1 --from start --attempts 1 --backoff 10ms --max-parked 10")
                .ignoring(timed)
                .run();
        run("append bill-1 --type Billed --tag shop=1 --data wrong");
        run("append bill-2 --type Billed --tag shop=1 --data wrong");
        FutureTask<Json> member =
                new FutureTask<>(() -> run("group consume billing --count 1 -- grep -q right"));
        Thread.ofPlatform().daemon().start(member);
        step("group parked billing").until(json -> json.texts(".stream").size() == 2).run();
        step("group show billing").awaiting(".members[].node").ignoring(timed).run();
        run("append bill-3 --type Billed --tag shop=1 --data right");
        awaitEnd(member, "the member");
        step("group await billing").exitsWith(1).run();
        run("group skip billing bill-1 --yes");
        run("group retry billing --all");
        step("group list")
                .awaiting(".checkpointTime", ".lagEvents")
                .ignoring(".catchUpSeconds", ".problem")
                .run();
        step("group reset billing --to end --yes").ignoring(".lagEvents").run();
        run("group await billing --within 1m");
    }

    private void runProjections(DevCluster cluster) throws IOException, InterruptedException {
        String[] timed = {".checkpointTime", ".lagEvents", ".catchUpSeconds", ".problem"};
        step("group create orders.v1 --prefix order- --erasure-notices").ignoring(timed).run();
        try (RidgelineClient client = RidgelineClient.connect(cluster.server(1))) {
            client.groups().setLabels("orders.v1", Map.of("projection", "orders"));
        }
        step("projection list").ignoring(timed).run();
        step("projection await-erasures").exitsWith(1).run();
        step("projection retire orders 1 --yes --within 1m").exitsWith(1).run();
        step("projection retire orders 1 --keep-tables --yes").ignoring(timed).run();
        run("projection await-erasures --within 1m");
    }

    /// The commands know a process by the group of its decisions.
    private void runProcesses() throws IOException, InterruptedException {
        String[] timed = {".checkpointTime", ".lagEvents", ".catchUpSeconds", ".problem"};
        step("group create checkout.decisions --mode shared --prefix checkout/inbox/")
                .ignoring(timed)
                .run();
        step("process list").ignoring(timed).run();
        step("process show checkout").ignoring(timed).run();
        run("process retry checkout --all");
        step("group delete checkout.decisions --yes").ignoring(timed).run();
    }

    private static void awaitEnd(FutureTask<Json> command, String name)
            throws IOException, InterruptedException {
        try {
            command.get(1, TimeUnit.MINUTES);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(name + " did not end", e);
        }
    }

    private void runBenchmarks() throws IOException, InterruptedException {
        for (String load :
                List.of(
                        "append",
                        "append --rate 100",
                        "bulk --batch 2 --rate 100",
                        "read",
                        "streams --events 1",
                        "mixed --rate 100",
                        "commands --callers 1 --warm-up 0 --rounds 1")) {
            step("bench "
                            + load
                            + " --seconds 0.1 --streams 8"
                            + (load.equals("read") ? "" : " --yes"))
                    .ignoring(".errorsByCode.")
                    .run();
        }
    }

    private void runMonitoring(DevCluster cluster, ManagementPort management)
            throws IOException, InterruptedException {
        // Some metrics exist only while there is a subscriber, or after a request between nodes.
        FutureTask<Json> subscriber =
                new FutureTask<>(() ->
                        run("subscribe --stream wake-1 --from start --name projection --count 1"));
        Thread.ofPlatform().daemon().start(subscriber);
        step("subscribers").awaiting(".name").ignoring(".position.").run();
        step("health")
                .awaiting(".partitions[].replicas[].node", ".peers[].node")
                .ignoring(".findings[]", ".disk.fullInSeconds")
                .run();
        step("partition list").awaiting(".replicas[].node").run();
        step("audit").awaiting(".user").run();
        run("diagnostics --output {folder}/diagnostics.zip");
        run("upgrade status");
        run("upgrade finish --yes");
        step("status").ignoring(".findings[]", ".warnings[]").run();

        routes.addAll(management.describeRoutes(cluster.managementPorts().getFirst()));
        Await.until(
                () -> management.scrape(cluster.managementPorts()),
                scrape -> scrape.contains("subscriber=\"projection\""));
        Await.until(
                () -> management.scrape(cluster.managementPorts()),
                scrape -> scrape.contains("group=\"billing\""));
        // The first scrape registers the meters of the plugins.
        management.scrape(cluster.managementPorts());
        Metrics.describeScrape(
                management.scrape(cluster.managementPorts()), checkout.dashboards(), metrics);
        run("append wake-1 --type Woken --data 1");
        awaitEnd(subscriber, "the subscriber");
    }

    private void runReplicas() throws IOException, InterruptedException {
        Json layout = step("layout").awaiting(".partitions[].members[]").run();
        List<String> members = layout.texts(".partitions[].members[]").stream().limit(3).toList();
        String coordinator = first(layout, ".partitions[].coordinator");
        transcript.set("coordinator", coordinator);
        transcript.set("follower", firstExcept(members, List.of(coordinator)));
        transcript.set("outsider", firstExcept(List.of("n1", "n2", "n3", "n4"), members));
        step("partition verify 0").awaiting().run();
        step("partition quorum 0 --write 2 --takeover 2 --yes").awaiting().run();
        step("partition transfer 0 --to {follower}").awaiting().run();
        step("partition sync 0 --node {coordinator}").awaiting().run();
        step("partition drain 0 --node {coordinator}").awaiting().run();
        step("status --timeout 10s").awaiting(".findings[].node").ignoring(".warnings[]").run();
        step("partition return 0 --node {coordinator} --wait").awaiting().run();
        step("partition rebuild 0 --node {coordinator} --dry-run").awaiting().run();
    }

    private void runLayout() throws IOException, InterruptedException {
        step("partition move 0 --from {follower} --to {outsider} --dry-run").awaiting().run();
        step("balance --dry-run").awaiting().ignoring(".moves[]").run();
        step("partition split 1 --dry-run").awaiting().ignoring(".moves[]").run();
        step("partition merge 1 2 --dry-run").awaiting().ignoring(".moves[]").run();
        step("node remove n4 --wait").awaiting().ignoring(".remainingMoves[]").run();
        step("node add n4 --dry-run").awaiting().run();
        step("node replace n3 --by n4 --dry-run").awaiting().run();
        step("partition split 3 --wait").awaiting().ignoring(".moves[]", ".remainingMoves[]").run();
        step("status --timeout 11s")
                .awaiting(".partitions[].children[]")
                .ignoring(".findings[]", ".warnings[]")
                .run();
    }

    private void runRecovery(DevCluster cluster) throws IOException, InterruptedException {
        cluster.kill(4);
        cluster.kill(3);
        cluster.kill(2);
        Await.until(cluster::output, json -> json.texts(".died").size() == 3);
        Json plan =
                step("partition recover 0 --dry-run")
                        .awaiting(".partitions[].missingNodes[]")
                        .run();
        transcript.set("token", first(plan, ".token"));
        run("partition recover 0 --accept-loss {token} --reason test");
        run("dev restart n2 --data cluster");
        step("partition rejoin 0 --node n2 --dry-run").awaiting().run();
    }

    private void runStorage() throws IOException, InterruptedException {
        step("storage verify --config cluster/n1/ridgeline.properties").ignoring(".notes[]").run();
        run("storage repair --config cluster/n1/ridgeline.properties --dry-run --partitions 1");
        run("storage repair --config cluster/n1/ridgeline.properties --dry-run --restored-copy");
        run("storage repair --config cluster/n1/ridgeline.properties --yes");
    }

    private Json run(String line) throws IOException, InterruptedException {
        return transcript.run(line);
    }

    private Transcript.Step step(String line) {
        return transcript.step(line);
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(programs.folder().resolve(name), text);
    }

    private static String first(Json json, String path) {
        return json.texts(path).stream().findFirst().orElse("");
    }

    private static String firstExcept(List<String> nodes, List<String> excluded) {
        return nodes.stream().filter(each -> !excluded.contains(each)).findFirst().orElse("");
    }
}
