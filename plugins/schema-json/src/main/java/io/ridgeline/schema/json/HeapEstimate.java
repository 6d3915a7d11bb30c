package io.ridgeline.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.spi.schema.InvalidSchemaException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// Adds up the heap for the parts of one schema before they are compiled. Thread-safe.
final class HeapEstimate {
    private static final int OBJECT_BYTES = 400;
    private static final int VALUE_BYTES = 48;

    /// A lookup that finds nothing takes no memory, but the limit must also bound their number.
    private static final int LOOKUP_BYTES = 8;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    HeapEstimate(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    long bytes() {
        return bytes.get();
    }

    /// @throws InvalidSchemaException if the sum exceeds the limit
    void add(long more) {
        if (bytes.addAndGet(more) > bytesMax) {
            throw new InvalidSchemaException(
                    "it needs more than %d KiB of memory once compiled, which is the limit; use fewer subschemas, patterns and Unicode classes, or raise RIDGELINE_HEAP on all nodes"
                            .formatted(bytesMax >> 10));
        }
    }

    /// Adds a document without its patterns. The library compiles the target of each reference
    /// again. A pointer starts at a subschema with an `$id`, so all of those are tried.
    void add(SchemaDocument document) {
        addTree(document.root());
        List<SchemaDocument> resources =
                Stream.concat(
                                Stream.of(document.root()),
                                document.root().valueStream().flatMap(HeapEstimate::withId))
                        .map(SchemaDocument::new)
                        .toList();
        List<String> pointers =
                document.references()
                        .distinct()
                        .filter(reference -> reference.contains("#/") || reference.equals("#"))
                        .map(reference -> reference.substring(reference.indexOf('#')))
                        .toList();
        add((long) LOOKUP_BYTES * pointers.size() * (resources.size() - 1));
        pointers.stream()
                .flatMap(pointer -> resources.stream().map(each -> each.target(pointer)))
                .filter(target -> !target.isMissingNode())
                .forEach(this::addTree);
    }

    private static Stream<JsonNode> withId(JsonNode node) {
        return Stream.concat(
                Stream.of(node).filter(each -> each.path("$id").isTextual()),
                node.valueStream().flatMap(HeapEstimate::withId));
    }

    private void addTree(JsonNode node) {
        add(node.isObject() ? OBJECT_BYTES : VALUE_BYTES);
        node.forEach(this::addTree);
    }
}
