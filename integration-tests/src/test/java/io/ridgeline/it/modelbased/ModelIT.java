package io.ridgeline.it.modelbased;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.modelbased.step.Operation;
import io.ridgeline.it.modelbased.step.Step;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Runs random operations and faults on real nodes and on a model, and compares the two.
@Tag("slow")
@Processes
class ModelIT {
    /// One for each kind of cluster. Together, they have every operation.
    static final List<Long> FIXED_SEEDS = List.of(0L, 1L, 2L, 3L);

    /// The shortened steps of seeds that have failed.
    private static final List<String> REGRESSIONS =
            List.of(
                    // The model expected a pause of retention although the tombstone was rebuilt.
                    "ONE_ON_POSTGRESQL,APPEND_REFUSED:38844544497,CONSUME:16562338617,DAMAGE_TOMBSTONE:42980704529,SET_RULE:32458427740");

    private final Set<Operation> worked = EnumSet.noneOf(Operation.class);

    @TestFactory
    Stream<DynamicTest> theProductAgreesWithTheModel() {
        String plan = System.getProperty("it.model.plan", "");
        if (!plan.isEmpty()) {
            return Stream.of(plan.split(" ", -1)).map(this::testOfPlan);
        }
        int minutes = TestEnvironment.setting("it.model.minutes", 0);
        if (minutes > 0) {
            BooleanSupplier hasTime = timeLimit(minutes);
            int rounds = TestEnvironment.setting("it.model.rounds", 2);
            return Stream.iterate(
                            TestEnvironment.seed(ModelIT.class),
                            _ -> hasTime.getAsBoolean(),
                            seed -> seed + 1)
                    .map(seed -> test("seed-" + seed, Plan.of(seed, rounds)));
        }
        return Stream.concat(
                Stream.concat(
                        FIXED_SEEDS.stream().map(seed -> test("seed-" + seed, fixedPlan(seed))),
                        REGRESSIONS.stream().map(this::testOfPlan)),
                Stream.of(
                        DynamicTest.dynamicTest(
                                "every operation has run",
                                () ->
                                        assertThat(Operation.values())
                                                .filteredOn(each -> !worked.contains(each))
                                                .as(
                                                        "operations that have not run; a full disk needs root, and a wrong clock libfaketime")
                                                .isEmpty())));
    }

    private DynamicTest testOfPlan(String plan) {
        return test("plan-" + Integer.toHexString(plan.hashCode()), Plan.parse(plan));
    }

    /// Only a single node must restore a damaged tombstone by itself, and only a cluster can
    /// outvote a wrong clock. A backup reads from one replica, so single nodes suffice for its
    /// race.
    private static Plan fixedPlan(long seed) {
        Plan plan = Plan.of(seed, 1);
        if (!plan.shape().isReplicated()) {
            return plan.including(Operation.DAMAGE_TOMBSTONE);
        }
        Plan shorter = plan.without(Operation.BACK_UP_DURING_TRIMS);
        return plan.shape().hasFiles() ? shorter.including(Operation.SHIFT_CLOCK) : shorter;
    }

    private DynamicTest test(String name, Plan plan) {
        return DynamicTest.dynamicTest(
                name + " " + plan.shape(),
                () -> {
                    Path folder = TestEnvironment.folder(ModelIT.class, name);
                    Trial trial = Trial.of(plan, folder);
                    worked.addAll(trial.worked());
                    Files.write(
                            folder.resolveSibling(name + ".txt"),
                            Stream.concat(
                                            trial.journal().stream(),
                                            Stream.of(trial.plan().toString()))
                                    .toList());
                    if (trial.failure() != null) {
                        throw new AssertionError(
                                name
                                        + " fails; its logs are in "
                                        + folder
                                        + "\n"
                                        + shortened(trial).report(),
                                trial.failure());
                    }
                    TestEnvironment.delete(folder);
                });
    }

    private static Trial shortened(Trial failed) {
        Map<List<Step>, Trial> trials = new HashMap<>();
        List<Step> steps =
                Shrinker.shrink(
                        failed.plan().steps(),
                        fewer ->
                                trials.computeIfAbsent(
                                                fewer,
                                                _ ->
                                                        Trial.of(
                                                                new Plan(
                                                                        failed.plan().shape(),
                                                                        fewer),
                                                                TestEnvironment.folder(
                                                                        ModelIT.class,
                                                                        "shortened")))
                                        .failedLine()
                                        .equals(failed.failedLine()),
                        timeLimit(TestEnvironment.setting("it.model.shrink.minutes", 2)));
        return trials.getOrDefault(steps, failed);
    }

    private static BooleanSupplier timeLimit(int minutes) {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(minutes);
        return () -> System.nanoTime() - end < 0;
    }
}
