package io.ridgeline.engine.replica;

import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.LosslessRecovery;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.Suspension;
import io.ridgeline.engine.log.Tally;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.quorum.Quorum;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// A takeover by members that are too few for a quorum, but overlap every quorum, such as two of
/// four (F5). Only an operator starts it, since the other members could do the same.
///
/// The survivors' promises end all earlier epochs, and the best of their logs has every confirmed
/// entry. So the history goes on. The first entry is a configuration whose quorums are all
/// survivors, which therefore meet every quorum of the old members. It drains the others.
final class SurvivorTakeover {
    /// Each member has a range of epochs of this size, so that two halves that are both recovered
    /// do not give different entries the same position. The start in it is random, since the halves
    /// may know different members.
    private static final long EPOCHS_PER_MEMBER = 4_096;

    /// More than the members of a partition.
    private static final int RANKS = 16;

    private final ReplicaLog log;
    private final Set<NodeId> answering;

    /// @param answering the nodes that have answered the poll, whether or not they count
    SurvivorTakeover(ReplicaLog log, Set<NodeId> answering) {
        this.log = log;
        this.answering = Set.copyOf(answering);
    }

    /// {@return the epoch for a candidate that knows of none above a given one}
    long epochAbove(long heard, NodeId candidate, RandomGenerator random) {
        int rank = log.memberships().nodes().headSet(candidate).size();
        long range = (heard / (RANKS * EPOCHS_PER_MEMBER) + 1) * RANKS + rank;
        return range * EPOCHS_PER_MEMBER + random.nextLong(EPOCHS_PER_MEMBER / 2);
    }

    /// {@return the configuration that follows the adopted log}
    Configuration configuration(Tally promised) {
        List<Member> all = log.memberships().members();
        List<Member> survivors =
                all.stream()
                        .filter(member -> promised.of(member.node(), member.storageId()) >= 0)
                        .toList();
        Configuration next = log.memberships().latest();
        for (Member member : all) {
            if (!answering.contains(member.node()) && next.suspension(member.node()) == null) {
                next = next.suspending(new Suspension(member.node(), member.storageId(), false));
            }
        }
        for (Member survivor : survivors) {
            next = next.resuming(survivor.node());
        }
        LosslessRecovery last = next.recovery();
        int count = survivors.size();
        return next.withMembers(survivors, new Quorum(count, count, count))
                .withRecovery(
                        new LosslessRecovery(
                                last == null ? 1 : last.number() + 1,
                                log.promises().epoch(),
                                log.confirmedSequence(),
                                true));
    }
}
