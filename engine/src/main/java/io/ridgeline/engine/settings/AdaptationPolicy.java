package io.ridgeline.engine.settings;

import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.quorum.QuorumPolicy;

/// Chooses smaller quorums while replicas are silent (A1).
///
/// The *failure margin* of a partition is the number of further members that may fail: those in
/// contact, minus the larger of W and T. A quorum changes only if that raises the margin.
///
/// @param writeMin the lowest write quorum, from 1
/// @param replicasMin the smallest number of members, from 1
/// @param afterNanos the time for which members must be silent
public record AdaptationPolicy(Mode mode, int writeMin, int replicasMin, long afterNanos) {
    /// Never changes a quorum.
    public static final AdaptationPolicy OFF = new AdaptationPolicy(Mode.OFF, 2, 3, 0);

    private static final long PROBATION_NANOS_MAX = 30_000_000_000L;

    /// The changes that are allowed.
    public enum Mode {
        /// None.
        OFF,
        /// A lower write quorum.
        WRITE,
        /// A lower write quorum, or a replica set without the silent members.
        REPLICAS
    }

    /// {@return the time for which a returning replica must keep up before quorums depend on it}
    public long probationNanos() {
        return mode == Mode.OFF ? 0 : Math.min(afterNanos, PROBATION_NANOS_MAX);
    }

    /// {@return the quorum with the highest margin; the current one if no other is better}
    ///
    /// A result with fewer replicas is for the set without the silent members.
    ///
    /// @param present the number of members in contact
    /// @param policy chooses the quorum of a smaller set
    public Quorum choose(Quorum current, int present, QuorumPolicy policy) {
        Quorum best = chooseWrite(current, present);
        if (mode != Mode.REPLICAS || !mayAdapt(current, present) || present < replicasMin) {
            return best;
        }
        Quorum smaller = policy.quorum(present);
        return smaller.write() >= writeMin ? better(best, smaller, present) : best;
    }

    /// {@return the quorum with the highest margin among those for the same members}
    public Quorum chooseWrite(Quorum current, int present) {
        Quorum best = current;
        if (mayAdapt(current, present)) {
            for (int write = current.write() - 1; write >= writeMin; write--) {
                best = better(best, Quorum.forWrite(current.replicas(), write), present);
            }
        }
        return best;
    }

    /// With T members in contact, no other replica can have taken over (A3).
    private boolean mayAdapt(Quorum current, int present) {
        return mode != Mode.OFF && present < current.replicas() && present >= current.takeover();
    }

    private static Quorum better(Quorum best, Quorum other, int present) {
        int margin = margin(other, present);
        return margin >= 0 && margin > margin(best, present) ? other : best;
    }

    /// {@return the failure margin; negative if too few members are present}
    public static int margin(Quorum quorum, int present) {
        return present - Math.max(quorum.write(), quorum.takeover());
    }
}
