package io.ridgeline.cli.backup;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.BackupFile;
import io.ridgeline.api.v1.BackupManifest;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.PartitionIncrement;
import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.cli.output.WorkCounter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The backups in a folder. A damaged manifest makes its backup unusable, and the following ones up
/// to the next full backup.
public final class BackupChain {
    private static final Pattern FILE_PATH = Pattern.compile("backup-\\p{Nd}+/[^/\\\\\\p{Cntrl}]+");

    private final BackupFolder folder;
    private final List<Backup> backups = new ArrayList<>();
    private final boolean hasIncomplete;
    private final int first;
    private final int last;
    private final SortedMap<Integer, BackupException> damage = new TreeMap<>();
    private final SavedCopies copies = new SavedCopies(this);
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
        for (int number = first; number < nextNumber(); number++) {
            try {
                add(number);
            } catch (BackupException e) {
                if (e.concernsKey() && backups.isEmpty()) {
                    throw e;
                }
                damage.put(
                        number,
                        e.concernsKey()
                                ? BackupException.damaged(
                                        BackupFolder.manifestPath(number),
                                        "is not encrypted like the backup before it")
                                : e);
            }
        }
    }

    private void add(int number) {
        String path = BackupFolder.manifestPath(number);
        var content = folder.read(path, BackupManifest.parser());
        Backup backup = new Backup(number, content.message(), content.file().getChecksum());
        ByteString link = backup.manifest().getPreviousChecksum();
        Optional<Backup> before = find(number - 1);
        if (backup.increment(0).isEmpty()
                || !isUuid(backup.cluster())
                || (!backups.isEmpty() && !backups.getLast().cluster().equals(backup.cluster()))) {
            throw BackupException.damaged(path, "is not a manifest of this folder's cluster");
        } else if (!Backup.files(backup.manifest())
                .map(BackupFile::getPath)
                .allMatch(FILE_PATH.asMatchPredicate())) {
            throw BackupException.damaged(path, "names a file outside the subfolders of backups");
        } else if (number == first && !backup.isFull()) {
            throw BackupException.damaged(path, "is the first, but needs earlier backups");
        }
        boolean isLinked = before.filter(each -> each.checksum().equals(link)).isPresent();
        if (isLinked || backup.isFull()) {
            backups.add(backup);
        }
        // A full backup has no link if the manifest before it was damaged at its time.
        if (before.isPresent() && !isLinked && !(backup.isFull() && link.isEmpty())) {
            throw BackupException.damaged(path, "does not continue the backup before it");
        }
    }

    private static boolean isUuid(String text) {
        try {
            return UUID.fromString(text).toString().equals(text);
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /// {@return the backup with a number, if it is usable}
    Optional<Backup> find(int number) {
        return backups.reversed().stream().filter(each -> each.number() == number).findFirst();
    }

    /// {@return the numbers of the backups that are incomplete or damaged, or build on a damaged
    /// one}
    List<Integer> unusableNumbers() {
        Set<Integer> usable = backups.stream().map(Backup::number).collect(Collectors.toSet());
        return IntStream.rangeClosed(first, last)
                .filter(each -> !usable.contains(each))
                .boxed()
                .toList();
    }

    /// {@return the reason why a complete backup is unusable}
    Optional<BackupException> damageOf(int number) {
        return number < first || number >= nextNumber() || find(number).isPresent()
                ? Optional.empty()
                : Optional.of(damage.headMap(number + 1).lastEntry().getValue());
    }

    /// {@return a usable backup and those that it builds on, beginning with a full one}
    List<Backup> neededBy(Backup backup) {
        int end = backups.indexOf(backup);
        int start = end;
        while (!backups.get(start).isFull()) {
            start--;
        }
        return backups().subList(start, end + 1);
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

    SavedCopies copies() {
        return copies;
    }

    boolean isPruned() {
        return first > 1;
    }

    int nextNumber() {
        return hasIncomplete ? last : last + 1;
    }

    /// {@return a usable backup and those after it}
    List<Backup> from(Backup backup) {
        return backups().subList(backups.indexOf(backup), backups.size());
    }

    ByteString lastChecksum() {
        return find(nextNumber() - 1).map(Backup::checksum).orElse(ByteString.EMPTY);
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
        return damageOf(nextNumber() - 1).map(BackupException::getMessage).or(this::incomplete);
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
        if (!damage.isEmpty()) {
            throw damage.firstEntry().getValue();
        }
    }

    /// Checks that every manifest was read, or is known to be damaged or missing.
    void requireReadableManifests() {
        for (BackupException each : damage.values()) {
            if (each.isReadError()) {
                throw each;
            }
        }
    }

    /// Checks that no damaged manifest makes a backup unusable.
    void requireUndamaged(int number) {
        Optional<BackupException> found = damageOf(number);
        if (found.isPresent()) {
            throw found.get();
        }
    }

    /// {@return the newest backup}
    ///
    /// @throws BackupException if there is none, or if a manifest that it needs is damaged
    public Backup newest() {
        requireUndamaged(nextNumber() - 1);
        if (backups.isEmpty()) {
            throw notFound(folder + " has no complete backup; check the path");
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
        requireUndamaged(number);
        return find(number).orElseThrow();
    }

    /// {@return the files with all events of a partition in a backup, in order and without gaps}
    List<EventFile> files(Backup backup, int partition) {
        List<EventFile> files = new ArrayList<>();
        for (Backup each : neededBy(backup)) {
            PartitionIncrement increment = each.increment(partition).orElse(null);
            if (increment == null) {
                continue;
            }
            if (increment.getKeptFiles() < 0 || increment.getKeptFiles() > files.size()) {
                throw BackupException.damaged(
                        BackupFolder.manifestPath(each.number()),
                        "needs files of partition " + partition + " that no earlier backup has");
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
    /// @param progress counts the verified events
    /// @return a message for each damaged file
    public List<String> verify(WorkCounter progress) {
        List<String> problems = new ArrayList<>();
        List<EventFile> files =
                backups.stream().flatMap(each -> Backup.eventFiles(each.manifest())).toList();
        progress.expect(files.stream().mapToLong(Backup::events).sum());
        try (FileWorkers workers = new FileWorkers()) {
            workers.forEach(
                    files,
                    this::problemsOf,
                    (file, found) -> {
                        problems.addAll(found);
                        progress.add(Backup.events(file));
                    });
        }
        for (Backup backup : backups) {
            Backup.lateParts(backup.manifest())
                    .forEach(file -> check(() -> folder.lateParts(file), problems));
            backup.manifest()
                    .getMarksList()
                    .forEach(file -> check(() -> folder.marks(file), problems));
        }
        damage.values().forEach(each -> problems.add(String.valueOf(each.getMessage())));
        if (damageOf(nextNumber() - 1).isEmpty()) {
            Backup newest = newest();
            newest.points()
                    .forEach(point -> check(() -> files(newest, point.getPartition()), problems));
        }
        return problems;
    }

    private List<String> problemsOf(EventFile file) {
        List<String> problems = new ArrayList<>();
        check(() -> folder.transactions(file), problems);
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
