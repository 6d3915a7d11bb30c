package io.ridgeline.runtime.group.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GroupOriginTest {
    private final GroupOrigin origin =
            new GroupOrigin(7, new TreeMap<>(Map.of(new PartitionId(1), 9L)), 3);

    @Test
    void theStoredFormKeepsThePlacesAndTheFirstVersion() {
        assertThat(GroupOrigin.of(7, origin.places())).isEqualTo(origin);
    }

    /// Release 0.4 reads only pairs, and drops those that are not after the start.
    @Test
    void theFirstVersionLooksLikeAPlace() {
        for (ByteReader in = new ByteReader(origin.places()); in.remaining() > 0; ) {
            assertThat(in.small()).isPositive();
            assertThat(in.size()).isGreaterThan(origin.after());
        }
    }
}
