package io.ridgeline.cli.backup;

import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.TimeMark;

/// Finds the end of one partition at a time, from the time marks of all of its replicas, in any
/// order.
///
/// A mark proves that its events were confirmed by its time, so the result never includes later
/// events. It may lack those of the last seconds, and more if marks are missing.
final class PointInTime {
    /// The age up to which a mark counts as the last one before the time.
    private static final long RECENT_MILLIS = 5_000;

    private final BackupPoint point;
    private final long timeMillis;
    private long lastSequence = -1;
    private boolean hasRecentMark;

    /// The newest history that had begun by the time.
    private int history;

    /// The newest history with events from before the time that a recovery has given up; -1 for
    /// none.
    private int cutHistory = -1;

    /// The lowest end that a replica had at its last sample before the time, or later.
    private long lowestLaterSequence;

    /// @param point the state of the partition at the time or later
    PointInTime(BackupPoint point, long timeMillis) {
        this.point = point;
        this.timeMillis = timeMillis;
        lowestLaterSequence = point.getLastSequence();
    }

    /// Adds the point of a backup, which is as good as a mark.
    void add(BackupPoint other) {
        add(
                TimeMark.newBuilder()
                        .setTimeMillis(other.getTimeMillis())
                        .setHistory(other.getHistory())
                        .setLastSequence(other.getLastSequence())
                        .setPreviousSequence(other.getLastSequence())
                        .build());
    }

    void add(TimeMark mark) {
        if (mark.getHistory() > point.getHistory()) {
            return;
        }
        long shared = Backup.lastSharedSequence(point, point.getCluster(), mark.getHistory());
        if (mark.getTimeMillis() > timeMillis) {
            lowestLaterSequence = Math.min(lowestLaterSequence, mark.getPreviousSequence());
        } else {
            lastSequence = Math.max(lastSequence, Math.min(mark.getLastSequence(), shared));
            history = Math.max(history, mark.getHistory());
            if (mark.getLastSequence() > shared && mark.getHistory() < point.getHistory()) {
                cutHistory = Math.max(cutHistory, mark.getHistory());
            }
            hasRecentMark |=
                    mark.getLastSequence() <= shared
                            && timeMillis - mark.getTimeMillis() <= RECENT_MILLIS;
        }
    }

    long lastSequence() {
        return lastSequence;
    }

    /// {@return whether at most the events of the last seconds are missing}
    boolean isPrecise() {
        return hasRecentMark || lowestLaterSequence <= lastSequence;
    }

    /// {@return whether a recovery after the time has given up events that existed then}
    boolean isCutByRecovery() {
        return cutHistory == history;
    }

    /// {@return whether the point lists every loss since the history that was cut, with its time}
    /// It does not after damage or a copy without a known loss, nor in the backups of old releases.
    boolean areLossesListed() {
        long forks =
                point.getAncestorsList().stream()
                        .filter(each -> each.getCluster().equals(point.getCluster()))
                        .count();
        return point.getLossesCount() == forks
                && Backup.lastSharedSequence(point, point.getCluster(), cutHistory) >= 0;
    }
}
