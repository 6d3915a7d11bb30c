package io.ridgeline.it.modelbased.expected;

/// The selection of an erasure.
///
/// @param key the only partition key to search; empty for all
public record Erasure(Kind kind, String value, String key) {
    /// The meaning of the value.
    public enum Kind {
        STREAM,
        KEY,
        TAG,
        EVENT
    }

    public static Erasure of(StreamId stream) {
        return new Erasure(Kind.STREAM, stream.name(), stream.key());
    }

    public boolean selects(Event event) {
        String found =
                switch (kind) {
                    case STREAM -> event.stream().subject().name();
                    case KEY -> event.stream().key();
                    case TAG -> event.person();
                    case EVENT -> event.id().toString();
                };
        return found.equals(value) && (key.isEmpty() || key.equals(event.stream().key()));
    }
}
