package io.ridgeline.client.projection;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The state of a projection in one instance of an application.
public final class ProjectionStatus {
    /// The state of a projection in one instance of an application: catching up, running, waiting
    /// for its database, or stopped.
    ///
    /// This type may grow in later releases.
    public enum State {
        /// The projection has not started, or has not caught up.
        CATCHING_UP,
        /// The projection has caught up. Its group may still have parked a stream, or have stopped
        /// at one.
        RUNNING,
        /// The projection's database is unavailable. The projection continues by itself once it is
        /// back.
        WAITING_FOR_DATABASE,
        /// The projection has stopped and needs an operator, or it is closed.
        /// [ProjectionStatus#problem()] has the reason.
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

    /// {@return the state of the projection in this instance}
    public State state() {
        return state;
    }

    /// {@return whether the projection's tables have caught up, so that the instance may serve
    /// queries} An outage of the database does not change that, but a restore of it does.
    public boolean isReady() {
        return isReady;
    }

    /// {@return the reason why the projection waits or has stopped; empty if there is no problem}
    public Optional<ProjectionException> problem() {
        return Optional.ofNullable(problem);
    }

    /// {@return warnings for operators, such as that the tables need a rebuild, or that another
    /// version is neither running nor retired}
    public List<String> warnings() {
        return warnings;
    }

    /// {@return a human-readable description of the state, with its problem and warnings}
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
