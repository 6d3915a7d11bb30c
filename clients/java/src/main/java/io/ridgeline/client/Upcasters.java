package io.ridgeline.client;

import io.ridgeline.client.internal.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Converts old events to the schemas that a consumer was written for, one schema at a time. Stored
/// events never change. Immutable and thread-safe; it never calls a node.
///
/// ```java
/// Upcasters upcasters = Upcasters.builder()
///         .target("OrderPlaced", 3)
///         .textStep("OrderPlaced", 1, Orders::addCurrency)
///         .textStep("OrderPlaced", 2, Orders::splitAddress)
///         .build();
/// client.subscribe(Source.all()).start(upcasters.before(handler));
/// ```
///
/// An event without a schema id counts as one of schema 1. Events of other types, and those with
/// the target schema or a later one, stay as they are.
public final class Upcasters {
    private final Map<String, Integer> targets;
    private final Map<Step, UnaryOperator<byte[]>> steps;

    private record Step(String type, int fromSchemaId) {}

    private Upcasters(Builder builder) {
        targets = Map.copyOf(builder.targets);
        steps = Map.copyOf(builder.steps);
    }

    /// {@return a new builder, which has no targets or steps yet}
    public static Builder builder() {
        return new Builder();
    }

    /// {@return the id of the schema to which events of a type are converted; 0 if the type has no
    /// target}
    public int targetOf(String type) {
        return targets.getOrDefault(type, 0);
    }

    /// {@return an event converted to the target schema of its type} Only the data and the schema
    /// id change. All else is unchanged, including the content type.
    ///
    /// @throws UpcastException if a step is missing or fails
    public RecordedEvent upcast(RecordedEvent event) {
        String type = event.type();
        int target = targetOf(type);
        int stored = event.schemaId() == 0 ? 1 : event.schemaId();
        if (Integer.compareUnsigned(stored, target) >= 0) {
            return event;
        }
        byte[] data = new byte[event.data().remaining()];
        event.data().get(data);
        return event.withData(
                target,
                convert(
                        type,
                        stored,
                        data,
                        (from, problem, cause) ->
                                new UpcastException(event, from, problem, cause)));
    }

    /// {@return the data of an event, converted to the target schema of its type} Use it to test
    /// the steps.
    ///
    /// @param schemaId the id of the schema that the data has; 0 counts as 1
    /// @throws IllegalArgumentException if a step is missing or fails
    public byte[] upcast(String type, int schemaId, byte[] data) {
        return convert(
                type,
                schemaId == 0 ? 1 : schemaId,
                data,
                (from, problem, cause) ->
                        new IllegalArgumentException(
                                "the step of %s from schema %d %s".formatted(type, from, problem),
                                cause));
    }

    private interface StepFailure {
        RuntimeException of(int fromSchemaId, String problem, @Nullable Throwable cause);
    }

    private byte[] convert(String type, int schemaId, byte[] stored, StepFailure failure) {
        byte[] data = stored;
        for (int from = schemaId; Integer.compareUnsigned(from, targetOf(type)) < 0; from++) {
            UnaryOperator<byte[]> step = steps.get(new Step(type, from));
            if (step == null) {
                throw failure.of(from, "is missing; add it to the upcasters", null);
            }
            try {
                data = Objects.requireNonNull(step.apply(data), "it returned null");
            } catch (RuntimeException e) {
                throw failure.of(from, "has failed: " + e, e);
            }
        }
        return data;
    }

    /// {@return a handler that upcasts events and passes them on to the given handler}
    ///
    /// An [UpcastException] ends the subscription, and [Subscription#done] reports it. The handler
    /// gets no event of that batch and no later checkpoint, so no event is skipped.
    public EventHandler before(EventHandler handler) {
        return new EventHandler() {
            @Override
            public void onEvent(RecordedEvent event) {
                handler.onEvent(upcast(event));
            }

            @Override
            public void onEvents(List<RecordedEvent> events) {
                handler.onEvents(events.stream().map(Upcasters.this::upcast).toList());
            }

            @Override
            public void onCheckpoint(Position position) {
                handler.onCheckpoint(position);
            }

            @Override
            public void onOpaqueCheckpoint(String checkpoint) {
                handler.onOpaqueCheckpoint(checkpoint);
            }

            @Override
            public void onStalled(List<Integer> partitions) {
                handler.onStalled(partitions);
            }

            @Override
            public void onCaughtUp(Position position) {
                handler.onCaughtUp(position);
            }

            @Override
            public void onTrimmed(String stream) {
                handler.onTrimmed(stream);
            }

            @Override
            public void onPartitionEnded(int partition, List<Integer> children) {
                handler.onPartitionEnded(partition, children);
            }
        };
    }

    /// Builds [Upcasters] from target schemas and conversion steps. Not thread-safe.
    public static final class Builder {
        private final Map<String, Integer> targets = new HashMap<>();
        private final Map<Step, UnaryOperator<byte[]>> steps = new HashMap<>();

        private Builder() {}

        /// Sets the schema that the consumer expects for a type.
        ///
        /// @param schemaId from 1
        public Builder target(String type, int schemaId) {
            targets.put(type, requirePositive(schemaId));
            return this;
        }

        /// Adds the step that converts the data of an event type from one schema to the next. Use
        /// [UnaryOperator#identity] if the data needs no change.
        ///
        /// @param fromSchemaId from 1
        /// @param step a pure function of the data: it runs again for every read, on any thread
        /// @throws IllegalArgumentException if this step was added before
        public Builder step(String type, int fromSchemaId, UnaryOperator<byte[]> step) {
            if (steps.putIfAbsent(new Step(type, requirePositive(fromSchemaId)), step) != null) {
                throw new IllegalArgumentException(
                        type + " has two steps from schema " + fromSchemaId);
            }
            return this;
        }

        /// Adds the step that converts UTF-8 text, such as JSON, from one schema of an event type
        /// to the next. It must be a pure function; see [#step].
        public Builder textStep(String type, int fromSchemaId, UnaryOperator<String> step) {
            return step(
                    type,
                    fromSchemaId,
                    data -> Utf8.encode(step.apply(new String(data, StandardCharsets.UTF_8))));
        }

        private static int requirePositive(int schemaId) {
            if (schemaId < 1) {
                throw new IllegalArgumentException("schema ids begin at 1, not " + schemaId);
            }
            return schemaId;
        }

        /// {@return the upcasters}
        ///
        /// @throws IllegalStateException if a step would never run, because the target of its type
        ///   is missing or too low
        public Upcasters build() {
            for (Step step : steps.keySet()) {
                if (targets.getOrDefault(step.type(), 0) <= step.fromSchemaId()) {
                    throw new IllegalStateException(
                            "the step of %s from schema %d needs a target above %d"
                                    .formatted(
                                            step.type(), step.fromSchemaId(), step.fromSchemaId()));
                }
            }
            return new Upcasters(this);
        }
    }
}
