package io.ridgeline.runtime.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.refusal.RefusedException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReplicaExportTest {
    @Test
    void aBucketThatDoesNotAnswerSaysNothingAboutItsReplica() {
        assertThatThrownBy(
                        () -> ReplicaExport.status(new CompletableFuture<String>(), Duration.ZERO))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> {
                            assertThat(refused.refusal().code()).isEqualTo(ErrorCode.NOT_READY);
                            assertThat(refused.refusal().message())
                                    .contains("does not respond")
                                    .doesNotContain("fenced");
                        });
    }
}
