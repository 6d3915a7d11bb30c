package io.ridgeline.runtime.time;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.context.HybridClock;
import io.ridgeline.engine.context.NodeClock;
import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Ordinals;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The hybrid clock of this node, for all threads.
public final class SharedClock implements NodeClock {
    /// The span of ordinals by which a caller may put the clock ahead.
    public static final long LEAD_MAX = Ordinals.spanOf(TimeUnit.MINUTES.toMicros(1));

    private final NodeId self;
    private final HybridClock clock;
    private @Nullable ClusterLayout layout;

    SharedClock(NodeId self, WallClock wall) {
        this.self = self;
        clock = new HybridClock(0, System::nanoTime, wall::preciseMicros);
    }

    /// Takes the number of this node from a layout, unless it knows a newer one.
    public synchronized void onLayout(ClusterLayout next) {
        if (next.isNewerThan(layout)) {
            layout = next;
            clock.setNode(next.numbers().getOrDefault(self, Ordinals.NODES_MAX - 1));
        }
    }

    /// {@return the number of nodes in the cluster; 0 until that is known}
    public synchronized int nodes() {
        return layout == null ? 0 : layout.nodes().size();
    }

    /// {@return the other nodes of the cluster}
    public synchronized List<NodeId> peers() {
        return layout == null
                ? List.of()
                : layout.nodes().stream().filter(node -> !node.equals(self)).toList();
    }

    /// {@return the known wall clocks of the nodes, with this one's, in microseconds since 1970}
    public synchronized List<Long> walls() {
        List<Long> walls =
                new ArrayList<>(layout == null ? List.of() : clock.wallsOf(layout.nodes()));
        walls.add(clock.ownWallMicros());
        return walls;
    }

    /// {@return the time at which a delay begins, in microseconds since 1970} No wrong clock of a
    /// minority puts it back.
    ///
    /// @throws RefusedException if no majority agrees on the time
    public synchronized long agreedMicros() {
        return RetentionClock.delayStart(walls(), nodes())
                .orElseThrow(() -> noMajority("no delay can begin"));
    }

    /// {@return the error for work that needs the time of a majority}
    ///
    /// @param consequence such as `no event expires`
    public static RefusedException noMajority(String consequence) {
        return RefusedException.of(
                ErrorCode.NOT_READY,
                "no majority of the nodes agrees on the time, so "
                        + consequence
                        + "; start the missing nodes, or correct their clocks");
    }

    @Override
    public synchronized long now() {
        return clock.now();
    }

    @Override
    public synchronized long latest() {
        return clock.latest();
    }

    @Override
    public synchronized long wall() {
        return clock.wall();
    }

    @Override
    public synchronized long assign(int events) {
        return clock.assign(events);
    }

    @Override
    public synchronized void raise(long time) {
        clock.raise(time);
    }

    @Override
    public long ownWallMicros() {
        return clock.ownWallMicros();
    }

    @Override
    public synchronized void onPeerWall(NodeId peer, long micros) {
        clock.onPeerWall(peer, micros);
    }
}
