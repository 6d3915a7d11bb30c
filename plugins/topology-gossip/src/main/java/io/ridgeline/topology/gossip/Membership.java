package io.ridgeline.topology.gossip;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.topology.ClusterView;
import io.ridgeline.spi.topology.Health;
import io.ridgeline.spi.topology.Member;
import io.ridgeline.spi.transport.Credentials;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/// The gossip protocol of one node, without clock and socket: it signs its own state, merges the
/// states of others, and takes part in founding the cluster. Confined to the gossip thread.
///
/// Nodes exchange full states in both directions (push-pull anti-entropy). A cluster has a few
/// dozen members, and any later exchange makes up for a lost datagram.
final class Membership {
    private static final int FANOUT = 3;
    private static final int STABLE_TICKS = 3;

    private final String cluster;
    private final Credentials credentials;
    private final GossipOptions options;
    private final DatagramCodec codec;
    private final SavedMembershipFile file;
    private final MemberTable table;
    private final SignatureRateLimiter rateLimiter;
    private final DroppedGossipLog dropLog;
    private MemberState own;
    private SignedMemberState signed;
    private SortedMap<NodeId, SortedMap<String, String>> founders;
    private Map<NodeId, MemberState> savedStates;
    private SortedSet<NodeId> lastAlive = new TreeSet<>();
    private int stableTicks;
    private String waitReason = "";

    /// @param configured the state of this node according to its configuration, with the wall clock
    ///   as incarnation
    /// @param saved loaded from the file
    /// @param file receives every change that must survive a restart
    /// @param dropLog counts and logs ignored datagrams
    Membership(
            String cluster,
            MemberState configured,
            Credentials credentials,
            GossipOptions options,
            SavedMembership saved,
            SavedMembershipFile file,
            DroppedGossipLog dropLog,
            long nowNanos) {
        this.cluster = cluster;
        this.credentials = credentials;
        this.options = options;
        this.codec = new DatagramCodec(cluster, options.key());
        this.file = file;
        this.dropLog = dropLog;
        rateLimiter = new SignatureRateLimiter(nowNanos);
        table =
                new MemberTable(
                        cluster,
                        configured.node(),
                        credentials,
                        options.allow(),
                        rateLimiter,
                        options.suspectAfter().toNanos());
        table.restore(saved.others());
        savedStates = table.statesToSave();
        founders = saved.founders();
        long incarnation = Math.max(configured.incarnation(), saved.incarnation() + 1);
        own =
                new MemberState(
                        configured.node(),
                        configured.identity(),
                        configured.address(),
                        configured.gossip(),
                        saved.vote().isEmpty() ? configured.labels() : saved.labels(),
                        incarnation,
                        incarnation,
                        saved.vote(),
                        configured.versions());
        signed = SignedMemberState.sign(own, cluster, credentials);
        if (!founders.isEmpty()) {
            table.setFounders(own.vote().isEmpty() ? voteOfFounders() : own.vote());
        }
    }

    /// {@return the vote of the founders, for a node that joined later and did not vote}
    private List<Long> voteOfFounders() {
        List<Long> vote = new ArrayList<>();
        founders.forEach((node, labels) ->
                vote.add(
                        new MemberState(
                                        node,
                                        "",
                                        "",
                                        own.gossip(),
                                        labels,
                                        0,
                                        0,
                                        List.of(),
                                        own.versions())
                                .fingerprint()));
        Collections.sort(vote);
        return vote;
    }

    /// Raises the incarnation, votes if possible, and saves changes. Called once per interval.
    ///
    /// @throws UncheckedIOException if the changes could not be saved; the next tick tries again
    void onTick(long nowNanos) {
        update(own.withIncarnation(own.incarnation() + 1));
        if (awaitsFounders()) {
            advanceFounding(nowNanos);
        }
        if (!savedStates.equals(table.statesToSave())) {
            save(own.vote());
        }
    }

    private boolean awaitsFounders() {
        return founders.isEmpty() && options.founders() != GossipOptions.NO_FOUNDERS;
    }

    private void update(MemberState next) {
        own = next;
        signed = SignedMemberState.sign(own, cluster, credentials);
    }

    private void save(List<Long> vote) {
        Map<NodeId, MemberState> statesToSave = table.statesToSave();
        file.save(
                new SavedMembership(
                        own.incarnation(), vote, own.labels(), founders, table.states()));
        savedStates = statesToSave;
    }

    private void advanceFounding(long nowNanos) {
        SortedSet<NodeId> alive = table.alive(nowNanos);
        stableTicks = alive.equals(lastAlive) ? stableTicks + 1 : 0;
        lastAlive = alive;
        List<MemberState> others = table.states().stream().map(SignedMemberState::state).toList();
        FounderElection.Decision decision =
                FounderElection.decide(
                        own, others, alive, options.founders(), stableTicks >= STABLE_TICKS);
        switch (decision) {
            case FounderElection.Wait(String why) -> waitReason = why;
            case FounderElection.Vote(List<Long> fingerprints) -> {
                // Saved before it is sent: a node votes only once, even if it restarts.
                save(fingerprints);
                update(own.withVote(fingerprints));
                advanceFounding(nowNanos);
            }
            case FounderElection.Elected(List<MemberState> chosen) -> setFounders(chosen);
        }
    }

    private void setFounders(List<MemberState> chosen) {
        SortedMap<NodeId, SortedMap<String, String>> elected = new TreeMap<>();
        chosen.forEach(each -> elected.put(each.node(), each.labels()));
        table.setFounders(chosen.getFirst().vote());
        founders = elected;
        try {
            save(own.vote());
        } catch (UncheckedIOException e) {
            founders = new TreeMap<>();
            throw e;
        }
        waitReason = "";
    }

    /// Merges the states of a received datagram.
    ///
    /// @param bytes may be longer than the datagram
    /// @return the datagrams to send back. Empty unless the sender has sent a new state of itself:
    ///   otherwise an attacker could replay datagrams from a forged address and so direct the
    ///   replies at a victim
    List<byte[]> onDatagram(byte[] bytes, int length, InetSocketAddress from, long nowNanos) {
        DatagramCodec.Datagram datagram;
        try {
            datagram = codec.decode(bytes, length);
        } catch (DroppedGossipException e) {
            dropLog.onDropped(e, from, nowNanos);
            return List.of();
        }
        boolean senderIsNew = false;
        boolean first = true;
        for (SignedMemberState each : datagram.states()) {
            try {
                boolean isNew = onState(each, from.getAddress(), nowNanos);
                senderIsNew |= first && isNew;
            } catch (DroppedGossipException e) {
                dropLog.onDropped(e, from, nowNanos);
            }
            first = false;
        }
        return datagram.requestsReply() && senderIsNew ? datagrams(false) : List.of();
    }

    private boolean onState(SignedMemberState candidate, InetAddress from, long nowNanos) {
        MemberState state = candidate.state();
        if (!state.node().equals(own.node())) {
            return table.merge(candidate, from, nowNanos);
        }
        if (!state.identity().equals(own.identity())) {
            throw new DroppedGossipException(
                    DroppedGossipException.Reason.NAME_TAKEN,
                    state.identity() + " calls itself " + own.node() + ", the name of this node");
        }
        if (state.incarnation() <= own.incarnation()) {
            return false;
        }
        // From an earlier run, whose clock was ahead. Others ignore this run until it has a
        // greater incarnation.
        rateLimiter.acquire(from, nowNanos);
        if (!candidate.isSigned(cluster, credentials)) {
            throw new DroppedGossipException(
                    DroppedGossipException.Reason.SIGNATURE,
                    "a state of this node with an invalid signature");
        }
        update(own.withIncarnation(state.incarnation() + 1));
        return false;
    }

    /// {@return datagrams with all known states, the one of this node first}
    ///
    /// @param requestsReply whether to request the states that the receiver knows
    List<byte[]> datagrams(boolean requestsReply) {
        List<SignedMemberState> all = new ArrayList<>();
        all.add(signed);
        all.addAll(table.states());
        return codec.encode(all, requestsReply);
    }

    /// {@return the addresses to gossip with in this interval: a few random members and one seed.
    /// Before the cluster is founded, or while no other member is known, all seeds}
    ///
    /// @param seeds configured or discovered
    List<HostPort> targets(List<HostPort> seeds, RandomGenerator random) {
        List<HostPort> members = new ArrayList<>();
        table.states().forEach(each -> members.add(each.state().gossip()));
        List<HostPort> others = new ArrayList<>();
        for (HostPort seed : new LinkedHashSet<>(seeds)) {
            if (!seed.equals(own.gossip()) && !members.contains(seed)) {
                others.add(seed);
            }
        }
        boolean founding = awaitsFounders() || members.isEmpty();
        List<HostPort> chosen = sample(members, FANOUT, random);
        chosen.addAll(sample(others, founding ? others.size() : 1, random));
        return chosen;
    }

    private static List<HostPort> sample(
            List<HostPort> endpoints, int countMax, RandomGenerator random) {
        Collections.shuffle(endpoints, Random.from(random));
        return new ArrayList<>(endpoints.subList(0, Math.min(countMax, endpoints.size())));
    }

    /// {@return the members; empty until the founders are known}
    Optional<ClusterView> view(long nowNanos) {
        if (awaitsFounders()) {
            return Optional.empty();
        }
        SortedMap<NodeId, Member> members = new TreeMap<>();
        members.put(own.node(), member(own, Health.ALIVE));
        for (SignedMemberState each : table.states()) {
            MemberState state = each.state();
            members.put(state.node(), member(state, table.health(state.node(), nowNanos)));
        }
        List<Member> elected = new ArrayList<>();
        founders.forEach((node, labels) -> elected.add(new Member(node, "", "", labels)));
        return Optional.of(new ClusterView(own.node(), List.copyOf(members.values()), elected));
    }

    private static Member member(MemberState state, Health health) {
        return new Member(
                state.node(),
                state.address(),
                state.identity(),
                state.labels(),
                state.startedAt(),
                state.versions(),
                health);
    }

    /// {@return the reason why the cluster is not founded yet, for the operator; empty once it is}
    String waitReason() {
        return waitReason;
    }

    /// {@return the state of this node}
    MemberState own() {
        return own;
    }

    /// {@return the states of the other members}
    List<MemberState> others() {
        return table.states().stream().map(SignedMemberState::state).toList();
    }
}
