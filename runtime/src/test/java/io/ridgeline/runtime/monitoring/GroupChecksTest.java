package io.ridgeline.runtime.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.GroupState;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.runtime.group.leader.LeaderLoop;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupChecksTest {
    private static GroupStatus.Builder group(GroupState state) {
        return GroupStatus.newBuilder()
                .setName("g")
                .setState(state)
                .setMemberCount(state == GroupState.GROUP_STATE_NO_MEMBERS ? 0 : 1);
    }

    private static List<String> findings(GroupStatus.Builder... groups) {
        HealthFindings findings = new HealthFindings("a");
        new GroupChecks(Duration.ofMinutes(1))
                .check(Stream.of(groups).map(GroupStatus.Builder::build).toList(), findings);
        return findings.toList().stream()
                .map(each -> each.getCode() + ": " + each.getMessage())
                .toList();
    }

    @Test
    void idleBrieflyBusyAndDeliberatelyPausedGroupsAreHealthy() {
        assertThat(
                        findings(
                                group(GroupState.GROUP_STATE_NO_MEMBERS),
                                group(GroupState.GROUP_STATE_RUNNING)
                                        .setStalledMillis(60_000)
                                        .setBusyMillis(60_000),
                                group(GroupState.GROUP_STATE_PAUSED)
                                        .setPauseReason(LeaderLoop.PAUSED_BY_OPERATOR)
                                        .setStalledMillis(99_000)))
                .isEmpty();
    }

    @Test
    void aStallIsReportedWithItsCause() {
        assertThat(
                        findings(
                                group(GroupState.GROUP_STATE_NO_MEMBERS)
                                        .setStalledMillis(90_000)
                                        .setLagEvents(3),
                                group(GroupState.GROUP_STATE_RUNNING)
                                        .setStalledMillis(80_000)
                                        .setProblem("partition 1 has no quorum"),
                                group(GroupState.GROUP_STATE_RUNNING)
                                        .setBusyMillis(70_000)
                                        .setParkedStreams(2)))
                .containsExactly(
                        "GROUP_MEMBER_BUSY: group g has a member that has been busy with one batch for 70 s, and keeps its streams",
                        "GROUP_STALLED: group g has made no progress for 90 s, with 3 waiting, and has no members",
                        "GROUP_STALLED: group g has made no progress for 80 s: partition 1 has no quorum",
                        "GROUP_STREAMS_PARKED: group g has 2 parked streams");
    }

    @Test
    void aGroupThatHasStoppedHasOneFinding() {
        assertThat(
                        findings(
                                group(GroupState.GROUP_STATE_STOPPED)
                                        .setParkedStreams(1)
                                        .setStalledMillis(90_000),
                                group(GroupState.GROUP_STATE_PAUSED)
                                        .setPauseReason("too many parked streams")))
                .containsExactly(
                        "GROUP_STOPPED: group g has stopped at its limit of 1 parked stream",
                        "GROUP_STOPPED: group g was paused: too many parked streams");
    }

    @Test
    void theCommandsOfTheNextStepNameTheGroup() {
        HealthFindings findings = new HealthFindings("a");
        GroupStatus mail =
                group(GroupState.GROUP_STATE_RUNNING).setName("mail").setParkedStreams(1).build();
        new GroupChecks(Duration.ofMinutes(1)).check(List.of(mail), findings);
        assertThat(findings.toList().getFirst().getNextStep())
                .contains("'ridgeline group parked mail'", "'ridgeline group retry mail --all'");
    }

    @Test
    void theFindingThatCountsTheOtherGroupsHasCommandsForOneOfThem() {
        HealthFindings findings = new HealthFindings("a");
        new GroupChecks(Duration.ofMinutes(1))
                .check(
                        IntStream.rangeClosed(1, 11)
                                .mapToObj(i ->
                                        group(GroupState.GROUP_STATE_RUNNING)
                                                .setName("g" + i)
                                                .setParkedStreams(i)
                                                .build())
                                .toList(),
                        findings);
        assertThat(findings.toList().getLast().getNextStep())
                .contains("'ridgeline group parked g1'")
                .doesNotContain("NAME");
    }

    @Test
    void onlyTheWorstGroupsAreNamed() {
        assertThat(
                        findings(
                                IntStream.rangeClosed(1, 2_000)
                                        .mapToObj(i ->
                                                group(GroupState.GROUP_STATE_RUNNING)
                                                        .setName("g" + i)
                                                        .setParkedStreams(i))
                                        .toArray(GroupStatus.Builder[]::new)))
                .hasSize(11)
                .startsWith("GROUP_STREAMS_PARKED: group g2000 has 2000 parked streams")
                .endsWith(
                        "GROUP_STREAMS_PARKED: this affects 2000 groups in all, of which g1990 is the next; see 'ridgeline group list'");
    }
}
