package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.tck.TestEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Searches the names of a tail between its changes, and compares with a plain list.
class TailNamesTest {
    private static final int LOG_ID = 3;

    private final SplittableRandom random = new SplittableRandom(1);
    private final LogTail tail = new LogTail(1);

    /// The streams that begin in each entry, from index 1 on.
    private final List<List<StreamKey>> model = new ArrayList<>();

    private int names;

    private String prefix() {
        return "aé".substring(0, random.nextInt(3)) + (random.nextBoolean() ? "" : "b");
    }

    private void setNames(long index) {
        List<String> streams =
                Stream.generate(() -> prefix() + random.nextInt(100) + "-" + names++)
                        .limit(1 + random.nextInt(3))
                        .toList();
        Transaction transaction =
                Transaction.of(
                        streams.getLast(),
                        streams.stream()
                                .map(stream -> TestEntries.event(TestEntries.id(1), stream, 0))
                                .toList());
        tail.setSearchKeys(index, new long[0], NewStreams.pack(transaction));
        model.set((int) index - 1, transaction.streams());
    }

    private void change() {
        long index = random.nextLong(tail.firstIndex(), tail.indexEnd() + 1);
        int choice = tail.contains(index) ? random.nextInt(12) : -1;
        if (choice == 0) {
            tail.truncateAfter(index);
            model.subList((int) index, model.size()).clear();
        } else if (choice == 1) {
            tail.dropBefore(index);
            model.subList(0, (int) index - 1).replaceAll(_ -> List.of());
        } else if (choice == 2) {
            setNames(index);
        } else {
            for (int left = random.nextInt(100); left > 0; left--) {
                tail.add(0, 1, 1, 0, 1, 0, null);
                model.add(List.of());
                if (random.nextBoolean()) {
                    setNames(model.size());
                }
            }
        }
    }

    @Test
    void givesTheSamePagesAsAScan() {
        for (int step = 0; step < 1_000; step++) {
            if (step % 4 == 0) {
                change();
            }
            String prefix = prefix();
            StreamKey after = new StreamKey("", prefix() + random.nextInt(100));
            int lastIndex = random.nextBoolean() ? model.size() : random.nextInt(model.size() + 1);
            int countMax = 1 << random.nextInt(8);
            NameSearch search = new NameSearch(LOG_ID, prefix, after, lastIndex, countMax);
            TailNames shared = tail.names(LOG_ID);

            shared.addTo(search);
            search.addTail(tail.newStreamsFrom(shared.indexEnd()), shared.indexEnd());

            assertThat(search.result())
                    .isEqualTo(
                            model.subList(0, lastIndex).stream()
                                    .flatMap(List::stream)
                                    .filter(each -> each.stream().startsWith(prefix))
                                    .filter(each -> StreamKey.BY_NAME.compare(each, after) > 0)
                                    .sorted(StreamKey.BY_NAME)
                                    .limit(countMax)
                                    .toList());
        }
    }
}
