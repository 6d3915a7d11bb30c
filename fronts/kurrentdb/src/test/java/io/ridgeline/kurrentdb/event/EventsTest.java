package io.ridgeline.kurrentdb.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kurrent.dbclient.proto.shared.Shared;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventsTest {
    private static final UUID ID = UUID.fromString("f81d4fae-7dec-11d0-a765-00a0c91e6bf6");
    private static final StreamName STREAM = new StreamName("order-1");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIdIsTheSameAsTextAndAsNumbers(boolean asText) {
        assertThat(
                        Events.proposed(
                                        STREAM,
                                        EventIds.of(ID, asText),
                                        Map.of("type", "Placed", "content-type", "a/b"))
                                .build())
                .isEqualTo(
                        NewEvent.newBuilder()
                                .setId(Ids.encode(ID))
                                .setStream("order-1")
                                .setType("Placed")
                                .setContentType("a/b")
                                .build());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1-1-1-1-1", "123456789-123-1234-1234-123456789012"})
    void aTextThatWouldBeReadBackAsAnotherIdIsRefused(String text) {
        assertThatThrownBy(() -> EventIds.parse(Shared.UUID.newBuilder().setString(text).build()))
                .isInstanceOf(RefusedException.class);
    }

    @Test
    void aLongIdIsQuotedOnlyInPart() {
        assertThatThrownBy(() ->
                        EventIds.parse(
                                Shared.UUID.newBuilder().setString("x".repeat(9_000)).build()))
                .hasMessageEndingWith("\"" + "x".repeat(64) + "…\" is not a UUID");
    }

    @Test
    void linksAndIncompleteEventsAreRefused() {
        assertThatThrownBy(() -> Events.proposed(STREAM, ID, "$>", ""))
                .hasMessageContaining("no links");
        assertThatThrownBy(
                        () -> Events.proposed(STREAM, EventIds.of(ID, true), Map.of("type", "A")))
                .hasMessageContaining("content-type");
    }

    @Test
    void aStoredEventHasItsOrdinalAsPositionAndItsTimeInTicks() {
        ByteBuffer none = ByteBuffer.allocate(0);
        Transaction transaction =
                Transaction.of(
                        "order-1",
                        List.of(
                                new io.ridgeline.spi.event.NewEvent(
                                        ID, "order-1", "Placed", "", 5, 0, List.of(), none, none)));
        transaction.assign(7, new long[] {3});
        StoredEvent stored =
                new StoredEvent(
                        new PartitionId(2), 0, transaction, transaction.firstEvent(), false);

        ProtoOutput out = new ProtoOutput(0);
        EventWriter.write(out, stored, true);
        var event = out.toMessage().as(ReadResp.parser()).getEvent().getEvent();

        assertThat(event.getId().getString()).isEqualTo(ID.toString());
        assertThat(
                        List.of(
                                event.getStreamRevision(),
                                event.getCommitPosition(),
                                event.getPreparePosition()))
                .containsExactly(3L, stored.ordinal(), stored.ordinal());
        assertThat(event.getMetadataMap())
                .isEqualTo(
                        Map.of(
                                "type",
                                "Placed",
                                "content-type",
                                "application/json",
                                "created",
                                "50"));
    }
}
