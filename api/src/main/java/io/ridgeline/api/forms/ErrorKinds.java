package io.ridgeline.api.forms;

import java.util.Set;

/// Sorts error codes by whether a retry is useful and safe. The API and the client each have an
/// `ErrorCode`, with the same names, so the methods take the name of a code.
public final class ErrorKinds {
    /// `UNAVAILABLE` is the client's code for a lost connection. `STORAGE_FULL` is not here, since
    /// it lasts until an operator acts.
    private static final Set<String> TEMPORARY =
            Set.of(
                    "NOT_COORDINATOR",
                    "NOT_REPLICA",
                    "NOT_READY",
                    "QUORUM_UNAVAILABLE",
                    "CIRCUIT_OPEN",
                    "LOCKED",
                    "OVERLOADED",
                    "TIMEOUT",
                    "INDETERMINATE",
                    "UNAVAILABLE");

    private static final Set<String> UNKNOWN_OUTCOME =
            Set.of("TIMEOUT", "INDETERMINATE", "INTERNAL", "UNRECOGNIZED");

    private ErrorKinds() {}

    /// {@return whether the same request may soon succeed, at this node or another one}
    public static boolean isTemporary(String code) {
        return TEMPORARY.contains(code);
    }

    /// {@return whether a write that a node has answered with this code may have taken effect}
    public static boolean hasUnknownOutcome(String code) {
        return UNKNOWN_OUTCOME.contains(code);
    }
}
