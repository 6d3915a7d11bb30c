package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.storage.file.segment.Location;
import org.junit.jupiter.api.Test;

class EntryLocationsTest {
    private final EntryLocations found = new EntryLocations(Integer.MAX_VALUE);

    private void add(int count, long segment, int distanceBytes) {
        for (int i = 0; i < count; i++) {
            found.add(found.count() + 1L, Location.of(segment, i * distanceBytes), 400, null);
        }
    }

    @Test
    void aScanHasManyEntriesAndCanContinueInTheNextSegment() {
        add(31, 1, 12_000);
        assertThat(found.isScan()).isFalse();
        add(100, 2, 12_000);
        assertThat(found.isScan()).isTrue();
    }

    @Test
    void aStreamThatBeginsWithABurstIsNoScan() {
        add(40, 1, 400);
        assertThat(found.isScan()).isTrue();
        add(20, 2, 1 << 20);
        assertThat(found.isScan()).isFalse();
    }
}
