package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MemTableTest {
    private static final int LOG = 3;
    private static final int EVENTS = 200_000;

    /// Writers wait for lookups. If one of these visited all ids, or all postings of the stream,
    /// this test would take hours.
    @Test
    void aLookupIsFastInALargeTable() {
        MemTable table = new MemTable();
        SplittableRandom random = new SplittableRandom(1);
        long[] ids = new long[EVENTS];
        for (int i = 0; i < EVENTS; i++) {
            ids[i] = random.nextLong();
            table.add(PostingKind.IDS, ids[i], 0, EntryRef.of(LOG, i + 1));
            table.add(PostingKind.STREAMS, 7, i, EntryRef.of(LOG, i + 1));
        }
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < EVENTS; i++) {
                Postings found = new Postings();
                table.findIdOfAnyKey(ids[i] ^ 5, LOG, found);
                table.postings(PostingKind.STREAMS).postingsUpTo(7, LOG, i, 1, found);
                table.postings(PostingKind.STREAMS).postingsAfter(7, LOG, i - 1, 1, found);
                assertThat(indexes(found)).contains(i + 1L).endsWith(i + 1L, i + 1L);
            }
        }
    }

    @Test
    void findsTheSamePostingsAsASimpleList() {
        SplittableRandom random = new SplittableRandom(2);
        for (int round = 0; round < 300; round++) {
            MemTable table = new MemTable();
            List<Long> versions = new ArrayList<>();
            long version = 0;
            int count = 1 + random.nextInt(200);
            for (int i = 0; i < count; i++) {
                table.add(PostingKind.STREAMS, 7, version, EntryRef.of(LOG, version + 1));
                table.add(
                        PostingKind.STREAMS,
                        random.nextInt(8, 11),
                        i,
                        EntryRef.of(LOG, 1_000_000 + i));
                versions.add(version);
                version += 1 + random.nextInt(3);
            }
            long bound = random.nextLong(-1, version + 1);
            int max = 1 + random.nextInt(20);
            Postings upTo = new Postings();
            table.postings(PostingKind.STREAMS).postingsUpTo(7, LOG, bound, max, upTo);
            assertThat(indexes(upTo))
                    .isEqualTo(
                            versions.reversed().stream()
                                    .filter(each -> each <= bound)
                                    .limit(max)
                                    .map(each -> each + 1)
                                    .toList());
            Postings after = new Postings();
            table.postings(PostingKind.STREAMS).postingsAfter(7, LOG, bound, max, after);
            assertThat(indexes(after).reversed())
                    .isEqualTo(
                            versions.stream()
                                    .filter(each -> each > bound)
                                    .limit(max)
                                    .map(each -> each + 1)
                                    .toList());
        }
    }

    private static List<Long> indexes(Postings postings) {
        List<Long> indexes = new ArrayList<>();
        for (int i = 0; i < postings.count(); i++) {
            indexes.add(postings.index(i));
        }
        return indexes;
    }
}
