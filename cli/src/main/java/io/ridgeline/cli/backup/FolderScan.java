package io.ridgeline.cli.backup;

import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.cli.output.WorkCounter;
import io.ridgeline.spi.event.Transaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/// Reads the transactions in all files of a folder, whether or not a manifest lists them.
final class FolderScan {
    private final BackupFolder folder;
    private final WorkCounter progress;
    private final Set<CommandTally.Shortfall> unread = new LinkedHashSet<>();

    FolderScan(BackupFolder folder, WorkCounter progress) {
        this.folder = folder;
        this.progress = progress;
    }

    /// Passes on each transaction with its partition, from a backup on.
    void forEach(int firstBackup, BiConsumer<Integer, Transaction> receiver) {
        List<UnlistedFile> files =
                IntStream.rangeClosed(
                                Math.max(firstBackup, folder.firstNumber()), folder.lastNumber())
                        .boxed()
                        .flatMap(backup -> UnlistedFile.of(folder, backup).stream())
                        .toList();
        progress.expect(files.size());
        for (UnlistedFile file : files) {
            try {
                file.partition().ifPresent(partition -> read(partition, file, receiver));
            } catch (BackupException e) {
                unread.add(
                        new CommandTally.Shortfall(
                                0, "a file was not searched for tags: " + e.getMessage()));
            }
            progress.add(1);
        }
    }

    private void read(int partition, UnlistedFile file, BiConsumer<Integer, Transaction> receiver) {
        folder.transactionsAt(file.path())
                .forEach(each ->
                        receiver.accept(
                                partition,
                                Transaction.parse(each.getPayload().asReadOnlyByteBuffer())));
    }

    /// {@return the files that could not be read}
    List<CommandTally.Shortfall> unread() {
        return List.copyOf(unread);
    }
}
