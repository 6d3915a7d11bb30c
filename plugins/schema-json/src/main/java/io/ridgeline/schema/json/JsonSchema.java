package io.ridgeline.schema.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.Specification;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.path.PathType;
import io.ridgeline.spi.schema.InvalidSchemaException;
import io.ridgeline.spi.schema.ParsedSchema;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A JSON Schema of draft 7, 2019-09 or 2020-12 that refers to no other document.
final class JsonSchema implements ParsedSchema {
    private static final int DEPTH_MAX = 64;

    /// Limits the memory for the tree of a document.
    private static final int TOKENS_MAX = 200_000;

    private static final int NUMBER_LENGTH_MAX = 100;
    private static final List<SpecificationVersion> DRAFTS =
            List.of(
                    SpecificationVersion.DRAFT_2020_12,
                    SpecificationVersion.DRAFT_2019_09,
                    SpecificationVersion.DRAFT_7);

    /// Refuses duplicate names, since a consumer might use the value that was not checked. Names
    /// are not cached, or clients could fill the heap with them.
    private static final ObjectMapper JSON =
            new ObjectMapper(
                            JsonFactory.builder()
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxNestingDepth(DEPTH_MAX)
                                                    .maxTokenCount(TOKENS_MAX)
                                                    .maxNumberLength(NUMBER_LENGTH_MAX)
                                                    .build())
                                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                                    .build())
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final JsonNode document;
    private final SpecificationVersion draft;
    private final Schema validator;

    private JsonSchema(JsonNode document, SpecificationVersion draft, Schema validator) {
        this.document = document;
        this.draft = draft;
        this.validator = validator;
    }

    static JsonSchema parse(ByteBuffer definition, String messageName) {
        if (!messageName.isEmpty()) {
            throw new InvalidSchemaException(
                    "a JSON Schema has no messages; omit the message name");
        }
        int bytes = definition.remaining();
        try {
            JsonNode document = read(definition);
            SpecificationVersion draft = draftOf(document);
            Schema metaSchema =
                    registry(draft, true).getSchema(SchemaLocation.of(draft.getDialectId()));
            Optional<String> violation = LimitedEvaluation.run(metaSchema, document, bytes);
            if (violation.isPresent()) {
                throw new InvalidSchemaException(violation.get());
            }
            Schema validator = registry(draft, false).getSchema(document);
            validator.initializeValidators();
            return new JsonSchema(document, draft, validator);
        } catch (IOException e) {
            throw new InvalidSchemaException(describe(e), e);
        } catch (SchemaException | IllegalArgumentException e) {
            throw e.getCause() instanceof InvalidSchemaException cause
                    ? cause
                    : new InvalidSchemaException(String.valueOf(e.getMessage()), e);
        } catch (StackOverflowError e) {
            throw new InvalidSchemaException("a chain of references is too long", e);
        }
    }

    private static SpecificationVersion draftOf(JsonNode document) {
        if (!document.has("$schema")) {
            return DRAFTS.getFirst();
        }
        return SpecificationVersion.fromDialectId(document.path("$schema").asText())
                .filter(DRAFTS::contains)
                .orElseThrow(() ->
                        new InvalidSchemaException(
                                "$schema is %s, expected one of %s"
                                        .formatted(
                                                document.path("$schema"),
                                                DRAFTS.stream()
                                                        .map(SpecificationVersion::getDialectId)
                                                        .toList())));
    }

    /// Each schema has its own registry, so that it cannot refer to the `$id` of another one.
    ///
    /// @param isForMetaSchema whether it may load the documents in the library's jar
    private static SchemaRegistry registry(SpecificationVersion draft, boolean isForMetaSchema) {
        SchemaRegistryConfig config =
                SchemaRegistryConfig.builder()
                        .regularExpressionFactory(new LinearPatterns())
                        .formatAssertionsEnabled(false)
                        .failFast(true)
                        .locale(Locale.ROOT)
                        .pathType(PathType.JSON_PATH)
                        .build();
        return SchemaRegistry.withDefaultDialect(
                Dialect.builder(Specification.getDialect(draft))
                        .keyword(new UniqueItemsKeyword())
                        .build(),
                registry ->
                        registry.schemaRegistryConfig(config)
                                .schemaLoader(loader ->
                                        loader.allow(address ->
                                                isForMetaSchema || refuse(address.toString()))));
    }

    private static boolean refuse(String address) {
        throw new InvalidSchemaException(
                "the schema refers to %s, but other documents are never loaded; copy it into $defs"
                        .formatted(address));
    }

    private static JsonNode read(ByteBuffer bytes) throws IOException {
        // From bytes, Jackson would also accept UTF-16, which consumers do not expect.
        JsonNode document =
                JSON.readTree(StandardCharsets.UTF_8.newDecoder().decode(bytes).toString());
        if (document.isMissingNode()) {
            throw new EOFException("it is empty");
        }
        return document;
    }

    /// Jackson's own messages quote the data, which does not belong in logs.
    private static String describe(IOException failure) {
        return switch (failure) {
            case CharacterCodingException _ -> "not JSON: it is not in UTF-8";
            case StreamConstraintsException _ ->
                    "the JSON exceeds a limit: %d levels, %d tokens, or %d digits of a number"
                            .formatted(DEPTH_MAX, TOKENS_MAX, NUMBER_LENGTH_MAX);
            case JsonProcessingException json when json.getLocation() != null ->
                    "malformed JSON or a repeated name at line %d, column %d"
                            .formatted(
                                    json.getLocation().getLineNr(),
                                    json.getLocation().getColumnNr());
            default -> "not JSON: " + failure.getMessage();
        };
    }

    @Override
    public Optional<String> findMismatch(ByteBuffer data) {
        int bytes = data.remaining();
        try {
            return LimitedEvaluation.run(validator, read(data), bytes);
        } catch (IOException e) {
            return Optional.of(describe(e));
        }
    }

    @Override
    public List<String> findIncompatibilities(ParsedSchema writer) {
        JsonSchema other = (JsonSchema) writer;
        return draft == other.draft
                ? JsonCompatibility.check(document, other.document)
                : List.of("$schema: cannot judge a change of the draft");
    }
}
