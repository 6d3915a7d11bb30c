package io.ridgeline.runtime.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SelectorTest {
    /// A log that was deleted for a rebuild.
    private static final class Emptied extends QuietLoop.UnusedReader {
        @Override
        public List<Entry> entries(long firstIndex, long lastIndex, int bytesMax) {
            return List.of();
        }

        @Override
        public List<Entry> transactions(
                long sequence, Direction direction, long lastIndex, int bytesMax) {
            return List.of();
        }

        @Override
        public List<Entry> stream(
                StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
            return List.of();
        }

        @Override
        public Optional<EventLocation> event(String partitionKey, UUID id, long lastIndex) {
            return Optional.empty();
        }

        @Override
        public Optional<EventLocation> event(UUID id, long lastIndex) {
            return Optional.empty();
        }
    }

    @Test
    void noSelectionTakesALogThatIsBeingRebuiltForOneWithoutMatches() {
        Partition partition = QuietLoop.withLog(new PartitionId(0), new Emptied());
        QuietLoop.publish(partition, 0, 7);
        LogView log =
                new LogView(
                        ConfirmedLog.published(partition),
                        new PartitionTable(
                                QuietLoop.CLUSTER, List.of(partition), _ -> partition.id()),
                        6,
                        false);
        QuietLoop.announceDeletion(partition);
        QuietLoop.publish(partition, 0, 0);
        ByteString id = ByteString.copyFrom(new byte[16]);
        for (EraseRequest.SelectionCase kind :
                EnumSet.complementOf(EnumSet.of(EraseRequest.SelectionCase.SELECTION_NOT_SET))) {
            EraseRequest.Builder request = EraseRequest.newBuilder();
            var _ =
                    switch (kind) {
                        case STREAM -> request.setStream("s");
                        case KEY -> request.setKey("s");
                        case TAG -> request.getTagBuilder().setKey("k");
                        case EVENT_ID -> request.setEventId(id);
                        case EVENTS ->
                                request.getEventsBuilder()
                                        .addKeysBuilder()
                                        .setPartitionKey("s")
                                        .setId(id);
                        case SELECTION_NOT_SET -> request;
                    };
            Selector selector = Selector.of(request.build(), CallAccess.UNLIMITED);
            assertThatThrownBy(() -> selector.search(log, (_, _) -> true))
                    .as("%s", kind)
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            e ->
                                    assertThat(e.refusal())
                                            .isEqualTo(
                                                    PartitionRefusals.unreadable(partition.id())));
        }
        assertThatThrownBy(log::lastErasure).isInstanceOf(RefusedException.class);
    }
}
