package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.NewTimer;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class TimerChangeTest {
    @Test
    void timesAreRoundedUpSoThatNoTimerFiresEarly() {
        TimerChange at = TimerChange.at("t", Instant.EPOCH.plusNanos(1_001), "Due");
        TimerChange after = TimerChange.after("t", Duration.ofNanos(1), "Due");

        assertThat(at.toMessage("s").getSet().getDueMicros()).isEqualTo(2);
        assertThat(after.toMessage("s").getSet().getDelayMicros()).isOne();
    }

    @Test
    void theMessageDescribesTheWholeEvent() {
        TimerChange change =
                TimerChange.after("t", Duration.ZERO, "Due")
                        .withTag("k", "v")
                        .withTag("k", "v")
                        .withSchemaId(2)
                        .withMetadata(new byte[] {'m'})
                        .paused();
        NewTimer.Builder expected =
                NewTimer.newBuilder()
                        .setType("Due")
                        .setDelayMicros(0)
                        .setSchemaId(2)
                        .setMetadata(ByteString.copyFromUtf8("m"))
                        .setPaused(true);
        expected.addTagsBuilder().setKey("k").setValue("v");

        assertThat(change.toMessage("s").getSet()).isEqualTo(expected.build());
    }

    @Test
    void impossibleTimersAreRefused() {
        assertThatThrownBy(() -> TimerChange.after("t", Duration.ofNanos(-1), "Due"))
                .hasMessageContaining("expected zero to 100 years");
        assertThatThrownBy(() -> TimerChange.after("t", Duration.ofDays(40_000), "Due"))
                .hasMessageContaining("expected zero to 100 years");
        assertThatThrownBy(() -> TimerChange.at("t", Instant.MAX, "Due"))
                .hasMessageContaining("expected a time from 1970 to 9999");
        assertThatThrownBy(() -> TimerChange.cancel("t").withTag("k", "v"))
                .hasMessage("the cancellation of timer t has no event to describe");
    }
}
