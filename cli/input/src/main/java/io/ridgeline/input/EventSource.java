package io.ridgeline.input;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The events to import, in their order.
public interface EventSource extends Closeable {
    /// {@return the next event; null at the end}
    ///
    /// @throws IOException if the source cannot be read
    @Nullable InputEvent next() throws IOException;

    /// {@return the word for what [InputEvent#number] counts, such as `line`}
    String unit();

    /// {@return whether a copy of an event may have other metadata and another time}
    default boolean hasResentEvents() {
        return false;
    }

    /// {@return what the user should know about the events so far}
    default List<String> warnings() {
        return List.of();
    }

    /// {@return the number of bytes that were read from a file; 0 for other sources}
    default long takenBytes() {
        return 0;
    }
}
