package io.ridgeline.client;

import com.google.gson.JsonObject;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.KnownAggregate.LastEvent;
import io.ridgeline.client.KnownAggregate.Revision;
import io.ridgeline.client.internal.ClassFiles;
import io.ridgeline.client.internal.MetadataFields;
import io.ridgeline.client.internal.ShapedCodec;
import io.ridgeline.client.internal.StateDescription;
import io.ridgeline.client.internal.TypedFold;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Converts a state to the event of its snapshot, and back. The metadata names everything that the
/// state depends on, so that a reader can tell whether it would build the same one.
///
/// @param name the application's name for the format
record SnapshotFormat<S>(
        String name, SnapshotCodec<S> codec, S initial, BiFunction<S, RecordedEvent, S> evolve) {
    private static final String FORMAT = "format";
    private static final String VERSION = "version";
    private static final String FIRST_VERSION = "firstVersion";
    private static final String ERASURE_NOTICES = "erasureNotices";
    private static final String SKIPPED_EVENTS = "skippedEvents";
    private static final String LAST_ID = "lastId";
    private static final String LAST_ORDINAL = "lastOrdinal";
    private static final String SHAPE = "shape";
    private static final String STATE = "state";
    private static final String INITIAL_STATE = "initialState";
    private static final String CODE = "code";

    /// Followed by the type of some events of the state.
    private static final String TYPE_PREFIX = "type:";

    /// @throws RuntimeException if a decoded copy would differ from the state
    EventData encode(KnownAggregate<S> known, LastEvent last) {
        byte[] data = codec.encode(known.state());
        StateDescription copied = StateDescription.requireSame(known.state(), codec.decode(data));
        JsonObject fields = new JsonObject();
        fields.addProperty(FORMAT, name);
        fields.addProperty(VERSION, known.version());
        fields.addProperty(FIRST_VERSION, known.revision().firstVersion());
        fields.addProperty(ERASURE_NOTICES, known.revision().erasureNotices());
        fields.addProperty(SKIPPED_EVENTS, known.revision().skippedEvents());
        fields.addProperty(LAST_ID, last.id().toString());
        fields.addProperty(LAST_ORDINAL, Long.toString(last.ordinal()));
        fields.addProperty(STATE, copied.digest());
        fields.addProperty(INITIAL_STATE, StateDescription.of(initial).digest());
        if (codec instanceof ShapedCodec<S> shaped) {
            fields.addProperty(SHAPE, shaped.shape());
        }
        String code = codeOf(known.state());
        if (!code.isEmpty()) {
            fields.addProperty(CODE, code);
        }
        known.types().stream()
                .sorted()
                .forEach(type -> fields.addProperty(TYPE_PREFIX + type, signatureOf(type)));
        return EventData.of(ReservedNames.SNAPSHOT_TYPE, "application/octet-stream", data)
                .withMetadata(fields.toString());
    }

    /// {@return the state; empty if it was built in another way} Its last event is not checked yet.
    ///
    /// @throws RuntimeException if the snapshot is damaged, or the codec has changed
    Optional<KnownAggregate<S>> decode(RecordedEvent snapshot) {
        Map<String, String> fields = MetadataFields.read(snapshot.metadata()).orElse(Map.of());
        Set<String> types =
                fields.keySet().stream()
                        .filter(key -> key.startsWith(TYPE_PREFIX))
                        .map(key -> key.substring(TYPE_PREFIX.length()))
                        .collect(Collectors.toUnmodifiableSet());
        String lastId = fields.get(LAST_ID);
        if (snapshot.isSkipped()
                || !name.equals(fields.get(FORMAT))
                // Release 0.4.0 does not name the last event.
                || lastId == null
                || !StateDescription.of(initial).digest().equals(fields.get(INITIAL_STATE))
                || (codec instanceof ShapedCodec<S> shaped
                        && !shaped.shape().equals(fields.get(SHAPE)))
                || !types.stream()
                        .allMatch(
                                type -> signatureOf(type).equals(fields.get(TYPE_PREFIX + type)))) {
            return Optional.empty();
        }
        ByteBuffer data = snapshot.data();
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        S state = codec.decode(bytes);
        String code = codeOf(state);
        if (!code.isEmpty() && !code.equals(fields.get(CODE))) {
            return Optional.empty();
        }
        if (!StateDescription.of(state).digest().equals(fields.get(STATE))) {
            throw new IllegalStateException(
                    "it decodes to another state than when it was stored, so its classes or its encoding have changed");
        }
        return Optional.of(
                new KnownAggregate<>(
                        new Aggregate<>(state, number(fields, VERSION)),
                        new Revision(
                                number(fields, FIRST_VERSION),
                                number(fields, ERASURE_NOTICES),
                                number(fields, SKIPPED_EVENTS)),
                        new LastEvent(UUID.fromString(lastId), number(fields, LAST_ORDINAL)),
                        types,
                        false,
                        KnownAggregate.UNCONFIRMED));
    }

    /// {@return the digests of the code of a state and the initial one; empty if that is unknown}
    private String codeOf(S state) {
        return Stream.of(initial, state)
                .filter(Objects::nonNull)
                .map(each -> ClassFiles.digestOf(each.getClass()))
                .distinct()
                .collect(Collectors.joining());
    }

    private String signatureOf(String type) {
        return evolve instanceof TypedFold<S> typed ? typed.signatureOf(type) : "";
    }

    private static long number(Map<String, String> fields, String name) {
        long number = Long.parseLong(fields.getOrDefault(name, "-1"));
        if (number < 0) {
            throw new IllegalArgumentException("its " + name + " is missing or negative");
        }
        return number;
    }
}
