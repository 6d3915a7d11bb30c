package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.ProcessNames;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.RidgelineClient;
import java.util.List;

/// Retries the failures of a process, in whichever of its groups they are.
///
/// @param failures as they were parked
public record ProcessRetry(String process, List<ProcessStatus.Failure> failures)
        implements OperationResult {
    /// Retries, unless this is a dry run.
    ///
    /// @param keys the instances; none for all, and for the routing
    /// @throws OperationException if one of them is not parked; nothing changes then
    public static ProcessRetry run(
            RidgelineClient client, boolean dryRun, String name, List<String> keys) {
        ProcessStatus process = ProcessStatus.of(client, name);
        List<String> wanted = keys.stream().map(ProcessNames::usable).toList();
        List<ProcessStatus.Failure> failures =
                process.failures(client).stream()
                        .filter(it -> wanted.isEmpty() || wanted.contains(it.key()))
                        .toList();
        for (String key : wanted) {
            if (failures.stream().noneMatch(it -> key.equals(it.key()))) {
                throw new OperationException(
                        ErrorCode.NOT_FOUND,
                        "instance '%s' of process %s is not parked; see 'ridgeline process show %2$s'"
                                .formatted(key, name));
            }
        }
        for (String group :
                failures.stream().map(ProcessStatus.Failure::group).distinct().toList()) {
            ParkedChange.retry(
                    new OperationContext(client, dryRun),
                    group,
                    ParkedSelection.of(
                            failures.stream()
                                    .filter(it -> it.group().equals(group))
                                    .map(ProcessStatus.Failure::parked)
                                    .toList()));
        }
        return new ProcessRetry(name, failures);
    }

    @Override
    public boolean changes() {
        return !failures.isEmpty();
    }

    @Override
    public String describe() {
        return failures.isEmpty()
                ? "process " + process + " has no failures"
                : "process %s retries %s"
                        .formatted(process, Plurals.counted(failures.size(), "failure"));
    }

    @Override
    public JsonFields toJson() {
        return new JsonFields()
                .put("process", process)
                .put("failures", failures, ProcessStatus.Failure::toJson);
    }
}
