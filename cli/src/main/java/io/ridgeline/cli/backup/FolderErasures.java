package io.ridgeline.cli.backup;

import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.PartitionIncrement;
import io.ridgeline.cli.output.CommandTally;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// The erasures that a folder knows of: those in any of its backups, even in one that is
/// incomplete, or whose end a recovery has given up.
///
/// @param unreadable an entry for each damaged file that may have further ones
record FolderErasures(KnownErasures known, List<CommandTally.Shortfall> unreadable) {
    /// Reads the files that have records of erasures.
    static FolderErasures of(BackupChain chain) {
        FolderErasures found = new FolderErasures(new KnownErasures(), new ArrayList<>());
        for (Backup backup : chain.backups()) {
            for (PartitionIncrement increment : backup.manifest().getPartitionsList()) {
                for (EventFile file : increment.getFilesList()) {
                    // Erasures need the upgrade that has brought commit times.
                    if (file.hasErasures() ? file.getErasures() > 0 : backup.hasCommitTimes()) {
                        found.add(chain, increment.getPoint(), file);
                    }
                }
            }
        }
        chain.unusableNumbers().forEach(backup -> found.addUnusable(chain.folder(), backup));
        return found;
    }

    private void add(BackupChain chain, BackupPoint point, EventFile file) {
        try {
            known.add(point.getPartition(), chain.copies().read(point, file));
        } catch (BackupException e) {
            if (!hasLaterCopy(chain, point, file)) {
                unreadable.add(
                        new CommandTally.Shortfall(
                                0,
                                "some erasures are unknown, so their events keep their content: "
                                        + e.getMessage()));
            }
        }
    }

    /// {@return whether the newest backup has the same transactions in other files}
    private static boolean hasLaterCopy(BackupChain chain, BackupPoint point, EventFile file) {
        Backup newest = chain.backups().getLast();
        int partition = point.getPartition();
        return !chain.files(newest, partition).contains(file)
                && file.getLastSequence()
                        <= Backup.lastSharedSequence(
                                newest.point(partition), point.getCluster(), point.getHistory());
    }

    private void addUnusable(BackupFolder folder, int backup) {
        try {
            UnlistedFile.of(folder, backup).forEach(file -> add(folder, file));
        } catch (UncheckedIOException _) {
            // The backup is reported as unusable, which must not prevent the restore of an earlier
            // one.
        }
    }

    private void add(BackupFolder folder, UnlistedFile file) {
        try {
            file.partition()
                    .ifPresent(
                            partition -> known.add(partition, folder.transactionsAt(file.path())));
        } catch (BackupException _) {
            // Its backup is reported as unusable.
        }
    }
}
