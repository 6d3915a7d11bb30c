package io.ridgeline.client;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The id of a command, from which the ids of its events follow.
///
/// @param mayHaveTimers whether an attempt may have stored only timers
record CommandId(String text, boolean mayHaveTimers) {
    /// No stream gets this far.
    private static final Expect NEVER = Expect.version(Long.MAX_VALUE - 1);

    private static final String PROBE = "RidgelineCommandProbe";

    CommandId {
        if (text.isBlank()) {
            throw new IllegalArgumentException("the id of a command is blank");
        }
    }

    CommandId(String text) {
        this(text, false);
    }

    static @Nullable CommandId withTimers(@Nullable CommandId command) {
        return command == null ? null : new CommandId(command.text, true);
    }

    /// {@return a timer of a decision without events, with the id of the event in its place} So a
    /// repeat meets the first id, whether it decides on events or on timers.
    TimerChange identify(Source.OneStream source, TimerChange timer, int place) {
        return timer.withId(eventId(source, place));
    }

    /// {@return the events of a decision, with the ids of this command}
    List<EventData> identify(Source.OneStream source, List<EventData> events) {
        List<EventData> identified = new ArrayList<>(events.size());
        for (EventData event : events) {
            identified.add(event.withId(eventId(source, identified.size())));
        }
        return identified;
    }

    /// Stored ids depend on this derivation. It is unambiguous, since the name of a stream has no
    /// line break.
    ///
    /// @param place that of the event in the command, from 0
    private UUID eventId(Source.OneStream source, int place) {
        return UUID.nameUUIDFromBytes(
                (place + "\n" + source.stream() + "\n" + text).getBytes(StandardCharsets.UTF_8));
    }

    /// {@return whether the first event or timer of this command was ever appended}
    boolean hasTakenEffect(RidgelineClient client, Source.OneStream source) {
        UUID first = eventId(source, 0);
        String key = source.partitionKey().isEmpty() ? source.stream() : source.partitionKey();
        if (client.get(first, key).isPresent()) {
            return true;
        }
        Append probe = client.append(source.stream()).partitionKey(source.partitionKey());
        if (mayHaveTimers) {
            return isTaken(probe.timer(TimerChange.cancel(PROBE).withId(first)));
        }
        return client.range(source.stream(), key).firstVersion() > 0
                && isTaken(probe.event(EventData.json(PROBE, "{}").withId(first)));
    }

    /// No read finds a trimmed event or a change of a timer, but its id stays taken. Nodes check
    /// ids before conditions, so an append that can never succeed reveals it.
    private static boolean isTaken(Append probe) {
        try {
            return probe.expect(NEVER).send().isDuplicate();
        } catch (EventIdConflictException e) {
            return true;
        } catch (VersionConflictException | AccessDeniedException e) {
            return false;
        } catch (RidgelineException e) {
            if (e.code() == ErrorCode.STREAM_DELETED || e.code() == ErrorCode.UPGRADE_REQUIRED) {
                return false;
            }
            throw e;
        }
    }
}
