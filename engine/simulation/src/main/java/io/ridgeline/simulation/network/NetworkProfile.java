package io.ridgeline.simulation.network;

/// The normal behaviour of a network, without injected faults.
///
/// @param delayNanos the minimum delay of a message
/// @param jitterNanos the maximum additional delay
/// @param loss the probability that a message is lost
/// @param duplicate the probability that a message arrives twice
/// @param reorder the probability that a message may overtake others in its lane
/// @param hold the probability that a message is held for a very long time
/// @param holdNanosMax the maximum time for which it is held
public record NetworkProfile(
        long delayNanos,
        long jitterNanos,
        double loss,
        double duplicate,
        double reorder,
        double hold,
        long holdNanosMax) {

    /// {@return a network with this delay that loses, repeats and reorders nothing}
    public static NetworkProfile reliable(long delayNanos) {
        return new NetworkProfile(delayNanos, delayNanos / 2, 0, 0, 0, 0, 0);
    }

    /// {@return a network with the same delays that loses, repeats and reorders nothing}
    public NetworkProfile withoutFaults() {
        return new NetworkProfile(delayNanos, jitterNanos, 0, 0, 0, 0, 0);
    }
}
