package io.ridgeline.schema.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.networknt.schema.InvalidSchemaRefException;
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

    private static final ObjectReader VALUES = JSON.reader().with(new WholeNumbers());

    private final JsonNode document;
    private final SpecificationVersion draft;
    private final Schema validator;
    private final long heapBytes;

    private JsonSchema(
            JsonNode document, SpecificationVersion draft, Schema validator, long heapBytes) {
        this.document = document;
        this.draft = draft;
        this.validator = validator;
        this.heapBytes = heapBytes;
    }

    static JsonSchema parse(ByteBuffer definition, String messageName) {
        return parse(definition, messageName, new HeapEstimate(Long.MAX_VALUE));
    }

    static JsonSchema parse(ByteBuffer definition, String messageName, HeapEstimate heap) {
        if (!messageName.isEmpty()) {
            throw new InvalidSchemaException(
                    "a JSON Schema has no messages; omit the message name");
        }
        int bytes = definition.remaining();
        try {
            JsonNode document = read(VALUES, definition.duplicate());
            heap.add(new SchemaDocument(document));
            // A registered schema of draft 7 may have 1 and 1.0 in an enum, which must be unique
            // there.
            JsonNode asWritten = read(JSON.reader(), definition);
            SpecificationVersion draft = draftOf(document);
            Schema metaSchema =
                    registry(dialect(draft), true, heap)
                            .getSchema(SchemaLocation.of(draft.getDialectId()));
            Optional<String> violation = LimitedEvaluation.run(metaSchema, asWritten, bytes);
            if (violation.isPresent()) {
                throw new InvalidSchemaException(violation.get());
            }
            return new JsonSchema(document, draft, validator(draft, document, heap), heap.bytes());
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

    private static Schema validator(
            SpecificationVersion draft, JsonNode document, HeapEstimate heap) {
        try {
            return validator(dialect(draft).keyword(new RefKeyword()), document, heap);
        } catch (InvalidSchemaRefException e) {
            // A registered schema may depend on the library's reading of its references.
            try {
                return validator(dialect(draft), document, heap);
            } catch (InvalidSchemaRefException _) {
                throw e;
            }
        }
    }

    private static Schema validator(Dialect.Builder dialect, JsonNode document, HeapEstimate heap) {
        Schema validator = registry(dialect, false, heap).getSchema(document);
        validator.initializeValidators();
        return validator;
    }

    private static Dialect.Builder dialect(SpecificationVersion draft) {
        return Dialect.builder(Specification.getDialect(draft)).keyword(new UniqueItemsKeyword());
    }

    /// An empty fragment does not change what a URI identifies.
    private static String withoutEmptyFragment(String uri) {
        return uri.endsWith("#") ? uri.substring(0, uri.length() - 1) : uri;
    }

    private static SpecificationVersion draftOf(JsonNode document) {
        if (!document.has("$schema")) {
            return DRAFTS.getFirst();
        }
        String named = withoutEmptyFragment(document.path("$schema").asText());
        return DRAFTS.stream()
                .filter(draft -> withoutEmptyFragment(draft.getDialectId()).equals(named))
                .findFirst()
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
    private static SchemaRegistry registry(
            Dialect.Builder dialect, boolean isForMetaSchema, HeapEstimate heap) {
        SchemaRegistryConfig config =
                SchemaRegistryConfig.builder()
                        .regularExpressionFactory(new LinearPatterns(heap))
                        .formatAssertionsEnabled(false)
                        .failFast(true)
                        .locale(Locale.ROOT)
                        .pathType(PathType.JSON_POINTER)
                        .build();
        return SchemaRegistry.withDefaultDialect(
                dialect.build(),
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

    private static JsonNode read(ObjectReader reader, ByteBuffer bytes) throws IOException {
        // From bytes, Jackson would also accept UTF-16, which consumers do not expect.
        JsonNode document =
                reader.readTree(StandardCharsets.UTF_8.newDecoder().decode(bytes).toString());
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
            return LimitedEvaluation.run(validator, read(VALUES, data), bytes);
        } catch (IOException e) {
            return Optional.of(describe(e));
        }
    }

    @Override
    public List<String> findIncompatibilities(ParsedSchema writer) {
        JsonSchema other = (JsonSchema) writer;
        return draft == other.draft
                ? JsonCompatibility.check(
                        new SchemaDocument(document), new SchemaDocument(other.document))
                : List.of("$schema: cannot judge a change of the draft");
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public boolean isSameAs(ParsedSchema other) {
        return document.equals(((JsonSchema) other).document);
    }
}
