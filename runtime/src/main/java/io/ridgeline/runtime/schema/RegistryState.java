package io.ridgeline.runtime.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.Compatibility;
import io.ridgeline.api.v1.CompatibilityRule;
import io.ridgeline.api.v1.Schema;
import io.ridgeline.runtime.read.InternalEvent;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The schemas and rules after some events of the registry's stream. Immutable.
final class RegistryState {
    /// The type of the events whose data is a [Schema].
    static final String SCHEMA_EVENT = "$schema";

    /// The type of the events whose data is a [CompatibilityRule].
    static final String RULE_EVENT = "$compatibility";

    /// The type of the empty events with which an operator accepts a loss.
    static final String ACCEPTED_EVENT = "$accepted";

    static final RegistryState EMPTY = new RegistryState();

    /// The memory that an event uses in addition to its data.
    private static final int EVENT_OVERHEAD_BYTES = 256;

    private static final String ALL_TYPES = "*";

    private final Map<String, List<RegisteredSchema>> schemas = new HashMap<>();
    private final SortedMap<String, Compatibility> rules = new TreeMap<>();
    private final long nextVersion;
    private final UUID lastId;
    private final long bytes;

    private RegistryState() {
        nextVersion = 0;
        lastId = new UUID(0, 0);
        bytes = 0;
    }

    private RegistryState(RegistryState before, List<InternalEvent> events) {
        schemas.putAll(before.schemas);
        rules.putAll(before.rules);
        events.forEach(this::apply);
        nextVersion = events.getLast().version() + 1;
        lastId = events.getLast().id();
        bytes = before.bytes + events.stream().mapToLong(event -> bytesOf(event.data())).sum();
    }

    RegistryState with(RegistryPage page) {
        RegistryState before = page.restarts() ? EMPTY : this;
        return page.events().isEmpty() ? before : new RegistryState(before, page.events());
    }

    /// Ignores events of other types: those of later releases, and placeholders.
    private void apply(InternalEvent event) {
        try {
            if (event.type().equals(SCHEMA_EVENT)) {
                Schema schema = Schema.parseFrom(event.data());
                schemas.put(
                        schema.getType(),
                        Stream.concat(
                                        of(schema.getType()).stream(),
                                        Stream.of(new RegisteredSchema(schema)))
                                .sorted(
                                        Comparator.comparingInt(
                                                each -> each.stored().getSchemaId()))
                                .toList());
            } else if (event.type().equals(RULE_EVENT)) {
                CompatibilityRule rule = CompatibilityRule.parseFrom(event.data());
                if (rule.getCompatibility() == Compatibility.COMPATIBILITY_UNSPECIFIED) {
                    rules.remove(rule.getTypes());
                } else {
                    rules.put(rule.getTypes(), rule.getCompatibility());
                }
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(
                    "event " + event.version() + " of the schema registry is malformed", e);
        }
    }

    /// {@return the request for the events after this state}
    RegistryPage.Request next(boolean isLinearizable) {
        return new RegistryPage.Request(nextVersion, lastId, isLinearizable);
    }

    long nextVersion() {
        return nextVersion;
    }

    /// {@return the size of the registry with one more event}
    long bytesWith(ByteString data) {
        return bytes + bytesOf(data);
    }

    private static long bytesOf(ByteString data) {
        return (long) data.size() + EVENT_OVERHEAD_BYTES;
    }

    /// {@return whether any type has a schema}
    boolean hasSchemas() {
        return !schemas.isEmpty();
    }

    /// {@return the types that have schemas, sorted}
    List<String> types() {
        return schemas.keySet().stream().sorted().toList();
    }

    /// {@return the schemas of a type, from old to new}
    List<RegisteredSchema> of(String type) {
        return schemas.getOrDefault(type, List.of());
    }

    /// {@return the id of the newest schema of a type; 0 if there is none}
    int lastId(String type) {
        List<RegisteredSchema> ofType = of(type);
        return ofType.isEmpty() ? 0 : ofType.getLast().stored().getSchemaId();
    }

    /// {@return a schema; null if there is none}
    @Nullable RegisteredSchema find(String type, int id) {
        for (RegisteredSchema schema : of(type).reversed()) {
            if (schema.stored().getSchemaId() == id) {
                return schema;
            }
        }
        return null;
    }

    /// {@return the rule that was set for exactly these types; unspecified if there is none}
    Compatibility ruleFor(String types) {
        return rules.getOrDefault(types, Compatibility.COMPATIBILITY_UNSPECIFIED);
    }

    /// {@return the rules, with the default}
    SortedMap<String, Compatibility> rules() {
        SortedMap<String, Compatibility> all = new TreeMap<>(rules);
        all.putIfAbsent(ALL_TYPES, compatibilityOf(""));
        return all;
    }

    /// {@return the rule for a type, or else that for its longest prefix}
    Compatibility compatibilityOf(String type) {
        Compatibility found = rules.get(type);
        for (int length = type.length(); found == null && length >= 0; length--) {
            found = rules.get(type.substring(0, length) + ALL_TYPES);
        }
        // Events stay forever, so a consumer meets those of every earlier schema.
        return found == null ? Compatibility.COMPATIBILITY_BACKWARD_TRANSITIVE : found;
    }
}
