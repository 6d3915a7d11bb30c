package io.ridgeline.it.modelbased.step;

import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.Model;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/// The backups of one cluster, and the states that they must bring back.
final class BackupFolder {
    record Backup(int number, boolean isFull, Model state) {
        @Override
        public String toString() {
            return "backup " + number;
        }
    }

    /// A point in time between two backups.
    ///
    /// @param nextBackup the number of the first backup after it
    record Moment(Event last, Instant time, int nextBackup, Model state) {
        @Override
        public String toString() {
            return "the time of " + last;
        }
    }

    private final Path path;
    private final NavigableMap<Integer, Backup> backups = new TreeMap<>();
    private final List<Moment> moments = new ArrayList<>();
    private final Set<Integer> restored = new HashSet<>();

    BackupFolder(Path parent) {
        path = parent.resolve("backups");
    }

    Path path() {
        return path;
    }

    Path pathOf(Backup backup) {
        return path.resolve("backup-%06d".formatted(backup.number()));
    }

    List<Backup> all() {
        return List.copyOf(backups.values());
    }

    List<Backup> neverRestored() {
        return all().stream().filter(backup -> !restored.contains(backup.number())).toList();
    }

    List<Moment> moments() {
        return List.copyOf(moments);
    }

    int nextNumber() {
        return backups.isEmpty() ? 1 : backups.lastKey() + 1;
    }

    Backup add(boolean isFull, Model state) {
        Backup backup = new Backup(nextNumber(), isFull || backups.isEmpty(), state.copy());
        backups.put(backup.number(), backup);
        return backup;
    }

    void mark(Event last, Instant time, Model state) {
        moments.add(new Moment(last, time, nextNumber(), state.copy()));
    }

    /// A time names no state any more once a partition has given up entries.
    void forgetMoments() {
        moments.clear();
    }

    void onRestored(Backup backup) {
        restored.add(backup.number());
    }

    void onRewritten() {
        restored.clear();
    }

    void pruneBefore(int number) {
        backups.headMap(number).clear();
        moments.removeIf(moment -> moment.nextBackup() <= number);
    }

    /// {@return a saved state, with the skips and erasures that the folder knows of}
    Model whenRestored(Model saved) {
        Model state = saved.copy();
        state.events().hideLike(all().getLast().state().events());
        state.timers().eraseLike(all().getLast().state().timers());
        state.retention().setPaused(true);
        return state;
    }

    /// {@return whether an event of a moment was trimmed before any backup could save it}
    boolean mayLack(Moment moment, Event event) {
        return all().stream()
                .filter(backup -> backup.number() <= moment.nextBackup())
                .noneMatch(backup -> backup.state().events().present().contains(event));
    }
}
