package io.ridgeline.it.modelbased.front;

import io.ridgeline.it.modelbased.expected.ShownEvent;
import java.util.List;
import java.util.Optional;

/// A running member of a consumer group.
public interface Member extends AutoCloseable {
    /// An event that the handler has got.
    ///
    /// @param isReplay empty if the front has no such flag
    record Received(ShownEvent event, Optional<Boolean> isReplay) {}

    /// {@return all deliveries so far} A member that has to fetch its events does so now.
    List<Received> poll();

    /// Leaves the group.
    @Override
    void close();
}
