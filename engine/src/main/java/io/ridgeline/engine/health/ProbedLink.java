package io.ridgeline.engine.health;

import io.ridgeline.engine.health.HealthMessage.Probe;
import org.jspecify.annotations.Nullable;

/// The link to a peer: the delay of its echoes, and its latest report.
///
/// Silence is counted in probes, so that a pause of this node does not count against the peer.
final class ProbedLink {
    private static final int SILENT_AFTER_PROBES = 10;
    private static final int REPORT_EXPIRES_AFTER_PROBES = 30;

    /// A node that has just started, or was cut off, connects to its peers at different times.
    private static final int CONNECTS_WITHIN_PROBES = 80;

    private final TypicalDelay delay = new TypicalDelay();
    private final TypicalDelay unexplained = new TypicalDelay();
    private @Nullable Probe report;
    private int probesSinceReport;
    private int unanswered = SILENT_AFTER_PROBES;
    private long oldestUnansweredAt;
    private int missedProbes;

    /// The probes since its last echo for which it was silent, and not heard elsewhere either.
    private int absentProbes;

    /// The distance of the peer, which is no sickness (U2).
    private long shortestTripNanos = Long.MAX_VALUE;

    /// Whether it has never answered, or closed its connection as a process does that ends.
    private boolean isGone = true;

    /// Notes a probe to the peer.
    ///
    /// @param dueAt earlier than now if this node was paused
    /// @param isHeardElsewhere whether a well node has a good link to the peer
    void onProbeSent(long dueAt, boolean isHeardElsewhere, HostLoad load, long nowNanos) {
        if (unanswered == 0) {
            oldestUnansweredAt = dueAt;
        } else if (!isGone) {
            addTrip(nowNanos - oldestUnansweredAt, load, nowNanos);
        }
        unanswered = Math.min(unanswered + 1, SILENT_AFTER_PROBES);
        probesSinceReport = Math.min(probesSinceReport + 1, REPORT_EXPIRES_AFTER_PROBES);
        missedProbes =
                isSilent() && isHeardElsewhere
                        ? Math.min(missedProbes + 1, CONNECTS_WITHIN_PROBES)
                        : 0;
        if (isSilent() && !isHeardElsewhere) {
            absentProbes = Math.min(absentProbes + 1, SILENT_AFTER_PROBES);
        }
    }

    void onEcho(long sentAtNanos, HostLoad load, long nowNanos) {
        long tripNanos = nowNanos - sentAtNanos;
        if (tripNanos < 0) {
            return;
        }
        shortestTripNanos = isGone ? tripNanos : Math.min(shortestTripNanos, tripNanos);
        addTrip(tripNanos, load, nowNanos);
        unanswered = 0;
        absentProbes = 0;
        isGone = false;
    }

    private void addTrip(long nanos, HostLoad load, long nowNanos) {
        long late = Math.max(0, nanos - shortestTripNanos);
        delay.add(late, nowNanos);
        unexplained.add(load.unexplained(late), nowNanos);
    }

    void onReport(Probe probe) {
        report = probe;
        probesSinceReport = 0;
    }

    /// A connection that ends after a silence has timed out, and the peer may still be running.
    void onDisconnected() {
        isGone |= !isSilent();
    }

    /// {@return the latest report; null unless it is recent}
    @Nullable Probe report() {
        return probesSinceReport < REPORT_EXPIRES_AFTER_PROBES ? report : null;
    }

    /// {@return the typical delay of an echo, beyond that of the fastest one}
    long delayNanos(long nowNanos) {
        return Math.max(0, delay.worst(nowNanos));
    }

    /// {@return the same without the part that the load of this node explains}
    long unexplainedNanos(long nowNanos) {
        return Math.max(0, unexplained.worst(nowNanos));
    }

    /// {@return the time of the fastest echo, if the peer answers}
    long shortestTripNanos() {
        return shortestTripNanos;
    }

    boolean answers() {
        return !isGone && !isSilent();
    }

    private boolean isSilent() {
        return unanswered >= SILENT_AFTER_PROBES;
    }

    /// {@return whether the peer has fallen silent without closing its connection}
    boolean isLost() {
        return isSilent() && !isGone;
    }

    /// {@return whether the peer is silent here, but not elsewhere, and has not said that it is the
    /// cause}
    boolean isBroken() {
        HostState last = report == null ? HostState.WELL : report.state();
        boolean isReturning = isGone || absentProbes == SILENT_AFTER_PROBES;
        return missedProbes >= (isReturning ? CONNECTS_WITHIN_PROBES : 1)
                && (isGone || last != HostState.UNRESPONSIVE);
    }
}
