package io.ridgeline.it.modelbased.expected;

/// A stream is a partition key and a name.
public record StreamId(String key, String name) {
    /// {@return the stream whose key is its name}
    public static StreamId of(String name) {
        return new StreamId(name, name);
    }

    public boolean isMetadata() {
        return name.startsWith("$$");
    }

    /// {@return the stream with the metadata of this one}
    public StreamId metadata() {
        return new StreamId(key, "$$" + name);
    }

    /// {@return the stream that this one describes; itself unless it is metadata}
    public StreamId subject() {
        return isMetadata() ? new StreamId(key, name.substring(2)) : this;
    }

    public boolean hasDefaultKey() {
        return key.equals(subject().name);
    }

    @Override
    public String toString() {
        return hasDefaultKey() ? name : key + "/" + name;
    }
}
