package io.ridgeline.cli.backup;

import com.google.protobuf.ByteString;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Backups;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.cli.output.WorkCounter;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Queue;
import java.util.Set;

/// Proves a backup: restores it into a [TemporaryNode], and compares the result with the files.
final class TrialRestore {
    private TrialRestore() {}

    /// @param parent the folder below which the node keeps its data
    /// @throws BackupException if the restore fails, or its result differs
    static void run(RestorePlan plan, Path parent, Progress progress) throws IOException {
        try (TemporaryNode node = new TemporaryNode(parent, plan.lineage().founding().size());
                RidgelineClient client = node.connect()) {
            try {
                progress.next("events restored");
                Restorer restorer = new Restorer(client, plan);
                restorer.check();
                restorer.restore(progress);
                progress.next("events compared");
                progress.expect(plan.events());
                PartitionTasks.run(
                        plan.lineage().partitions(),
                        each -> compare(Admin.of(client).backups(), plan, each, progress));
            } catch (RidgelineException e) {
                throw node.failure("has failed (" + e.getMessage() + ")");
            }
        }
    }

    private static void compare(
            Backups node, RestorePlan plan, int partition, WorkCounter progress) {

        BackupPoint point = node.point(partition);
        long last = plan.lastSequence(partition);
        long lastWithLateParts = last + plan.completions().events(partition);
        // Consumer groups may have appended since.
        if (point.getLastSequence() < lastWithLateParts) {
            throw differs(
                    partition,
                    "ends at event %d instead of %d"
                            .formatted(point.getLastSequence(), lastWithLateParts));
        } else if (!Set.copyOf(point.getSkippedList())
                .equals(Set.copyOf(plan.request(partition).getSkippedList()))) {
            throw differs(partition, "has other skipped events");
        }
        Restored restored = new Restored(node, point, lastWithLateParts);
        for (EventFile file : plan.files(partition, 0)) {
            for (StoredTransaction saved : plan.transactions(partition, file)) {
                if (saved.getLastSequence() <= last) {
                    progress.add(restored.expect(saved.getPayload()));
                }
            }
        }
        plan.completions()
                .payloads(partition, last)
                .forEach(payload -> progress.add(restored.expect(payload)));
    }

    /// {@return whether a restored transaction is the saved one} The node may have purged trimmed
    /// events since, and keeps their digests.
    static boolean matches(ByteString saved, ByteString restored) {
        if (saved.equals(restored)) {
            return true;
        }
        BitSet purged = new BitSet();
        for (Events event = parse(restored).events(); event.next(); ) {
            purged.set(event.place(), event.isPurged());
        }
        return parse(saved)
                .purgedPayload(event -> purged.get(event.place()))
                .equals(restored.asReadOnlyByteBuffer());
    }

    private static Transaction parse(ByteString payload) {
        return Transaction.parse(ByteBuffer.wrap(payload.toByteArray()));
    }

    private static BackupException differs(int partition, String problem) {
        return new BackupException(
                Code.TRIAL_RESTORE_FAILED,
                "after the restore, partition %d %s, although the files are intact; keep the folder, and report this"
                        .formatted(partition, problem));
    }

    /// The transactions of a restored partition, in order.
    private static final class Restored {
        private final Backups node;
        private final BackupPoint point;
        private final long last;
        private final Queue<StoredTransaction> page = new ArrayDeque<>();
        private long next;

        Restored(Backups node, BackupPoint point, long last) {
            this.node = node;
            this.point = point;
            this.last = last;
        }

        /// {@return the number of events in the next transaction, which must match a saved one}
        long expect(ByteString saved) {
            if (page.isEmpty()) {
                page.addAll(node.read(point, next, last));
            }
            StoredTransaction found = page.remove();
            if (!matches(saved, found.getPayload())) {
                throw differs(point.getPartition(), "differs from the backup at event " + next);
            }
            next = found.getLastSequence() + 1;
            return next - found.getFirstSequence();
        }
    }
}
