package io.ridgeline.runtime.read.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.engine.order.MergeRange;
import io.ridgeline.engine.order.MergeSource;
import io.ridgeline.engine.order.MergeSources;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MergeBuffersTest {
    private static final PartitionId PARTITION = new PartitionId(0);

    private final MemoryShare memory = new MemoryShare(25_000);
    private final MergeBuffers buffers = new MergeBuffers(memory);

    @Test
    void theMergesThatHavePausedLongestLoseTheirPages() {
        List<LogMerge> merges = Stream.generate(MergeBuffersTest::waitingMerge).limit(3).toList();
        long page = merges.getFirst().heldBytes();

        merges.forEach(buffers::onPause);

        assertThat(merges).extracting(LogMerge::heldBytes).containsExactly(0L, page, page);
        assertThat(memory.usedBytes()).isEqualTo(2 * page);
        merges.forEach(buffers::onResume);
        assertThat(memory.usedBytes()).isZero();
    }

    /// {@return a merge that holds a page of about 10,000 bytes}
    private static LogMerge waitingMerge() {
        LogMerge merge =
                new LogMerge(
                        new MergeRange(Direction.FORWARD, 0, Ordinals.TIME_MIN, false),
                        List.of(PARTITION),
                        false,
                        new OneLateEvent(),
                        1 << 20,
                        1 << 20);
        assertThat(merge.deliver()).isEqualTo(LogMerge.Pause.DRAINED);
        return merge;
    }

    private static final class OneLateEvent implements MergeSources, MergeSource {
        @Override
        public Lineage lineage() {
            return Lineage.NONE;
        }

        @Override
        public boolean hasBegun(PartitionId partition) {
            return true;
        }

        @Override
        public MergeSource open(PartitionId partition) {
            return this;
        }

        @Override
        public long start() {
            return 0;
        }

        @Override
        public Extent extent() {
            return new Extent(1, 0, null);
        }

        @Override
        public long lastUpTo(long ordinal, long lastSequence, Extent extent) {
            throw new AssertionError("unexpected search");
        }

        @Override
        public Page read(long sequence, Extent extent, int bytesMax) {
            Transaction transaction =
                    Transaction.of(
                            "s",
                            List.of(
                                    new NewEvent(
                                            new UUID(1, 1),
                                            "s",
                                            "T",
                                            "",
                                            0,
                                            0,
                                            List.of(),
                                            ByteBuffer.allocate(0),
                                            ByteBuffer.allocate(10_000))));
            transaction.assign(0, new long[1]);
            return new Page(
                    List.of(
                            Entry.of(
                                    PARTITION,
                                    new LogPosition(1, 1),
                                    transaction.committedAt(Ordinals.TIME_MIN + 1))),
                    HiddenEvents.NONE);
        }

        @Override
        public @Nullable ClosedTime closed() {
            return null;
        }

        @Override
        public void onPassed(long sequence) {}

        @Override
        public boolean accept(Transaction transaction, Events event) {
            throw new AssertionError("the event is beyond the range");
        }

        @Override
        public void onGap() {}

        @Override
        public void onEnded(PartitionEnd end) {}
    }
}
