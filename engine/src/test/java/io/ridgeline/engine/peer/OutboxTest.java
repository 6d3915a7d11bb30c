package io.ridgeline.engine.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.Ports;
import io.ridgeline.engine.message.FrameReader;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.Header;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.settings.Limits;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.transport.Lane;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class OutboxTest {
    private static final PartitionId P = new PartitionId(1);
    private static final int LARGEST = Limits.DEFAULT.messageBytesMax();

    private final List<ByteBuffer> sent = new ArrayList<>();
    private final Outbox outbox = new Outbox(new NodeId("b"), settings(), new Sending(), _ -> {});

    private final class Sending implements Ports {
        @Override
        public boolean send(NodeId to, Lane lane, ByteBuffer message) {
            return sent.add(message);
        }

        @Override
        public void published(PartitionId partition, PartitionView state) {}

        @Override
        public void closed(ClosedTime closed) {}

        @Override
        public void saveCeiling(long time) {}

        @Override
        public void record(EngineEvent event) {}
    }

    private static ShardSettings settings() {
        return new ShardSettings(
                new Incarnation(new NodeId("a"), 1),
                0,
                new UUID(8, 8),
                new TreeMap<>(),
                n -> new Quorum(n, n / 2 + 1, n / 2 + 1),
                AdaptationPolicy.OFF,
                Limits.DEFAULT,
                Timings.DEFAULT,
                Protocol.VERSIONS,
                false);
    }

    private static Message write(long index, int bytes) {
        LogPosition position = new LogPosition(index, 1);
        return new ReplicateWrite(
                new Header(P, 0, 1, new UUID(1, 1)),
                new LogPosition(index - 1, 1),
                LogPosition.NONE,
                List.of(Entry.of(P, position, EntryKind.EPOCH_START, ByteBuffer.allocate(bytes))));
    }

    /// Entries do not implement `equals`, so messages are compared as text.
    private static List<String> messages(ByteBuffer frame) {
        List<String> all = new ArrayList<>();
        FrameReader reader = new FrameReader(frame.duplicate());
        for (Message next = reader.next(); next != null; next = reader.next()) {
            all.add(next.toString());
        }
        return all;
    }

    @Test
    void messagesOfATurnShareAFrame() {
        outbox.add(Lane.REPLICATION, write(1, 100));
        outbox.add(Lane.REPLICATION, write(2, 100));
        outbox.flush();

        assertThat(sent)
                .singleElement()
                .satisfies(frame ->
                        assertThat(messages(frame))
                                .containsExactly(
                                        write(1, 100).toString(), write(2, 100).toString()));
    }

    @Test
    void aFrameNeverGrowsBeyondTheLargestMessageOfTheTransport() {
        int large = LARGEST - 1_000;

        outbox.add(Lane.REPLICATION, write(1, 1_000_000));
        outbox.add(Lane.REPLICATION, write(2, large));
        outbox.add(Lane.REPLICATION, write(3, 100));
        outbox.flush();

        assertThat(sent).allSatisfy(frame -> assertThat(frame.remaining()).isLessThan(LARGEST));
        assertThat(sent.stream().flatMap(frame -> messages(frame).stream()))
                .containsExactly(
                        write(1, 1_000_000).toString(),
                        write(2, large).toString(),
                        write(3, 100).toString());
    }
}
