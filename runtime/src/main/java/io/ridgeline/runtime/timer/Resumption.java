package io.ridgeline.runtime.timer;

import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.timer.TimerGate;
import io.ridgeline.runtime.context.AgreedTime;
import io.ridgeline.runtime.register.Stamp;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.spi.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The last time that an operator has resumed timers. An older one only holds more of them back.
///
/// @param stamp the cluster, the losses and the time that the operator has accepted
/// @param ordinal the last ordinal at that time
record Resumption(Stamp stamp, long ordinal) {
    static final Resumption NONE = new Resumption(Stamp.NONE, -1);

    /// {@return the gate for the timers of a partition}
    ///
    /// @param logs the partition and its ancestors, sorted
    TimerGate gate(PartitionTable table, List<Partition> logs, RetentionClock.Reading time) {
        Map<PartitionId, Long> doubtful = new HashMap<>();
        // A lost write may have cancelled a timer of any ancestor.
        boolean hasLoss = !stamp.lossesIn(table, logs).isEmpty();
        for (Partition log : logs) {
            Origin origin = log.published().origin();
            if (hasLoss) {
                doubtful.put(log.id(), Long.MAX_VALUE);
            } else if (origin != null && !accepts(table)) {
                doubtful.put(log.id(), origin.lastSequence());
            }
        }
        return new TimerGate(time, doubtful, ordinal);
    }

    private boolean accepts(PartitionTable table) {
        return stamp.cluster().equals(table.clusterId());
    }

    /// {@return the reasons why timers of some partitions wait, apart from imports}
    ///
    /// @param logs each after its ancestors
    List<String> doubts(
            PartitionTable table, Collection<Partition> logs, RetentionClock.Reading time) {
        List<String> doubts = new ArrayList<>();
        if (!accepts(table) && logs.stream().anyMatch(log -> log.published().origin() != null)) {
            doubts.add("the cluster was restored from a backup");
        }
        if (!stamp.lossesIn(table, logs).isEmpty()) {
            doubts.add("writes may be lost after a last-resort recovery or damage");
        }
        if (time.lead() > 0) {
            doubts.add(AgreedTime.jumpOf(time));
        }
        return doubts;
    }
}
