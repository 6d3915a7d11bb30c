package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.dispatch.EventFeed;
import io.ridgeline.simulation.time.EventQueue;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// The nodes and logs on which consumer groups run. Nodes are numbered from 0.
interface GroupCluster {
    EventQueue queue();

    int nodes();

    /// {@return a number that no other process of the node had; −1 while it is down}
    int process(int node);

    boolean isPaused(int node);

    boolean isCut(int from, int to);

    /// {@return the epoch in which a node believes that it coordinates the stream of the groups; 0
    /// for none}
    long mandate(int node);

    /// {@return the hybrid clock of a running node}
    long clock(int node);

    void raiseClock(int node, long ordinal);

    /// {@return the events of the [#streams] after an ordinal, without payloads}
    EventFeed open(int node, long after);

    /// {@return a number that changes whenever a feed may have further events}
    long activity();

    /// Reads the length of the stream of the groups linearizably. The reply may never come.
    void read(int node, LongConsumer reply);

    /// Appends to the stream of the groups, if it has `version` events.
    ///
    /// @param reply gets false if the outcome is unknown, too, and may never be called
    void append(int node, long version, ByteBuffer event, Consumer<Boolean> reply);

    /// {@return the chosen events of the stream of the groups}
    List<ByteBuffer> stored();

    /// {@return the streams of the application}
    List<StreamKey> streams();

    /// {@return the ordinals of the chosen events of a stream, by version}
    List<Long> ordinals(StreamKey stream);

    /// Tries to append an event.
    void produce(StreamKey stream);

    /// Runs a task once a process is not paused; never, if it has ended by then.
    default void runIn(int node, int process, Runnable task) {
        if (process(node) != process) {
            return;
        }
        if (isPaused(node)) {
            queue().after(50_000_000, () -> runIn(node, process, task));
        } else {
            task.run();
        }
    }
}
