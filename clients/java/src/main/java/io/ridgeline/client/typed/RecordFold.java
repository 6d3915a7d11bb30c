package io.ridgeline.client.typed;

import io.ridgeline.client.EventData;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.internal.Digests;
import io.ridgeline.client.internal.TypedFold;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/// Passes the records of events to the application's function. Thread-safe.
final class RecordFold<S, E> implements TypedFold<S> {
    private final RecordCodec<E> codec;
    private final BiFunction<S, E, S> evolve;
    private final BiConsumer<Query, String> queryCheck;
    private final Map<String, String> signatures = new ConcurrentHashMap<>();

    RecordFold(RecordCodec<E> codec, BiFunction<S, E, S> evolve) {
        this(codec, evolve, (query, stream) -> {});
    }

    /// @param queryCheck implements [#checkQuery]
    RecordFold(
            RecordCodec<E> codec,
            BiFunction<S, E, S> evolve,
            BiConsumer<Query, String> queryCheck) {
        this.codec = codec;
        this.evolve = evolve;
        this.queryCheck = queryCheck;
    }

    @Override
    public void checkQuery(Query query, String stream) {
        queryCheck.accept(query, stream);
    }

    @Override
    public S apply(S state, RecordedEvent recorded) {
        Optional<E> event = codec.read(recorded);
        return event.isPresent() ? evolve.apply(state, event.get()) : state;
    }

    @Override
    public S applyUnsent(S state, EventData event) {
        return evolve.apply(state, codec.readUnsent(event));
    }

    @Override
    public boolean isNewer(RecordedEvent event) {
        return codec.isNewer(event);
    }

    @Override
    public String signatureOf(String name) {
        RecordType type = codec.types().named(name);
        if (type == null) {
            return codec.types().ignores(name) ? "ignored" : "unknown";
        }
        return signatures.computeIfAbsent(
                name,
                unused ->
                        Math.max(1, type.schema())
                                + ":"
                                + Digests.of(type.readsUpTo() + new Shape(type.record()).text()));
    }
}
