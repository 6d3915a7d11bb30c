package io.ridgeline.runtime.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Deadline;
import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.EraseResponse;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EraseCallTest {
    private static final PartitionId PARTITION = new PartitionId(0);

    private final List<Entry> entries = new ArrayList<>();

    private final class Reader extends QuietLoop.UnusedReader {

        @Override
        public List<Entry> stream(
                StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
            return entries.stream()
                    .filter(entry -> entry.transaction().streams().contains(stream))
                    .skip(version)
                    .toList();
        }
    }

    @Test
    void aRepeatThatFindsIntactEventsSelectsTheSnapshotsSinceTheFirstCall() {
        append("shop", "shop/7", 0);
        append("shop-snapshots/7", "shop-snapshots/7", 0);
        RequestCut cut = new RequestCut(Map.of(PARTITION, Ordinals.untimed(PARTITION, 1)));
        append("shop", "shop/7", 1);
        append("shop-snapshots/7", "shop-snapshots/7", 1);

        assertThat(preview(cut))
                .isEqualTo(
                        EraseResponse.newBuilder()
                                .setEvents(3)
                                .setStreams(2)
                                .addAllExampleStreams(List.of("shop-snapshots/7", "shop/7"))
                                .build());
    }

    private void append(String key, String stream, long version) {
        ByteBuffer none = ByteBuffer.allocate(0);
        List<Tag> tags = List.of(new Tag("axon-sequence", "0"));
        NewEvent event = new NewEvent(UUID.randomUUID(), stream, "T", "", 0, 0, tags, none, none);
        Transaction transaction = Transaction.of(key, List.of(event));
        transaction.assign(entries.size(), new long[] {version});
        entries.add(Entry.of(PARTITION, new LogPosition(entries.size() + 1, 1), transaction));
    }

    @SuppressWarnings("NullAway") // a dry run with given logs uses no node and no eraser
    private EraseResponse preview(RequestCut cut) {
        Partition partition = QuietLoop.withLog(PARTITION, new Reader());
        PartitionTable table =
                new PartitionTable(QuietLoop.CLUSTER, List.of(partition), _ -> PARTITION);
        QuietLoop.publish(partition, 0, entries.size());
        LogView log =
                new LogView(ConfirmedLog.published(partition), table, entries.size() - 1, false);
        EraseRequest request =
                EraseRequest.newBuilder()
                        .setPartitionKey("shop")
                        .setStream("shop/7")
                        .setDryRun(true)
                        .build();
        Tally tally = new Tally(Deadline.after(1, TimeUnit.DAYS));
        new EraseCall(request, CallAccess.UNLIMITED, null, null, tally, _ -> null)
                .eraseEvents(List.of(log), cut);
        return tally.toResponse();
    }
}
