package io.ridgeline.it.reads;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.admin.Admin;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Takes the inputs of every command that checks, copies or restores away in turn. It must report
/// what it expected, did and did not do, and exit with 0 only if nothing is left.
///
/// In the source, n3 advertises the address of n1, so commands cannot reach it. The tests that fill
/// the target come last.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CompletenessIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /// The commands with a test below.
    private static final Set<String> TALLIED =
            Set.of(
                    "backup create",
                    "backup scrub",
                    "backup verify",
                    "diagnostics",
                    "import",
                    "partition verify",
                    "restore",
                    "transaction check");

    /// The commands that show something, or change one thing entirely or not at all.
    private static final Set<String> OTHERS =
            Set.of(
                    "append",
                    "audit",
                    "backup list",
                    "backup prune",
                    "balance",
                    "bench",
                    "completion",
                    "erase",
                    "event skip",
                    "export",
                    "get",
                    "retention list",
                    "retention remove",
                    "retention resume",
                    "schema resume",
                    "retention set",
                    "process list",
                    "process retry",
                    "process show",
                    "projection await-erasures",
                    "projection list",
                    "projection retire",
                    "group await",
                    "group claim",
                    "group grant",
                    "group revoke",
                    "group consume",
                    "group create",
                    "group delete",
                    "group forward",
                    "group list",
                    "group parked",
                    "group pause",
                    "group reset",
                    "group resume",
                    "group retry",
                    "group show",
                    "group skip",
                    "health",
                    "layout",
                    "node add",
                    "node remove",
                    "node replace",
                    "partition drain",
                    "partition list",
                    "partition merge",
                    "partition move",
                    "partition quorum",
                    "partition rebuild",
                    "partition return",
                    "partition split",
                    "partition sync",
                    "partition transfer",
                    "read",
                    "schema check",
                    "schema compatibility",
                    "schema list",
                    "schema register",
                    "schema show",
                    "status",
                    "streams",
                    "subscribe",
                    "subscribers",
                    "timer cancel",
                    "timer fire",
                    "timer list",
                    "timer resume",
                    "timer set",
                    "transaction list",
                    "trim",
                    "upgrade status",
                    "user add",
                    "user list",
                    "user remove",
                    "user rotate");

    /// The commands that list what they could not do in their own way, and then exit with 1.
    private static final Set<String> OWN_REPORT =
            Set.of("partition recover", "partition rejoin", "upgrade finish");

    private final Path folder = TestEnvironment.folder(CompletenessIT.class, "clusters");
    private final Path backups = folder.resolve("backups");
    private final LocalCluster source = cluster("source", 3);
    private final LocalCluster target = cluster("target", 1);
    private final String first = source.addresses().split(",", -1)[0];
    private final RidgelineClient client =
            RidgelineClient.builder().servers(first).timeout(PATIENCE).build();

    /// A position between the parts of a transaction.
    private String cut = "";

    private LocalCluster cluster(String name, int nodes) {
        return LocalCluster.of(
                folder.resolve(name),
                nodes,
                node -> node.with("ridgeline.partitions", "1").withoutHandBack());
    }

    @BeforeAll
    void start() {
        source.launcher(3).with("ridgeline.advertise", first);
        target.launch(1);
        source.start();
        target.awaitReady(1);
        // As the coordinator, n3 would send commands to an address at which it is not.
        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    source.node(source.coordinatorOf(0))
                            .admin()
                            .transferPartition(
                                    TransferPartitionRequest.newBuilder().setNode("n1").build());
                    assertThat(Admin.of(client).status().members())
                            .hasSize(3)
                            .noneMatch(each -> each.clientAddress().isEmpty());
                });
        for (int i = 0; i < 5; i++) {
            client.append("sensor").event("Measured", "" + i).send();
        }
        client.trim("sensor").keepLast(2).send();
        assertTally(atSource("backup", "create", backups.toString()), 6, 6);
        cut =
                "0:0:"
                        + (client.appendAcross(
                                                client.append("x").event("Debited", "5"),
                                                client.append("y").event("Credited", "5"))
                                        .send()
                                        .position()
                                        .partitions()
                                        .firstEntry()
                                        .getValue()
                                        .sequence()
                                - 1);
        assertTally(atSource("backup", "create", backups.toString()), 8, 8);
    }

    @AfterAll
    void stop() {
        client.close();
        source.close();
        target.close();
    }

    private static Outcome at(String server, String... arguments) {
        return CommandTree.run(
                Stream.concat(
                                Stream.of(arguments),
                                Stream.of("--json", "--server", server, "--timeout", "2m"))
                        .toArray(String[]::new));
    }

    private Outcome atSource(String... arguments) {
        return at(first, arguments);
    }

    private Outcome atTarget(String... arguments) {
        return at(target.addresses(), arguments);
    }

    /// @param reasons the words in what was not done; none if all was done
    private static void assertTally(Outcome outcome, long expected, long done, String... reasons) {
        assertThat(outcome.exit()).as("%s", outcome).isEqualTo(reasons.length == 0 ? 0 : 1);
        JsonNode tally = reasons.length == 0 ? outcome.json() : outcome.error().get("details");
        assertThat(List.of(tally.path("expected").asLong(-1), tally.path("done").asLong(-1)))
                .as("%s", outcome)
                .containsExactly(expected, done);
        if (reasons.length == 0) {
            assertThat(tally.get("notDone")).isEmpty();
        } else {
            assertThat(tally.get("notDone").toString()).contains(reasons);
        }
    }

    @Test
    void everyCommandIsKnown() {
        assertThat(CommandTree.leaves().keySet())
                .allSatisfy(words ->
                        assertThat(
                                        TALLIED.contains(words)
                                                || OTHERS.contains(words)
                                                || OWN_REPORT.contains(words))
                                .as(
                                        "if '%s' checks, copies or restores, let it report a CommandTally, test that here, and add it to TALLIED; otherwise add it to OTHERS",
                                        words)
                                .isTrue());
    }

    @Test
    void aNodeAtWhoseAddressAnotherOneAnswersIsMissing() {
        String wrongAddress = "n3 advertises " + first + ", but n1 answers there";
        assertTally(atSource("partition", "verify", "0"), 3, 2, "partition 0 on n3", wrongAddress);
        assertTally(
                atSource("diagnostics", "--output", folder.resolve("state.zip").toString()),
                3,
                2,
                wrongAddress);
        assertThat(folder.resolve("state.zip")).isNotEmptyFile();
        assertThat(
                        atSource("backup", "create", folder.resolve("marks").toString())
                                .json()
                                .get("silentNodes"))
                .hasToString("[\"n3\"]");

        List<JsonNode> health = atSource("health").lines();
        assertThat(health).map(node -> node.get("node").asText()).containsExactly("n1", "n2");
        assertThat(health.getFirst().get("findings").toString())
                .contains("WRONG_ADDRESS", "n3 and n1 have the same address");
        assertThat(atSource("status").json().get("warnings").toString())
                .contains("n1 and n3 both advertise " + first);
    }

    @Test
    void everyFileOfABackupIsMissedInTurn() throws IOException {
        List<Path> all;
        try (Stream<Path> tree = Files.walk(backups)) {
            all =
                    tree.filter(each ->
                                    backups.relativize(each)
                                            .toString()
                                            .matches("backup-[0-9]+(/.*)?"))
                            .toList();
        }
        long files = all.stream().filter(Files::isRegularFile).count();
        assertTally(
                CommandTree.run("backup", "verify", backups.toString(), "--json"), files, files);
        assertTally(atTarget("restore", backups.toString(), "--dry-run"), 8, 8);

        for (Path each : all) {
            Path aside = Files.move(each, folder.resolve("aside"));
            assertMissed(each);
            // Permissions would not stop root, but a loop of links does.
            Files.createSymbolicLink(each, each);
            assertMissed(each);
            Files.delete(each);
            Files.move(aside, each);
        }
    }

    @Test
    void aFileThatAScrubCannotExamineIsReported() throws IOException {
        assertTally(atSource("backup", "scrub", backups.toString(), "--dry-run"), 2, 2);
        Path copy = Files.writeString(backups.resolve("backup-000001/copy"), "");
        assertTally(
                atSource("backup", "scrub", backups.toString(), "--offline"),
                3,
                2,
                "backup-000001/copy");
        Files.delete(copy);
    }

    private void assertMissed(Path part) {
        String name = backups.relativize(part).toString();
        Outcome verify = CommandTree.run("backup", "verify", backups.toString(), "--json");
        assertThat(verify.exit()).as("%s: %s", name, verify).isOne();
        assertThat(verify.error().at("/details/notDone").toString()).contains(name);
        // Only a restore to a time needs the marks.
        if (!name.endsWith(".marks")) {
            Outcome restore = atTarget("restore", backups.toString());
            assertThat(restore.exit()).as("%s: %s", name, restore).isOne();
            assertThat(restore.err()).contains(name);
        }
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void halfATransactionNeedsConsent() {
        String half = "has only 1 of its 2 events";
        assertTally(
                atTarget("restore", backups.toString(), "--to-position", cut, "--dry-run"),
                8,
                7,
                half);
        assertTally(atTarget("restore", backups.toString(), "--to-position", cut), 8, 7, half);
        assertThat(atTarget("read", "--all").out()).isEmpty();

        Outcome accepted =
                atTarget(
                        "restore", backups.toString(), "--to-position", cut, "--accept-incomplete");
        assertThat(accepted.exit()).as("%s", accepted).isZero();
        assertThat(accepted.err()).contains(half);
        assertTally(atTarget("transaction", "check"), 1, 0, half);
        assertThat(atSource("transaction", "check").exit()).isZero();

        // The consent is needed only once.
        String later = folder.resolve("later-backups").toString();
        assertThat(atTarget("backup", "create", later).exit()).isZero();
        Outcome verified = CommandTree.run("backup", "verify", later, "--json");
        assertThat(verified.exit()).as("%s", verified).isZero();
    }

    /// {@return the file with the events of `sensor`, under another name}
    private String export(String name) throws IOException {
        return Files.writeString(
                        folder.resolve(name),
                        atSource("read", "--stream", "sensor").out().replace("sensor", name))
                .toString();
    }

    private List<String> versions(String stream) {
        return atTarget("read", "--stream", stream).lines().stream()
                .map(event -> event.get("version") + " " + event.get("type").asText())
                .toList();
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void anImportKeepsTheVersionsOfATrimmedStreamOrStops() throws IOException {
        assertTally(atTarget("import", export("copy"), "--dry-run"), 2, 2);
        assertThat(atTarget("streams", "--prefix", "copy*").out()).isEmpty();
        for (int run = 0; run < 2; run++) {
            assertTally(atTarget("import", export("copy")), 2, 2);
            assertThat(versions("copy")).containsExactly("3 Measured", "4 Measured");
        }
        assertThat(atTarget("streams", "--prefix", "co*").json().get("events").asInt())
                .isEqualTo(2);

        atTarget("append", "used", "--type", "Other");
        assertTally(atTarget("import", export("used")), 2, 0, "begins at version 3", "--renumber");
        assertThat(versions("used")).containsExactly("0 Other");
        assertThat(atTarget("import", export("used"), "--renumber").err())
                .contains("lower versions");
        assertThat(versions("used")).containsExactly("0 Other", "1 Measured", "2 Measured");
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void anImportNamesEachEventThatTheNodeRefuses() throws IOException {
        String line =
                "{\"stream\":\"%s\",\"type\":\"T\",\"tags\":{\"city\":\"%s\"},\"data\":\"%s\"}\n";
        String good = line.formatted("s", "Bonn", "");
        String file =
                Files.writeString(
                                folder.resolve("refused"),
                                good.repeat(122)
                                        + line.formatted("s", "Bonn\\n", "")
                                        + good.repeat(175)
                                        + line.formatted("$s", "", "")
                                        + line.formatted("t", "", "x".repeat(1 << 20)))
                        .toString();

        Outcome dryRun = atTarget("import", file, "--dry-run");
        assertTally(
                dryRun,
                300,
                297,
                "line 123: events.tags.value",
                "line 299: ",
                "reserved",
                "line 300: ",
                "event-bytes");
        assertThat(versions("s")).isEmpty();

        Files.writeString(
                Path.of(file),
                good.repeat(122) + line.formatted("s", "Bonn\\n", "") + good.repeat(177));
        assertTally(atTarget("import", file), 300, 122, "line 123: ");
        assertThat(versions("s")).hasSize(122);
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void readersAndWritersAreToldOfTrimmedEvents() {
        for (String command : List.of("read", "subscribe --until-live")) {
            String[] line = (command + " --stream sensor --from 1").split(" ", -1);
            assertThat(atSource(line).err().lines())
                    .singleElement()
                    .asString()
                    .contains("\"TRIMMED\"", "sensor");
            line[line.length - 1] = "3";
            assertThat(atSource(line).err()).isEmpty();
        }

        atTarget("append", "gone", "--type", "T");
        atTarget("trim", "gone", "--keep-last", "0", "--yes");
        assertThat(atTarget("subscribe", "--stream", "gone", "--until-live").err().lines())
                .singleElement()
                .asString()
                .contains("\"TRIMMED\"");
        assertThat(atTarget("subscribe", "--stream", "gone", "--until-live", "--from", "end").err())
                .isEmpty();
        assertThat(atTarget("append", "gone", "--type", "T", "--expect", "none").err())
                .contains("VERSION_CONFLICT", "all its events were trimmed", "--expect 0")
                .doesNotContain("decide again");
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void theMetadataOfAStreamIsExportedAndImported() throws IOException {
        assertThat(
                        atTarget(
                                        "append",
                                        "$$described",
                                        "--type",
                                        "$metadata",
                                        "--data",
                                        "{\"owner\":1}")
                                .exit())
                .isZero();
        String exported = atTarget("read", "--stream", "$$described").out();
        Path file =
                Files.writeString(
                        folder.resolve("metadata"), exported.replace("described", "copied"));

        assertTally(atTarget("import", file.toString()), 1, 1);
        assertThat(atTarget("read", "--stream", "$$copied").json().get("data"))
                .hasToString("{\"owner\":1}");
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void aRuleForAPrefixMayLackItsStar() {
        assertThat(atTarget("schema", "compatibility", "orders.", "none").err())
                .contains("'orders.*'");
        assertThat(atTarget("schema", "compatibility", "Order", "full", "--prefix").out())
                .contains("{\"compatibility\":\"full\",\"types\":\"Order*\"}");
    }
}
