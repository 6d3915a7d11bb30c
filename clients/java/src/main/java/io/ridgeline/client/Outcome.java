package io.ridgeline.client;

/// Whether a failed call may have had an effect.
///
/// This type will not grow, so a `switch` over it needs no `default` branch.
public enum Outcome {
    /// The call had no effect, and never will have.
    NOTHING_HAPPENED,
    /// The call may have taken effect, or may yet do so. Repeating it with the same event ids and
    /// partition key is safe: it takes effect once, and the repeat gives the first result.
    UNKNOWN
}
