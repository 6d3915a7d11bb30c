package io.ridgeline.client;

/// Learns that its client [moves to a new cluster][RidgelineClient#startAfresh], to drop whatever
/// it has derived from the old one.
public interface FreshStartListener {
    /// Called before the old cluster ends, and before the client stops its handlers.
    void beforeFreshStart();

    /// Called once the client's members and subscriptions run again.
    ///
    /// @param isNew false if the cluster was not replaced after all
    void afterFreshStart(boolean isNew);
}
