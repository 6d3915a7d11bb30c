package io.ridgeline.engine.health;

import io.ridgeline.engine.health.HealthMessage.Probe;
import io.ridgeline.spi.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Compares the figures of this host with those of its peers (U2). The result may flicker.
final class Symptoms {
    /// A figure is much worse than another one if it is this many times as high.
    private static final int FACTOR = 4;

    private final NodeId self;
    private final long slowSyncNanos;
    private final long lateNanos;
    private final SortedMap<NodeId, ProbedLink> links;

    /// @param slowNanos faster syncs never count, nor messages on a short link that are late by
    ///   twice as much
    /// @param links a live view
    Symptoms(NodeId self, long slowNanos, SortedMap<NodeId, ProbedLink> links) {
        this.self = self;
        this.slowSyncNanos = slowNanos;
        this.lateNanos = 2 * slowNanos;
        this.links = links;
    }

    /// {@return the most serious symptom; [Diagnosis#WELL] if there is none}
    ///
    /// @param syncNanos the typical duration of a sync here
    Diagnosis find(boolean isDiskFull, long syncNanos, HostLoad load, long nowNanos) {
        Diagnosis found = ofDisk(syncNanos, load);
        found = found.isWell() ? ofDelays(nowNanos) : found;
        found = found.isWell() ? ofCuts() : found;
        return found.isWell() && isDiskFull && !links.isEmpty() ? Diagnosis.FULL_DISK : found;
    }

    private Diagnosis ofDisk(long syncNanos, HostLoad load) {
        if (syncNanos < slowSyncNanos) {
            return Diagnosis.WELL;
        }
        SortedMap<NodeId, Probe> writing = reports(peer -> peer.syncNanos() >= 0);
        SortedMap<NodeId, Probe> faster =
                reports(peer ->
                        peer.syncNanos() >= 0
                                && peer.syncNanos() <= syncNanos / FACTOR
                                && load.isComparableTo(peer.diskBytesPerSecond()));
        if (2 * faster.size() <= writing.size()) {
            return Diagnosis.WELL;
        }
        Map.Entry<NodeId, Probe> peer = faster.firstEntry();
        return new Diagnosis(
                HostState.SLOW_DISK,
                syncNanos,
                peer.getValue().syncNanos(),
                List.of(peer.getKey()));
    }

    /// One slow link does not show which end is at fault. It takes slow links to most peers, which
    /// reach each other well.
    private Diagnosis ofDelays(long nowNanos) {
        List<Long> delays =
                links.values().stream()
                        .filter(ProbedLink::answers)
                        .map(link -> link.unexplainedNanos(nowNanos))
                        .toList();
        long delay = delays.size() < 2 ? 0 : reachedByMost(delays);
        if (delay == 0 || delay < lateNanos - allowanceForDistance()) {
            return Diagnosis.WELL;
        }
        for (Map.Entry<NodeId, Probe> peer : reports(_ -> true).entrySet()) {
            SortedMap<NodeId, Long> others = new TreeMap<>(peer.getValue().delayNanos());
            others.remove(self);
            long theirs = others.isEmpty() ? delay : reachedByMost(others.values());
            if (theirs <= delay / FACTOR) {
                return new Diagnosis(HostState.UNRESPONSIVE, delay, theirs, List.of(peer.getKey()));
            }
        }
        return Diagnosis.WELL;
    }

    /// On a short link, a lost packet costs a timeout of TCP. On a longer one, later packets reveal
    /// the loss, so it costs only a round trip or two, but on each leg of a request.
    private long allowanceForDistance() {
        List<Long> trips =
                links.values().stream()
                        .filter(ProbedLink::answers)
                        .map(ProbedLink::shortestTripNanos)
                        .toList();
        return Math.min(reachedByMost(trips), slowSyncNanos / 2);
    }

    private static long reachedByMost(Collection<Long> delays) {
        return delays.stream().sorted().toList().get((delays.size() - 1) / 2);
    }

    /// A lost majority may go on without this node. Both ends of a broken link are cut off, so that
    /// a node that reaches both takes over.
    private Diagnosis ofCuts() {
        List<NodeId> missed = peers(hasLostMajority() ? ProbedLink::isLost : ProbedLink::isBroken);
        return missed.isEmpty() ? Diagnosis.WELL : new Diagnosis(HostState.CUT_OFF, 0, 0, missed);
    }

    boolean hasLostMajority() {
        return 2 * peers(ProbedLink::isLost).size() > links.size() + 1;
    }

    /// {@return whether a well node has a good link to a peer}
    boolean isHeardElsewhere(NodeId peer) {
        for (ProbedLink link : links.values()) {
            Probe report = link.report();
            if (report != null
                    && link.answers()
                    && report.state() == HostState.WELL
                    && report.delayNanos().getOrDefault(peer, lateNanos) < lateNanos) {
                return true;
            }
        }
        return false;
    }

    private List<NodeId> peers(Predicate<ProbedLink> wanted) {
        List<NodeId> found = new ArrayList<>(links.keySet());
        found.removeIf(node -> !wanted.test(links.get(node)));
        return found;
    }

    /// {@return those of the recent reports that pass a test}
    SortedMap<NodeId, Probe> reports(Predicate<Probe> wanted) {
        SortedMap<NodeId, Probe> found = new TreeMap<>();
        links.forEach((node, link) -> {
            Probe report = link.report();
            if (report != null && wanted.test(report)) {
                found.put(node, report);
            }
        });
        return found;
    }
}
