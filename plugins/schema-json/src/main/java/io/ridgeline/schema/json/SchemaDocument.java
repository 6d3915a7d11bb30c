package io.ridgeline.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A valid schema as a tree, with what can be told about its parts without a second schema.
record SchemaDocument(JsonNode root) {
    private static final int REFERENCES_MAX = 100;

    private static final Set<String> ALL_TYPES =
            Set.of("null", "boolean", "integer", "number", "string", "array", "object");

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
                    "deprecated",
                    "readOnly",
                    "writeOnly",
                    "format",
                    "discriminator");

    /// {@return whether all references are JSON pointers into this document}
    boolean hasOnlyPointers() {
        return references().allMatch(pointer -> !target(pointer).isMissingNode())
                && root.valueStream().allMatch(part -> texts(part, "$id").findAny().isEmpty())
                && texts(root, "$dynamicRef").findAny().isEmpty()
                && texts(root, "$recursiveRef").findAny().isEmpty();
    }

    /// {@return the values of `$ref`, at any depth}
    Stream<String> references() {
        return texts(root, "$ref");
    }

    /// {@return the text values of a keyword, at any depth}
    private static Stream<String> texts(JsonNode schema, String keyword) {
        return Stream.concat(
                Stream.ofNullable(schema.path(keyword).textValue()),
                schema.valueStream().flatMap(part -> texts(part, keyword)));
    }

    /// {@return the part that a reference points to; missing if it is not a pointer to one}
    JsonNode target(String reference) {
        if (!reference.equals("#") && !reference.startsWith("#/")) {
            return JsonNodeFactory.instance.missingNode();
        }
        try {
            return root.at(
                    URLDecoder.decode(
                            reference.substring(1).replace("+", "%2B"), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException _) {
            return JsonNodeFactory.instance.missingNode();
        }
    }

    /// {@return whether a schema only stands for another one} Generators wrap a reference in
    /// `allOf` to give it a description.
    static boolean isReference(JsonNode schema) {
        return (schema.has("$ref") || schema.path("allOf").size() == 1)
                && withoutAnnotations(schema).size() == 1;
    }

    /// {@return the schema that a reference stands for, or else the schema itself}
    JsonNode follow(JsonNode schema) {
        if (!isReference(schema)) {
            return schema;
        }
        return schema.has("$ref")
                ? target(schema.path("$ref").asText())
                : schema.path("allOf").path(0);
    }

    /// {@return the end of a chain of references; a schema that allows everything if its keywords
    /// cannot be relied on}
    JsonNode resolve(JsonNode schema) {
        JsonNode resolved = schema;
        for (int i = 0; i < REFERENCES_MAX && isReference(resolved); i++) {
            resolved = follow(resolved);
        }
        // Draft 7 ignores the keywords beside a reference.
        return resolved.has("$ref") ? JsonNodeFactory.instance.missingNode() : resolved;
    }

    /// {@return whether no value can match both a part of this document and one of another} Only
    /// their types tell, or a required property with different constants.
    boolean excludes(JsonNode part, SchemaDocument other, JsonNode otherPart) {
        JsonNode one = resolve(part);
        JsonNode two = other.resolve(otherPart);
        Set<String> common = types(one);
        common.retainAll(types(two));
        if (!common.equals(Set.of("object"))) {
            return common.isEmpty() || haveOtherValues(one, two);
        }
        Set<String> required = strings(one.path("required"));
        required.addAll(strings(two.path("required")));
        return required.stream()
                .anyMatch(name ->
                        haveOtherValues(
                                resolve(one.path("properties").path(name)),
                                other.resolve(two.path("properties").path(name))));
    }

    private static boolean haveOtherValues(JsonNode one, JsonNode other) {
        return values(one)
                .flatMap(
                        values -> values(other).map(others -> Collections.disjoint(values, others)))
                .orElse(false);
    }

    /// {@return the types that a schema allows; `number` stands for fractions}
    static Set<String> types(JsonNode schema) {
        Set<String> types = declaredTypes(schema);
        values(schema)
                .ifPresent(values ->
                        types.retainAll(
                                values.stream()
                                        .map(SchemaDocument::typeOf)
                                        .collect(Collectors.toSet())));
        return types;
    }

    private static Set<String> declaredTypes(JsonNode schema) {
        Set<String> types =
                schema.has("type") ? strings(schema.path("type")) : new TreeSet<>(ALL_TYPES);
        if (types.contains("number")) {
            types.add("integer");
        }
        return types;
    }

    /// See [WholeNumbers].
    private static String typeOf(JsonNode value) {
        return value.isNumber() && value.canConvertToExactIntegral()
                ? "integer"
                : value.getNodeType().name().toLowerCase(Locale.ROOT);
    }

    /// {@return the only values that a schema allows; empty if it lists none}
    static Optional<Set<JsonNode>> values(JsonNode schema) {
        Set<JsonNode> values = new HashSet<>();
        schema.path("enum").forEach(values::add);
        Set<String> types = declaredTypes(schema);
        if (schema.has("const")) {
            if (!schema.has("enum")) {
                values.add(schema.path("const"));
            }
            values.retainAll(List.of(schema.path("const")));
        } else if (!schema.has("enum")) {
            return types.equals(Set.of("null"))
                    ? Optional.of(Set.of(JsonNodeFactory.instance.nullNode()))
                    : Optional.empty();
        }
        values.removeIf(value -> !types.contains(typeOf(value)));
        return Optional.of(values);
    }

    static Set<String> strings(JsonNode textOrArray) {
        return (textOrArray.isTextual() ? Stream.of(textOrArray) : textOrArray.valueStream())
                .map(JsonNode::asText)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// {@return a shallow copy with only the keywords that may affect validation}
    static ObjectNode withoutAnnotations(JsonNode schema) {
        ObjectNode rest = JsonNodeFactory.instance.objectNode();
        schema.properties().forEach(keyword -> rest.set(keyword.getKey(), keyword.getValue()));
        return rest.remove(ANNOTATIONS);
    }
}
