package io.ridgeline.client;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;

/// The id of a command, from which the ids of its events follow.
///
/// @param mayHaveTimers whether an attempt may have stored only timers
record CommandId(String text, boolean mayHaveTimers) {
    /// No stream gets this far.
    private static final Expect NEVER = Expect.version(Long.MAX_VALUE - 1);

    /// Limits the events of later commands that a search for an earlier attempt reads in vain.
    private static final int RUN_EVENTS_MAX = 31;

    private static final String PROBE = "RidgelineCommandProbe";

    CommandId {
        if (text.isBlank()) {
            throw new IllegalArgumentException("the id of a command is blank");
        }
    }

    /// {@return the ids of a command's events by their places, from 0} The timers of a command
    /// without events take these ids. So a repeat meets the first id, whatever it decides.
    ///
    /// Stored ids depend on this derivation. It is unambiguous, since the name of a stream has no
    /// line break.
    IntFunction<UUID> ofCommand(String stream) {
        return place ->
                UUID.nameUUIDFromBytes(
                        (place + "\n" + stream + "\n" + text).getBytes(StandardCharsets.UTF_8));
    }

    /// {@return the ids of a transaction's events by their places} No stream has an empty name, so
    /// they differ from those of commands.
    ///
    /// @param firstLoad keeps apart the transactions of tenants that choose the same id
    IntFunction<UUID> ofTransaction(Source.OneStream firstLoad) {
        return ofCommand("\n" + firstLoad.partitionKey() + "\n" + firstLoad.stream());
    }

    /// {@return the events that an earlier attempt has stored; none if its first one is trimmed}
    ///
    /// @param partitionKey that of a command; empty for a transaction, which may have used any
    static List<RecordedEvent> storedEvents(
            EventCalls client, IntFunction<UUID> ids, String partitionKey) {
        List<RecordedEvent> stored = new ArrayList<>();
        do {
            RecordedEvent first = client.get(ids.apply(stored.size()), partitionKey).orElse(null);
            if (first == null) {
                break;
            }
            stored.add(first);
            Read rest = client.read(Source.stream(first.stream(), first.partitionKey()));
            try (EventIterator events =
                    rest.from(first.version() + 1).limit(RUN_EVENTS_MAX).iterator()) {
                while (events.hasNext()) {
                    RecordedEvent event = events.next();
                    if (!event.id().equals(ids.apply(stored.size()))) {
                        break;
                    }
                    stored.add(event);
                }
            }
        } while (partitionKey.isEmpty() || stored.size() % (RUN_EVENTS_MAX + 1) == 0);
        return stored;
    }

    /// {@return the events of the first attempt of a command; empty if none has taken effect}
    Optional<List<RecordedEvent>> firstAttempt(EventCalls client, Source.OneStream source) {
        IntFunction<UUID> ids = ofCommand(source.stream());
        Source.OneStream stream = source.withEffectiveKey();
        List<RecordedEvent> stored = storedEvents(client, ids, stream.partitionKey());
        return stored.isEmpty() && !isTakenUnseen(client, stream, ids.apply(0))
                ? Optional.empty()
                : Optional.of(stored);
    }

    /// {@return whether a trimmed event or a change of a timer has an id}
    ///
    /// @param stream with its effective key
    boolean isTakenUnseen(EventCalls client, Source.OneStream stream, UUID id) {
        Append probe = client.append(stream.stream()).partitionKey(stream.partitionKey());
        if (mayHaveTimers) {
            return isTaken(probe.timer(TimerChange.cancel(PROBE).withId(id)));
        }
        return client.range(stream.stream(), stream.partitionKey()).firstVersion() > 0
                && isTaken(probe.event(EventData.json(PROBE, "{}").withId(id)));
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
