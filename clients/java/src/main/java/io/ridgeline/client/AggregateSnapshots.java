package io.ridgeline.client;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.internal.Loggers;
import io.ridgeline.client.internal.MetadataFields;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Keeps the newest snapshot of each stream in `$snapshot/NAME`, under the stream's partition key.
/// A snapshot is a stored entry of the [AggregateCache], and is checked like one. Failures are only
/// logged, since the events can always be read instead. Thread-safe.
final class AggregateSnapshots<S> {
    private static final System.Logger LOG = Loggers.AGGREGATES;

    /// Marks the snapshot of a stream with placeholders. Release 0.5.0 leaves them out without a
    /// check, and does not write this field.
    private static final String CHECKED = "placeholdersChecked";

    private final EventCalls client;
    private final SnapshotFormat<S> format;
    private final int intervalEvents;

    /// By the kind of failure.
    private final Map<String, Cooldown> warnings = new ConcurrentHashMap<>();

    /// Whether the user may not write. Each further attempt would be logged by a node.
    private volatile boolean isDenied;

    AggregateSnapshots(EventCalls client, SnapshotFormat<S> format, int intervalEvents) {
        this.client = client;
        this.format = format;
        this.intervalEvents = intervalEvents;
    }

    /// {@return the newest snapshot of a stream, if it has this format} Blocks.
    Optional<KnownAggregate<S>> find(Source.OneStream subject) {
        try {
            return client.read(Source.stream(nameOf(subject), subject.partitionKey()))
                    .forCommand()
                    .backward()
                    .first()
                    .flatMap(snapshot ->
                            format.decode(snapshot)
                                    .filter(known ->
                                            !hasPlaceholders(known) || isChecked(snapshot)));
        } catch (RuntimeException e) {
            warn("read", subject, e);
            return Optional.empty();
        }
    }

    /// Begins to store a state if its number of events has passed a multiple of the interval.
    ///
    /// @param previousVersion the version of the state from which this one was built
    void storeIfDue(Source.OneStream subject, long previousVersion, KnownAggregate<S> known) {
        KnownAggregate.LastEvent last = known.last();
        if (isDenied
                || last == null
                || known.hasNewerSchema()
                || (known.version() + 1) / intervalEvents
                        == (previousVersion + 1) / intervalEvents) {
            return;
        }
        try {
            CompletableFuture<?> unused =
                    client.append(nameOf(subject))
                            .partitionKey(subject.partitionKey())
                            .expectRevision(known.revision())
                            .event(marked(format.encode(known, last), known))
                            .sendAsync()
                            .whenComplete((done, failure) -> {
                                if (failure != null) {
                                    warn("store", subject, RidgelineException.translate(failure));
                                }
                            });
        } catch (RuntimeException e) {
            warn("store", subject, e);
        }
    }

    private static boolean hasPlaceholders(KnownAggregate<?> known) {
        return known.revision().erasureNotices() + known.revision().skippedEvents() > 0;
    }

    private static boolean isChecked(RecordedEvent snapshot) {
        return MetadataFields.read(snapshot.metadata()).orElse(Map.of()).containsKey(CHECKED);
    }

    private static EventData marked(EventData snapshot, KnownAggregate<?> known) {
        if (!hasPlaceholders(known)) {
            return snapshot;
        }
        JsonObject fields =
                JsonParser.parseString(new String(snapshot.metadata(), StandardCharsets.UTF_8))
                        .getAsJsonObject();
        fields.addProperty(CHECKED, "true");
        return snapshot.withMetadata(fields.toString());
    }

    private static String nameOf(Source.OneStream subject) {
        return ReservedNames.SNAPSHOT_PREFIX + subject.stream();
    }

    /// Logs each kind of failure once a minute. A conflict only means that the state is outdated.
    private void warn(String action, Source.OneStream subject, RuntimeException failure) {
        String kind = failure.getClass().getName();
        if (failure instanceof RidgelineException known) {
            if (known.code() == ErrorCode.VERSION_CONFLICT || known.code() == ErrorCode.CANCELLED) {
                return;
            }
            isDenied |= known.code() == ErrorCode.PERMISSION_DENIED && action.equals("store");
            kind = known.code().name();
        }
        if (warnings.computeIfAbsent(
                        action + kind,
                        unused -> new Cooldown(client.connection()::now, Duration.ofMinutes(1)))
                .tryStart()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot %s the snapshot of stream %s in format %s, so loads read more events; failures of this kind are logged once a minute"
                            .formatted(action, subject.stream(), format.name()),
                    failure);
        }
    }
}
