package io.ridgeline.engine.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.Samples;
import io.ridgeline.engine.context.ByteBudget;
import io.ridgeline.spi.storage.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecentEntriesProperties {
    private static final long FIRST = 10;

    /// The model: all entries ever added, and the number of dropped ones.
    private final List<Entry> added = new ArrayList<>();

    private int kept;
    private final ByteBudget shared = new ByteBudget(Long.MAX_VALUE);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void behaveLikeAList(long seed) {
        Random random = new Random(seed);
        long bytesMax = 200L + random.nextInt(20_000);
        RecentEntries recent = new RecentEntries(FIRST, bytesMax, shared);
        for (int step = 0; step < 2_000; step++) {
            if (random.nextInt(50) == 0) {
                long index = FIRST - 1 + random.nextInt(added.size() + 1);
                recent.dropUpTo(index);
                kept = Math.max(kept, (int) (index - FIRST + 1));
            } else {
                Entry entry = Samples.entry(FIRST + added.size(), random.nextInt(100));
                added.add(entry);
                recent.add(entry);
                while (bytes(kept, added.size()) > bytesMax) {
                    kept++;
                }
            }
            assertAgreement(recent, random);
        }
    }

    private void assertAgreement(RecentEntries recent, Random random) {
        assertThat(recent.firstIndex()).isEqualTo(FIRST + kept);
        assertThat(shared.usedBytes()).isEqualTo(bytes(kept, added.size()));
        if (kept == added.size()) {
            return;
        }
        int from = kept + random.nextInt(added.size() - kept);
        int limit = 1 + random.nextInt(20);
        long bytesLimit = random.nextInt(1_000);
        List<Entry> expected = new ArrayList<>();
        for (int i = from; i < added.size(); i++) {
            if (i > from && (expected.size() == limit || bytes(from, i + 1) > bytesLimit)) {
                break;
            }
            expected.add(added.get(i));
        }
        assertThat(recent.from(FIRST + from, bytesLimit, limit)).isEqualTo(expected);
    }

    private long bytes(int from, int end) {
        return added.subList(from, end).stream().mapToLong(Entry::lengthBytes).sum();
    }

    @Test
    void shareOneMemoryLimitAmongPartitions() {
        int one = Samples.entry(1, 100).lengthBytes();
        ByteBudget both = new ByteBudget(3L * one);
        RecentEntries busy = new RecentEntries(1, Long.MAX_VALUE, both);
        RecentEntries quiet = new RecentEntries(1, Long.MAX_VALUE, both);

        for (int index = 1; index <= 10; index++) {
            busy.add(Samples.entry(index, 100));
        }
        quiet.add(Samples.entry(1, 100));

        assertThat(both.usedBytes()).isEqualTo(3L * one);
        assertThat(busy.firstIndex()).isEqualTo(8);
        assertThat(quiet.firstIndex()).as("read from the log").isEqualTo(2);

        busy.dropAll();

        assertThat(both.usedBytes()).isZero();
        quiet.add(Samples.entry(2, 100));
        assertThat(quiet.from(2, 1, 1)).hasSize(1);
    }
}
