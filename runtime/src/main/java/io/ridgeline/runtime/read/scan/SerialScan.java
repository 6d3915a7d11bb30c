package io.ridgeline.runtime.read.scan;

import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.storage.Direction;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads one partition at a time: a single one, or those of a key from parent to child (E11).
final class SerialScan extends EventScan {
    private static final int USUAL_ENTRY_BYTES = 400;
    private static final int PAGE_GROWTH = 16;

    private final Iterator<Partition> following;
    private final @Nullable LocalPartitions partitions;
    private ScanLane lane;

    /// Keeps a read with a small limit from loading a whole page. It grows if that was not enough.
    private int pageBytesMax;

    /// @param partitions checks the children that a scan without an end finds
    SerialScan(
            ScanPlan plan,
            Direction direction,
            Scope scope,
            @Nullable LocalPartitions partitions,
            ScanSink sink) {
        super(plan, scope, sink);
        this.partitions = partitions;
        pageBytesMax =
                USUAL_ENTRY_BYTES
                        * Math.clamp(scope.limit(), 1, Integer.MAX_VALUE / USUAL_ENTRY_BYTES);
        lane = plan.lanes().getFirst();
        lane.cursor().narrowTo(scope.filter());
        begun.add(lane);
        KeyPartitions ofKey = plan.ofKey();
        List<Partition> all = ofKey == null ? List.of(lane.partition()) : ofKey.all();
        List<Partition> inOrder = direction == Direction.FORWARD ? all : all.reversed();
        following = inOrder.listIterator(inOrder.indexOf(lane.partition()) + 1);
    }

    @Override
    public LogMerge.Pause step(int pageBytes) {
        int bytes = Math.min(pageBytes, pageBytesMax);
        pageBytesMax = Math.clamp((long) PAGE_GROWTH * pageBytesMax, 1, Integer.MAX_VALUE);
        boolean mayHaveMore = scope.isEndless() ? readNew(bytes) : readToEnd(bytes);
        return mayHaveMore ? LogMerge.Pause.YIELDED : LogMerge.Pause.DRAINED;
    }

    private boolean readToEnd(int pageBytes) {
        while (!isAtLimit()) {
            if (lane.read(endOf(lane.partition()), pageBytes, this)) {
                return true;
            } else if (!following.hasNext()) {
                break;
            }
            moveTo(following.next());
        }
        return false;
    }

    private boolean readNew(int pageBytes) {
        passEnds();
        ScanLane current = lane;
        boolean hasRead =
                lane.reachedEnd() == null && lane.read(endOf(lane.partition()), pageBytes, this);
        // At once, so that the scan does not count as caught up while a child has older events.
        passEnds();
        return hasRead || !lane.equals(current);
    }

    private void passEnds() {
        for (PartitionEnd end = lane.reachedEnd();
                end != null && !isDone();
                end = lane.reachedEnd()) {
            if (!scope.followsChildren()) {
                onEnded(lane, end);
                return;
            }
            Partition child =
                    lane.partition().childWith(Slots.slotOf(lane.cursor().partitionKey()));
            if (child == null) {
                return;
            }
            moveTo(Objects.requireNonNull(partitions).requireReadable(child));
        }
    }

    private void moveTo(Partition next) {
        lane = new ScanLane(lane.cursor().continueIn(next));
        lanes().add(lane);
        begun.set(0, lane);
        sink.onBegun(lane);
    }

    @Override
    public @Nullable PartitionPosition searchedPosition() {
        return lane.cursor().searchedPosition();
    }
}
