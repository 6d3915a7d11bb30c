package io.ridgeline.client.projection;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The state of a projection in one instance of an application.
public final class ProjectionStatus {
    /// What the instance is doing.
    ///
    /// This type may grow in later releases.
    public enum State {
        /// It has not started, or has not caught up.
        CATCHING_UP,
        /// It has caught up. Its group may still have parked a stream, or have stopped at one.
        RUNNING,
        /// Its database does not work. It continues by itself.
        WAITING_FOR_DATABASE,
        /// It needs an operator.
        STOPPED
    }

    private final State state;
    private final boolean isReady;
    private final @Nullable ProjectionException problem;
    private final List<String> warnings;

    ProjectionStatus(
            State state,
            boolean isReady,
            @Nullable ProjectionException problem,
            List<String> warnings) {
        this.state = state;
        this.isReady = isReady;
        this.problem = problem;
        this.warnings = List.copyOf(warnings);
    }

    /// {@return its state}
    public State state() {
        return state;
    }

    /// {@return whether its tables have caught up, so that the instance may serve queries} An
    /// outage of the database does not change that, but a restore of it does.
    public boolean isReady() {
        return isReady;
    }

    /// {@return the reason why it waits or has stopped}
    public Optional<ProjectionException> problem() {
        return Optional.ofNullable(problem);
    }

    /// {@return facts that an operator should know, such as a version that was forgotten}
    public List<String> warnings() {
        return warnings;
    }

    /// {@return the state with its problem and warnings, for people}
    @Override
    public String toString() {
        List<String> parts = new ArrayList<>();
        parts.add(
                state.name().toLowerCase(Locale.ROOT).replace('_', ' ')
                        + problem()
                                .map(cause -> ": " + cause.code() + ": " + cause.getMessage())
                                .orElse(""));
        parts.addAll(warnings);
        return String.join("; ", parts);
    }
}
