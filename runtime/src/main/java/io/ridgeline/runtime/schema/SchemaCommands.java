package io.ridgeline.runtime.schema;

import com.google.protobuf.ByteString;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.v1.Compatibility;
import io.ridgeline.api.v1.CompatibilityRule;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ListSchemasRequest;
import io.ridgeline.api.v1.ListSchemasResponse;
import io.ridgeline.api.v1.RegisterSchemaRequest;
import io.ridgeline.api.v1.RegisterSchemaResponse;
import io.ridgeline.api.v1.ResumeSchemasResponse;
import io.ridgeline.api.v1.Schema;
import io.ridgeline.api.v1.SetCompatibilityRequest;
import io.ridgeline.api.v1.SetCompatibilityResponse;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.register.Register;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.spi.schema.InvalidSchemaException;
import io.ridgeline.spi.schema.ParsedSchema;
import io.ridgeline.spi.schema.SchemaFormat;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/// Changes and lists the registry. Thread-safe. All methods block, and throw [RefusedException].
///
/// A change is decided on the newest state, and appended with that state's version. If another
/// change came first, it is decided again.
///
/// @param heapBytesMax the heap that a new schema may take once it is parsed
public record SchemaCommands(
        RegistryCache cache,
        RegistryStream stream,
        SchemaFormats formats,
        long heapBytesMax,
        WallClock clock) {
    /// Every node keeps the whole registry in memory.
    private static final long REGISTRY_BYTES_MAX = 8 << 20;

    private static final int IMPORT_FACTOR = 8;
    private static final int NAME_BYTES_MAX = 512;
    private static final int ATTEMPTS_MAX = 20;
    private static final int PROBLEMS_SHOWN_MAX = 3;

    /// Registers a schema, or only checks it.
    public RegisterSchemaResponse register(RegisterSchemaRequest request) {
        String type = request.getType();
        Schema unnumbered = schemaOf(request);
        ParsedSchema parsed = parse(unnumbered, request);
        int id = request.getSchemaId();
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            RegistryState state = newest();
            Compatibility compatibility = state.compatibilityOf(type);
            RegisterSchemaResponse.Builder response =
                    RegisterSchemaResponse.newBuilder().setCompatibility(compatibility);
            Optional<RegisteredSchema> same = findSame(state.of(type), unnumbered, parsed, id);
            if (same.isPresent()) {
                return response.setSchemaId(same.get().stored().getSchemaId())
                        .setDuplicate(true)
                        .build();
            }
            if (id == 0 && stream.head().isDamaged()) {
                throw RefusedException.of(
                        ErrorCode.COMMAND_REFUSED,
                        "the schema registry may have lost a schema, whose id must not go to another one; name the id, or check 'ridgeline schema list' and run 'ridgeline schema resume'");
            }
            // Later attempts insist on the same id, so that one of two concurrent schemas fails.
            id = id == 0 ? state.lastId(type) + 1 : id;
            boolean replacesLostOne =
                    id > 0 && id < state.lastId(type) && state.find(type, id) == null;
            if (!replacesLostOne) {
                requireNext(type, id, state.lastId(type));
                requireCompatible(unnumbered, parsed, compatibility, state.of(type));
            }
            ByteString data = unnumbered.toBuilder().setSchemaId(id).build().toByteString();
            requireRoom(state, data);
            if (request.getDryRun() || append(state, RegistryState.SCHEMA_EVENT, data)) {
                return response.setSchemaId(id).build();
            }
        }
        throw contended();
    }

    private Schema schemaOf(RegisterSchemaRequest request) {
        requireName("type", request.getType());
        Require.valid(!Prefixes.hasStar(request.getType()), "type", "must not end with *");
        if (!request.getMessageName().isEmpty()) {
            requireName("message_name", request.getMessageName());
        }
        requireName("format", request.getFormat());
        Require.valid(
                formats.ids().contains(request.getFormat()),
                "format",
                "is \"%s\", expected one of %s"
                        .formatted(request.getFormat(), String.join(", ", formats.ids())));
        Require.atMost(
                "definition",
                "bytes",
                request.getDefinition().size(),
                SchemaFormat.DEFINITION_BYTES_MAX);
        return Schema.newBuilder()
                .setType(request.getType())
                .setFormat(request.getFormat())
                .setMessageName(request.getMessageName())
                .setDefinition(request.getDefinition())
                .setRegisteredMicros(clock.micros())
                .build();
    }

    /// The limit on memory spares the schemas that are registered already. It is higher for those
    /// that an import or a repair stores under their ids, since another cluster has accepted them.
    private ParsedSchema parse(Schema schema, RegisterSchemaRequest request) {
        boolean isRegistered =
                newest().of(schema.getType()).stream()
                        .anyMatch(each ->
                                each.stored().getDefinition().equals(schema.getDefinition()));
        long bytesMax = request.getSchemaId() == 0 ? heapBytesMax : IMPORT_FACTOR * heapBytesMax;
        try {
            return isRegistered ? formats.parse(schema) : formats.parseNew(schema, bytesMax);
        } catch (InvalidSchemaException e) {
            throw RefusedException.invalid(
                    "definition",
                    "is not valid %s: %s".formatted(schema.getFormat(), e.getMessage()));
        }
    }

    /// The same bytes come first, since several layouts of a schema can have ids of their own.
    ///
    /// @param id 0 for any
    private Optional<RegisteredSchema> findSame(
            List<RegisteredSchema> earlier, Schema schema, ParsedSchema parsed, int id) {
        List<RegisteredSchema> candidates =
                earlier.reversed().stream()
                        .filter(each -> id == 0 || id == each.stored().getSchemaId())
                        .filter(each -> each.stored().getFormat().equals(schema.getFormat()))
                        .filter(each ->
                                each.stored().getMessageName().equals(schema.getMessageName()))
                        .toList();
        return candidates.stream()
                .filter(each -> each.stored().getDefinition().equals(schema.getDefinition()))
                .findFirst()
                .or(() ->
                        candidates.stream()
                                .filter(each ->
                                        SchemaFormats.isSame(() -> each.parsed(formats), parsed))
                                .findFirst());
    }

    private static void requireNext(String type, int id, int lastId) {
        if (id != lastId + 1) {
            throw RefusedException.of(
                    ErrorCode.VERSION_CONFLICT,
                    "%s; the next id of type %s is %d, see 'ridgeline schema list'"
                            .formatted(
                                    id > 0 && id <= lastId
                                            ? "another schema has the id " + id
                                            : "the id "
                                                    + Integer.toUnsignedString(id)
                                                    + " would leave a gap",
                                    type,
                                    lastId + 1),
                    Map.of(
                            "type", type,
                            "expected", Integer.toUnsignedString(id - 1),
                            "current_version", Integer.toString(lastId)));
        }
    }

    private void requireCompatible(
            Schema schema,
            ParsedSchema parsed,
            Compatibility compatibility,
            List<RegisteredSchema> earlier) {
        Checks checks = Checks.of(compatibility);
        for (RegisteredSchema old :
                earlier.reversed().subList(0, Math.min(checks.depth(), earlier.size()))) {
            int oldId = old.stored().getSchemaId();
            if (!old.stored().getFormat().equals(schema.getFormat())) {
                throw incompatible(
                        old.stored(),
                        compatibility,
                        "schema %d has the format %s".formatted(oldId, old.stored().getFormat()));
            }
            ParsedSchema before = old.parsed(formats);
            if (checks.backward()) {
                requireNone(
                        SchemaFormats.findIncompatibilities(parsed, before),
                        "the new schema (reader) cannot read events of schema %d (writer)"
                                .formatted(oldId),
                        old.stored(),
                        compatibility);
            }
            if (checks.forward()) {
                requireNone(
                        SchemaFormats.findIncompatibilities(before, parsed),
                        "schema %d (reader) cannot read events of the new schema (writer)"
                                .formatted(oldId),
                        old.stored(),
                        compatibility);
            }
        }
    }

    /// @param depth the number of earlier schemas to compare with
    private record Checks(boolean backward, boolean forward, int depth) {
        static Checks of(Compatibility compatibility) {
            return switch (compatibility) {
                case COMPATIBILITY_NONE -> new Checks(false, false, 0);
                case COMPATIBILITY_BACKWARD -> new Checks(true, false, 1);
                case COMPATIBILITY_BACKWARD_TRANSITIVE ->
                        new Checks(true, false, Integer.MAX_VALUE);
                case COMPATIBILITY_FORWARD -> new Checks(false, true, 1);
                case COMPATIBILITY_FORWARD_TRANSITIVE -> new Checks(false, true, Integer.MAX_VALUE);
                case COMPATIBILITY_FULL -> new Checks(true, true, 1);
                case COMPATIBILITY_FULL_TRANSITIVE -> new Checks(true, true, Integer.MAX_VALUE);
                case COMPATIBILITY_UNSPECIFIED, UNRECOGNIZED ->
                        throw RefusedException.of(
                                ErrorCode.NOT_READY,
                                "a later release has set the compatibility; upgrade this node");
            };
        }
    }

    private static void requireNone(
            List<String> problems, String summary, Schema old, Compatibility compatibility) {
        if (!problems.isEmpty()) {
            int hidden = problems.size() - PROBLEMS_SHOWN_MAX;
            throw incompatible(
                    old,
                    compatibility,
                    summary
                            + ": "
                            + problems.stream()
                                    .limit(PROBLEMS_SHOWN_MAX)
                                    .collect(Collectors.joining("; "))
                            + (hidden > 0 ? "; and " + hidden + " more" : ""));
        }
    }

    private static RefusedException incompatible(
            Schema old, Compatibility compatibility, String problem) {
        String name =
                compatibility
                        .name()
                        .replace("COMPATIBILITY_", "")
                        .replace('_', '-')
                        .toLowerCase(Locale.ROOT);
        return RefusedException.of(
                ErrorCode.SCHEMA_INCOMPATIBLE,
                "type %s needs %s compatibility, but %s; change the schema, or the rule with 'ridgeline schema compatibility'"
                        .formatted(old.getType(), name, problem),
                Map.of(
                        "type", old.getType(),
                        "compatibility", name,
                        "schema_id", Integer.toString(old.getSchemaId())));
    }

    /// Sets or removes a rule.
    public SetCompatibilityResponse setCompatibility(SetCompatibilityRequest request) {
        String types = request.getRule().getTypes();
        Compatibility compatibility = request.getRule().getCompatibility();
        requireName("rule.types", types);
        Require.valid(
                compatibility != Compatibility.UNRECOGNIZED,
                "rule.compatibility",
                "is not known to this node");
        ByteString data =
                CompatibilityRule.newBuilder()
                        .setTypes(types)
                        .setCompatibility(compatibility)
                        .build()
                        .toByteString();
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            RegistryState state = newest();
            if (state.ruleFor(types) == compatibility) {
                return SetCompatibilityResponse.getDefaultInstance();
            }
            requireRoom(state, data);
            if (append(state, RegistryState.RULE_EVENT, data)) {
                return SetCompatibilityResponse.getDefaultInstance();
            }
        }
        throw contended();
    }

    /// Waits until this node knows the change, so that it applies to the caller's next append.
    private boolean append(RegistryState after, String eventType, ByteString data) {
        Register.Head head = stream.head();
        boolean isAppended =
                newest().nextVersion() == after.nextVersion()
                        && stream.append(head.nextVersion(), eventType, data, head.next());
        if (isAppended) {
            stream.announce(cache.refresh().exceptionally(_ -> after).join());
        }
        return isAppended;
    }

    /// Accepts a damaged registry as it is.
    public ResumeSchemasResponse resume() {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Register.Head head = stream.head();
            if (!head.isDamaged()
                    || stream.append(
                            head.nextVersion(),
                            RegistryState.ACCEPTED_EVENT,
                            ByteString.EMPTY,
                            head.next().withDamage(false))) {
                return ResumeSchemasResponse.newBuilder().setChanged(head.isDamaged()).build();
            }
        }
        throw contended();
    }

    /// {@return schemas and rules}
    public ListSchemasResponse list(ListSchemasRequest request) {
        String type = request.getType();
        if (!type.isEmpty() || request.getSchemaId() != 0) {
            requireName("type", type);
        }
        RegistryState state = newest();
        ListSchemasResponse.Builder response = ListSchemasResponse.newBuilder();
        state.rules()
                .forEach((types, rule) ->
                        response.addRulesBuilder()
                                .setTypes(types)
                                .setCompatibility(
                                        rule == Compatibility.UNRECOGNIZED
                                                ? Compatibility.COMPATIBILITY_UNSPECIFIED
                                                : rule));
        if (request.getSchemaId() == 0) {
            for (String each : type.isEmpty() ? state.types() : List.of(type)) {
                state.of(each)
                        .forEach(schema ->
                                response.addSchemas(schema.stored().toBuilder().clearDefinition()));
            }
            return response.build();
        }
        RegisteredSchema schema = state.find(type, request.getSchemaId());
        if (schema == null) {
            throw RefusedException.of(
                    ErrorCode.NOT_FOUND,
                    "type %s has no schema %s; see 'ridgeline schema list'"
                            .formatted(type, Integer.toUnsignedString(request.getSchemaId())));
        }
        return response.addSchemas(schema.stored()).build();
    }

    private RegistryState newest() {
        try {
            return cache.refresh().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RefusedException refused ? refused : e;
        }
    }

    private static void requireRoom(RegistryState state, ByteString data) {
        Require.atMost("registry", "bytes", state.bytesWith(data), REGISTRY_BYTES_MAX);
    }

    private static void requireName(String field, String name) {
        Require.valid(!name.isEmpty(), field, "is empty");
        Require.atMost(
                field, "bytes", name.getBytes(StandardCharsets.UTF_8).length, NAME_BYTES_MAX);
        Require.valid(
                name.chars().noneMatch(Character::isISOControl),
                field,
                "holds a control character");
        Require.valid(
                !SystemNames.isReserved(name),
                field,
                "begins with $, which is reserved for the system");
    }

    private static RefusedException contended() {
        return RefusedException.of(
                ErrorCode.NOT_READY, "other changes of the schema registry came first; try again");
    }
}
