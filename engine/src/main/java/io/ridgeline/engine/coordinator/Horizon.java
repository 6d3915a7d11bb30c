package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.message.FromCoordinator.HorizonRequest;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.transport.Lane;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// The time up to which a coordinator may close times without asking anybody (O5).
///
/// W replicas grant it, each under its node's durable ceiling. Every takeover hears of one of these
/// ceilings, so later coordinators begin above the horizon. It has no timer: it is renewed only
/// while readers keep asking.
final class Horizon {
    /// A horizon is one or two of these ahead of the wall clock. It is a multiple of this, so that
    /// all partitions of a node need the same ceiling.
    private static final long LEAD = Ordinals.spanOf(1 << 18);

    /// Like [#LEAD], for a requested time that is ahead of the wall clock. It is short, since each
    /// takeover adds it to the clock.
    private static final long SHORT_LEAD = LEAD / 8;

    private final ReplicaLog log;
    private final ReplicaContext context;

    /// The storage id of each replica that has granted the current round.
    private final Map<NodeId, UUID> grants = new TreeMap<>();

    /// The index of the configuration in which horizon and round are valid.
    private long configuration;

    private long inForce;
    private long requested;
    private long round;
    private long requestAgainAt;

    Horizon(ReplicaLog log, ReplicaContext context) {
        this.log = log;
        this.context = context;
    }

    /// {@return the horizon in force; 0 if there is none}
    ///
    /// @param wanted the time that readers wait for. A round for a later horizon begins before that
    ///   is needed
    long extendFor(long wanted) {
        if (configuration != log.memberships().lastIndex()) {
            // Other members may not know of the grants (O11).
            configuration = log.memberships().lastIndex();
            inForce = 0;
            requested = 0;
        }
        countGrants();
        if (requested == inForce) {
            long next = Math.max(ahead(context.clock().wall(), LEAD), ahead(wanted, SHORT_LEAD));
            if (next > inForce) {
                round++;
                requested = next;
                grants.clear();
                request();
                countGrants();
            }
        } else if (context.now() >= requestAgainAt) {
            request();
        }
        return inForce;
    }

    private static long ahead(long time, long lead) {
        return (time / lead + 2) * lead;
    }

    private void request() {
        requestAgainAt = context.now() + context.timings().resendNanos();
        if (context.ceiling() < requested) {
            context.raiseCeiling(requested);
        }
        for (NodeId node : log.memberships().nodes()) {
            if (!node.equals(context.self()) && !grants.containsKey(node)) {
                context.send(
                        node,
                        Lane.CONTROL,
                        new HorizonRequest(log.promises().header(), round, requested));
            }
        }
    }

    void onGrant(NodeId node, UUID storageId, long grantedRound) {
        if (grantedRound == round) {
            grants.put(node, storageId);
        }
    }

    /// Counts like any round: W members of each configuration, by their storage ids (O6).
    private void countGrants() {
        if (requested > inForce && log.memberships().holdsWrite(this::granted)) {
            inForce = requested;
        }
    }

    private long granted(NodeId node, UUID storageId) {
        if (!node.equals(context.self())) {
            return storageId.equals(grants.get(node)) ? 0 : -1;
        }
        boolean counts = storageId.equals(log.storageId()) || log.replicas().isSole();
        return counts && context.ceiling() >= requested ? 0 : -1;
    }
}
