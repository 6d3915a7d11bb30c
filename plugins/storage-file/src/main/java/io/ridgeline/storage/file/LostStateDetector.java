package io.ridgeline.storage.file;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogPosition;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Decides which replicas of a bucket may have lost state that other replicas rely on (C9, C12,
/// H9). Such a replica is blank: it keeps its confirmed entries, but gets a new storage id.
///
/// A partition without other replicas is different: nobody relies on its state, and nobody could
/// rebuild it. Its replica keeps all readable entries, and its losses are only reported.
final class LostStateDetector {
    private final Set<PartitionId> unreplicated;
    private final Map<PartitionId, String> blankReasons = new HashMap<>();
    private final Map<PartitionId, String> losses = new TreeMap<>();

    /// The logs whose end is uncertain, since there was a gap and no record of the log after it.
    private final Set<Log> uncertain = new HashSet<>();

    /// The uncertain logs of which an entry may be in the gap. Replicas rely on certainty, so for
    /// replicated partitions this makes no difference.
    private final Set<Log> suspects = new HashSet<>();

    private @Nullable Log damagedLog;
    private @Nullable String gap;
    private boolean isUnreplicatedUncertain;

    /// @param unreplicated the partitions without replicas on other nodes
    LostStateDetector(Set<PartitionId> unreplicated) {
        this.unreplicated = unreplicated;
    }

    /// {@return whether no state is lost or uncertain}
    boolean isClean() {
        return blankReasons.isEmpty() && losses.isEmpty() && !isUnreplicatedUncertain;
    }

    boolean isBlank(PartitionId partition) {
        return blankReasons.containsKey(partition);
    }

    /// {@return why the replica of a partition is blank; null if it is not}
    @Nullable String blankReason(PartitionId partition) {
        return blankReasons.get(partition);
    }

    /// {@return the losses of unreplicated partitions}
    Map<PartitionId, String> losses() {
        return losses;
    }

    /// Notes that the damaged record in the next gap seems to be the next entry of a log.
    void addDamagedEntry(Log log) {
        damagedLog = log;
    }

    /// Notes that records of any log may be missing.
    ///
    /// @param withControls whether hard states may be missing, too
    void addGap(Collection<Log> logs, boolean withControls, String where) {
        uncertain.addAll(logs);
        if (damagedLog == null) {
            suspects.addAll(logs);
        } else {
            suspects.add(damagedLog);
            damagedLog = null;
        }
        gap = where;
        if (withControls) {
            addBlank(logs, "hard state or end of the log may be lost (" + where + ")");
        }
    }

    /// Notes that the header of a segment tells the state of all logs.
    void endGap() {
        gap = null;
    }

    /// Notes that a record tells the state of a log after a gap.
    void setCertain(Log log) {
        uncertain.remove(log);
        suspects.remove(log);
    }

    /// Notes that a log has a new storage id, so that its former state does not matter any more.
    void forgetFormerState(Log log) {
        setCertain(log);
        blankReasons.remove(log.partition());
    }

    /// Makes the replicas of several logs blank.
    void addBlank(Collection<Log> logs, String reason) {
        logs.forEach(log -> addBlank(log, reason));
    }

    private void addBlank(Log log, String reason) {
        if (!unreplicated.contains(log.partition())) {
            blankReasons.putIfAbsent(log.partition(), reason);
        }
    }

    private void addLoss(Log log, String reason) {
        if (unreplicated.contains(log.partition())) {
            losses.putIfAbsent(log.partition(), reason);
        }
    }

    /// Decides, after all logs were read.
    ///
    /// @param wasIdle whether the bucket was idle at last, so that the saved watermarks are the
    ///   latest ones
    void decide(Collection<Log> logs, LastBatch lastBatch, boolean wasIdle) {
        String lostEnd = "the end of the log may be lost (" + gap + ")";
        addBlank(uncertain, lostEnd);
        for (Log log : logs) {
            LogPosition last = lastBatch.last(log);
            boolean isComplete = wasIdle && log.watermark().equals(last);
            if (log.watermark().index() > last.index()) {
                String reason = "the log ends at " + last + ", but was confirmed up to ";
                addBlank(log, reason + log.watermark());
                addLoss(log, reason + log.watermark());
                log.lowerWatermark();
            } else if (suspects.contains(log) && !isComplete) {
                addLoss(log, lostEnd);
            }
            addMissingEntries(log);
            isUnreplicatedUncertain |=
                    uncertain.contains(log) && unreplicated.contains(log.partition());
        }
    }

    /// Other replicas can repair a missing entry only if it is confirmed.
    private void addMissingEntries(Log log) {
        for (long index = log.nextMissing(0); index >= 0; index = log.nextMissing(index + 1)) {
            addLoss(log, "entry " + index + " cannot be read");
            if (index > log.watermark().index()) {
                addBlank(
                        log,
                        "entry " + index + " is lost, and confirmed only up to " + log.watermark());
            }
        }
    }
}
