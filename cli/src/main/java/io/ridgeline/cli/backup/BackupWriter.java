package io.ridgeline.cli.backup;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Backups;
import io.ridgeline.admin.Users;
import io.ridgeline.api.v1.BackupFile;
import io.ridgeline.api.v1.BackupManifest;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.PartitionIncrement;
import io.ridgeline.api.v1.SavedUsers;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.cli.output.WorkCounter;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Adds a backup of a running cluster to a folder. It copies only the events that neither earlier
/// backups nor an interrupted attempt have saved.
///
/// A trim after the cut lets the nodes purge events before it, perhaps before they are copied. The
/// writer then takes a later cut, which includes that trim, and copies the events up to it.
public final class BackupWriter {
    private static final FileCodec.Format FORMAT = FileCodec.Format.COMPRESSED;
    private static final int FILE_BYTES = 4 << 20;
    private static final int LARGE_FILE_BYTES = 6 << 20;

    /// The files of a partition that may be unfinished while the next one is downloaded.
    private static final int WRITES_AHEAD_MAX = 8;

    /// Each further cut copies only what was written meanwhile, so its race is short.
    private static final int CUTS_MAX = 50;

    private final RidgelineClient client;
    private final Backups cluster;
    private final Users users;
    private final BackupFolder folder;
    private final BackupChain chain;
    private final @Nullable Backup previous;
    private final int number;
    private final boolean isFull;
    private final WorkCounter progress;
    private final FileWorkers workers;
    private final MissingTrims missingTrims = new MissingTrims();

    /// The ends of the partitions in the latest cut.
    private SortedMap<Integer, BackupPoint> points;

    /// A new backup.
    ///
    /// @param silentNodes the nodes that were not asked for old time marks, since they did not
    ///   answer
    /// @param notifiedNodes the nodes that know of it
    /// @param usersProblem the reason why it lacks the users; empty if it has them
    /// @param mayLackEvents whether it has copied purged events without their trims
    public record Result(
            Backup backup,
            List<String> silentNodes,
            List<String> notifiedNodes,
            String usersProblem,
            boolean mayLackEvents) {}

    private BackupWriter(
            RidgelineClient client,
            BackupFolder folder,
            boolean isFull,
            WorkCounter progress,
            FileWorkers workers) {
        this.isFull = isFull;
        this.workers = workers;
        this.client = client;
        this.cluster = Admin.of(client).backups();
        this.folder = folder;
        this.progress = progress;
        chain = new BackupChain(folder);
        number = chain.nextNumber();
        if (!isFull) {
            chain.requireUndamaged(number - 1);
        }
        previous = chain.backups().isEmpty() ? null : chain.backups().getLast();
        (previous == null ? chain.unusableNumbers() : List.of(number))
                .forEach(folder::requireSameKey);
        users = Admin.of(client).users();
        points = BackupCut.of(client);
    }

    /// Creates a backup, and returns once it is durable.
    ///
    /// @param isFull whether to copy all events again
    /// @param progress counts the copied events, on any thread
    public static Result create(
            RidgelineClient client, BackupFolder folder, boolean isFull, WorkCounter progress)
            throws IOException {
        Closeable lock = folder.lock();
        try (lock) {
            return write(client, folder, isFull, progress);
        }
    }

    /// Creates an incremental backup, while the caller holds the lock of the folder.
    static void addIncrement(RidgelineClient client, BackupFolder folder, WorkCounter progress)
            throws IOException {
        var _ = write(client, folder, false, progress);
    }

    private static Result write(
            RidgelineClient client, BackupFolder folder, boolean isFull, WorkCounter progress)
            throws IOException {
        try (FileWorkers workers = new FileWorkers()) {
            return new BackupWriter(client, folder, isFull, progress, workers).write();
        }
    }

    static void requireSameCluster(BackupFolder folder, Backup previous, BackupPoint point) {
        if (!previous.cluster().equals(point.getCluster())) {
            throw new BackupException(
                    Code.BACKUP_MISMATCH,
                    "%s has backups of cluster %s, and this is cluster %s; back up to a new folder. If you meant to scrub this one, use its own cluster or --offline"
                            .formatted(folder, previous.cluster(), point.getCluster()));
        }
    }

    private long lateEnd(BackupPoint point) {
        return point.hasEndSequence()
                ? -1
                : cluster.pointAfterTransactions(point.getPartition()).getLastSequence();
    }

    private Result write() throws IOException {
        if (previous != null) {
            requireSameCluster(folder, previous, points.firstEntry().getValue());
        }
        Map<Integer, PartitionIncrement> increments = copyWithTrims();
        BackupPoint first = points.firstEntry().getValue();
        Map<String, Long> savedMarks =
                previous == null ? Map.of() : previous.manifest().getLastMarkMillisMap();
        BackupManifest.Builder manifest =
                BackupManifest.newBuilder()
                        .setPreviousChecksum(chain.lastChecksum())
                        .putAllLastMarkMillis(savedMarks);
        manifest.addAllPartitions(increments.values());
        List<String> silent =
                cluster.timeMarks(
                        savedMarks,
                        (node, page) -> {
                            manifest.addMarks(
                                    folder.write(
                                            BackupFolder.path(
                                                    number, manifest.getMarksCount() + ".marks"),
                                            page,
                                            FORMAT));
                            // A clock that was far ahead must not hide later marks.
                            long lastMillis = page.getMarksList().getLast().getTimeMillis();
                            manifest.putLastMarkMillis(
                                    node, Math.min(lastMillis, first.getTimeMillis()));
                        });
        String usersProblem = "";
        try {
            manifest.setUsers(SavedUsers.newBuilder().addAllUsers(users.definitions()));
        } catch (RidgelineException e) {
            // Saving the events needs fewer rights.
            usersProblem = String.valueOf(e.getMessage());
        }
        Backup backup = folder.commit(number, manifest.build(), FORMAT);
        return new Result(
                backup,
                silent,
                notifyNodes(backup),
                usersProblem,
                !missingTrims.byStream().isEmpty());
    }

    /// Copies the events up to the cut, and moves the cut until it includes the trims of all purged
    /// ones.
    private Map<Integer, PartitionIncrement> copyWithTrims() {
        Map<Integer, PartitionIncrement> copied = Map.of();
        Map<StreamKey, Long> lackingBefore = Map.of();
        for (int cuts = 1; ; cuts++) {
            // The parts of transactions can follow the cut up to these sequences.
            Map<Integer, Long> lateEnds = forEachPoint(this::lateEnd);
            Map<Integer, PartitionIncrement> earlier = copied;
            Map<Integer, List<EventFile>> kept = forEachPoint(this::keptFiles);
            points.forEach((partition, point) ->
                    progress.expect(
                            countMissing(
                                    point,
                                    requireNonNull(kept.get(partition)),
                                    earlier.get(partition))));
            copied =
                    forEachPoint(point ->
                            copy(
                                    point,
                                    requireNonNull(kept.get(point.getPartition())),
                                    earlier.get(point.getPartition())));
            Map<StreamKey, Long> lacking = missingTrims.byStream();
            // If a later cut has brought none of the trims, the cluster does not have them.
            if (lacking.isEmpty() || lacking.equals(lackingBefore) || cuts == CUTS_MAX) {
                return withLateParts(copied, lateEnds);
            }
            lackingBefore = lacking;
            points = BackupCut.of(client);
        }
    }

    private <T> Map<Integer, T> forEachPoint(Function<BackupPoint, T> task) {
        return PartitionTasks.map(
                points.keySet(), each -> task.apply(requireNonNull(points.get(each))));
    }

    private Map<Integer, PartitionIncrement> withLateParts(
            Map<Integer, PartitionIncrement> copied, Map<Integer, Long> lateEnds) {
        return forEachPoint(point ->
                requireNonNull(copied.get(point.getPartition())).toBuilder()
                        .addAllLateParts(
                                copyLateParts(
                                        point, requireNonNull(lateEnds.get(point.getPartition()))))
                        .build());
    }

    private List<String> notifyNodes(Backup backup) {
        try {
            return cluster.recordBackup(backup.time());
        } catch (RidgelineException _) {
            // The backup is complete all the same.
            return List.of();
        }
    }

    private static long countMissing(
            BackupPoint point, List<EventFile> kept, @Nullable PartitionIncrement earlier) {
        long next =
                earlier == null
                        ? BackupChain.nextSequence(kept)
                        : earlier.getPoint().getLastSequence() + 1;
        return point.getLastSequence() + 1 - next;
    }

    /// @param kept the files of earlier backups
    /// @param earlier the files up to an earlier cut of this backup
    private PartitionIncrement copy(
            BackupPoint point, List<EventFile> kept, @Nullable PartitionIncrement earlier) {
        List<EventFile> files = new ArrayList<>();
        // Files of an earlier cut or attempt may have events that were erased since.
        boolean hasOlderFiles = earlier != null;
        if (earlier != null) {
            if (earlier.getPoint().getHistory() != point.getHistory()) {
                throw new BackupException(
                        Code.BACKUP_MISMATCH,
                        "partition %d was recovered during the backup; repeat the command"
                                .formatted(point.getPartition()));
            }
            files.addAll(earlier.getFilesList());
        }
        Queue<Supplier<EventFile>> writes = new ArrayDeque<>();
        long first = BackupChain.nextSequence(files.isEmpty() ? kept : files);
        while (first <= point.getLastSequence()) {
            String path =
                    BackupFolder.path(
                            number,
                            "p"
                                    + point.getPartition()
                                    + "-h"
                                    + point.getHistory()
                                    + "-"
                                    + first
                                    + ".events");
            Optional<EventFile> leftover = leftover(point, path, first);
            if (leftover.isPresent()) {
                hasOlderFiles = true;
                writes.add(leftover::orElseThrow);
                progress.expect(-Backup.events(leftover.get()));
                first = leftover.get().getLastSequence() + 1;
            } else {
                Download download = download(point, first);
                writes.add(startSaving(path, download));
                first = download.summary().last().getLastSequence() + 1;
            }
            // A full disk ends the backup soon, and not after the whole partition.
            if (writes.size() > WRITES_AHEAD_MAX) {
                files.add(writes.remove().get());
            }
        }
        writes.forEach(write -> files.add(write.get()));
        if (hasOlderFiles) {
            applyErasures(folder, point.getPartition(), files, FORMAT);
        }
        return PartitionIncrement.newBuilder()
                .setPoint(point)
                .setKeptFiles(kept.size())
                .addAllFiles(files)
                .build();
    }

    private List<BackupFile> copyLateParts(BackupPoint point, long last) {
        LateParts picker = new LateParts();
        List<BackupFile> files = new ArrayList<>();
        for (long next = point.getLastSequence() + 1; next <= last; ) {
            List<StoredTransaction> page = cluster.read(point, next, last);
            List<StoredTransaction> parts =
                    page.stream().filter(each -> picker.accept(parse(each))).toList();
            if (!parts.isEmpty()) {
                files.add(
                        folder.write(
                                BackupFolder.path(
                                        number, "p" + point.getPartition() + "-" + next + ".parts"),
                                TransactionPage.newBuilder().addAllTransactions(parts).build(),
                                FORMAT));
            }
            next = page.getLast().getLastSequence() + 1;
        }
        return files;
    }

    /// {@return the files of the previous backup, up to the fork if the partition was recovered
    /// since}
    private List<EventFile> keptFiles(BackupPoint point) {
        if (previous == null || previous.increment(point.getPartition()).isEmpty()) {
            return new ArrayList<>();
        }
        List<EventFile> files = chain.files(previous, point.getPartition());
        int history = previous.point(point.getPartition()).getHistory();
        if (history < point.getHistory()) {
            long shared = Backup.lastSharedSequence(point, point.getCluster(), history);
            files.removeIf(file -> file.getLastSequence() > shared);
        }
        if (history > point.getHistory()
                || (!files.isEmpty() && !continues(point, files.getLast()))) {
            throw new BackupException(
                    Code.BACKUP_MISMATCH,
                    "partition %d lacks events of backup %d, as if its disks were reset to an older state; keep this folder, and back up to a new one"
                            .formatted(point.getPartition(), previous.number()));
        }
        if (isFull) {
            return new ArrayList<>();
        }
        files.forEach(file -> folder.requirePresent(file.getFile()));
        return files;
    }

    private boolean continues(BackupPoint point, EventFile lastSaved) {
        try {
            return clusterHas(point, lastSaved);
        } catch (BackupException e) {
            if (isFull) {
                return true;
            }
            throw e;
        }
    }

    private boolean clusterHas(BackupPoint point, EventFile file) {
        long last = file.getLastSequence();
        return last <= point.getLastSequence()
                && endsWith(folder, file, cluster.read(point, last, last).getFirst());
    }

    /// {@return whether a transaction is the last one of a file} Either copy may have purged or
    /// erased events.
    static boolean endsWith(BackupFolder folder, EventFile file, StoredTransaction transaction) {
        if (hash(transaction).equals(file.getLastPayloadHash())) {
            return true;
        }
        TransactionPage page =
                folder.read(file.getFile().getPath(), TransactionPage.parser()).message();
        Transaction saved = parse(page.getTransactionsList().getLast());
        Transaction present = parse(transaction);
        BitSet erased = erasedPlaces(saved);
        erased.or(erasedPlaces(present));
        return withoutContent(saved, erased).equals(withoutContent(present, erased));
    }

    private static Transaction parse(StoredTransaction stored) {
        return Transaction.parse(stored.getPayload().asReadOnlyByteBuffer());
    }

    private static BitSet erasedPlaces(Transaction transaction) {
        BitSet erased = new BitSet();
        for (Events event = transaction.events(); event.next(); ) {
            erased.set(event.place(), event.isErased());
        }
        return erased;
    }

    private static ByteBuffer withoutContent(Transaction transaction, BitSet erased) {
        return Transaction.parse(transaction.erasedPayload(event -> erased.get(event.place())))
                .purgedPayload(_ -> true);
    }

    /// Applies the erasures in some new files of a partition to these files, since an interrupted
    /// attempt may have saved events before their erasure.
    static void applyErasures(
            BackupFolder folder, int partition, List<EventFile> files, FileCodec.Format format) {
        KnownErasures erasures = new KnownErasures();
        files.stream()
                .filter(file -> file.getErasures() > 0)
                .forEach(file -> erasures.add(partition, folder.transactions(file)));
        files.replaceAll(file -> {
            if (!erasures.concern(partition, file.getFirstSequence(), file.getLastSequence())) {
                return file;
            }
            List<StoredTransaction> saved = folder.transactions(file);
            TransactionPage page =
                    TransactionPage.newBuilder()
                            .addAllTransactions(erasures.apply(partition, saved))
                            .build();
            return page.getTransactionsList().equals(saved)
                    ? file
                    : describe(folder.write(file.getFile().getPath(), page, format), page);
        });
    }

    /// {@return the file that an interrupted attempt has left, if it is usable}
    private Optional<EventFile> leftover(BackupPoint point, String path, long first) {
        try {
            var content = folder.read(path, TransactionPage.parser());
            PageSummary summary = PageSummary.of(content.message().getTransactionsList());
            EventFile file = describe(content.file(), summary);
            if (file.getFirstSequence() != first || !clusterHas(point, file)) {
                return Optional.empty();
            }
            missingTrims.note(summary);
            return Optional.of(file);
        } catch (BackupException missingOrDamaged) {
            return Optional.empty();
        }
    }

    /// The content of a file.
    ///
    /// @param pages encoded [TransactionPage]s, which together are one, too
    private record Download(List<ByteString> pages, PageSummary summary) {}

    private Download download(BackupPoint point, long first) {
        List<ByteString> pages = new ArrayList<>();
        List<PageSummary> summaries = new ArrayList<>();
        long next = first;
        long bytes = 0;
        while (next <= point.getLastSequence() && bytes < FILE_BYTES) {
            List<StoredTransaction> page = cluster.read(point, next, point.getLastSequence());
            for (StoredTransaction each : page) {
                if (each.getFirstSequence() != next) {
                    throw new BackupException(
                            Code.BACKUP_MISMATCH,
                            "partition %d returned event %d instead of %d; run 'ridgeline partition verify'"
                                    .formatted(
                                            point.getPartition(), each.getFirstSequence(), next));
                }
                next = each.getLastSequence() + 1;
                bytes += each.getSerializedSize();
            }
            // Objects that lived until the file is written would keep the garbage collector busy.
            pages.add(TransactionPage.newBuilder().addAllTransactions(page).build().toByteString());
            summaries.add(PageSummary.of(page));
        }
        progress.add(next - first);
        return new Download(pages, PageSummary.join(summaries));
    }

    /// A file that a large transaction has made much larger takes no worker, so that few of them
    /// are in memory at once.
    private Supplier<EventFile> startSaving(String path, Download download) {
        if (download.pages().stream().mapToLong(ByteString::size).sum() <= LARGE_FILE_BYTES) {
            return workers.start(() -> save(path, download));
        }
        EventFile saved = save(path, download);
        return () -> saved;
    }

    private EventFile save(String path, Download download) {
        missingTrims.note(download.summary());
        return describe(
                folder.write(path, ByteString.copyFrom(download.pages()).toByteArray(), FORMAT),
                download.summary());
    }

    static EventFile describe(BackupFile file, TransactionPage content) {
        return describe(file, PageSummary.of(content.getTransactionsList()));
    }

    private static EventFile describe(BackupFile file, PageSummary content) {
        return EventFile.newBuilder()
                .setFile(file)
                .setFirstSequence(content.firstSequence())
                .setLastSequence(content.last().getLastSequence())
                .setLastPayloadHash(hash(content.last()))
                .setErasures((int) content.special().stream().filter(Erasure::isIn).count())
                .setOrdinary(content.special().isEmpty())
                .build();
    }

    private static ByteString hash(StoredTransaction transaction) {
        byte[] payload = transaction.getPayload().toByteArray();
        return ByteString.copyFrom(FileCodec.hash(payload, payload.length));
    }
}
