package io.ridgeline.engine.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.Selection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Partition 1 is the child of partition 0. Each log has at most one record.
class ProgressRecordsTest {
    private static final PartitionId PARENT = new PartitionId(0);
    private static final PartitionId CHILD = new PartitionId(1);
    private static final TimerProgress STORED = new TimerProgress(5, 100, 200);

    private final Map<PartitionId, Entry> records = new HashMap<>();
    private int history;

    private Transaction store(PartitionId in) {
        Transaction record =
                ProgressRecords.toTransaction(
                        new Logs(PARENT), new TreeMap<>(Map.of(PARENT, STORED)), 0);
        records.put(in, Entry.of(in, new LogPosition(1, 1), record));
        return record;
    }

    @Test
    void aRecordKeepsItsStoredForm() {
        history = 3;
        Transaction record = store(PARENT);
        byte[] data = new byte[record.firstEvent().dataLength()];
        record.firstEvent().copyData(data, 0);

        assertThat(HexFormat.of().formatHex(data))
                .isEqualTo(
                        "01"
                                + "00000000"
                                + "01"
                                + "00000000"
                                + "00000003"
                                + "0a"
                                + "c801"
                                + "9003");
    }

    @Test
    void aChildContinuesFromItsParent() {
        store(PARENT);

        assertThat(ProgressRecords.read(new Logs(CHILD)))
                .isEqualTo(Map.of(PARENT, STORED, CHILD, TimerProgress.NONE));
    }

    @Test
    void aRecordOfTheParentInTheChildIsIgnored() {
        store(CHILD);

        assertThat(ProgressRecords.read(new Logs(CHILD)))
                .isEqualTo(Map.of(PARENT, TimerProgress.NONE, CHILD, TimerProgress.NONE));
    }

    /// The loss may have taken the end of a timer that the record has passed.
    @Test
    void aRecordIsVoidAfterALoss() {
        store(PARENT);
        history++;

        assertThat(ProgressRecords.read(new Logs(PARENT)))
                .isEqualTo(Map.of(PARENT, TimerProgress.NONE));
    }

    private final class Logs implements TimerLogs {
        private final PartitionId partition;

        Logs(PartitionId partition) {
            this.partition = partition;
        }

        @Override
        public PartitionId partition() {
            return partition;
        }

        @Override
        public List<PartitionId> parentsOf(PartitionId log) {
            return log.equals(CHILD) ? List.of(PARENT) : List.of();
        }

        @Override
        public boolean owns(String partitionKey) {
            return true;
        }

        @Override
        public int history(PartitionId log) {
            return history;
        }

        @Override
        public long lastSequence(PartitionId log) {
            return records.containsKey(log) ? 0 : -1;
        }

        @Override
        public boolean mayHaveTimersAfter(PartitionId log, long sequence) {
            return false;
        }

        @Override
        public List<Entry> select(
                PartitionId log,
                Selection selection,
                long sequence,
                Direction direction,
                int bytesMax) {
            return transactionAt(log, sequence);
        }

        @Override
        public List<Entry> transactionAt(PartitionId log, long sequence) {
            return List.of(records.get(log));
        }

        @Override
        public Optional<Transaction> transactionFrom(StreamKey stream, long version) {
            return Optional.empty();
        }

        @Override
        public Optional<EventLocation> event(String partitionKey, UUID id) {
            return Optional.empty();
        }

        @Override
        public boolean isDeleted(StreamKey stream) {
            return false;
        }
    }
}
