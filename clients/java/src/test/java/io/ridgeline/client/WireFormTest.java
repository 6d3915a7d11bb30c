package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.ridgeline.api.v1.AppendCondition;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendStreamRequest;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.api.v1.StreamCondition;
import io.ridgeline.api.v1.Tag;
import io.ridgeline.client.internal.EncodedAppend;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// Compares the client's own encoder and decoder with the generated Protobuf classes.
class WireFormTest {
    private static final UUID ID = UUID.fromString("0192f0c4-9aaa-7bbb-8ccc-0123456789ab");
    private static final ByteString ID_BYTES =
            ByteString.copyFrom(
                    ByteBuffer.allocate(16)
                            .putLong(ID.getMostSignificantBits())
                            .putLong(ID.getLeastSignificantBits())
                            .flip());

    @Nested
    class ATransaction {
        @Test
        void containsAllItsFields() throws Exception {
            try (RidgelineClient client = RidgelineClient.connect("localhost:1")) {
                String large = "x".repeat(20_000);
                Append append =
                        client
                                .append("straße-☂")
                                .partitionKey("ключ")
                                .expect(Expect.version(0))
                                .event(
                                        EventData.json("Opened", "{\"a\":\"ü\"}")
                                                .withId(ID)
                                                .withMetadata("{}")
                                                .withTag("z", "1")
                                                .withTag("a", "2")
                                                .withTag("a", "")
                                                .withTag("a", "2")
                                                .withSchemaId(-1)
                                                .withCreated(
                                                        Instant.parse(
                                                                "1969-12-31T23:59:59.999999Z")))
                                .stream("other")
                                .expect(Expect.noStream())
                                .event(
                                        EventData.of(
                                                        "Blob",
                                                        "text/plain",
                                                        large.getBytes(StandardCharsets.UTF_8))
                                                .withId(ID))
                                .stream("third")
                                .expect(Expect.streamExists())
                                .timeout(Duration.ofMinutes(5));

                AppendRequest expected =
                        AppendRequest.newBuilder()
                                .setPartitionKey("ключ")
                                .addConditions(
                                        condition(
                                                StreamCondition.newBuilder()
                                                        .setStream("straße-☂")
                                                        .setExactVersion(0)))
                                .addConditions(
                                        condition(
                                                StreamCondition.newBuilder()
                                                        .setStream("other")
                                                        .setNoStream(
                                                                StreamCondition.NoStream
                                                                        .getDefaultInstance())))
                                .addConditions(
                                        condition(
                                                StreamCondition.newBuilder()
                                                        .setStream("third")
                                                        .setStreamExists(
                                                                StreamCondition.StreamExists
                                                                        .getDefaultInstance())))
                                .addEvents(
                                        NewEvent.newBuilder()
                                                .setId(ID_BYTES)
                                                .setStream("straße-☂")
                                                .setType("Opened")
                                                .setData(ByteString.copyFromUtf8("{\"a\":\"ü\"}"))
                                                .setMetadata(ByteString.copyFromUtf8("{}"))
                                                .addTags(Tag.newBuilder().setKey("a"))
                                                .addTags(Tag.newBuilder().setKey("a").setValue("2"))
                                                .addTags(Tag.newBuilder().setKey("z").setValue("1"))
                                                .setCreatedMicros(-1)
                                                .setSchemaId(-1))
                                .addEvents(
                                        NewEvent.newBuilder()
                                                .setId(ID_BYTES)
                                                .setStream("other")
                                                .setType("Blob")
                                                .setContentType("text/plain")
                                                .setData(ByteString.copyFromUtf8(large)))
                                .setTimeoutMillis(300_000)
                                .build();
                EncodedAppend encoded = append.encode(Duration.ofSeconds(10));
                assertThat(AppendStreamRequest.parseFrom(encoded.bytes()))
                        .isEqualTo(AppendStreamRequest.newBuilder().addAppends(expected).build());
                int head = encoded.headLength();
                assertThat(
                                AppendRequest.parseFrom(
                                        ByteString.copyFrom(
                                                encoded.bytes(),
                                                head,
                                                encoded.bytes().length - head)))
                        .isEqualTo(expected);
            }
        }

        private static AppendCondition condition(StreamCondition.Builder stream) {
            return AppendCondition.newBuilder().setStream(stream).build();
        }

        @Test
        void containsNoConditionForExpectAny() throws Exception {
            try (RidgelineClient client = RidgelineClient.connect("localhost:1")) {
                Append append = client.append("s").expect(Expect.any()).event("T", "1");
                assertThat(
                                AppendStreamRequest.parseFrom(
                                                append.encode(Duration.ofSeconds(1)).bytes())
                                        .getAppends(0)
                                        .getConditionsCount())
                        .isZero();
            }
        }

        @Test
        void isRefusedWithoutEventsAndWithSeveralStreamsButNoKey() {
            try (RidgelineClient client = RidgelineClient.connect("localhost:1")) {
                assertThatThrownBy(() -> client.append("s").sendAsync())
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("needs an event");
                Append two = client.append("a").event("T", "1").stream("b").event("T", "1");
                assertThatThrownBy(two::sendAsync)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("partition key");
            }
        }

        @Test
        void refusesUnpairedSurrogates() {
            try (RidgelineClient client = RidgelineClient.connect("localhost:1")) {
                assertThatThrownBy(() -> client.append("a\ud800b"))
                        .isInstanceOf(IllegalArgumentException.class);
                assertThatThrownBy(() -> EventData.json("\udc00", "1"))
                        .isInstanceOf(IllegalArgumentException.class);
                assertThat(client.append("\ud83d\ude00").partitionKey()).isEqualTo("😀");
            }
            EventData event = EventData.json("T", "1");
            assertThatThrownBy(() -> EventData.json("T", "a\ud800"))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> event.withMetadata("a\ud800"))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> Source.stream("a\ud800b"))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    /// 1970-01-01 must not be confused with a missing time.
    @Test
    void keepsTheTimeZero() throws Exception {
        try (RidgelineClient client = RidgelineClient.connect("localhost:1")) {
            Append append =
                    client.append("s")
                            .event(EventData.json("T", "").withCreated(Instant.EPOCH))
                            .event(EventData.json("T", ""));
            AppendStreamRequest request =
                    AppendStreamRequest.parseFrom(append.encode(Duration.ofSeconds(1)).bytes());
            assertThat(request.getAppends(0).getEventsList())
                    .extracting(NewEvent::hasCreatedMicros)
                    .containsExactly(true, false);
        }
    }

    @Nested
    class ARecordedEvent {
        private final io.ridgeline.api.v1.RecordedEvent message =
                io.ridgeline.api.v1.RecordedEvent.newBuilder()
                        .setId(ID_BYTES)
                        .setStream("ström")
                        .setVersion(1L << 40)
                        .setPartition(7)
                        .setSequence(300)
                        .setType("Typ")
                        .setContentType("text/plain")
                        .setData(ByteString.copyFromUtf8("häh"))
                        .setMetadata(ByteString.copyFromUtf8("{}"))
                        .addTags(Tag.newBuilder().setKey("a").setValue("1"))
                        .addTags(Tag.newBuilder().setKey("a").setValue("2"))
                        .addTags(Tag.newBuilder().setKey("b"))
                        .setCreatedMicros(-1)
                        .setSchemaId(9)
                        .setPartitionKey("key")
                        .setUnknownFields(
                                UnknownFieldSet.newBuilder()
                                        .addField(
                                                99,
                                                UnknownFieldSet.Field.newBuilder()
                                                        .addFixed32(1)
                                                        .addFixed64(2)
                                                        .addVarint(3)
                                                        .addLengthDelimited(ID_BYTES)
                                                        .build())
                                        .build())
                        .build();

        private static RecordedEvent decoded(io.ridgeline.api.v1.RecordedEvent message) {
            byte[] bytes =
                    ByteString.copyFromUtf8("before").concat(message.toByteString()).toByteArray();
            return new RecordedEvent(bytes, 6, bytes.length - 6);
        }

        @Test
        void hasAllItsFieldsAndIgnoresUnknownOnes() {
            for (RecordedEvent event :
                    new RecordedEvent[] {decoded(message), decoded(message).detach()}) {
                assertThat(event.id()).isEqualTo(ID);
                assertThat(event.stream()).isEqualTo("ström");
                assertThat(event.version()).isEqualTo(1L << 40);
                assertThat(event.partition()).isEqualTo(7);
                assertThat(event.sequence()).isEqualTo(300);
                assertThat(event.type()).isEqualTo("Typ");
                assertThat(event.contentType()).isEqualTo("text/plain");
                assertThat(event.dataText()).isEqualTo("häh");
                assertThat(StandardCharsets.UTF_8.decode(event.data()).toString()).isEqualTo("häh");
                assertThat(event.metadataText()).isEqualTo("{}");
                assertThat(event.tags())
                        .containsExactly(
                                new io.ridgeline.client.Tag("a", "1"),
                                new io.ridgeline.client.Tag("a", "2"),
                                new io.ridgeline.client.Tag("b", ""));
                assertThat(event.tagValues("a")).containsExactly("1", "2");
                assertThat(event.tagValues("c")).isEmpty();
                assertThat(event.created()).isEqualTo(Instant.parse("1969-12-31T23:59:59.999999Z"));
                assertThat(event.schemaId()).isEqualTo(9);
                assertThat(event.partitionKey()).isEqualTo("key");
            }
        }

        @Test
        void hasDefaultsForMissingFields() {
            RecordedEvent event =
                    decoded(
                            io.ridgeline.api.v1.RecordedEvent.newBuilder()
                                    .setId(ID_BYTES)
                                    .setStream("s")
                                    .build());
            assertThat(event.version()).isZero();
            assertThat(event.partitionKey()).isEqualTo("s");
            assertThat(event.contentType()).isEmpty();
            assertThat(event.data().remaining()).isZero();
            assertThat(event.tags()).isEmpty();
            assertThat(event.created()).isEqualTo(Instant.EPOCH);
        }

        @Test
        void isReportedAsAServerErrorIfItIsTruncated() {
            byte[] bytes = message.toByteArray();
            int faults = 0;
            for (int length = 0; length < bytes.length; length++) {
                RecordedEvent event = new RecordedEvent(bytes, 0, length);
                try {
                    // Truncation between two fields leaves a valid, shorter event.
                    assertThat(event.sequence()).isIn(0L, 300L);
                } catch (ServerFaultException e) {
                    faults++;
                    assertThat(e.code()).isEqualTo(ErrorCode.UNRECOGNIZED);
                }
            }
            assertThat(faults).isGreaterThan(bytes.length / 2);
        }
    }

    @Nested
    class APosition {
        @Test
        void isParsedAsItWasPrinted() {
            Position position = Position.parse("0:0:-1,3:1:41,4294967295:0:9223372036854775807");
            assertThat(position.partitions()).hasSize(3);
            assertThat(Position.parse(position.toString())).isEqualTo(position);
            assertThat(Position.of(position.toMessage())).isEqualTo(position);
            assertThat(Position.parse("")).isEqualTo(Position.START);
        }

        @Test
        void isRefusedIfItIsMalformed() {
            for (String text : new String[] {"1", "1:2", "a:0:1", "1:0:1,", "1:0:x"}) {
                assertThatThrownBy(() -> Position.parse(text))
                        .as(text)
                        .isInstanceOf(IllegalArgumentException.class);
            }
        }
    }
}
