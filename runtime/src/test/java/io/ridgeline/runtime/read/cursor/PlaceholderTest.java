package io.ridgeline.runtime.read.cursor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.Tag;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.state.SkippedEvent;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.runtime.wire.RecordedEventWriter;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Uses a transaction with the sequences 40 to 42.
class PlaceholderTest {
    private static final int HISTORY = 3;

    private final Partition partition = QuietLoop.partition(new PartitionId(7));
    private final Transaction transaction = transaction();
    private final List<RecordedEvent> received = new ArrayList<>();

    private static Transaction transaction() {
        Transaction transaction =
                Transaction.of("key", List.of(event(1, "a"), event(2, "b"), event(3, "a")));
        transaction.assign(40, new long[] {5, 9});
        return transaction;
    }

    private static NewEvent event(int number, String stream) {
        ByteBuffer bytes = ByteBuffer.wrap(new byte[] {1, 2, 3});
        return new NewEvent(
                new UUID(number, number),
                stream,
                "Paid",
                "text/plain",
                1_000 + number,
                8,
                List.of(new io.ridgeline.spi.event.Tag("k", "v")),
                bytes,
                bytes);
    }

    private void skip(long... sequences) {
        SkippedEvents skipped = SkippedEvents.NONE;
        for (long sequence : sequences) {
            skipped =
                    skipped.with(
                            new SkippedEvent(
                                    sequence, new StreamKey("key", "a"), 0, new UUID(0, 0), "why"));
        }
        QuietLoop.publish(
                partition,
                new PartitionView(
                        null,
                        0,
                        HISTORY,
                        LogPosition.NONE,
                        42,
                        Role.FOLLOWING,
                        true,
                        skipped,
                        List.of(),
                        QuorumInUse.UNKNOWN,
                        null,
                        null,
                        Protocol.VERSIONS.max()));
    }

    /// Shows all events, and returns what arrives on the wire.
    private List<RecordedEvent> send() {
        HiddenEvents hidden = HiddenEvents.NONE.skipping(partition.published().skipped());
        Events events = transaction.events();
        while (events.next()) {
            assertThat(hidden.show(transaction, events, this::receive, () -> false)).isTrue();
        }
        return received;
    }

    private boolean receive(Transaction in, Events event) {
        ProtoOutput out = new ProtoOutput(100);
        RecordedEventWriter.write(
                out,
                1,
                new StoredEvent(partition.id(), partition.published().history(), in, event, false));
        try {
            received.addAll(
                    io.ridgeline.api.v1.ReadResponse.parseFrom(out.toByteArray()).getEventsList());
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
        return true;
    }

    @Test
    void aPlaceholderHasTheIdAndPositionOfItsEventButNoContent() {
        skip();
        List<RecordedEvent> before = List.copyOf(send());
        received.clear();
        skip(40, 42);
        List<RecordedEvent> after = send();
        assertThat(after)
                .containsExactly(
                        withoutContent(before.get(0)),
                        before.get(1),
                        withoutContent(before.get(2)));
        assertThat(before.get(2))
                .returns(42L, RecordedEvent::getSequence)
                .returns(6L, RecordedEvent::getVersion)
                .returns("key", RecordedEvent::getPartitionKey)
                .returns(HISTORY, RecordedEvent::getHistory)
                .returns(
                        List.of(Tag.newBuilder().setKey("k").setValue("v").build()),
                        RecordedEvent::getTagsList);
    }

    private static RecordedEvent withoutContent(RecordedEvent event) {
        return event.toBuilder()
                .setType("$skipped")
                .clearContentType()
                .clearSchemaId()
                .clearData()
                .clearMetadata()
                .clearTags()
                .build();
    }
}
