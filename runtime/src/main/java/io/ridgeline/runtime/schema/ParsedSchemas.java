package io.ridgeline.runtime.schema;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/// Limits the heap of the schemas that stay parsed, by dropping those that were parsed first.
/// Thread-safe.
///
/// Soft references alone are not enough: the collector keeps them for over a minute, even if it
/// then runs all the time.
final class ParsedSchemas {
    private final long bytesMax;
    private final SequencedMap<RegisteredSchema, Long> sizes = new LinkedHashMap<>();
    private long bytes;

    ParsedSchemas(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Counts a schema that has just been parsed. It stays even if it alone exceeds the limit.
    synchronized void add(RegisteredSchema schema, long heapBytes) {
        Long before = sizes.putLast(schema, heapBytes);
        bytes += heapBytes - (before == null ? 0 : before);
        while (bytes > bytesMax && sizes.size() > 1) {
            Map.Entry<RegisteredSchema, Long> oldest = sizes.pollFirstEntry();
            bytes -= oldest.getValue();
            oldest.getKey().dropParsed();
        }
    }
}
