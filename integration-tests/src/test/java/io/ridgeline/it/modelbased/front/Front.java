package io.ridgeline.it.modelbased.front;

import io.ridgeline.client.Position;
import io.ridgeline.it.modelbased.expected.Erasure;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.GroupDefinition;
import io.ridgeline.it.modelbased.expected.Rule;
import io.ridgeline.it.modelbased.expected.ShownEvent;
import io.ridgeline.it.modelbased.expected.StreamId;
import java.util.List;

/// One way into a cluster. Any method may throw [NotOffered].
public interface Front extends AutoCloseable {
    /// {@return all events, in the cluster order}
    List<ShownEvent> readAll();

    /// {@return the events of a stream; none if it is missing or deleted}
    List<ShownEvent> read(StreamId stream);

    /// {@return the events with a tag, in the cluster order}
    default List<ShownEvent> readTagged(String person) {
        throw new NotOffered();
    }

    /// {@return the part of an event that this front shows}
    default ShownEvent visiblePart(ShownEvent event) {
        return event;
    }

    /// Appends events, in which those of a stream follow each other.
    ///
    /// @param expectsVersion whether the first event must get the version that it names
    void append(List<Event> events, boolean expectsVersion);

    /// Replaces the metadata of a stream.
    ///
    /// @param mayDelete whether tighter limits are meant to count
    void setMetadata(Event metadata, boolean mayDelete);

    /// Deletes the oldest events of a stream. Both numbers describe the same trim.
    void trim(StreamId stream, long upToVersion, long keepLast);

    void tombstone(StreamId stream);

    default void skip(int partition, Position.Place place) {
        throw new NotOffered();
    }

    default void erase(Erasure erasure) {
        throw new NotOffered();
    }

    /// {@return whether the receipt says that all erasures are finished}
    default boolean isErasureFinished() {
        throw new NotOffered();
    }

    default void setRule(Rule rule) {
        throw new NotOffered();
    }

    default void removeRule(Rule rule) {
        throw new NotOffered();
    }

    default void resumeRetention() {
        throw new NotOffered();
    }

    void createGroup(GroupDefinition group, boolean fromEnd);

    /// Joins a group.
    ///
    /// @param poison the handler fails if an event's data has this text, and quotes the data in its
    ///   error
    Member join(GroupDefinition group, String poison);

    default void setPaused(String group, boolean isPaused) {
        throw new NotOffered();
    }

    default void reset(String group, boolean toEnd) {
        throw new NotOffered();
    }

    /// Retries or skips the failed events of all parked streams.
    default void unpark(GroupDefinition group, boolean skips) {
        throw new NotOffered();
    }

    default void deleteGroup(GroupDefinition group) {
        throw new NotOffered();
    }

    default void split(int partition) {
        throw new NotOffered();
    }

    default void merge(int first, int second) {
        throw new NotOffered();
    }

    @Override
    default void close() {}
}
