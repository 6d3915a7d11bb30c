package io.ridgeline.engine.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Versions 0 to 9 are trimmed. Each has ten times its version as its ordinal.
class ReleasePlanTest {
    private static final StreamKey STREAM = new StreamKey("s", "s");

    private static GroupHold group(String name, long checkpoint) {
        return new GroupHold(name, ByteBuffer.allocate(0), 1, checkpoint, Map.of());
    }

    private static ReleasePlan plan(
            long forcedEnd, long firstAtCreation, LongPredicate selects, GroupHold... holds) {
        ReleasePlan plan = new ReleasePlan(10, forcedEnd, List.of(holds), _ -> firstAtCreation);
        boolean _ =
                LongStream.range(0, 12)
                        .allMatch(version ->
                                plan.add(
                                        STREAM, version, 10 * version, _ -> selects.test(version)));
        return plan;
    }

    @Test
    void theSlowestGroupKeepsTheEventsAfterItsCheckpoint() {
        ReleasePlan plan = plan(0, 0, _ -> true, group("fast", 70), group("slow", 30));
        assertThat(plan.freedEnd()).isEqualTo(4);
        assertThat(plan.holder()).isEqualTo("slow");
        assertThat(plan.gaps()).isEmpty();
    }

    @Test
    void aParkedStreamKeepsItsEventsFromTheFailedOneOn() {
        GroupHold parked = new GroupHold("g", ByteBuffer.allocate(0), 1, 500, Map.of(STREAM, 20L));
        assertThat(plan(0, 0, _ -> true, parked).freedEnd()).isEqualTo(2);
    }

    @Test
    void aGroupKeepsNoEventThatItDoesNotSelectOrThatIsNotTrimmed() {
        ReleasePlan plan = plan(0, 0, version -> version >= 10, group("g", -1));
        assertThat(plan.freedEnd()).isEqualTo(10);
        assertThat(plan.holder()).isNull();
    }

    @Test
    void aGroupKeepsNoEventThatWasTrimmedBeforeItExisted() {
        assertThat(plan(0, 6, _ -> true, group("g", -1)).freedEnd()).isEqualTo(6);
    }

    @Test
    void aForcedTrimLeavesAGapAndLaterTrimsStillWait() {
        ReleasePlan plan = plan(5, 0, _ -> true, group("done", 40), group("slow", 10));
        assertThat(plan.freedEnd()).isEqualTo(5);
        assertThat(plan.gaps()).isEqualTo(Map.of("slow", 2L));
    }

    @Test
    void aForcedTrimWaitsForALeaderThatCanStoreTheGap() {
        GroupHold old = new GroupHold("g", ByteBuffer.allocate(0), -1, 10, Map.of());
        ReleasePlan plan = plan(10, 0, _ -> true, old);
        assertThat(plan.freedEnd()).isEqualTo(2);
        assertThat(plan.gaps()).isEmpty();
    }
}
