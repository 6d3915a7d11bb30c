package io.ridgeline.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.api.v1.GetNodeDetailsRequest;
import io.ridgeline.api.v1.HealthFinding;
import io.ridgeline.api.v1.RecoverPartitionRequest;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.process.Findings;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// The commands for two zones whose link is cut, while operators still reach both.
@Tag("ci")
class TwoRegionsIT {
    private static final String STREAM = "stream";

    private Path folder;
    private Regions regions;
    private RidgelineClient client;

    @BeforeEach
    void start(TestInfo test) {
        folder =
                TestEnvironment.folder(
                        TwoRegionsIT.class, test.getTestMethod().orElseThrow().getName());
        regions = new Regions(folder, 4, List.of("east", "east", "west", "west"), node -> node);
        client =
                RidgelineClient.builder()
                        .servers(regions.cluster.addresses())
                        .timeout(Regions.PATIENCE)
                        .build();
        client.append(STREAM).event("Shared", "1").send();
        regions.succeed("east", "balance --prefer-zone east --wait");
    }

    @AfterEach
    void stop() {
        client.close();
        regions.close();
    }

    private void cut() {
        regions.cutOff("east");
        regions.cluster.eventually(
                Regions.PATIENCE,
                () ->
                        assertThat(regions.cluster.status(3).getMembersList())
                                .filteredOn(member -> !member.getState().equals("alive"))
                                .hasSize(2));
    }

    /// Appends at one node, which a client would leave for the other side.
    private void append(int node, String type) {
        regions.cluster
                .node(node)
                .events()
                .append(Requests.append(Requests.event(STREAM, type, "1")));
    }

    private List<String> findings(int node) {
        return regions
                .cluster
                .node(node)
                .admin()
                .getNodeDetails(GetNodeDetailsRequest.getDefaultInstance())
                .getFindingsList()
                .stream()
                .map(HealthFinding::getCode)
                .toList();
    }

    private List<String> types() {
        return client.read(Source.stream(STREAM)).stream().map(RecordedEvent::type).toList();
    }

    private void assertRefused(String line, String reason) {
        Outcome outcome = regions.run("west", line);
        assertThat(outcome.exit()).isNotZero();
        assertThat(outcome.err()).contains(reason);
    }

    @Test
    void oneSideGoesOnWithoutLossAndTakesTheOtherBack() {
        regions.awaitCoordinatorsIn("east", client);
        assertThat(findings(1)).doesNotContain("ZONE_AT_RISK");
        regions.succeed("east", "partition split 1 --wait");
        cut();

        assertRefused("partition recover --all --yes", "choose a side with --from");
        assertRefused("partition recover --all --from n3", "add --yes");
        assertThat(regions.succeed("west", "partition recover --all --from n3 --dry-run"))
                .contains("lose nothing");
        assertThat(
                        regions.succeed(
                                "west",
                                "partition recover --all --from n3 --last-resort --dry-run"))
                .contains("--accept-loss");
        assertThat(regions.succeed("west", "partition recover --all --from n3 --yes"))
                .contains("nothing was lost");

        append(3, "InTheWest");
        assertThat(GrpcError.by(() -> append(1, "InTheEast")).code())
                .isEqualTo("QUORUM_UNAVAILABLE");
        regions.cluster.eventually(
                Regions.PATIENCE,
                () ->
                        assertThat(List.of(3, 4))
                                .anyMatch(node -> findings(node).contains("ZONE_AT_RISK")));
        assertRefused("partition return --all --in-zone east", "n1 does not answer, or is cut off");

        regions.heal();
        regions.cluster.eventually(
                Regions.PATIENCE,
                () -> regions.succeed("west", "partition return --all --in-zone east --wait"));
        Findings.awaitHealthy(client);
        assertThat(Admin.of(client).health().findings()).isEmpty();
        assertThat(types()).containsExactly("Shared", "InTheWest");

        regions.succeed("east", "partition quorum --all --write 2 --yes");
        cut();
        regions.cluster.kill(1);
        regions.cluster.kill(2);
        assertRefused("partition recover 0 --yes", "may lack acknowledged events");
    }

    @Test
    void ifBothSidesWereRecoveredNeitherRejoinsWithoutAnExport() throws IOException {
        cut();
        regions.succeed("west", "partition recover --all --from n3 --yes");
        assertRefused(
                "partition recover 0 --from n1 --yes",
                "the other side of the cut has been recovered");
        // As the command does for an operator who reaches only the east.
        IntStream.of(0, 1, 2, 3, LayoutStatus.SYSTEM_PARTITION)
                .forEach(partition ->
                        regions.cluster
                                .node(1)
                                .admin()
                                .recoverPartition(
                                        RecoverPartitionRequest.newBuilder()
                                                .setPartition(partition)
                                                .setNode("n1")
                                                .setWithoutLoss(true)
                                                .build()));
        append(1, "InTheEast");
        append(3, "InTheWest");
        Position seenInTheEast;
        try (RidgelineClient east = RidgelineClient.connect(regions.addresses().getFirst());
                EventIterator events = east.read(Source.stream(STREAM)).iterator()) {
            events.forEachRemaining(_ -> {});
            seenInTheEast = events.position();
        }

        regions.heal();
        regions.cluster.eventually(
                Regions.PATIENCE,
                () ->
                        assertThat(Admin.of(client).health().findings())
                                .filteredOn(finding -> finding.message().startsWith("both sides"))
                                .hasSize(4 * 5));
        assertRefused("partition return --all --in-zone east", "is fenced");
        String token =
                regions.run("west", "partition recover --all --from n3 --dry-run --json")
                        .json()
                        .get("token")
                        .asText();
        regions.succeed("west", "partition recover --all --from n3 --accept-loss " + token);

        assertRefused("partition rejoin --all --node n1 --yes", "--export");
        for (String node : List.of("n1", "n2", "n4")) {
            regions.succeed(
                    "west",
                    "partition rejoin --all --yes --node %s --export %s"
                            .formatted(node, folder.resolve(node + ".jsonl")));
        }
        assertThat(Files.readAllLines(folder.resolve("n1.jsonl")))
                .singleElement()
                .asString()
                .contains("InTheEast");
        assertThat(folder.resolve("n4.jsonl")).isEmptyFile();
        Findings.awaitHealthy(client);
        assertThat(types()).containsExactly("Shared", "InTheWest");
        assertThatThrownBy(() ->
                        client.read(Source.stream(STREAM)).after(seenInTheEast).stream().toList())
                .isInstanceOfSatisfying(
                        RidgelineException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.HISTORY_MISMATCH));
    }
}
