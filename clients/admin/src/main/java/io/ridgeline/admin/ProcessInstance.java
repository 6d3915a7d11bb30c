package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.admin.json.TimerJson;
import io.ridgeline.api.forms.ProcessNames;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// One instance of a process. The names of the JSON fields are part of the public interface.
///
/// @param events the last ones that its decisions and timers have appended, the oldest first
/// @param hasOlderEvents whether the list leaves some out
/// @param timers the pending ones, the earliest first
public record ProcessInstance(
        ProcessStatus process,
        String key,
        State state,
        boolean mayRead,
        List<RecordedEvent> events,
        boolean hasOlderEvents,
        List<PendingTimer> timers,
        List<ProcessStatus.Failure> failures) {
    private static final int EVENTS_MAX = 100;

    /// The end of the record of an instance's last decision.
    private static final String ENDED_RECORD = "\"ended\":true}";

    /// The state of an instance.
    public enum State {
        /// It takes inputs.
        ACTIVE,
        /// One of its inputs or events waits for an operator.
        PARKED,
        /// It ignores further inputs.
        ENDED,
        /// The user may not read its events.
        UNKNOWN
    }

    /// {@return an instance} Blocks. A user who may not read gets it without events.
    ///
    /// @throws OperationException if it has had no input
    public static ProcessInstance of(RidgelineClient client, ProcessStatus process, String given) {
        String key = ProcessNames.usable(given);
        String stream = process.names().eventsPrefix() + key;
        List<ProcessStatus.Failure> failures =
                process.failures(client).stream().filter(it -> key.equals(it.key())).toList();
        List<RecordedEvent> last = List.of();
        State state = State.UNKNOWN;
        try {
            last =
                    client
                            .read(Source.stream(stream))
                            .backward()
                            .linearizable()
                            .limit(EVENTS_MAX + 1)
                            .stream()
                            .toList();
            state = hasEnded(last) || client.isDeleted(stream, stream) ? State.ENDED : State.ACTIVE;
            Source inbox = Source.stream(process.names().inboxPrefix() + key, stream);
            if (state == State.ACTIVE && last.isEmpty() && client.read(inbox).first().isEmpty()) {
                throw new OperationException(
                        ErrorCode.NOT_FOUND,
                        "process %s has had no input with the key '%s'; check the key, and 'ridgeline process show %1$s'"
                                .formatted(process.name(), given));
            }
        } catch (AccessDeniedException e) {
            // An operator needs no events to find and retry a failure.
        }
        List<RecordedEvent> shown =
                new ArrayList<>(
                        last.stream().limit(EVENTS_MAX).filter(it -> !isRecord(it)).toList());
        Collections.reverse(shown);
        return new ProcessInstance(
                process,
                key,
                failures.isEmpty() ? state : State.PARKED,
                state != State.UNKNOWN,
                List.copyOf(shown),
                last.size() > EVENTS_MAX,
                client.timers().pending(stream).stream()
                        .sorted(Comparator.comparing(PendingTimer::dueAt))
                        .toList(),
                failures);
    }

    private static boolean isRecord(RecordedEvent event) {
        return event.type().equals(ReservedNames.PROCESS_DECIDED_TYPE);
    }

    /// An erasure ends an instance, too.
    private static boolean hasEnded(List<RecordedEvent> newestFirst) {
        Optional<RecordedEvent> record =
                newestFirst.stream().filter(ProcessInstance::isRecord).findFirst();
        return record.map(it -> it.dataText().endsWith(ENDED_RECORD))
                .orElse(
                        !newestFirst.isEmpty()
                                && newestFirst.stream().allMatch(RecordedEvent::isErased));
    }

    /// {@return the object for programs}
    ///
    /// @param event converts an event
    public JsonFields toJson(Function<RecordedEvent, ?> event) {
        return new JsonFields()
                .put("process", process.name())
                .put("key", key)
                .put("state", state.name())
                .put("mayRead", mayRead)
                .put("events", events, event)
                .put("hasOlderEvents", hasOlderEvents)
                .put("timers", timers, TimerJson::summary)
                .put("failures", failures, ProcessStatus.Failure::toJson)
                .put("problems", process.problems());
    }
}
