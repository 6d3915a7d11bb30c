package io.ridgeline.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.springframework.boot.health.contributor.Health;

class BoundedHealthIndicatorTest {
    private final Semaphore answers = new Semaphore(0);
    private final BoundedHealthIndicator indicator =
            new BoundedHealthIndicator(
                    () -> {
                        answers.acquireUninterruptibly();
                        return Health.up().build();
                    },
                    Duration.ofMillis(1));

    @Test
    void aCheckThatHangsLeavesThePreviousResultAndIsNotRepeated() {
        assertThat(indicator.health()).isEqualTo(Health.unknown().build());

        answers.release();
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> {
                    assertThat(indicator.health()).isEqualTo(Health.up().build());
                    assertThat(answers.getQueueLength()).isOne();
                });

        assertThat(indicator.health()).isEqualTo(Health.up().build());
        assertThat(answers.getQueueLength()).isOne();
        answers.release();
    }
}
