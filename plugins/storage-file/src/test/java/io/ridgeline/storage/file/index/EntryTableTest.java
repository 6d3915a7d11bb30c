package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EntryTableTest {
    private static final String NAME = "table";
    private static final long FIRST_INDEX = 1_000;
    private static final long FIRST_SEQUENCE = 77;

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulatedDisk disk = new SimulatedDisk(random);

    /// The numbers of events by row, of one log each. Most of them mislead an estimate.
    private final List<IntUnaryOperator> logs =
            List.of(
                    _ -> 1,
                    _ -> 0,
                    _ -> random.nextInt(4),
                    row -> row == 0 ? 20_000 : 1,
                    row -> row > 4_900 ? 200 : 1,
                    row -> row % 1_000 < 900 ? 0 : 5);

    @ParameterizedTest
    @CsvSource({"1, false", "300, true", "5000, false", "5000, true"})
    void eachSequenceLeadsToTheLastEntryThatDoesNotBeginAfterIt(int rows, boolean isDense)
            throws IOException {
        int[][] eventCounts = new int[logs.size()][rows];
        try (var writer = new EntryTable.Writer(disk, NAME, new RunFormat(isDense, isDense))) {
            for (int log = 0; log < logs.size(); log++) {
                long sequence = FIRST_SEQUENCE;
                for (int row = 0; row < rows; row++) {
                    int count = logs.get(log).applyAsInt(row);
                    eventCounts[log][row] = count;
                    writer.add(log + 1, FIRST_INDEX + row, row, 1, count, sequence, 1, false);
                    sequence += count;
                }
            }
            writer.finish();
        }

        try (EntryTable table = new EntryTable(disk, NAME)) {
            for (int log = 0; log < logs.size(); log++) {
                assertSequences(table, log + 1, eventCounts[log]);
            }
        }
    }

    private static void assertSequences(EntryTable table, int logId, int[] eventCounts) {
        EntryTable.Range range = Objects.requireNonNull(table.range(logId));
        long sequence = FIRST_SEQUENCE;
        assertThat(table.indexOfSequence(range, sequence - 1)).isEqualTo(-1);
        for (int row = 0; row < eventCounts.length; row++) {
            for (int event = 0; event < eventCounts[row]; event++) {
                assertThat(table.indexOfSequence(range, sequence++))
                        .as("log %d", logId)
                        .isEqualTo(FIRST_INDEX + row);
            }
        }
        assertThat(table.indexOfSequence(range, sequence)).isEqualTo(range.lastIndex());
        assertThat(table.indexOfSequence(range, Long.MAX_VALUE)).isEqualTo(range.lastIndex());
    }
}
