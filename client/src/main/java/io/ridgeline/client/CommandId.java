package io.ridgeline.client;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// The id of a command, from which the ids of its events follow.
record CommandId(String text) {
    /// No stream gets this far.
    private static final Expect NEVER = Expect.version(Long.MAX_VALUE - 1);

    CommandId {
        if (text.isBlank()) {
            throw new IllegalArgumentException("the id of a command is blank");
        }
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

    /// {@return whether the first event of this command was ever appended} Call it after a
    /// linearizable read, so that the lookup is as new as that.
    boolean hasTakenEffect(RidgelineClient client, Source.OneStream source) {
        UUID first = eventId(source, 0);
        String key = source.partitionKey().isEmpty() ? source.stream() : source.partitionKey();
        return client.get(first, key).isPresent()
                || (client.range(source.stream(), key).firstVersion() > 0
                        && isTaken(client, source, first));
    }

    /// No read finds a trimmed event, but its id stays taken. Nodes check ids before conditions, so
    /// an append that can never succeed reveals it.
    private static boolean isTaken(RidgelineClient client, Source.OneStream source, UUID id) {
        try {
            return client.append(source.stream())
                    .partitionKey(source.partitionKey())
                    .expect(NEVER)
                    .event(EventData.json("RidgelineCommandProbe", "{}").withId(id))
                    .send()
                    .isDuplicate();
        } catch (EventIdConflictException e) {
            return true;
        } catch (VersionConflictException | AccessDeniedException e) {
            return false;
        } catch (RidgelineException e) {
            if (e.code() == ErrorCode.STREAM_DELETED) {
                return false;
            }
            throw e;
        }
    }
}
