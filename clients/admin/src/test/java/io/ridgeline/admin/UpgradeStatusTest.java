package io.ridgeline.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UpgradeStatusTest {
    private static NodeStatus.Member member(String node, String state, int newestVersion) {
        return new NodeStatus.Member(
                node,
                state,
                Optional.empty(),
                "",
                Optional.of(new NodeStatus.Protocol(1, newestVersion, 1)));
    }

    private static NodeStatus.Partition partition(int number, int logVersion, String... replicas) {
        return new NodeStatus.Partition(
                number,
                replicas[0],
                1,
                0,
                List.of(replicas),
                "FOLLOWING",
                0,
                logVersion,
                List.of());
    }

    private static NodeStatus report(
            String node, List<NodeStatus.Member> members, NodeStatus.Partition... partitions) {
        return new NodeStatus(
                node, "c", "release-of-" + node, true, List.of(partitions), members, List.of());
    }

    private static List<String> obstacles(UpgradeStatus status) {
        return status.nodes().stream().map(UpgradeStatus.Node::obstacle).toList();
    }

    @Test
    void nodesThatAreDownOrNotUpgradedBlockTheUpgrade() {
        List<NodeStatus.Member> members =
                List.of(
                        member("n1", "alive", 2),
                        member("n2", "down", 2),
                        member("n3", "alive", 1));
        UpgradeStatus status =
                UpgradeStatus.of(
                        List.of(
                                report("n1", members, partition(0, 1, "n1", "n2", "n3")),
                                report("n3", members, partition(0, 1, "n1", "n2", "n3"))),
                        Set.of(0));
        assertThat(status.isFinished()).isFalse();
        assertThat(obstacles(status))
                .containsExactly(
                        "",
                        "it is down; start it, or restore its connections",
                        "it does not support version 2; upgrade it");
        assertThat(status.nodes())
                .extracting(UpgradeStatus.Node::release)
                .containsExactly("release-of-n1", "", "release-of-n3");
    }

    @Test
    void nodesWithoutAReplicaDoNotBlockIt() {
        List<NodeStatus.Member> members =
                List.of(member("n1", "alive", 2), member("n2", "down", 1));
        NodeStatus report = report("n1", members, partition(0, 1, "n1"));
        assertThat(obstacles(UpgradeStatus.of(List.of(report), Set.of(0)))).containsExactly("", "");
    }

    @Test
    void aNodeOfAnEarlierReleaseIsTooOldOnceTheUpgradeIsFinished() {
        List<NodeStatus.Member> members =
                List.of(member("n1", "alive", 2), member("n2", "down", 1), member("n3", "down", 2));
        NodeStatus before = report("n1", members, partition(0, 1, "n1"));
        NodeStatus after = report("n1", members, partition(0, 2, "n1"));
        assertThat(UpgradeStatus.of(List.of(before), Set.of(0)).nodesTooOld()).isEmpty();
        assertThat(UpgradeStatus.of(List.of(after), Set.of(0)).nodesTooOld()).containsExactly("n2");
    }

    @Test
    void theReplicasOfASystemPartitionThatWasLeftBehindBlockIt() {
        List<NodeStatus.Member> members =
                List.of(member("n1", "alive", 2), member("n2", "down", 2), member("n3", "down", 2));
        NodeStatus report = report("n1", members, partition(0, 2, "n1"));
        UpgradeStatus data = UpgradeStatus.of(List.of(report), Set.of(0));

        UpgradeStatus status = data.withSystemPartition(1, Set.of("n1", "n2"));

        assertThat(status.isFinished()).isFalse();
        assertThat(obstacles(status))
                .containsExactly("", "it is down; start it, or restore its connections", "");
        assertThat(data.withSystemPartition(2, Set.of("n1", "n2"))).isEqualTo(data);
    }

    @Test
    void aPartitionThatNoNodeReportsIsNotFinished() {
        List<NodeStatus.Member> members =
                List.of(member("n1", "alive", 2), member("n2", "down", 2));
        NodeStatus report = report("n1", members, partition(0, 2, "n1"));
        UpgradeStatus status = UpgradeStatus.of(List.of(report), Set.of(0, 1));
        assertThat(status.logVersions()).isEqualTo(Map.of(0, 2, 1, 0));
        assertThat(status.isFinished()).isFalse();
        assertThat(obstacles(status).get(1)).startsWith("it is down");
    }

    @Test
    void aReplicaThatLagsBehindDoesNotHideTheVersionOfTheLog() {
        List<NodeStatus.Member> members =
                List.of(member("n1", "alive", 2), member("n2", "alive", 2));
        UpgradeStatus status =
                UpgradeStatus.of(
                        List.of(
                                report("n1", members, partition(0, 2, "n1", "n2")),
                                report("n2", members, partition(0, 1, "n1", "n2"))),
                        Set.of(0));
        assertThat(status.isFinished()).isTrue();
        assertThat(obstacles(status)).containsExactly("", "");
    }
}
