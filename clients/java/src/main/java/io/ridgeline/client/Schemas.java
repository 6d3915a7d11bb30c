package io.ridgeline.client;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.v1.CompatibilityRule;
import io.ridgeline.api.v1.ListSchemasRequest;
import io.ridgeline.api.v1.ListSchemasResponse;
import io.ridgeline.api.v1.RegisterSchemaRequest;
import io.ridgeline.api.v1.RegisterSchemaResponse;
import io.ridgeline.api.v1.ResumeSchemasRequest;
import io.ridgeline.api.v1.Schema;
import io.ridgeline.api.v1.SchemaRegistryGrpc;
import io.ridgeline.api.v1.SetCompatibilityRequest;
import io.ridgeline.client.internal.NodeSelector;
import io.ridgeline.client.internal.Nodes;
import io.ridgeline.client.internal.UnaryCalls;
import io.ridgeline.client.internal.Utf8;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The schema registry. Each event type has its own schemas, with ids from 1, which events name
/// with [EventData#withSchemaId]. Schemas never change and are never deleted. Thread-safe.
///
/// All methods block, are safe to repeat, and throw [RidgelineException]. Changes and checks need
/// the role `operator`.
public final class Schemas {
    private static final String WIRE_PREFIX = "COMPATIBILITY_";

    private final UnaryCalls calls;
    private final Nodes nodes;

    /// The result of registering or checking a schema.
    ///
    /// @param schemaId the id that the schema has, or would get
    /// @param isDuplicate whether it was registered before
    public record Registration(int schemaId, boolean isDuplicate) {}

    /// A registered schema, without its source.
    ///
    /// @param type the event type
    /// @param schemaId its id among those of the type
    /// @param format the id of the format's plugin, such as `avro`
    /// @param messageName the name of the message type that events have; empty if none was given
    /// @param registered the time of its registration
    public record Summary(
            String type, int schemaId, String format, String messageName, Instant registered) {}

    Schemas(UnaryCalls calls, Nodes nodes) {
        this.calls = calls;
        this.nodes = nodes;
    }

    /// Registers a schema under the next id of its event type. If the type already has a schema
    /// that differs at most in its formatting, that schema's id is returned instead.
    ///
    /// @throws InvalidRequestException if the schema is not valid, or with
    ///   [ErrorCode#SCHEMA_INCOMPATIBLE]
    /// @throws VersionConflictException if another schema of the type was registered at the same
    ///   time
    public Registration register(String type, SchemaDefinition definition) {
        return register(type, 0, definition);
    }

    /// Registers a schema under a given id, such as the one that producers and upcasters have in
    /// their code.
    ///
    /// @param schemaId the next id of the type, or the id that this schema has; 0 for any
    /// @throws InvalidRequestException if the schema is not valid, or with
    ///   [ErrorCode#SCHEMA_INCOMPATIBLE]
    /// @throws VersionConflictException if another schema has the id, or the previous id is free
    public Registration register(String type, int schemaId, SchemaDefinition definition) {
        return registration(
                change(
                        SchemaRegistryGrpc.getRegisterSchemaMethod(),
                        request(type, schemaId, definition).build()));
    }

    /// Checks whether a schema could be registered, without registering it. It returns the result,
    /// or throws the exception, that [#register(String, int, SchemaDefinition)] would.
    public Registration check(String type, int schemaId, SchemaDefinition definition) {
        return registration(
                RidgelineException.await(
                        calls.askAny(
                                SchemaRegistryGrpc.getRegisterSchemaMethod(),
                                request(type, schemaId, definition).setDryRun(true).build())));
    }

    private static RegisterSchemaRequest.Builder request(
            String type, int schemaId, SchemaDefinition definition) {
        return RegisterSchemaRequest.newBuilder()
                .setType(Utf8.checked(type))
                .setSchemaId(schemaId)
                .setFormat(definition.format())
                .setMessageName(definition.messageName())
                .setDefinition(ByteString.copyFrom(definition.bytes()));
    }

    private static Registration registration(RegisterSchemaResponse response) {
        return new Registration(response.getSchemaId(), response.getDuplicate());
    }

    /// {@return the registered schemas, sorted by type and id}
    ///
    /// @param type the event type; empty for all
    public List<Summary> list(String type) {
        return ask(type, 0).getSchemasList().stream()
                .map(each ->
                        new Summary(
                                each.getType(),
                                each.getSchemaId(),
                                each.getFormat(),
                                each.getMessageName(),
                                Micros.toInstant(each.getRegisteredMicros())))
                .toList();
    }

    /// {@return the source of a schema} Each call asks a node, so keep the result.
    ///
    /// @param schemaId the id of the schema, such as an event's [RecordedEvent#schemaId]; 0 stands
    ///   for 1
    /// @throws NotFoundException if there is no such schema
    public SchemaDefinition get(String type, int schemaId) {
        Schema schema = ask(type, schemaId == 0 ? 1 : schemaId).getSchemas(0);
        return SchemaDefinition.of(
                schema.getFormat(), schema.getDefinition().toByteArray(), schema.getMessageName());
    }

    /// {@return the compatibility rules, keyed by an event type or by a prefix followed by `*`}
    /// There is always one for `*`, unless its compatibility is newer than this client.
    public SortedMap<String, Compatibility> rules() {
        SortedMap<String, Compatibility> rules = new TreeMap<>();
        // No type has this name, so no schemas are sent.
        for (CompatibilityRule rule : ask("*", 0).getRulesList()) {
            for (Compatibility each : Compatibility.values()) {
                if (rule.getCompatibility().name().equals(WIRE_PREFIX + each)) {
                    rules.put(rule.getTypes(), each);
                }
            }
        }
        return rules;
    }

    /// Sets the compatibility that schemas of some event types must have when they are registered.
    /// The rule for the exact type takes precedence, then the rule with the longest prefix.
    ///
    /// @param types an event type, or a prefix followed by `*`
    public void setCompatibility(String types, Compatibility compatibility) {
        setRule(types, io.ridgeline.api.v1.Compatibility.valueOf(WIRE_PREFIX + compatibility));
    }

    /// Removes the compatibility rule for exactly the given type or prefix, if there is one.
    ///
    /// @param types an event type, or a prefix followed by `*`
    public void removeCompatibility(String types) {
        setRule(types, io.ridgeline.api.v1.Compatibility.COMPATIBILITY_UNSPECIFIED);
    }

    /// Accepts a damaged schema registry as it is. Until this is called, registrations must name
    /// their schema id.
    ///
    /// @return false if the registry was not damaged
    public boolean resume() {
        return change(
                        SchemaRegistryGrpc.getResumeSchemasMethod(),
                        ResumeSchemasRequest.getDefaultInstance())
                .getChanged();
    }

    private void setRule(String types, io.ridgeline.api.v1.Compatibility compatibility) {
        change(
                SchemaRegistryGrpc.getSetCompatibilityMethod(),
                SetCompatibilityRequest.newBuilder()
                        .setRule(
                                CompatibilityRule.newBuilder()
                                        .setTypes(Utf8.checked(types))
                                        .setCompatibility(compatibility))
                        .build());
    }

    private ListSchemasResponse ask(String type, int schemaId) {
        return RidgelineException.await(
                calls.askAny(
                        SchemaRegistryGrpc.getListSchemasMethod(),
                        ListSchemasRequest.newBuilder()
                                .setType(Utf8.checked(type))
                                .setSchemaId(schemaId)
                                .build()));
    }

    private <Q, R> R change(MethodDescriptor<Q, R> method, Q request) {
        return RidgelineException.await(
                calls.command(method, request, NodeSelector.any(nodes)),
                RidgelineException.COMMAND_INTERRUPTED);
    }
}
