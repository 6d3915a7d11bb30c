package io.ridgeline.engine.health;

import io.ridgeline.engine.health.HealthMessage.Echo;
import io.ridgeline.engine.health.HealthMessage.Probe;
import io.ridgeline.spi.NodeId;
import java.util.Collection;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Judges the health of this host, and learns that of the others. Deterministic, and not
/// thread-safe.
///
/// Its driver calls [#onTimer] at a fixed rate, and answers probes at once. Neither may wait for a
/// shard: then a busy shard or a stalled disk would look like a bad network, and could not be
/// reported. A wrong diagnosis moves partitions without need, but breaks no promise.
public final class HostMonitor {
    /// The pause between two calls of [#onTimer].
    public static final long INTERVAL_NANOS = 100_000_000;

    /// A replica that barely keeps up must not send callers away again and again.
    private static final int BEHIND_HOLD_TICKS = 100;

    private static final long STALLED_NANOS = 2_000_000_000;

    private final NodeId self;
    private final SortedMap<NodeId, ProbedLink> links = new TreeMap<>();
    private final TypicalDelay syncs = new TypicalDelay();
    private final Symptoms symptoms;
    private final Hysteresis hysteresis;
    private HostLoad load = HostLoad.NONE;
    private Diagnosis diagnosis = Diagnosis.WELL;
    private boolean isDiskFull;
    private boolean isBehind;
    private boolean isStopping;
    private int behindTicks;
    private long dueAt;

    /// @param slowNanos faster syncs never count, nor messages on a short link that are late by
    ///   twice as much
    public HostMonitor(NodeId self, long slowNanos, long nowNanos) {
        this.self = self;
        symptoms = new Symptoms(self, slowNanos, links);
        hysteresis = new Hysteresis(nowNanos);
        dueAt = nowNanos;
    }

    /// A sync has ended after some time.
    public void onSync(long nanos, long nowNanos) {
        syncs.add(nanos, nowNanos);
    }

    /// A sync has been running for some time. It counts only if it may never end, since it would
    /// count again in each second.
    public void onRunningSync(long nanos, long nowNanos) {
        if (nanos > STALLED_NANOS) {
            syncs.add(nanos, nowNanos);
        }
    }

    /// A message of a peer has arrived.
    ///
    /// @return the answer; null if there is none
    public @Nullable HealthMessage onMessage(NodeId from, HealthMessage message, long nowNanos) {
        ProbedLink link = links.get(from);
        if (link == null) {
            return null;
        }
        return switch (message) {
            case Probe probe -> {
                link.onReport(probe);
                yield new Echo(probe.sentAtNanos());
            }
            case Echo echo -> {
                link.onEcho(echo.sentAtNanos(), load, nowNanos);
                yield null;
            }
        };
    }

    /// There is no connection to a peer any more.
    public void onDisconnected(NodeId peer) {
        ProbedLink link = links.get(peer);
        if (link != null) {
            link.onDisconnected();
        }
    }

    /// Sets whether a replica that serves reads has been catching up for seconds.
    public void setBehind(boolean value) {
        isBehind = value;
    }

    /// Sets whether the disk has no space for new events.
    public void setDiskFull(boolean value) {
        isDiskFull = value;
    }

    /// The node is about to stop (U11).
    public void onStopping() {
        isStopping = true;
    }

    /// Reviews the diagnosis.
    ///
    /// @param peers the other members that understand probes
    /// @return the probe for them
    public Probe onTimer(Collection<NodeId> peers, HostLoad current, long nowNanos) {
        load = current;
        links.keySet().retainAll(peers);
        peers.forEach(peer -> links.computeIfAbsent(peer, _ -> new ProbedLink()));
        // A pause of this process delays the probe, and so counts on all links.
        long sentAt = dueAt - nowNanos < 0 ? dueAt : nowNanos;
        dueAt = nowNanos + INTERVAL_NANOS;
        links.forEach((peer, link) ->
                link.onProbeSent(sentAt, symptoms.isHeardElsewhere(peer), load, nowNanos));
        Diagnosis symptom = symptoms.find(isDiskFull, syncs.mean(nowNanos), load, nowNanos);
        Diagnosis found = hysteresis.update(symptom, nowNanos);
        behindTicks = isBehind ? BEHIND_HOLD_TICKS : Math.max(0, behindTicks - 1);
        if (isStopping) {
            diagnosis = Diagnosis.STOPPING;
        } else {
            diagnosis = found.isWell() && behindTicks > 0 ? Diagnosis.BEHIND : found;
        }
        return probe(sentAt, nowNanos);
    }

    /// A peer that has lost most others is at fault itself. They must not take their links to it
    /// for broken because it is heard here.
    private Probe probe(long sentAt, long nowNanos) {
        SortedMap<NodeId, Long> delays = new TreeMap<>();
        links.forEach((peer, link) -> {
            Probe report = link.report();
            if (link.answers() && report != null && 2L * report.answering() >= links.size()) {
                delays.put(peer, link.delayNanos(nowNanos));
            }
        });
        int answering = (int) links.values().stream().filter(ProbedLink::answers).count();
        return new Probe(
                sentAt,
                diagnosis.state(),
                syncs.mean(nowNanos),
                load.diskBytesPerSecond(),
                answering,
                delays,
                isDiskFull);
    }

    /// {@return the state of this host}
    public Diagnosis diagnosis() {
        return diagnosis;
    }

    /// {@return the nodes that should not coordinate, this one included}
    public SortedSet<NodeId> sickNodes() {
        return nodes(HostState::handsOver);
    }

    /// {@return the nodes that are about to stop, this one included}
    public SortedSet<NodeId> stoppingNodes() {
        return nodes(state -> state == HostState.STOPPING);
    }

    /// {@return the other nodes that answer, and are willing to coordinate}
    public SortedSet<NodeId> possibleSuccessors() {
        SortedSet<NodeId> willing = nodes(state -> !state.handsOver());
        willing.removeIf(node -> node.equals(self) || !reaches(node));
        return willing;
    }

    private SortedSet<NodeId> nodes(Predicate<HostState> wanted) {
        SortedSet<NodeId> found =
                new TreeSet<>(symptoms.reports(peer -> wanted.test(peer.state())).keySet());
        if (wanted.test(diagnosis.state())) {
            found.add(self);
        }
        return found;
    }

    /// {@return the peers whose disk has no space for new events}
    public Set<NodeId> fullPeers() {
        return symptoms.reports(Probe::isDiskFull).keySet();
    }

    /// {@return the peers that callers should leave}
    public Set<NodeId> unwellPeers() {
        return symptoms.reports(peer -> !servesCallers(peer.state())).keySet();
    }

    /// Once most disks are full, no events are appended, so a full node does not fall behind.
    private boolean servesCallers(HostState state) {
        return state == HostState.WELL
                || (state == HostState.FULL_DISK
                        && 2 * (fullPeers().size() + (isDiskFull ? 1 : 0)) > links.size() + 1);
    }

    /// {@return whether a node is this one, or answers its probes}
    public boolean reaches(NodeId node) {
        ProbedLink link = links.get(node);
        return node.equals(self) || (link != null && link.answers());
    }

    /// {@return whether callers are better served elsewhere} A sick node keeps them if no peer is
    /// well (U6), unless it has lost a majority, of which it cannot know.
    ///
    /// @param hasQuorum whether it still reaches a write quorum of some partition
    public boolean shouldBeAvoided(boolean hasQuorum) {
        return (!servesCallers(diagnosis.state()) || behindTicks > 0)
                && ((symptoms.hasLostMajority() && !hasQuorum)
                        || !symptoms.reports(peer -> peer.state() == HostState.WELL).isEmpty());
    }
}
