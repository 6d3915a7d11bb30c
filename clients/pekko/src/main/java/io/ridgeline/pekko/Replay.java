package io.ridgeline.pekko;

import com.typesafe.config.Config;
import io.ridgeline.client.MissingEventsException;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.StreamHistory;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.event.LoggingAdapter;

/// Decides whether an entity may recover although some of its events are missing.
final class Replay {
    private static final String TRIMMED = "trimmed-events";
    private static final String PLACEHOLDERS = "refuse-placeholders";
    private static final String ERASED = "allow-erased";

    /// Pekko's contract lets an entity delete its first events, and recover from the others.
    private static final String AFTER_SNAPSHOT = "refuse-after-snapshot";

    private final boolean allowsErased;
    private final String trimmed;
    private final boolean refusesPlaceholders;
    private final LoggingAdapter log;

    /// @param journal lacks the settings if it was copied from an earlier release
    Replay(Config journal, LoggingAdapter log) {
        this.log = log;
        trimmed = journal.hasPath(TRIMMED) ? journal.getString(TRIMMED) : "refuse";
        allowsErased = journal.hasPath(ERASED) && journal.getBoolean(ERASED);
        refusesPlaceholders = journal.hasPath(PLACEHOLDERS) && journal.getBoolean(PLACEHOLDERS);
        if (!List.of("allow", "refuse", AFTER_SNAPSHOT).contains(trimmed)) {
            throw new IllegalArgumentException(
                    "%s of the journal is \"%s\"; expected allow, refuse or %s"
                            .formatted(TRIMMED, trimmed, AFTER_SNAPSHOT));
        }
    }

    /// Passes on the events of an entity from a sequence number on. Blocks.
    void run(
            String persistenceId,
            StreamHistory history,
            long fromSequenceNr,
            Consumer<Stream<RecordedEvent>> receiver) {
        history.from(Math.max(0, fromSequenceNr - 1));
        if (trimmed.equals("allow") || (trimmed.equals(AFTER_SNAPSHOT) && fromSequenceNr <= 1)) {
            history.allowTrimmed();
        }
        if (allowsErased) {
            history.allowErased();
        }
        if (refusesPlaceholders) {
            history.refusePlaceholders();
        }
        try {
            receiver.accept(history.stream());
        } catch (MissingEventsException e) {
            throw new IllegalStateException(
                    "%s cannot recover from sequence number %d, since events are missing; see the journal's settings %s, %s and %s"
                            .formatted(
                                    persistenceId, fromSequenceNr, TRIMMED, ERASED, PLACEHOLDERS),
                    e);
        }
        if (history.trimmedEvents() > 0 && trimmed.equals(AFTER_SNAPSHOT)) {
            log.warning(
                    "{} has recovered without a snapshot and without {} deleted events. Set the journal's {} to allow if that is intended, and otherwise to refuse.",
                    persistenceId,
                    history.trimmedEvents(),
                    TRIMMED);
        }
    }
}
