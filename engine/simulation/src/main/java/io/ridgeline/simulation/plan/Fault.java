package io.ridgeline.simulation.plan;

/// A fault to inject.
///
/// @param atNanos the virtual time at which it begins
/// @param forNanos its duration
/// @param target the affected node, or −1 − p for the coordinator of partition p at that time
/// @param other a second node, for faults that need one
/// @param amount the severity or position, from 0 to 1; its meaning depends on the kind
public record Fault(
        FaultKind kind, long atNanos, long forNanos, int target, int other, double amount) {

    @Override
    public String toString() {
        String who = target < 0 ? "coordinator of " + (-1 - target) : "n" + target;
        return "%s at %.3f s for %.3f s: %s, n%d, %.3f"
                .formatted(kind, atNanos / 1e9, forNanos / 1e9, who, other, amount);
    }
}
