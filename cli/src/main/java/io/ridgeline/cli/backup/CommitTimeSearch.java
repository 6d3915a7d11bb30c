package io.ridgeline.cli.backup;

import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.support.Placeholders;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the end of a partition at a time, by the commit times in its files.
final class CommitTimeSearch {
    private CommitTimeSearch() {}

    /// The last transaction that was not committed after a time.
    ///
    /// @param lastSequence the sequence of its last event; -1 if there is none
    /// @param isExact false if it has no commit time, so that it may be later after all
    record End(long lastSequence, boolean isExact) {}

    /// @param files all files of the partition
    static End find(
            Function<EventFile, List<StoredTransaction>> reader,
            List<EventFile> files,
            Instant time) {
        long ordinal =
                Ordinals.lastAtMicros(
                        ChronoUnit.MICROS.between(
                                Instant.EPOCH,
                                time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time));
        int below = -1;
        int above = files.size();
        End end = new End(-1, true);
        while (above - below > 1) {
            int middle = (below + above) >>> 1;
            End found = findIn(reader, files, middle, ordinal);
            if (found == null) {
                above = middle;
            } else {
                below = middle;
                end = found;
            }
        }
        return end;
    }

    /// {@return the end within a file; null if all of it is later}
    private static @Nullable End findIn(
            Function<EventFile, List<StoredTransaction>> reader,
            List<EventFile> files,
            int file,
            long ordinal) {
        End end = null;
        for (StoredTransaction stored : reader.apply(files.get(file))) {
            Transaction transaction = Transaction.parse(stored.getPayload().asReadOnlyByteBuffer());
            if (transaction.commitTime() > ordinal) {
                break;
            }
            if (!Placeholders.isPlaceholder(transaction)) {
                end = new End(stored.getLastSequence(), transaction.commitTime() != 0);
                continue;
            }
            // The placeholder of a lost transaction counts with the one before it.
            End before =
                    end != null
                            ? end
                            : file == 0
                                    ? new End(-1, false)
                                    : findIn(reader, files, file - 1, ordinal);
            if (before == null || before.lastSequence() + 1 != stored.getFirstSequence()) {
                break;
            }
            end = new End(stored.getLastSequence(), before.isExact());
        }
        return end;
    }
}
