package io.ridgeline.engine.retention;

import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The time by which events age (K1) and timers fire (J2). It follows the wall clocks of a
/// majority, until these jump ahead. From then on it counts running time, until they are corrected
/// or an operator confirms them. Not thread-safe.
///
/// All times are in microseconds.
public final class RetentionClock {
    /// Clocks agree if they differ by at most this much, and a larger step is a jump.
    public static final long TOLERANCE_MICROS = 600_000_000L;

    /// The longest downtime that a node believes. The clocks of its peers are no proof, since all
    /// of them may have started with the same wrong time; see [#witnessed].
    public static final long DOWNTIME_MICROS_MAX = 86_400_000_000L;

    /// The clocks of other nodes seem to be behind, by the time that their heartbeats take.
    private static final long HEARTBEAT_LAG_MICROS_MAX = 5_000_000;

    /// The state that outlasts a restart.
    ///
    /// @param wall the last agreed time, since 1970
    /// @param lead the sum of the jumps in it
    /// @param jumpedTo the agreed time right after the last jump
    public record State(long wall, long lead, long jumpedTo) {}

    /// One reading of the clock.
    ///
    /// @param wall the agreed time, since 1970
    /// @param lead the sum of the jumps in it
    /// @param sinceJump the running time since the last jump
    public record Reading(long wall, long lead, long sinceJump) {
        /// The reading while no majority agrees. Nothing expires.
        public static final Reading UNKNOWN = new Reading(0, 0, 0);

        /// {@return whether an event is certainly older than a limit, which is 0 for none}
        public boolean isExpired(long commitMicros, long maxAgeSeconds) {
            long age = maxAgeSeconds * 1_000_000;
            // Once the node has run for the whole age, the length of the jump plays no part.
            return maxAgeSeconds > 0 && commitMicros <= wall - age - (sinceJump >= age ? 0 : lead);
        }
    }

    private @Nullable State state;
    private boolean isRunning;
    private long readAt;
    private long jumpedAt;

    /// @param saved the state of the last process; null if there is none
    public RetentionClock(@Nullable State saved) {
        state = saved;
    }

    /// {@return the state to save; null before the first agreement}
    public @Nullable State state() {
        return state;
    }

    /// Reads the clock. Call it every few seconds, so that the moment of a jump is known.
    ///
    /// @param walls the known wall clocks of the nodes, with this one's
    /// @param nodes the size of the cluster
    /// @param running a monotonic time
    /// @param confirmed the agreed time at which an operator has last confirmed it; 0 if none has
    public Reading read(List<Long> walls, int nodes, long running, long confirmed) {
        OptionalLong agreed = agreed(walls, nodes / 2 + 1);
        if (agreed.isEmpty()) {
            return Reading.UNKNOWN;
        }
        long wall = agreed.getAsLong();
        State before = state == null ? new State(wall, 0, 0) : state;
        long jump = jump(wall - before.wall, running);
        long lead = before.lead + jump;
        long jumpedTo = jump != 0 ? wall : before.jumpedTo;
        jumpedAt = jump != 0 || !isRunning ? running : jumpedAt;
        boolean isConfirmed =
                confirmed >= jumpedTo - (nodes > 1 ? TOLERANCE_MICROS : 0)
                        && confirmed <= wall + TOLERANCE_MICROS;
        state = new State(wall, isConfirmed || lead <= TOLERANCE_MICROS ? 0 : lead, jumpedTo);
        isRunning = true;
        readAt = running;
        return new Reading(wall, state.lead, running - jumpedAt);
    }

    /// {@return the part of a step of the wall clock that is not known to have passed}
    private long jump(long step, long running) {
        if (!isRunning) {
            return step < 0 || step > DOWNTIME_MICROS_MAX ? step : 0;
        }
        long excess = step - (running - readAt);
        return Math.abs(excess) > TOLERANCE_MICROS ? excess : 0;
    }

    /// {@return the time at which the delay of a timer begins; empty if no majority agrees} It is
    /// the earliest one that a majority has not passed, so a clock that is behind shortens no
    /// delay.
    ///
    /// @param walls the known wall clocks of the nodes, of which this node's is the last
    public static OptionalLong delayStart(List<Long> walls, int nodes) {
        OptionalLong negated = agreed(walls.stream().map(wall -> -wall).toList(), nodes / 2 + 1);
        if (negated.isEmpty()) {
            return negated;
        }
        long bound = -negated.getAsLong();
        long own = walls.getLast();
        return OptionalLong.of(
                own - bound > HEARTBEAT_LAG_MICROS_MAX ? bound : Math.max(own, bound));
    }

    /// {@return the time that a majority has reached without a doubt; 0 if there is none} It counts
    /// like the confirmation of an operator.
    ///
    /// @param trusted the last agreed time of each other node, or 0 if it has a lead
    public static long witnessed(List<Long> trusted, int nodes) {
        return agreed(trusted.stream().filter(wall -> wall > 0).toList(), nodes / 2 + 1).orElse(0);
    }

    /// {@return the latest time that a majority of similar clocks has reached}
    private static OptionalLong agreed(List<Long> walls, int majority) {
        List<Long> sorted = walls.stream().sorted().toList();
        for (int first = sorted.size() - majority; first >= 0; first--) {
            if (sorted.get(first + majority - 1) - sorted.get(first) <= TOLERANCE_MICROS) {
                return OptionalLong.of(sorted.get(first));
            }
        }
        return OptionalLong.empty();
    }
}
