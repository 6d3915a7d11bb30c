package io.ridgeline.client;

/// The details of a delivery of events to a member of a [Group]: the generation, the attempt, and
/// whether it is a replay.
public final class Delivery {
    private final long generation;
    private final int attempt;
    private final boolean isReplay;

    Delivery(long generation, int attempt, boolean isReplay) {
        this.generation = generation;
        this.attempt = attempt;
        this.isReplay = isReplay;
    }

    /// {@return the generation of the member's assignment, which is a fencing token} It is higher
    /// for each later owner of a stream. Store it with your effects, and refuse lower ones: a
    /// member that was frozen may not know yet that it was replaced.
    public long generation() {
        return generation;
    }

    /// {@return the number of this attempt to handle the event: 1, or more if the event has failed
    /// before at any member of the group}
    public int attempt() {
        return attempt;
    }

    /// {@return whether the events are delivered again because the group was reset} Use it to leave
    /// out side effects while a projection is rebuilt. It is false for events that are repeated
    /// after a crash.
    public boolean isReplay() {
        return isReplay;
    }

    @Override
    public String toString() {
        return "generation %d, attempt %d%s"
                .formatted(generation, attempt, isReplay ? ", replay" : "");
    }
}
