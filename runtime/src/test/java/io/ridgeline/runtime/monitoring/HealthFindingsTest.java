package io.ridgeline.runtime.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.HealthFinding;
import io.ridgeline.api.v1.PeerDetails;
import io.ridgeline.runtime.memory.MemoryShare;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HealthFindingsTest {
    private final HealthFindings findings = new HealthFindings("a");

    private List<String> messages() {
        return findings.toList().stream().map(HealthFinding::getMessage).toList();
    }

    private static List<PeerDetails> peers(Double... offsets) {
        return Stream.of(offsets)
                .map(offset ->
                        PeerDetails.newBuilder()
                                .setConnected(true)
                                .setClockOffsetSeconds(offset)
                                .build())
                .toList();
    }

    @Test
    void onlyTheNodeThatDisagreesWithMostOthersHasAWrongClock() {
        findings.checkPeers(peers(0.0, 30.0));
        findings.checkPeers(peers(-20.0, -20.0));
        assertThat(messages()).containsExactly("its clock is 20 s ahead of those of other nodes");
    }

    @Test
    void aDiskThatFillsIsReportedAfterTenMinutes() {
        DiskForecast forecast = new DiskForecast();
        for (long minute = 0; minute <= 10; minute++) {
            assertThat(messages()).isEmpty();
            findings.checkDisk(
                    forecast.sample(1_000, 300 - minute, TimeUnit.MINUTES.toNanos(minute)).build(),
                    Duration.ofMillis(50));
        }
        assertThat(messages())
                .containsExactly("at the recent rate, the disk will be full within 5 h");
    }

    @Test
    void workThatWaitsForSpaceIsReportedOnceForAllBuckets() {
        findings.checkBackgroundWork(List.of("erasing", "merging the index"));
        findings.checkBackgroundWork(List.of("erasing"));
        assertThat(messages())
                .containsExactly(
                        "erasing waits for disk space", "merging the index waits for disk space");
    }

    @Test
    void readersAreSlowOnceTheyHoldMostOfTheirMemory() {
        MemoryShare responses = new MemoryShare(8 << 20);
        for (int i = 0; i < 5; i++) {
            responses.take(1 << 20);
            findings.checkReaders(responses, Map.of());
        }
        assertThat(messages())
                .containsExactly("responses that clients have not read hold 5 of 8 MiB");
    }

    @Test
    void everyCodeHasARunbook() {
        assertThat(Path.of("../docs/operating/runbooks.md"))
                .content()
                .contains(Stream.of(HealthCode.values()).map(code -> "`" + code + "`").toList());
    }
}
