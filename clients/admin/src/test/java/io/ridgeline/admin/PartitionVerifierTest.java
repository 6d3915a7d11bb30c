package io.ridgeline.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.PartitionReport.Replica;
import io.ridgeline.admin.PartitionReport.State;
import io.ridgeline.api.v1.VerifyCursor;
import io.ridgeline.api.v1.VerifyReplicaRequest;
import io.ridgeline.api.v1.VerifyReplicaResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PartitionVerifierTest {
    private static final long DAMAGED = -1;

    /// The hashes of the entries of each node.
    private final SortedMap<String, long[]> logs = new TreeMap<>();

    private final Map<String, Integer> histories = new HashMap<>();

    private long[] log(String node, int entries) {
        return logs.computeIfAbsent(node, _ -> LongStream.rangeClosed(1, entries).toArray());
    }

    private VerifyReplicaResponse answer(String node, VerifyReplicaRequest request) {
        long[] log = log(node, 0);
        // Each node ends its parts elsewhere.
        long last =
                Math.min(request.getLastIndex(), request.getAfter().getIndex() + node.charAt(0));
        VerifyReplicaResponse.Builder response =
                VerifyReplicaResponse.newBuilder()
                        .setConfirmedIndex(log.length)
                        .setHistory(histories.getOrDefault(node, 0))
                        .setCursor(VerifyCursor.newBuilder().setIndex(last));
        for (int i = (int) request.getAfter().getIndex(); i < last; i++) {
            if (log[i] == DAMAGED) {
                response.addDamagedIndexes(i + 1L);
            } else {
                response.setDigest(response.getDigest() + log[i]);
            }
        }
        return response.build();
    }

    private PartitionReport verify() {
        return new PartitionVerifier(7, logs.keySet(), false, this::answer).run();
    }

    private static Replica intact(String node, long entries) {
        return new Replica(node, State.INTACT, entries, 0, 0, List.of(), "");
    }

    @Test
    void replicasThatLagAreComparedAsFarAsTheyAreConfirmed() {
        log("a", 3_000);
        log("b", 2_500);
        log("c", 10);
        assertThat(verify())
                .isEqualTo(
                        new PartitionReport(
                                7,
                                2_500,
                                List.of(intact("a", 3_000), intact("b", 2_500), intact("c", 10))));
    }

    @Test
    void aReplicaThatDiffersFromTheMajorityIsToBeRebuilt() {
        log("a", 3_000)[1_500]++;
        log("b", 3_000);
        log("c", 3_000);
        assertThat(verify().replicas())
                .containsExactly(
                        new Replica(
                                "a",
                                State.DIFFERENT,
                                3_000,
                                0,
                                0,
                                List.of("differs from other replicas within entries 1025 to 2048"),
                                "run 'ridgeline partition rebuild 7 --node a'"),
                        intact("b", 3_000),
                        intact("c", 3_000));
    }

    @Test
    void withoutAMajorityTheOperatorDecides() {
        log("a", 10)[5]++;
        log("b", 10);
        assertThat(verify().replicas())
                .hasSize(2)
                .allMatch(replica -> replica.nextStep().startsWith("no majority"));
    }

    @Test
    void damagedReplicasDoNotOutvoteAnIntactOne() {
        log("a", 10)[5] = DAMAGED;
        log("b", 10)[5] = DAMAGED;
        log("c", 10);
        assertThat(verify().replicas())
                .map(Replica::state)
                .containsExactly(State.DAMAGED, State.DAMAGED, State.INTACT);
    }

    @Test
    void replicasOfAnOlderHistoryAreToRejoin() {
        log("a", 10)[5]++;
        log("b", 10);
        log("c", 10);
        histories.put("a", 4);
        assertThat(verify().replicas())
                .map(Replica::nextStep)
                .containsExactly(
                        "",
                        "run 'ridgeline partition rejoin 7 --node b --export FILE'",
                        "run 'ridgeline partition rejoin 7 --node c --export FILE'");
    }
}
