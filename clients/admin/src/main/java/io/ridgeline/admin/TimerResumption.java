package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import java.util.List;

/// Lets the timers fire that wait after a restore, a recovery, an import or a jump of the clocks.
///
/// @param doubts those that it has settled; none in a dry run
public record TimerResumption(List<String> doubts) implements OperationResult {
    /// Resumes the timers, unless this is a dry run.
    public static TimerResumption run(OperationContext context) {
        return new TimerResumption(context.dryRun() ? List.of() : context.timers().resume());
    }

    @Override
    public String describe() {
        return "all timers fire at their time, and overdue ones at once";
    }

    @Override
    public List<String> details() {
        return doubts.stream().map(doubt -> "settled: " + doubt).toList();
    }

    @Override
    public JsonFields toJson() {
        return new JsonFields().put("doubts", doubts);
    }
}
