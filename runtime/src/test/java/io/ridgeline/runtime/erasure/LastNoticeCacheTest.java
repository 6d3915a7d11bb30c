package io.ridgeline.runtime.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class LastNoticeCacheTest {
    private static final PartitionId PARTITION = new PartitionId(0);

    private static Transaction withId(int id) {
        return Trim.tombstone(new StreamKey("key", "stream")).toTransaction(new UUID(0, id), 0);
    }

    @Test
    void aNoticeIsKnownOnlyForItsRecordAndPartition() {
        LastNoticeCache notices = new LastNoticeCache();
        LastNoticeCache.Notice known = notices.put(PARTITION, withId(1), withId(2));

        assertThat(known)
                .isEqualTo(new LastNoticeCache.Notice(new UUID(0, 1), "key", new UUID(0, 2)));
        assertThat(notices.get(PARTITION, withId(1))).contains(known);
        assertThat(notices.get(PARTITION, withId(3))).isEmpty();
        assertThat(notices.get(new PartitionId(1), withId(1))).isEmpty();
    }
}
