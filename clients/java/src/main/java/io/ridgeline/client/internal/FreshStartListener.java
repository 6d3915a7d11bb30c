package io.ridgeline.client.internal;

/// A listener that is called when its client [moves to a new
/// cluster][io.ridgeline.client.ClientHooks#startAfresh], so that it can drop the data that it has
/// derived from the old one.
public interface FreshStartListener {
    /// Called before the old cluster ends, and before the client stops its handlers.
    void beforeFreshStart();

    /// Called once the client's members and subscriptions run again.
    ///
    /// @param isNew false if the cluster was not replaced after all
    void afterFreshStart(boolean isNew);
}
