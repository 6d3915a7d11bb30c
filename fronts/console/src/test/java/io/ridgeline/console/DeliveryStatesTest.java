package io.ridgeline.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ridgeline.api.v1.GroupStatus;
import org.junit.jupiter.api.Test;

class DeliveryStatesTest {
    @Test
    void theEarliestTimeOfCreationComesFromTheFilterAndNotFromATextInIt() {
        GroupStatus.Builder status = GroupStatus.newBuilder();
        status.getDefinitionBuilder().getFilterBuilder().addTypes("\" created_from_micros: 1");
        assertThat(createdFromMicros(status)).isEqualTo(Long.MIN_VALUE);
        status.getDefinitionBuilder().getFilterBuilder().setCreatedFromMicros(42);
        assertThat(createdFromMicros(status)).isEqualTo(42);
    }

    private static long createdFromMicros(GroupStatus.Builder status) {
        return DeliveryStates.createdFromMicros(
                TextFormat.printer().emittingSingleLine(true).printToString(status));
    }
}
