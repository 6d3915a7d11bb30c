package io.ridgeline.admin;

import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.ProcessNames;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.RidgelineClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A process, as its consumer groups show it. The names of the JSON fields are part of the public
/// interface.
///
/// @param groups those to which the user has access
public record ProcessStatus(ProcessNames names, List<GroupStatus> groups) {
    private static final int PARKED_MAX = 1_000;
    private static final Duration STALL = Duration.ofSeconds(10);

    /// An input or an event that has failed too often.
    ///
    /// @param step `routing`, `decision` or `handler`
    /// @param key null for an input whose instance is not known
    public record Failure(String group, String step, @Nullable String key, ParkedStream parked) {
        /// {@return the object for programs}
        public JsonFields toJson() {
            return GroupJson.of(parked).put("key", key).put("step", step).put("group", group);
        }
    }

    /// {@return the processes to which the user has access, sorted by name}
    public static List<ProcessStatus> list(RidgelineClient client) {
        List<GroupStatus> all = client.groups().list();
        return all.stream()
                .flatMap(it -> ProcessNames.ofDecisions(it.name(), it.streamPrefixes()).stream())
                .sorted(Comparator.comparing(ProcessNames::process))
                .map(names ->
                        new ProcessStatus(
                                names,
                                all.stream()
                                        .filter(it -> names.stepOf(it.name()).isPresent())
                                        .toList()))
                .toList();
    }

    /// {@return one process}
    ///
    /// @throws OperationException if there is none, or the user has no access to it
    public static ProcessStatus of(RidgelineClient client, String name) {
        return list(client).stream()
                .filter(it -> it.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new OperationException(
                                ErrorCode.NOT_FOUND,
                                "there is no process '%s' to which you have access; see 'ridgeline process list'"
                                        .formatted(name)));
    }

    /// {@return the name of the process}
    public String name() {
        return names.process();
    }

    /// Earlier generations of the router only follow the last one.
    private List<GroupStatus> working() {
        int last =
                groups.stream()
                        .mapToInt(it -> names.generationOf(it.name()).orElse(0))
                        .max()
                        .orElse(0);
        return groups.stream()
                .filter(it -> names.generationOf(it.name()).orElse(last) == last)
                .toList();
    }

    private String stepOf(GroupStatus group) {
        return names.stepOf(group.name()).orElseThrow();
    }

    /// {@return the number of copies of the application that run it}
    public int runners() {
        return groups.stream().mapToInt(GroupStatus::memberCount).max().orElse(0);
    }

    /// {@return the number of failures that wait for an operator}
    public int parked() {
        return groups.stream().mapToInt(GroupStatus::parkedStreams).sum();
    }

    /// {@return the age of the oldest input or event that waits}
    public Duration lag() {
        return working().stream()
                .map(GroupStatus::lag)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    /// {@return `STOPPED`, `PAUSED` or `NO_MEMBERS` if one of its steps is, and otherwise
    /// `RUNNING`}
    public GroupStatus.State state() {
        return working().stream()
                .map(GroupStatus::state)
                .max(Comparator.naturalOrder())
                .orElse(GroupStatus.State.UNKNOWN);
    }

    /// {@return a sentence for each step that holds up instances without having parked them}
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (GroupStatus group : working()) {
            String step = "the " + stepOf(group) + " step";
            if (group.state() == GroupStatus.State.STOPPED) {
                problems.add(step + " has stopped for all instances; fix the cause, and retry");
            } else if (group.state() == GroupStatus.State.PAUSED) {
                problems.add(
                        "%s is paused; run 'ridgeline group resume %s'"
                                .formatted(step, group.name()));
            } else if (!group.problem().isEmpty()) {
                problems.add(step + " cannot read events: " + group.problem());
            } else if (group.retryingStreams() > 0) {
                problems.add(
                        "%s is retrying %s; the application's log has the reason"
                                .formatted(
                                        step,
                                        Plurals.counted(group.retryingStreams(), "instance")));
            } else if (group.memberCount() > 0 && group.stalledFor().compareTo(STALL) >= 0) {
                problems.add(
                        "%s has been at one event for %d s, and has had %s; the application's log has the reason"
                                .formatted(
                                        step,
                                        group.stalledFor().toSeconds(),
                                        Plurals.counted(group.failedAttempts(), "failed attempt")));
            }
        }
        return problems;
    }

    /// {@return the failures of all instances, and of the routing} Blocks.
    public List<Failure> failures(RidgelineClient client) {
        List<Failure> failures = new ArrayList<>();
        for (GroupStatus group : groups) {
            String step = stepOf(group);
            for (ParkedStream parked :
                    client.groups().parked(group.name(), "", PARKED_MAX).streams()) {
                Optional<String> key =
                        names.generationOf(group.name()).isPresent()
                                ? Optional.empty()
                                : names.keyOf(parked.stream());
                failures.add(new Failure(group.name(), step, key.orElse(null), parked));
            }
        }
        return failures;
    }

    /// {@return the object for programs}
    public JsonFields toJson() {
        return new JsonFields()
                .put("process", name())
                .put("state", state().name())
                .put("runners", runners())
                .put("parked", parked())
                .put("lagSeconds", lag().toMillis() / 1e3)
                .put("problems", problems());
    }
}
