package io.ridgeline.cli.backup;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.BackupManifest;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.PartitionIncrement;
import io.ridgeline.cli.backup.BackupException.Code;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The backups in a folder, up to the first one whose manifest is damaged.
public final class BackupChain {
    private final BackupFolder folder;
    private final List<Backup> backups = new ArrayList<>();
    private final boolean hasIncomplete;
    private final int first;
    private final int last;
    private @Nullable BackupException damage;
    private @Nullable FolderErasures erasures;

    /// Reads the manifests.
    ///
    /// @throws BackupException if the key does not fit the folder
    public BackupChain(BackupFolder folder) {
        this(folder, folder.firstNumber());
    }

    /// Ignores the backups before a full one.
    BackupChain(BackupFolder folder, int first) {
        this.folder = folder;
        this.first = first;
        last = folder.lastNumber();
        // The first backup after a prune was complete, so a missing manifest is damage there.
        hasIncomplete =
                last > (isPruned() ? first : 0) && folder.lacks(BackupFolder.manifestPath(last));
        try {
            for (int number = first; number <= (hasIncomplete ? last - 1 : last); number++) {
                String path = BackupFolder.manifestPath(number);
                var content = folder.read(path, BackupManifest.parser());
                Backup backup = new Backup(number, content.message(), content.file().getChecksum());
                if (number == first && isPruned()) {
                    if (!backup.isFull()) {
                        throw BackupException.damaged(
                                path, "is marked as the first, but needs earlier backups");
                    }
                } else if (!content.message().getPreviousChecksum().equals(lastChecksum())) {
                    throw BackupException.damaged(path, "does not continue the backup before it");
                }
                backups.add(backup);
            }
        } catch (BackupException e) {
            if (e.concernsKey() && backups.isEmpty()) {
                throw e;
            }
            damage =
                    e.concernsKey()
                            ? BackupException.damaged(
                                    BackupFolder.manifestPath(backups.getLast().number() + 1),
                                    "is not encrypted like the backup before it")
                            : e;
        }
    }

    BackupFolder folder() {
        return folder;
    }

    /// {@return the erasures that the folder knows of} The first call reads them.
    synchronized FolderErasures erasures() {
        if (erasures == null) {
            erasures = FolderErasures.of(this);
        }
        return erasures;
    }

    boolean isPruned() {
        return first > 1;
    }

    int nextNumber() {
        return first + backups.size();
    }

    /// {@return a usable backup and those after it}
    List<Backup> from(Backup backup) {
        return backups().subList(backup.number() - first, backups.size());
    }

    ByteString lastChecksum() {
        return backups.isEmpty() ? ByteString.EMPTY : backups.getLast().checksum();
    }

    /// {@return the usable backups, oldest first}
    public List<Backup> backups() {
        return Collections.unmodifiableList(backups);
    }

    /// {@return the problem if the last backup has no manifest}
    public Optional<String> incomplete() {
        return hasIncomplete
                ? Optional.of(
                        "backup %d is incomplete, since %s is missing: if it is not running, copy it again, or repeat 'ridgeline backup create'"
                                .formatted(last, BackupFolder.manifestPath(last)))
                : Optional.empty();
    }

    /// {@return the problem if a backup after the usable ones is incomplete or damaged}
    public Optional<String> unusable() {
        return damage == null ? incomplete() : Optional.of(String.valueOf(damage.getMessage()));
    }

    /// {@return the error for a search that none of the usable backups satisfies}
    BackupException notFound(String message) {
        return new BackupException(
                Code.BACKUP_NOT_FOUND,
                message + incomplete().map(problem -> "; " + problem).orElse(""));
    }

    /// {@return the number of files that the folder is known to need}
    public long expectedFiles() {
        return last
                - first
                + 1
                + backups.stream().flatMap(each -> Backup.files(each.manifest())).count();
    }

    void requireIntactManifests() {
        if (damage != null) {
            throw damage;
        }
    }

    /// {@return the newest backup}
    ///
    /// @throws BackupException if there is none, or if a manifest is damaged
    public Backup newest() {
        requireIntactManifests();
        if (backups.isEmpty()) {
            throw notFound(
                    folder
                            + " has no complete backup; check the path, or run 'ridgeline backup create'");
        }
        return backups.getLast();
    }

    /// {@return the backup with a number}
    ///
    /// @throws BackupException if there is none
    public Backup get(int number) {
        if (number < first || number >= nextNumber()) {
            throw notFound(
                    "there is no backup %d; choose one from %d to %d"
                            .formatted(number, first, newest().number()));
        }
        return backups.get(number - first);
    }

    /// {@return the files with all events of a partition in a backup, in order and without gaps}
    List<EventFile> files(Backup backup, int partition) {
        List<EventFile> files = new ArrayList<>();
        for (Backup each : backups.subList(0, backup.number() - first + 1)) {
            PartitionIncrement increment = each.increment(partition).orElse(null);
            if (increment == null) {
                continue;
            }
            files.subList(increment.getKeptFiles(), files.size()).clear();
            for (EventFile file : increment.getFilesList()) {
                if (file.getFirstSequence() == nextSequence(files)) {
                    files.add(file);
                }
            }
            if (nextSequence(files) != increment.getPoint().getLastSequence() + 1) {
                throw BackupException.damaged(
                        BackupFolder.manifestPath(each.number()),
                        "has a gap in partition " + partition);
            }
        }
        return files;
    }

    static long nextSequence(List<EventFile> files) {
        return files.isEmpty() ? 0 : files.getLast().getLastSequence() + 1;
    }

    /// Reads all files.
    ///
    /// @param progress receives numbers of verified events
    /// @return a message for each damaged file, those of the oldest backup first
    public List<String> verify(LongConsumer progress) {
        List<String> problems = new ArrayList<>();
        for (Backup backup : backups) {
            for (EventFile file : Backup.eventFiles(backup.manifest()).toList()) {
                check(() -> folder.transactions(file), problems);
                progress.accept(file.getLastSequence() - file.getFirstSequence() + 1);
            }
            Backup.lateParts(backup.manifest())
                    .forEach(file -> check(() -> folder.lateParts(file), problems));
            backup.manifest()
                    .getMarksList()
                    .forEach(file -> check(() -> folder.marks(file), problems));
        }
        if (damage != null) {
            problems.add(String.valueOf(damage.getMessage()));
        } else {
            Backup newest = newest();
            newest.points()
                    .forEach(point -> check(() -> files(newest, point.getPartition()), problems));
        }
        return problems;
    }

    private static void check(Runnable read, List<String> problems) {
        try {
            read.run();
        } catch (BackupException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
    }
}
