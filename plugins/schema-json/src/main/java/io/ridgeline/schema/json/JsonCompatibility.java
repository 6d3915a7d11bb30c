package io.ridgeline.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides whether a reader's schema accepts all documents of a writer's schema, by the rules in
/// `docs/schemas.md`. A keyword without a rule must not change.
final class JsonCompatibility {
    private static final int COMPARISONS_MAX = 100_000;
    private static final Set<String> ALL_TYPES =
            Set.of("null", "boolean", "integer", "number", "string", "array", "object");
    private static final List<Bound> BOUNDS =
            List.of(
                    new Bound("minimum", "maximum", "integer"),
                    new Bound("exclusiveMinimum", "exclusiveMaximum", "integer"),
                    new Bound("minLength", "maxLength", "string"),
                    new Bound("minItems", "maxItems", "array"),
                    new Bound("minProperties", "maxProperties", "object"));

    /// Keywords that only restrict. The reader may omit a group, but not change it.
    private static final List<List<String>> RESTRICTIONS =
            List.of(
                    List.of("pattern"),
                    List.of("multipleOf"),
                    List.of("uniqueItems"),
                    List.of("propertyNames"),
                    List.of("contentEncoding", "contentMediaType"),
                    List.of("notAllowed"),
                    List.of("allOf"),
                    List.of("anyOf"),
                    List.of("oneOf"),
                    List.of("not"),
                    List.of("if", "then", "else"),
                    List.of("contains", "minContains", "maxContains"),
                    List.of("dependencies", "dependentRequired", "dependentSchemas"));

    /// Keywords that affect the meaning of their neighbours, so that none of them may change.
    private static final List<String> ENTANGLING =
            List.of(
                    "$ref",
                    "patternProperties",
                    "prefixItems",
                    "additionalItems",
                    "unevaluatedItems",
                    "unevaluatedProperties");

    private static final Set<String> ANNOTATIONS =
            Set.of(
                    "$schema",
                    "$id",
                    "$defs",
                    "definitions",
                    "$comment",
                    "title",
                    "description",
                    "default",
                    "examples",
                    "deprecated");

    private final JsonNode readerRoot;
    private final JsonNode writerRoot;
    private final List<String> problems = new ArrayList<>();
    private final Queue<Comparison> open = new ArrayDeque<>();

    /// For each part of the reader, the parts of the writer that it was compared with.
    private final IdentityHashMap<JsonNode, Set<JsonNode>> compared = new IdentityHashMap<>();

    /// @param type the type to which both keywords apply; `integer` stands for all numbers
    private record Bound(String lower, String upper, String type) {}

    private record Comparison(String path, JsonNode reader, JsonNode writer) {}

    private JsonCompatibility(JsonNode readerRoot, JsonNode writerRoot) {
        this.readerRoot = readerRoot;
        this.writerRoot = writerRoot;
    }

    /// {@return the incompatibilities of two valid schemas of the same draft}
    static List<String> check(JsonNode reader, JsonNode writer) {
        if (reader.equals(writer)) {
            return List.of();
        } else if (!hasOnlyPointers(reader) || !hasOnlyPointers(writer)) {
            return List.of("$: cannot judge schemas with references other than \"#/...\"");
        }
        return new JsonCompatibility(reader, writer).run();
    }

    private static boolean hasOnlyPointers(JsonNode root) {
        return references(root).allMatch(pointer -> !target(root, pointer).isMissingNode())
                && root.valueStream().allMatch(part -> texts(part, "$id").findAny().isEmpty())
                && texts(root, "$dynamicRef").findAny().isEmpty()
                && texts(root, "$recursiveRef").findAny().isEmpty();
    }

    private static Stream<String> references(JsonNode schema) {
        return texts(schema, "$ref");
    }

    /// {@return the text values of a keyword, at any depth}
    private static Stream<String> texts(JsonNode schema, String keyword) {
        return Stream.concat(
                Stream.ofNullable(schema.path(keyword).textValue()),
                schema.valueStream().flatMap(part -> texts(part, keyword)));
    }

    private static JsonNode target(JsonNode root, String reference) {
        return (reference.equals("#") || reference.startsWith("#/")) && !reference.contains("%")
                ? root.at(reference.substring(1))
                : JsonNodeFactory.instance.missingNode();
    }

    private List<String> run() {
        enqueue("$", readerRoot, writerRoot);
        for (int count = 0; !open.isEmpty(); count++) {
            if (count + open.size() > COMPARISONS_MAX) {
                return List.of("$: cannot judge schemas of this complexity");
            }
            Comparison next = open.remove();
            compare(next.path(), next.reader(), next.writer());
        }
        return problems;
    }

    /// Each pair is compared once, which ends the recursion of recursive schemas. Boolean schemas
    /// are shared objects, and have no parts.
    private void enqueue(String path, JsonNode reader, JsonNode writer) {
        if (!reader.isObject()
                || compared.computeIfAbsent(
                                reader, _ -> Collections.newSetFromMap(new IdentityHashMap<>()))
                        .add(writer)) {
            open.add(new Comparison(path, reader, writer));
        }
    }

    private void compare(String path, JsonNode reader, JsonNode writer) {
        if (writer.equals(BooleanNode.FALSE) || acceptsAll(reader)) {
            return;
        }
        if (isReference(reader) || isReference(writer)) {
            enqueue(path, resolve(readerRoot, reader), resolve(writerRoot, writer));
        } else if (reader.equals(BooleanNode.FALSE)) {
            problems.add(path + ": the writer allows it, the reader does not");
        } else if (isEntangled(reader) || isEntangled(writer)) {
            if (!isSame(withoutAnnotations(reader), withoutAnnotations(writer))) {
                problems.add(
                        path + ": cannot judge a change beside a tuple or one of " + ENTANGLING);
            }
        } else {
            compareKeywords(path, reader, writer);
        }
    }

    private void compareKeywords(String path, JsonNode reader, JsonNode writer) {
        Set<String> written = types(writer);
        Set<String> unreadable = new TreeSet<>(written);
        unreadable.removeAll(types(reader));
        if (!unreadable.isEmpty()) {
            problems.add(
                    path + ": the writer allows the types " + unreadable + ", the reader does not");
        }
        compareValues(path, reader, writer);
        for (Bound bound : BOUNDS) {
            if (written.contains(bound.type())) {
                compareBound(path, bound.lower(), 1, reader, writer);
                compareBound(path, bound.upper(), -1, reader, writer);
            }
        }
        for (List<String> group : RESTRICTIONS) {
            if (group.stream().anyMatch(reader::has)
                    && !group.stream()
                            .allMatch(key -> isSame(reader.path(key), writer.path(key)))) {
                problems.add(path + ": cannot judge a change of " + String.join(", ", group));
            }
        }
        if (written.contains("object")) {
            compareProperties(path, reader, writer);
        }
        if (written.contains("array")) {
            enqueue(path + "[*]", reader.path("items"), writer.path("items"));
        }
    }

    private void compareValues(String path, JsonNode reader, JsonNode writer) {
        Optional<Set<JsonNode>> readable = values(reader);
        if (readable.isPresent() && values(writer).filter(readable.get()::containsAll).isEmpty()) {
            problems.add(path + ": the writer allows values that the reader's enum or const lacks");
        }
    }

    /// @param sign 1 for a lower bound, −1 for an upper one
    private void compareBound(String path, String key, int sign, JsonNode reader, JsonNode writer) {
        if (reader.has(key)
                && (!writer.has(key)
                        || sign * compareNumbers(reader.path(key), writer.path(key)) > 0)) {
            problems.add(
                    "%s: %s is %s for the reader, but %s for the writer"
                            .formatted(
                                    path,
                                    key,
                                    reader.path(key),
                                    writer.has(key) ? writer.path(key) : "not set"));
        }
    }

    private static int compareNumbers(JsonNode one, JsonNode other) {
        return one.isIntegralNumber() && other.isIntegralNumber()
                ? one.bigIntegerValue().compareTo(other.bigIntegerValue())
                : Double.compare(one.doubleValue(), other.doubleValue());
    }

    private void compareProperties(String path, JsonNode reader, JsonNode writer) {
        Set<String> required = strings(reader.path("required"));
        Set<String> alwaysWritten = strings(writer.path("required"));
        required.removeAll(alwaysWritten);
        required.forEach(name ->
                problems.add(path + "." + name + ": the reader requires it, the writer does not"));

        Set<String> names = new TreeSet<>(alwaysWritten);
        writer.path("properties").fieldNames().forEachRemaining(names::add);
        // Otherwise, writers are assumed to use only the properties that they declare. Without
        // this assumption, an optional property could never be added.
        if (writer.has("additionalProperties")
                || RESTRICTIONS.stream().flatMap(List::stream).anyMatch(writer::has)) {
            reader.path("properties").fieldNames().forEachRemaining(names::add);
        }
        names.forEach(
                name -> enqueue(path + "." + name, property(reader, name), property(writer, name)));
        enqueue(
                path + ".*",
                reader.path("additionalProperties"),
                writer.path("additionalProperties"));
    }

    private static JsonNode property(JsonNode schema, String name) {
        JsonNode declared = schema.path("properties").path(name);
        return declared.isMissingNode() ? schema.path("additionalProperties") : declared;
    }

    /// {@return the types that a schema allows; `number` stands for fractions}
    private static Set<String> types(JsonNode schema) {
        Set<String> types =
                schema.has("type") ? strings(schema.path("type")) : new TreeSet<>(ALL_TYPES);
        if (types.contains("number")) {
            types.add("integer");
        }
        values(schema)
                .ifPresent(values ->
                        types.retainAll(
                                values.stream().flatMap(JsonCompatibility::typesOf).toList()));
        return types;
    }

    private static Stream<String> typesOf(JsonNode value) {
        if (value.isNumber()) {
            return value.isIntegralNumber() ? Stream.of("integer") : Stream.of("integer", "number");
        }
        return Stream.of(value.getNodeType().name().toLowerCase(Locale.ROOT));
    }

    /// {@return the only values that a schema allows; empty if it lists none}
    private static Optional<Set<JsonNode>> values(JsonNode schema) {
        Set<JsonNode> values = new HashSet<>();
        schema.path("enum").forEach(values::add);
        if (schema.has("const")) {
            return Optional.of(
                    schema.has("enum") && !values.contains(schema.path("const"))
                            ? Set.of()
                            : Set.of(schema.path("const")));
        }
        return schema.has("enum") ? Optional.of(values) : Optional.empty();
    }

    private static Set<String> strings(JsonNode textOrArray) {
        return (textOrArray.isTextual() ? Stream.of(textOrArray) : textOrArray.valueStream())
                .map(JsonNode::asText)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean acceptsAll(JsonNode schema) {
        return !schema.equals(BooleanNode.FALSE) && withoutAnnotations(schema).isEmpty();
    }

    private static boolean isReference(JsonNode schema) {
        return schema.has("$ref") && withoutAnnotations(schema).size() == 1;
    }

    private static JsonNode resolve(JsonNode root, JsonNode schema) {
        return isReference(schema) ? target(root, schema.path("$ref").asText()) : schema;
    }

    private static boolean isEntangled(JsonNode schema) {
        return ENTANGLING.stream().anyMatch(schema::has) || schema.path("items").isArray();
    }

    private static JsonNode withoutAnnotations(JsonNode schema) {
        ObjectNode rest = JsonNodeFactory.instance.objectNode();
        schema.properties().forEach(keyword -> rest.set(keyword.getKey(), keyword.getValue()));
        return rest.remove(ANNOTATIONS);
    }

    /// {@return whether two parts are equal, and so is everything that they refer to}
    private boolean isSame(JsonNode reader, JsonNode writer) {
        if (!reader.equals(writer)) {
            return false;
        }
        Set<String> seen = new HashSet<>();
        Queue<String> unchecked = new ArrayDeque<>(references(reader).toList());
        while (!unchecked.isEmpty()) {
            String reference = unchecked.remove();
            if (seen.add(reference)) {
                JsonNode part = target(readerRoot, reference);
                if (!part.equals(target(writerRoot, reference))) {
                    return false;
                }
                references(part).forEach(unchecked::add);
            }
        }
        return true;
    }
}
