package io.ridgeline.client;

import io.ridgeline.client.internal.Slots;
import io.ridgeline.client.internal.Utf8;

/// The events to read or subscribe to.
///
/// This type may grow in later releases, so a `switch` over it needs a `default` branch.
public sealed interface Source {
    /// {@return a source with the events of a stream, in the order of their versions}
    ///
    /// A call fails with [ErrorCode#INVALID_REQUEST] if the stream exists only under another key.
    ///
    /// @param stream the name of the stream, which is also its partition key
    static Source stream(String stream) {
        return new OneStream(stream, "");
    }

    /// {@return a source with the events of a stream under a partition key, in the order of their
    /// versions}
    ///
    /// @param stream the stream
    /// @param partitionKey the partition key that the stream is written with, which may be its
    ///   name; empty for [no key][#stream(String)]
    static Source stream(String stream, String partitionKey) {
        String ofSubject = Slots.keyOfSubject(stream);
        return new OneStream(
                stream,
                ofSubject != null && (partitionKey.isEmpty() || partitionKey.equals(stream))
                        ? ofSubject
                        : partitionKey);
    }

    /// {@return a source with the events of all streams of a partition key, in the order of their
    /// offsets} A [Query] on them is looked up in an index.
    static Source key(String partitionKey) {
        return new OneKey(partitionKey);
    }

    /// {@return a source with the events of a partition, in the order of their sequences} The
    /// source ends when the partition is split or merged.
    ///
    /// @param partition the number of the partition
    static Source partition(int partition) {
        return new OnePartition(partition);
    }

    /// {@return a source with all events, merged by commit time} Each key keeps its order, also
    /// through splits and merges. The newest events of different partitions can be out of order,
    /// unless the reader asks for [the cluster order][Read#ordered].
    static Source all() {
        return Everything.INSTANCE;
    }

    /// A source with the events of one stream.
    ///
    /// @param stream the stream
    /// @param partitionKey the partition key of the stream; empty if none is given, so that it is
    ///   the stream's name
    record OneStream(String stream, String partitionKey) implements Source {
        /// {@return the same stream with a key that is not empty}
        OneStream withEffectiveKey() {
            return partitionKey.isEmpty() ? new OneStream(stream, stream) : this;
        }

        /// Creates a source for one stream.
        ///
        /// @throws IllegalArgumentException if a name is not valid Unicode
        public OneStream {
            Utf8.checked(stream);
            Utf8.checked(partitionKey);
        }
    }

    /// A source with the events of all streams of one partition key.
    ///
    /// @param partitionKey the key
    record OneKey(String partitionKey) implements Source {
        /// Creates a source for one partition key.
        ///
        /// @throws IllegalArgumentException if the key is not valid Unicode
        public OneKey {
            Utf8.checked(partitionKey);
        }
    }

    /// A source with the events of one partition.
    ///
    /// @param partition the number of the partition
    record OnePartition(int partition) implements Source {}

    /// A source with the events of all partitions.
    ///
    /// This type will not grow.
    enum Everything implements Source {
        /// The source that [Source#all] returns.
        INSTANCE
    }
}
