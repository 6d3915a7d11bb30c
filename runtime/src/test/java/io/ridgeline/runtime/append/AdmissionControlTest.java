package io.ridgeline.runtime.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.runtime.memory.MemoryShare;
import org.junit.jupiter.api.Test;

class AdmissionControlTest {

    @Test
    void anAppendIsAdmittedOnlyWhileThereIsMemoryForIt() {
        AdmissionControl admission =
                new AdmissionControl(
                        new MemoryShare(100 + 2 * AdmissionControl.APPEND_OVERHEAD_BYTES));
        assertThat(admission.tryAcquire(60)).isTrue();
        assertThat(admission.tryAcquire(60)).isFalse();
        assertThat(admission.tryAcquire(40)).isTrue();
        assertThat(admission.tryAcquire(0)).isFalse();
        admission.count(2, 100);
        assertThat(admission.appends()).isEqualTo(2);
        assertThat(admission.bytes()).isEqualTo(100);
        admission.release(1, 60);
        assertThat(admission.bytes()).isEqualTo(40);
        assertThat(admission.tryAcquire(60)).isTrue();
        admission.cancel(60);
        assertThat(admission.bytes()).isEqualTo(40);
        assertThat(admission.tryAcquire(60)).isTrue();
    }
}
