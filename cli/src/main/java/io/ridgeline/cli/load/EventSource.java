package io.ridgeline.cli.load;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The events to import, in their order.
public interface EventSource extends Closeable {
    /// {@return the next event; null at the end}
    ///
    /// @throws IOException if the source cannot be read
    @Nullable InputEvent next() throws IOException;

    /// {@return the word for what [InputEvent#number] counts, such as `line`}
    String unit();

    /// {@return the number of bytes that were read from a file; 0 for other sources}
    default long takenBytes() {
        return 0;
    }
}
