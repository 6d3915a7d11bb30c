package io.ridgeline.it.modelbased;

import io.ridgeline.it.modelbased.step.Operation;
import io.ridgeline.it.modelbased.step.Run;
import io.ridgeline.it.modelbased.step.Step;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The result of a plan on a new cluster.
///
/// @param plan ends with the step that has failed, if one has
/// @param worked the operations that had something to work on
record Trial(Plan plan, List<String> journal, Set<Operation> worked, @Nullable Throwable failure) {
    /// Runs a plan in an empty folder.
    static Trial of(Plan plan, Path folder) {
        List<Step> taken = new ArrayList<>();
        List<String> journal = new ArrayList<>();
        Set<Operation> worked = EnumSet.noneOf(Operation.class);
        long start = System.nanoTime();
        try (Run run =
                new Run(
                        plan.shape(),
                        folder,
                        action ->
                                journal.add(
                                        "%3d %5.1f s  %s"
                                                .formatted(
                                                        taken.size(),
                                                        (System.nanoTime() - start) / 1e9,
                                                        action)))) {
            for (Step step : plan.steps()) {
                taken.add(step);
                if (run.take(step)) {
                    worked.add(step.operation());
                }
            }
            run.finish();
            return new Trial(plan, journal, worked, null);
        } catch (RuntimeException | AssertionError e) {
            return new Trial(new Plan(plan.shape(), taken), journal, worked, e);
        }
    }

    /// {@return the line of this test at which it has failed; empty if it has not}
    Optional<String> failedLine() {
        if (failure == null) {
            return Optional.empty();
        }
        return Stream.of(failure.getStackTrace())
                .map(StackTraceElement::toString)
                .filter(frame ->
                        frame.contains(".modelbased.check.") || frame.contains(".modelbased.step."))
                .findFirst();
    }

    String report() {
        return "%s%n%s%nRepeat it with -Dit.model.plan=%s"
                .formatted(failure, String.join("\n", journal), plan);
    }
}
