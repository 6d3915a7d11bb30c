package io.ridgeline.simulation.scenario;

import java.util.ArrayList;
import java.util.List;

/// The list of all scenarios.
public final class Scenarios {
    private Scenarios() {}

    /// {@return all scenarios}
    public static List<Scenario> all() {
        List<Scenario> all = new ArrayList<>(DataLossScenarios.all());
        all.addAll(CopiedDataScenarios.all());
        all.addAll(OldLogScenarios.all());
        all.addAll(BucketCopyScenarios.all());
        all.addAll(TakeoverScenarios.all());
        all.addAll(MessageScenarios.all());
        all.addAll(MembershipScenarios.all());
        all.addAll(RecoveryScenarios.all());
        all.addAll(ZoneScenarios.all());
        all.addAll(RestoreScenarios.all());
        all.addAll(QueryScenarios.all());
        all.addAll(TransactionScenarios.all());
        all.addAll(ErasureScenarios.all());
        all.addAll(SkipScenarios.all());
        all.addAll(SplitScenarios.all());
        all.addAll(OrderScenarios.all());
        all.addAll(GroupScenarios.all());
        all.addAll(RetentionScenarios.all());
        all.addAll(TimerScenarios.all());
        all.addAll(HealthScenarios.all());
        all.addAll(ColdScenarios.all());
        all.addAll(SlowLinkScenarios.all());
        all.addAll(TransferRampScenarios.all());
        all.addAll(RegressionScenarios.all());
        return all;
    }

    /// {@return the scenarios for a rule}
    public static List<Scenario> of(String rule) {
        return all().stream().filter(scenario -> scenario.rules().contains(rule)).toList();
    }
}
