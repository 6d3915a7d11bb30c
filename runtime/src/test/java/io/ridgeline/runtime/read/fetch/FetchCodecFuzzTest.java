package io.ridgeline.runtime.read.fetch;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.state.SkippedEvent;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.tck.CodecFuzzer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FetchCodecFuzzTest {
    private static final NodeId NODE = new NodeId("n1");
    private static final UUID ID = new UUID(1, 2);
    private static final LogPosition POSITION = new LogPosition(9, 2);

    @Test
    void aViewIsDecodedOrRefused() {
        PartitionView view =
                new PartitionView(
                        NODE,
                        2,
                        2,
                        POSITION,
                        40,
                        Role.NONE,
                        true,
                        SkippedEvents.of(
                                List.of(new SkippedEvent(3, new StreamKey("k", "s"), 1, ID, ""))),
                        List.of(new Fork(0, 1, 10, 0, ""), Fork.ofCopy(1, 2, 20, 5, true)),
                        QuorumInUse.UNKNOWN,
                        new Origin(ID, 5, List.of(new Origin.Ancestor(ID, 0, 5)), true),
                        new PartitionEnd(
                                POSITION, 40, List.of(new PartitionId(2), new PartitionId(3))),
                        8);
        CodecFuzzer.run(List.of(view), FetchCodec::view, in -> FetchCodec.view(NODE, in));
    }

    @Test
    void anEntryIsDecodedOrRefused() {
        NewEvent event =
                new NewEvent(
                        ID,
                        "s",
                        "T",
                        "",
                        1_000,
                        0,
                        List.of(new Tag("a", "b")),
                        ByteBuffer.allocate(1),
                        ByteBuffer.allocate(2));
        Transaction transaction = Transaction.of("key", List.of(event));
        transaction.assign(40, new long[] {5});
        CodecFuzzer.run(
                List.of(Entry.of(new PartitionId(1), POSITION, transaction)),
                FetchCodec::entry,
                FetchCodec::entry);
    }
}
