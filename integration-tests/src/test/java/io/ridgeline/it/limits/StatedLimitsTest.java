package io.ridgeline.it.limits;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Each row in the manual's tables of limits has a test that reaches the limit, or a reason why no
/// caller can fill it.
class StatedLimitsTest {
    private static final List<String> PAGES =
            List.of(
                    "reference/errors-and-limits.md",
                    "reference/consumer-groups.md",
                    "reference/schemas.md");

    private sealed interface Coverage {}

    private record TestedBy(String testClass, String method) implements Coverage {}

    private record NotFillable(String reason) implements Coverage {}

    private static final Coverage SIZES =
            new TestedBy("LimitsIT", "requestsBeyondALimitAreRefused");

    /// By the first cell of the row.
    private static final Map<String, Coverage> COVERAGE =
            Map.ofEntries(
                    entry("event, data and metadata", SIZES),
                    entry(
                            "transaction",
                            new TestedBy(
                                    "MemoryIT",
                                    "simultaneousLargeTransactionsAreStoredOrRefusedAsOverloaded")),
                    entry(
                            "a gRPC request",
                            new TestedBy(
                                    "MemoryIT", "aRequestBeyondTheLimitIsRefusedWithTheReason")),
                    entry(
                            "a gRPC request once it is parsed",
                            new TestedBy("MemoryIT", "requestsThatExpandBeyondTheHeapAreRefused")),
                    entry("stream id, partition key, type", SIZES),
                    entry("queries of one request", fullNode("queries")),
                    entry(
                            "conditions of one request",
                            new TestedBy("HttpTimersIT", "aRequestHasAsManyConditionsAsInGrpc")),
                    entry(
                            "durations in commands",
                            new TestedBy(
                                    "ValueFormsTest", "aDurationBeyondItsLimitIsRefusedAndNotCut")),
                    entry("tags", SIZES),
                    entry("a filter that uses an index", fullNode("queries")),
                    entry(
                            "a regular expression in a filter",
                            new TestedBy("NamePatternTest", "refusesAPatternThatExpandsTooFar")),
                    entry("a page of streams", fullNode("aPageOfStreams")),
                    entry(
                            "partition keys in a transaction",
                            fullNode("partitionKeysOfATransaction")),
                    entry("a message of `ShortReads`", fullNode("shortReads")),
                    entry("skipped events in a partition", fullNode("skippedEvents")),
                    entry(
                            "partitions that a key passes through in splits and merges",
                            new TestedBy("SplitPlannerTest", "theNumberOfGenerationsIsLimited")),
                    entry(
                            "`after_ordinal` of an append",
                            new TestedBy(
                                    "OrderApiTest",
                                    "anAppendFollowsTheOrdinalThatItNamesUnlessThatIsFarAhead")),
                    entry(
                            "nodes with distinct ordinals",
                            new NotFillable("it counts the members of the cluster, not requests")),
                    entry(
                            "calls of a node that wait for pages of other nodes",
                            new NotFillable(
                                    "it is the size of a pool of threads, and refuses no call")),
                    entry(
                            "groups and rules of retention of a user who is [limited to streams](../operating/security.md#users)",
                            new TestedBy("TenantsIT", "aUserGetsHalfOfTheGroups")),
                    entry(
                            "keepalive pings of a client",
                            new NotFillable("it is a rate, and a node keeps nothing for a ping")),
                    entry("groups in a cluster", fullNode("theNumberOfGroups")),
                    entry("name; source and filter", fullNode("definitionsOfGroups")),
                    entry(
                            "memory for the definitions of all groups",
                            fullNode("definitionsOfGroups")),
                    entry("members of a group", fullNode("membersAndTheirBatches")),
                    entry(
                            "members at a node",
                            new TestedBy("MemoryIT", "membersAreRefusedBeforeTheyFillTheHeap")),
                    entry("batches in flight for a member", fullNode("batchesInFlight")),
                    entry("calls that await a group", fullNode("callsThatAwaitAGroup")),
                    entry("parked streams", fullNode("parkedStreams")),
                    entry("parked events", fullNode("parkedEvents")),
                    entry("error of a parked stream", fullNode("parkedStreams")),
                    entry("a schema; the whole registry", fullNode("theSchemaRegistry")),
                    entry(
                            "memory for a new JSON Schema",
                            fullNode("schemasThatExpandAreRefusedBeforeTheyFillTheHeap")),
                    entry(
                            "memory for a new Avro schema",
                            new TestedBy(
                                    "AvroSchemaTest", "refusesANamespaceThatExpandsBeyondTheHeap")),
                    entry(
                            "memory for a new Protobuf schema",
                            new TestedBy(
                                    "ProtobufSchemaTest", "refusesASetThatExpandsBeyondTheHeap")),
                    entry(
                            "the comparison of two Avro schemas",
                            new TestedBy(
                                    "AvroSchemaTest", "namedTypesDoNotMultiplyAnIncompatibility")),
                    entry("JSON", fullNode("theSchemaRegistry")),
                    entry("`$ref`", new TestedBy("JsonSchemaTest", "refusesASchemaWithTheReason")),
                    entry(
                            "`pattern`",
                            new TestedBy("JsonSchemaTest", "refusesASchemaWithTheReason")),
                    entry(
                            "nesting in Avro and Protobuf",
                            new TestedBy("ProtobufSchemaTest", "limitsTheDepth")),
                    entry(
                            "the work for one event in JSON Schema and Avro",
                            new TestedBy("JsonSchemaTest", "hostileInputIsAMismatch")));

    private static Coverage fullNode(String method) {
        return new TestedBy("FullNodeIT", method);
    }

    @Test
    void everyStatedLimitHasATestOrAReason() throws IOException {
        List<String> limits = new ArrayList<>();
        for (String page : PAGES) {
            Files.readAllLines(TestEnvironment.root().resolve("docs").resolve(page)).stream()
                    .dropWhile(line -> !line.equals("## Limits"))
                    .skip(1)
                    .takeWhile(line -> !line.startsWith("## "))
                    .filter(line -> line.startsWith("| "))
                    .skip(2)
                    .forEach(row -> limits.add(row.substring(2, row.indexOf(" | "))));
        }

        assertThat(COVERAGE.keySet()).containsExactlyInAnyOrderElementsOf(limits);
    }

    @Test
    void everyNamedTestExists() throws IOException {
        List<Path> files = files();
        for (Coverage coverage : COVERAGE.values()) {
            switch (coverage) {
                case TestedBy(String testClass, String method) ->
                        assertThat(
                                        files.stream()
                                                .filter(file -> file.endsWith(testClass + ".java")))
                                .as("%s#%s", testClass, method)
                                .anySatisfy(file ->
                                        assertThat(file)
                                                .content()
                                                .contains("void " + method + "("));
                case NotFillable(String reason) -> assertThat(reason).isNotBlank();
            }
        }
    }

    /// Skips the output of the build, which other tests change meanwhile.
    private static List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(
                TestEnvironment.root(),
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path folder, BasicFileAttributes attributes) {
                        return List.of("target", "node_modules", ".git").stream()
                                        .anyMatch(folder::endsWith)
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        files.add(file);
                        return FileVisitResult.CONTINUE;
                    }
                });
        return files;
    }
}
