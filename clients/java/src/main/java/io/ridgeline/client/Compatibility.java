package io.ridgeline.client;

/// The compatibility that a new schema must have with the earlier schemas of its event type.
///
/// This type may grow in later releases, so a `switch` over it needs a `default` branch.
public enum Compatibility {
    /// Any change is allowed, also of the format. Consumers need [Upcasters].
    NONE,
    /// The new schema can read the events of the previous schema, so consumers are upgraded first.
    BACKWARD,
    /// The new schema can read the events of all earlier schemas. This is the default.
    BACKWARD_TRANSITIVE,
    /// The previous schema can read the events of the new one, so producers are upgraded first.
    FORWARD,
    /// All earlier schemas can read the events of the new one.
    FORWARD_TRANSITIVE,
    /// The new schema and the previous one can read each other's events, so producers and consumers
    /// are upgraded in any order.
    FULL,
    /// The new schema can read the events of all earlier schemas, and each of those can read the
    /// events of the new one.
    FULL_TRANSITIVE
}
