package io.ridgeline.runtime.append.message;

import static io.ridgeline.runtime.access.TestConfig.config;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.AppendAcrossRequest;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.runtime.trace.TraceHeaders;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppendTimeoutTest {
    private static final AppendLimits LIMITS =
            AppendLimits.of(config(Map.of("ridgeline.timings.write-timeout-max", "7s")));

    /// -1 is the highest unsigned number.
    @ParameterizedTest
    @CsvSource({"0,5000", "6999,6999", "7001,7000", "3600000,7000", "-1,7000"})
    void aLongTimeoutIsShortenedToTheConfiguredMaximum(int given, long used) {
        AppendRequest.Builder append =
                AppendRequest.newBuilder()
                        .addEvents(
                                NewEvent.newBuilder()
                                        .setId(ByteString.copyFromUtf8("0123456789abcdef"))
                                        .setStream("s")
                                        .setType("T"));
        byte[] across =
                AppendAcrossRequest.newBuilder()
                        .addParts(append)
                        .setTimeoutMillis(given)
                        .build()
                        .toByteArray();

        assertThat(
                        AppendRequestParser.parseRequest(
                                        append.setTimeoutMillis(given).build().toByteArray(),
                                        LIMITS,
                                        new Arrival(1, () -> 1, TraceHeaders.NONE))
                                .timeoutMillis())
                .isEqualTo(used);
        assertThat(
                        AppendRequestParser.parseParts(
                                        across, LIMITS, new Arrival(1, () -> 1, TraceHeaders.NONE))
                                .timeoutMillis())
                .isEqualTo(used);
    }
}
