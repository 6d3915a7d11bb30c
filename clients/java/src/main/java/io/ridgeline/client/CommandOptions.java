package io.ridgeline.client;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The id and the metadata that an application has given a single command.
record CommandOptions(@Nullable CommandId id, AddedMetadata metadata) {
    static final CommandOptions NONE = new CommandOptions(null, AddedMetadata.NONE);

    CommandOptions withId(String text) {
        return new CommandOptions(new CommandId(text, false), metadata);
    }

    CommandOptions withMetadata(Map<String, String> fields) {
        return new CommandOptions(id, AddedMetadata.of(fields, Set.of()).orElse(metadata));
    }

    /// {@return the events that an earlier attempt of the command has stored}
    List<RecordedEvent> storedEvents(EventCalls client, Source.OneStream source) {
        return id == null
                ? List.of()
                : CommandId.storedEvents(
                        client,
                        id.ofCommand(source.stream()),
                        source.withEffectiveKey().partitionKey());
    }

    /// {@return the options of a command that starts on this thread, with all of its metadata}
    ///
    /// @throws IllegalStateException if the thread is running a transaction
    CommandOptions start(EventCalls client, boolean mayHaveTimers) {
        TransactionScope.requireNone();
        return new CommandOptions(
                id == null ? null : new CommandId(id.text(), mayHaveTimers),
                client.metadata().forCommand(metadata));
    }
}
