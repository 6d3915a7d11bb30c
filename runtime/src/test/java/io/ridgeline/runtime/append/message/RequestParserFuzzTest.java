package io.ridgeline.runtime.append.message;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.ridgeline.api.v1.AppendAcrossRequest;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendStreamRequest;
import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.trace.TraceHeaders;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.tck.Fuzzer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestParserFuzzTest {
    private static final AppendLimits LIMITS =
            new AppendLimits(1 << 20, 4 << 20, 1_000, 512, 64, 5_000, 60_000);
    private static final long NOW = 1_700_000_000_000_000L;
    private static final Arrival ARRIVAL = new Arrival(NOW, () -> NOW, TraceHeaders.NONE);
    private static final String EVENT =
            "events { id: 'event-0123456789' stream: 's' type: 'T' data: '{}' metadata: '{}' created_micros: 5 schema_id: 1 tags { key: 'k' value: 'ä' } } ";
    private static final List<AppendRequest> REQUESTS =
            Stream.of(
                            EVENT
                                    + "partition_key: 'p' timeout_millis: 9 conditions { stream { stream: 's' exact_version: 3 } }",
                            EVENT
                                    + "traceparent: '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01' tracestate: 'a=1' after_ordinal: 7",
                            EVENT
                                    + "conditions { no_match { query { items { types: 'T' tags { key: 'k' value: 'v' } } } after { partition: 1 sequence: 2 } } }",
                            EVENT
                                    + "conditions { timers_supported {} } timers { stream: 's' name: 'n' set { type: 'Due' delay_micros: 60000000 tags { key: 'k' value: 'v' } } } timers { stream: 's' name: 'm' cancel {} }",
                            "trim { id: 'trim--0123456789' stream: 's' keep_last: 2 }")
                    .map(RequestParserFuzzTest::request)
                    .toList();

    @Test
    void theSamplesAreValid() {
        assertThat(REQUESTS)
                .allSatisfy(request ->
                        assertThat(
                                        AppendRequestParser.parseRequest(
                                                        request.toByteArray(), LIMITS, ARRIVAL)
                                                .refusal())
                                .isNull());
    }

    @Test
    void anAppendIsRefusedOrGivesAReadableTransaction() {
        for (AppendRequest request : REQUESTS) {
            fuzzer(request.toByteArray())
                    .run(input -> check(AppendRequestParser.parseRequest(input, LIMITS, ARRIVAL)));
        }
    }

    @Test
    void aStreamOfAppendsIsParsedOrRefused() {
        fuzzer(AppendStreamRequest.newBuilder().addAllAppends(REQUESTS).build().toByteArray())
                .run(input ->
                        AppendRequestParser.parseStreamRequest(input, 100, LIMITS, ARRIVAL)
                                .forEach(RequestParserFuzzTest::check));
    }

    @Test
    void thePartsOfATransactionAreParsedOrRefused() {
        AppendAcrossRequest parts =
                AppendAcrossRequest.newBuilder()
                        .addParts(request(EVENT + "partition_key: 'a'"))
                        .addParts(request(EVENT + "partition_key: 'b'"))
                        .setTimeoutMillis(9)
                        .build();
        fuzzer(parts.toByteArray())
                .run(input ->
                        AppendRequestParser.parseParts(input, LIMITS, ARRIVAL)
                                .parts()
                                .forEach(RequestParserFuzzTest::check));
    }

    /// The message lies between other bytes, which the reader must not touch.
    @Test
    void protoReaderAcceptsNothingThatTheLibraryRefuses() {
        Fuzzer.of(REQUESTS.stream().map(AppendRequest::toByteArray).toList())
                .refusing(MalformedProtoException.class)
                .run(input -> {
                    byte[] padded = ByteBuffer.allocate(input.length + 16).put(8, input).array();
                    ProtoReader in = new ProtoReader(padded, 8, 8 + input.length);
                    while (in.field() != 0) {
                        if (in.isSized()) {
                            assertThat(in.bytes().limit()).isLessThanOrEqualTo(8 + input.length);
                        } else if (in.isNumber()) {
                            in.number();
                        } else {
                            in.skip();
                        }
                    }
                    UnknownFieldSet _ = UnknownFieldSet.parseFrom(input);
                });
    }

    private static void check(ParsedAppend append) {
        Transaction transaction = append.transaction();
        if (transaction != null) {
            assertThat(append.refusal()).isNull();
            assertThat(Transaction.parse(transaction.payload()).types())
                    .isEqualTo(transaction.types());
        }
    }

    private static Fuzzer fuzzer(byte[] sample) {
        return Fuzzer.of(sample)
                .refusing(MalformedProtoException.class)
                .refusing(RefusedException.class);
    }

    private static AppendRequest request(String text) {
        try {
            return TextFormat.parse(text, AppendRequest.class);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(e);
        }
    }
}
