package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.event.StreamKey;
import org.junit.jupiter.api.Test;

class StreamVersionCacheTest {
    private static final int LOG = 1;
    private static final int STREAMS_MAX = 100;

    private final StreamVersionCache cache = new StreamVersionCache(STREAMS_MAX);

    private static StreamKey stream(int number) {
        return new StreamKey("s" + number, "s" + number);
    }

    @Test
    void keepsStreamsThatAreInUseAndForgetsOthers() {
        cache.put(LOG, stream(0), 5);
        for (int i = 1; i <= 10 * STREAMS_MAX; i++) {
            cache.put(LOG, stream(i), i);
            assertThat(cache.get(LOG, stream(0))).isEqualTo(5);
        }

        assertThat(cache.get(LOG, stream(1))).isEqualTo(PartitionIndex.NOT_CACHED);
        int cached = 0;
        for (int i = 0; i <= 10 * STREAMS_MAX; i++) {
            cached += cache.get(LOG, stream(i)) == PartitionIndex.NOT_CACHED ? 0 : 1;
        }
        assertThat(cached).isPositive().isLessThanOrEqualTo(STREAMS_MAX);
    }

    @Test
    void keepsFewerStreamsWithLongNames() {
        String key = "k".repeat(512);
        for (int i = 0; i < STREAMS_MAX / 4; i++) {
            cache.put(LOG, new StreamKey(key, "s" + i), i);
        }

        assertThat(cache.get(LOG, new StreamKey(key, "s0"))).isEqualTo(PartitionIndex.NOT_CACHED);
        assertThat(cache.get(LOG, new StreamKey(key, "s24"))).isEqualTo(24);
    }

    @Test
    void returnsTheNewestVersionOfAStream() {
        for (int version = 0; version < 3; version++) {
            cache.put(LOG, stream(0), version);
            for (int i = 1; i <= STREAMS_MAX / 2; i++) {
                cache.put(LOG, stream(i), i);
            }
            assertThat(cache.get(LOG, stream(0))).isEqualTo(version);
        }
    }

    @Test
    void removesTheStreamsOfOneLog() {
        cache.put(LOG, stream(0), 1);
        cache.put(2, stream(0), 2);

        cache.removeAll(LOG);

        assertThat(cache.get(LOG, stream(0))).isEqualTo(PartitionIndex.NOT_CACHED);
        assertThat(cache.get(2, stream(0))).isEqualTo(2);
    }
}
