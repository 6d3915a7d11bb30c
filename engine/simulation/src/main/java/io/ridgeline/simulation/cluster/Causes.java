package io.ridgeline.simulation.cluster;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.transaction.MultiKeyTransaction;
import io.ridgeline.simulation.checker.OrderChecker;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import java.util.HashMap;
import java.util.Map;

/// The times that clients have seen, which their later appends must exceed (O2).
///
/// All clients share what they see. Half of the requests pass that time, as the Java client does.
/// The others rely on the answers that their process has given.
public final class Causes {
    private final OrderChecker checker;
    private final SeededRandom random;
    private final Map<Incarnation, Long> servedBy = new HashMap<>();
    private long seen;
    private double passChance = 0.5;

    Causes(OrderChecker checker, SeededRandom random) {
        this.checker = checker;
        this.random = random;
    }

    /// Lets no request pass a time, so that clients do not correct the clocks.
    public void passNoTimes() {
        passChance = 0;
    }

    /// An append arrives at a running node. Like the runtime, this raises the node's clock.
    public void onRequest(SimNode node, Transaction transaction) {
        long after = random.chance(passChance) ? seen : 0;
        node.clock().raise(after);
        checker.onRequest(
                transaction, Math.max(after, servedBy.getOrDefault(node.incarnation(), 0L)));
    }

    /// A transaction over several keys arrives at a running node.
    void onRequest(SimNode node, MultiKeyTransaction transaction) {
        onRequest(node, transaction.deciding().events());
        checker.onRequest(transaction);
    }

    /// A node answers an append.
    public void onAnswer(SimNode node, AppendResult result) {
        if (result instanceof AppendResult.Appended appended) {
            onServed(node, appended.lastTime());
        }
    }

    /// A node has shown an ordinal to a client.
    public void onServed(SimNode node, long ordinal) {
        if (Ordinals.isTimed(ordinal)) {
            seen = Math.max(seen, ordinal);
            servedBy.merge(node.incarnation(), ordinal, Math::max);
        }
    }
}
