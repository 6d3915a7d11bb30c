package io.ridgeline.quarkus;

import java.util.SortedSet;
import java.util.TreeSet;

/// Collects the mistakes in handlers, so that one build or start reports them all. Not for
/// applications.
public final class HandlerProblems {
    private final SortedSet<String> messages = new TreeSet<>();

    /// Notes a mistake.
    public void add(String message) {
        messages.add(message);
    }

    /// Runs a check, and notes its [IllegalArgumentException].
    public void check(Runnable check) {
        try {
            check.run();
        } catch (IllegalArgumentException e) {
            add(String.valueOf(e.getMessage()));
        }
    }

    /// Reports all mistakes.
    ///
    /// @throws IllegalArgumentException if there are any
    public void throwIfAny() {
        if (!messages.isEmpty()) {
            throw new IllegalArgumentException(String.join("\n", messages));
        }
    }
}
