package io.ridgeline.simulation.scenario;

import io.ridgeline.simulation.retention.RetentionRun;
import java.util.List;

/// The runs for the rules K of retention. They bring a model of the cluster of their own.
final class RetentionScenarios {
    private static final int SEEDS = 300;

    private RetentionScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "K1 to K6: everything changes while retention runs",
                        List.of(
                                "RETENTION_TIME_OF_MAJORITY",
                                "RETENTION_IGNORES_JUMPS",
                                "RETENTION_DISTRUSTS_DOWNTIME",
                                "RETENTION_METADATA_ONLY_LOOSENS",
                                "RETENTION_COPIES_ONLY_PROTECT",
                                "RETENTION_KEEP_ALL_WINS",
                                "RETENTION_HOLDS_ONLY_SELECTED",
                                "RETENTION_HOLDS_PARKED",
                                "RETENTION_RETURNS_TO_HELD",
                                "RETENTION_RECHECKS_GROUPS",
                                "RETENTION_RECHECKS_RULES",
                                "RETENTION_PAUSES"),
                        new Scenario.Setup(1),
                        driver -> {
                            driver.startAll();
                            for (int seed = 0; seed < SEEDS; seed++) {
                                new RetentionRun(seed).run();
                            }
                        }));
    }
}
