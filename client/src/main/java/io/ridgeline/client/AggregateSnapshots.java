package io.ridgeline.client;

import com.google.gson.JsonObject;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.KnownAggregate.Revision;
import io.ridgeline.client.internal.MetadataFields;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Keeps the newest snapshot of each stream in `$snapshot/NAME`, under the stream's partition key.
/// A snapshot is a stored entry of the [AggregateCache], and is checked like one. Failures are only
/// logged, since the events can always be read instead. Thread-safe.
final class AggregateSnapshots<S> {
    private static final System.Logger LOG = System.getLogger(Aggregates.class.getName());

    private static final String FORMAT = "format";
    private static final String VERSION = "version";
    private static final String FIRST_VERSION = "firstVersion";
    private static final String ERASURE_NOTICES = "erasureNotices";
    private static final String SKIPPED_EVENTS = "skippedEvents";

    private final RidgelineClient client;
    private final String format;
    private final SnapshotCodec<S> codec;
    private final int intervalEvents;

    /// The kinds of failures that have been logged.
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    /// Whether the user may not write. Each further attempt would be logged by a node.
    private volatile boolean isDenied;

    AggregateSnapshots(
            RidgelineClient client, String format, SnapshotCodec<S> codec, int intervalEvents) {
        this.client = client;
        this.format = format;
        this.codec = codec;
        this.intervalEvents = intervalEvents;
    }

    /// {@return the newest snapshot of a stream, if it has this format} Blocks.
    Optional<KnownAggregate<S>> find(Source.OneStream subject) {
        try {
            return client.read(Source.stream(nameOf(subject), subject.partitionKey()))
                    .backward()
                    .first()
                    .flatMap(this::decode);
        } catch (RuntimeException e) {
            warn("read", subject, e);
            return Optional.empty();
        }
    }

    private Optional<KnownAggregate<S>> decode(RecordedEvent snapshot) {
        Map<String, String> fields = MetadataFields.read(snapshot.metadata()).orElse(Map.of());
        if (snapshot.isSkipped() || !format.equals(fields.get(FORMAT))) {
            return Optional.empty();
        }
        ByteBuffer data = snapshot.data();
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        return Optional.of(
                new KnownAggregate<>(
                        new Aggregate<>(codec.decode(bytes), number(fields, VERSION)),
                        new Revision(
                                number(fields, FIRST_VERSION),
                                number(fields, ERASURE_NOTICES),
                                number(fields, SKIPPED_EVENTS))));
    }

    private static long number(Map<String, String> fields, String name) {
        long number = Long.parseLong(fields.getOrDefault(name, "-1"));
        if (number < 0) {
            throw new IllegalArgumentException("its " + name + " is missing or negative");
        }
        return number;
    }

    /// Begins to store a state if its number of events has passed a multiple of the interval.
    ///
    /// @param previousVersion that of the state from which this one was built
    void storeIfDue(Source.OneStream subject, long previousVersion, KnownAggregate<S> known) {
        if (isDenied
                || (known.version() + 1) / intervalEvents
                        == (previousVersion + 1) / intervalEvents) {
            return;
        }
        try {
            CompletableFuture<?> unused =
                    client.append(nameOf(subject))
                            .partitionKey(subject.partitionKey())
                            .expectRevision(known.revision())
                            .event(encode(known))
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

    private EventData encode(KnownAggregate<S> known) {
        byte[] data = codec.encode(known.state());
        // A field that the codec drops would silently change later decisions.
        if (!codec.decode(data).equals(known.state())) {
            throw new IllegalStateException(
                    "the state does not equal its decoded copy; make it a record of values that its encoding keeps");
        }
        JsonObject fields = new JsonObject();
        fields.addProperty(FORMAT, format);
        fields.addProperty(VERSION, known.version());
        fields.addProperty(FIRST_VERSION, known.revision().firstVersion());
        fields.addProperty(ERASURE_NOTICES, known.revision().erasureNotices());
        fields.addProperty(SKIPPED_EVENTS, known.revision().skippedEvents());
        return EventData.of(ReservedNames.SNAPSHOT_TYPE, "application/octet-stream", data)
                .withMetadata(fields.toString());
    }

    private static String nameOf(Source.OneStream subject) {
        return ReservedNames.SNAPSHOT_PREFIX + subject.stream();
    }

    /// Logs the first failure of each kind. A conflict only means that the state is outdated.
    private void warn(String action, Source.OneStream subject, RuntimeException failure) {
        String kind = failure.getClass().getName();
        if (failure instanceof RidgelineException known) {
            if (known.code() == ErrorCode.VERSION_CONFLICT || known.code() == ErrorCode.CANCELLED) {
                return;
            }
            isDenied |= known.code() == ErrorCode.PERMISSION_DENIED && action.equals("store");
            kind = known.code().name();
        }
        if (logged.add(action + kind)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot %s the snapshot of stream %s in format %s, so loads read more events; further failures of this kind are not logged"
                            .formatted(action, subject.stream(), format),
                    failure);
        }
    }
}
