package io.ridgeline.client;

import io.ridgeline.client.internal.Slots;
import io.ridgeline.client.internal.Utf8;
import java.util.Objects;

/// The events to read or subscribe to.
///
/// This type may grow in later releases, so a `switch` over it needs a `default` branch.
public sealed interface Source {
    /// {@return the events of a stream, in the order of their versions}
    ///
    /// @param stream the stream; its partition key is the stream itself
    static Source stream(String stream) {
        return new OneStream(stream, "");
    }

    /// {@return the events of a stream, in the order of their versions}
    ///
    /// @param stream the stream
    /// @param partitionKey what it was written with
    static Source stream(String stream, String partitionKey) {
        String key = partitionKey.equals(stream) ? "" : partitionKey;
        return new OneStream(
                stream,
                key.isEmpty() ? Objects.requireNonNullElse(Slots.keyOfSubject(stream), "") : key);
    }

    /// {@return the events of all streams of a partition key, in the order of their offsets} A
    /// [Query] on them is looked up in an index.
    static Source key(String partitionKey) {
        return new OneKey(partitionKey);
    }

    /// {@return the events of a partition, in the order of their sequences} It ends when it is
    /// split or merged.
    ///
    /// @param partition its number
    static Source partition(int partition) {
        return new OnePartition(partition);
    }

    /// {@return all events, merged by commit time} Each key keeps its order, also through splits
    /// and merges. The newest events of different partitions can be out of order, unless the reader
    /// asks for [the cluster order][Read#ordered].
    static Source all() {
        return Everything.INSTANCE;
    }

    /// A stream.
    ///
    /// @param stream the stream
    /// @param partitionKey empty if it is the stream itself
    record OneStream(String stream, String partitionKey) implements Source {
        /// @throws IllegalArgumentException if a name is not Unicode
        public OneStream {
            Utf8.checked(stream);
            Utf8.checked(partitionKey);
        }
    }

    /// A partition key.
    ///
    /// @param partitionKey the key
    record OneKey(String partitionKey) implements Source {
        /// @throws IllegalArgumentException if the key is not Unicode
        public OneKey {
            Utf8.checked(partitionKey);
        }
    }

    /// A partition.
    ///
    /// @param partition its number
    record OnePartition(int partition) implements Source {}

    /// All partitions.
    ///
    /// This type will not grow.
    enum Everything implements Source {
        /// The one value.
        INSTANCE
    }
}
