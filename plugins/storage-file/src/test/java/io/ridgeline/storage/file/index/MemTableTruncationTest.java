package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MemTableTruncationTest {
    private static final int LOGS = 3;

    /// Their slots are around the end of a hash table of any size, where runs of slots wrap.
    private static final long[] KEYS =
            LongStream.range(-40, 40).map(i -> ((i >> 1) << 32) | (i & 1)).toArray();

    private static final long[] MANY_TERMS = LongStream.range(0, PackedTerms.COUNT_MIN).toArray();

    @Test
    void aTableThatIsTruncatedInPlaceAnswersLikeACopy() {
        for (int seed = 0; seed < 20; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            MemTable table = new MemTable();
            MemTable model = new MemTable();
            long[] lastIndexes = new long[LOGS];
            for (int step = 0; step < 300; step++) {
                int log = random.nextInt(LOGS);
                if (random.nextInt(15) > 0) {
                    long entry = EntryRef.of(log, ++lastIndexes[log]);
                    // Half of the entries have one key, whose list is long. For odd seeds, logs
                    // share keys.
                    int choice = random.nextBoolean() ? 0 : random.nextInt(KEYS.length / LOGS);
                    long key = KEYS[choice * LOGS + (seed % 2 == 0 ? log : 0)];
                    add(table, key, entry);
                    add(model, key, entry);
                } else {
                    long last = Math.max(0, lastIndexes[log] - random.nextInt(12));
                    lastIndexes[log] = last;
                    LongPredicate isKept =
                            entry -> EntryRef.logId(entry) != log || EntryRef.index(entry) <= last;
                    model = model.copy(isKept);

                    assertThat(table.retain(isKept)).isSameAs(table);

                    assertThat(answers(table)).as("seed %d", seed).isEqualTo(answers(model));
                }
            }
        }
    }

    @Test
    void aTruncationLeavesTheTableOfAFlushAsItIs() {
        MemTable table = new MemTable();
        add(table, KEYS[0], EntryRef.of(0, 1));
        List<Object> before = answers(table);
        table.freeze();

        MemTable truncated = table.retain(_ -> false);

        assertThat(answers(table)).isEqualTo(before);
        assertThat(answers(truncated)).isEqualTo(answers(new MemTable()));
        table.clear();
        assertThat(table.retain(_ -> false)).as("a spare table").isSameAs(table);
    }

    private static void add(MemTable table, long key, long entry) {
        long index = EntryRef.index(entry);
        table.add(PostingKind.IDS, key, 0, entry);
        table.add(PostingKind.STREAMS, key, index, entry);
        table.addTerms(index % 5 == 0 ? MANY_TERMS : new long[] {key}, entry);
    }

    private static List<Object> answers(MemTable table) {
        List<Object> answers = new ArrayList<>(List.of(table.idCount(), table.termCount()));
        MemPostings streams = table.postings(PostingKind.STREAMS);
        for (int log : IntStream.range(0, LOGS).toArray()) {
            for (long key : KEYS) {
                answers.add(indexes(found -> table.findId(key, log, found)));
                answers.add(indexes(found -> table.findTerm(key, log, 1, 100, found)));
                answers.add(indexes(found -> streams.postingsAfter(key, log, 10, 2, found)));
                answers.add(indexes(found -> streams.postingsUpTo(key, log, 30, 2, found)));
            }
        }
        return answers;
    }

    private static List<Long> indexes(Consumer<Postings> lookup) {
        Postings found = new Postings();
        lookup.accept(found);
        return LongStream.of(found.indexesBetween(0, Long.MAX_VALUE)).boxed().toList();
    }
}
