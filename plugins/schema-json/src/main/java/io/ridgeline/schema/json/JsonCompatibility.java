package io.ridgeline.schema.json;

import static io.ridgeline.schema.json.SchemaDocument.isReference;
import static io.ridgeline.schema.json.SchemaDocument.strings;
import static io.ridgeline.schema.json.SchemaDocument.types;
import static io.ridgeline.schema.json.SchemaDocument.withoutAnnotations;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decides whether a reader's schema accepts all documents of a writer's schema, by the rules in
/// `docs/reference/schemas.md`. A keyword without a rule must not change.
final class JsonCompatibility {
    private static final int COMPARISONS_MAX = 100_000;
    private static final int ALTERNATIVES_DEPTH_MAX = 64;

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

    private final Context context;

    /// The check that tries this one as an alternative; null for that of the whole schema.
    private final @Nullable JsonCompatibility parent;

    private final int depth;
    private final List<String> problems = new ArrayList<>();
    private final Queue<Comparison> open = new ArrayDeque<>();

    /// For each part of the reader, the parts of the writer that it was compared with.
    private final IdentityHashMap<JsonNode, Set<JsonNode>> compared = new IdentityHashMap<>();

    /// @param type the type to which both keywords apply; `integer` stands for all numbers
    private record Bound(String lower, String upper, String type) {}

    private record Comparison(String path, JsonNode reader, JsonNode writer) {}

    /// The state that a check shares with those of its alternatives.
    private static final class Context {
        final SchemaDocument reader;
        final SchemaDocument writer;

        /// Copies of the writer's parts for single types. Recursion ends only with the same
        /// objects.
        final IdentityHashMap<JsonNode, List<JsonNode>> byType = new IdentityHashMap<>();

        final IdentityHashMap<JsonNode, Boolean> isExclusive = new IdentityHashMap<>();
        int comparisons;

        Context(SchemaDocument reader, SchemaDocument writer) {
            this.reader = reader;
            this.writer = writer;
        }

        void count() {
            if (++comparisons > COMPARISONS_MAX) {
                throw new TooComplexException();
            }
        }
    }

    private static final class TooComplexException extends RuntimeException {
        TooComplexException() {
            super(null, null, false, false);
        }
    }

    private JsonCompatibility(Context context, @Nullable JsonCompatibility parent) {
        this.context = context;
        this.parent = parent;
        depth = parent == null ? 0 : parent.depth + 1;
        if (depth > ALTERNATIVES_DEPTH_MAX) {
            throw new TooComplexException();
        }
    }

    /// {@return the incompatibilities of two valid schemas of the same draft}
    static List<String> check(SchemaDocument reader, SchemaDocument writer) {
        if (reader.equals(writer)) {
            return List.of();
        } else if (!reader.hasOnlyPointers() || !writer.hasOnlyPointers()) {
            return List.of("$: cannot judge schemas with references other than \"#/...\"");
        }
        try {
            return new JsonCompatibility(new Context(reader, writer), null)
                    .run(reader.root(), writer.root());
        } catch (TooComplexException _) {
            return List.of("$: cannot judge schemas of this complexity");
        }
    }

    private List<String> run(JsonNode reader, JsonNode writer) {
        enqueue("$", reader, writer);
        // The first problem rules out an alternative.
        while (!open.isEmpty() && (parent == null || problems.isEmpty())) {
            Comparison next = open.remove();
            compare(next.path(), next.reader(), next.writer());
        }
        return problems.stream().distinct().toList();
    }

    /// Each pair is compared once, which ends the recursion of recursive schemas. Boolean schemas
    /// are shared objects, and have no parts.
    private void enqueue(String path, JsonNode reader, JsonNode writer) {
        if ((!reader.isObject() && !writer.isObject()) || !isCompared(reader, writer)) {
            context.count();
            compared.computeIfAbsent(
                            reader, _ -> Collections.newSetFromMap(new IdentityHashMap<>()))
                    .add(writer);
            open.add(new Comparison(path, reader, writer));
        }
    }

    /// An alternative may rely on the pairs of its parents, since these fail if one of their pairs
    /// does.
    private boolean isCompared(JsonNode reader, JsonNode writer) {
        Set<JsonNode> writers = compared.get(reader);
        return (writers != null && writers.contains(writer))
                || (parent != null && parent.isCompared(reader, writer));
    }

    private void compare(String path, JsonNode reader, JsonNode writer) {
        if (writer.equals(BooleanNode.FALSE) || acceptsAll(reader)) {
            return;
        }
        if (isReference(reader) || isReference(writer)) {
            enqueue(path, context.reader.follow(reader), context.writer.follow(writer));
        } else if (reader.equals(BooleanNode.FALSE)) {
            problems.add(path + ": the writer allows it, the reader does not");
        } else if ((isOnlyUnion(writer) || isEntangled(reader)) && isSame(reader, writer)) {
            return;
        } else if (isOnlyUnion(writer)) {
            writer.path(writer.has("anyOf") ? "anyOf" : "oneOf")
                    .forEach(branch -> enqueue(path, reader, branch));
        } else if (isEntangled(reader) || (isEntangled(writer) && !isOnlyUnion(reader))) {
            problems.add(path + ": cannot judge a change beside a tuple or one of " + ENTANGLING);
        } else if (isOnlyUnion(reader)) {
            compareRestrictions(path, reader, writer);
        } else {
            compareKeywords(path, reader, writer);
        }
    }

    private static boolean isOnlyUnion(JsonNode schema) {
        return withoutAnnotations(schema).size() == 1
                && (schema.has("anyOf") || schema.has("oneOf"));
    }

    private void compareRestrictions(String path, JsonNode reader, JsonNode writer) {
        for (List<String> group : RESTRICTIONS) {
            if (group.stream().noneMatch(reader::has)
                    || isSame(
                            withoutAnnotations(reader).retain(group),
                            withoutAnnotations(writer).retain(group))) {
                continue;
            }
            JsonNode branches = reader.path(group.getFirst());
            if (group.contains("anyOf") || (group.contains("oneOf") && isExclusive(branches))) {
                byType(writer).forEach(written -> compareBranches(path, branches, written));
            } else {
                problems.add(path + ": cannot judge a change of " + String.join(", ", group));
            }
        }
    }

    /// {@return whether no value matches two branches, so that `oneOf` means the same as `anyOf`}
    private boolean isExclusive(JsonNode branches) {
        return context.isExclusive.computeIfAbsent(
                branches,
                _ -> {
                    for (int i = 0; i < branches.size(); i++) {
                        for (int j = 0; j < i; j++) {
                            context.count();
                            if (!context.reader.excludes(
                                    branches.path(i), context.reader, branches.path(j))) {
                                return false;
                            }
                        }
                    }
                    return true;
                });
    }

    /// {@return the writer's schema for each of its types, since different branches may accept
    /// them}
    private List<JsonNode> byType(JsonNode writer) {
        Set<String> types = types(writer);
        if (types.contains("number")) {
            types.remove("integer");
        }
        return types.size() == 1 || isEntangled(writer)
                ? List.of(writer)
                : context.byType.computeIfAbsent(
                        writer,
                        _ ->
                                types.stream()
                                        .<JsonNode>map(type ->
                                                withoutAnnotations(writer).put("type", type))
                                        .toList());
    }

    /// Requires that one of the reader's branches accepts all documents of the writer.
    private void compareBranches(String path, JsonNode branches, JsonNode writer) {
        List<JsonNode> candidates = new ArrayList<>();
        for (JsonNode branch : branches) {
            context.count();
            if (!context.reader.excludes(branch, context.writer, writer)) {
                candidates.add(branch);
            }
        }
        if (candidates.size() == 1) {
            // This names the exact place of a problem.
            enqueue(path, candidates.getFirst(), writer);
        } else if (candidates.stream()
                .noneMatch(branch ->
                        new JsonCompatibility(context, this).run(branch, writer).isEmpty())) {
            problems.add(
                    path
                            + ": no single branch of the reader accepts all that the writer allows of the types "
                            + types(writer));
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
            if (written.contains(bound.type())
                    || (bound.type().equals("integer") && written.contains("number"))) {
                compareBound(path, bound.lower(), 1, reader, writer);
                compareBound(path, bound.upper(), -1, reader, writer);
            }
        }
        compareRestrictions(path, reader, writer);
        if (written.contains("object")) {
            compareProperties(path, reader, writer);
        }
        if (written.contains("array")) {
            enqueue(path + "[*]", reader.path("items"), writer.path("items"));
        }
    }

    private void compareValues(String path, JsonNode reader, JsonNode writer) {
        Optional<Set<JsonNode>> readable = SchemaDocument.values(reader);
        if ((reader.has("enum") || reader.has("const"))
                && readable.isPresent()
                && SchemaDocument.values(writer).filter(readable.get()::containsAll).isEmpty()) {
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

    private static boolean acceptsAll(JsonNode schema) {
        return !schema.equals(BooleanNode.FALSE) && withoutAnnotations(schema).isEmpty();
    }

    private static boolean isEntangled(JsonNode schema) {
        return ENTANGLING.stream().anyMatch(schema::has) || schema.path("items").isArray();
    }

    private boolean isSame(JsonNode reader, JsonNode writer) {
        return SchemaEquality.holds(context.reader, reader, context.writer, writer);
    }
}
