package io.ridgeline.cli.backup;

import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.PartitionIncrement;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Reads the transactions of a restore, and takes from other backups what a file lacks. Each full
/// backup has a copy of every earlier transaction. Thread-safe.
final class SavedCopies {
    private final BackupChain chain;
    private final Set<String> bypassed = ConcurrentHashMap.newKeySet();

    SavedCopies(BackupChain chain) {
        this.chain = chain;
    }

    /// {@return the paths of the damaged files whose transactions came from other backups}
    List<String> bypassed() {
        return bypassed.stream().sorted().toList();
    }

    /// {@return the transactions of a file}
    ///
    /// @param point the state of the partition in a backup that needs the file
    /// @throws BackupException if it is damaged, and other backups do not have all of them
    List<StoredTransaction> read(BackupPoint point, EventFile file) {
        try {
            return chain.folder().transactions(file);
        } catch (BackupException e) {
            List<StoredTransaction> copy = assemble(point, file).orElseThrow(() -> e);
            bypassed.add(file.getFile().getPath());
            return copy;
        }
    }

    private Optional<List<StoredTransaction>> assemble(BackupPoint point, EventFile damaged) {
        Map<Long, StoredTransaction> found = new HashMap<>();
        for (PartitionIncrement other : increments(point.getPartition())) {
            long shared =
                    Math.max(
                            Backup.lastSharedSequence(
                                    point, point.getCluster(), other.getPoint().getHistory()),
                            Backup.lastSharedSequence(
                                    other.getPoint(), point.getCluster(), point.getHistory()));
            overlapping(other, damaged)
                    .flatMap(
                            file -> unlessDamaged(() -> chain.folder().transactions(file)).stream())
                    .filter(each -> each.getLastSequence() <= shared)
                    .forEach(each -> found.put(each.getFirstSequence(), each));
        }
        List<StoredTransaction> copy = new ArrayList<>();
        for (long next = damaged.getFirstSequence(); next <= damaged.getLastSequence(); ) {
            StoredTransaction each = found.get(next);
            if (each == null) {
                return Optional.empty();
            }
            copy.add(each);
            next = each.getLastSequence() + 1;
        }
        return Optional.of(copy);
    }

    /// {@return the transactions of a file without erased content, each as its copy that lacks the
    /// fewest events}
    ///
    /// @param lacking counts the purged events of a transaction that the restore needs
    List<StoredTransaction> fullest(
            BackupPoint point, EventFile file, ToLongFunction<StoredTransaction> lacking) {
        int partition = point.getPartition();
        KnownErasures erasures = chain.erasures().known();
        List<StoredTransaction> best =
                new ArrayList<>(erasures.apply(partition, read(point, file)));
        Map<Long, Integer> wanted = new HashMap<>();
        for (int i = 0; i < best.size(); i++) {
            if (lacking.applyAsLong(best.get(i)) > 0) {
                wanted.put(best.get(i).getFirstSequence(), i);
            }
        }
        if (wanted.isEmpty()) {
            return best;
        }
        for (Iterator<String> paths = otherPaths(partition, file).iterator();
                paths.hasNext() && !wanted.isEmpty(); ) {
            String path = paths.next();
            for (StoredTransaction saved :
                    unlessDamaged(() -> chain.folder().transactionsAt(path))) {
                Integer place = wanted.get(saved.getFirstSequence());
                if (place == null) {
                    continue;
                }
                StoredTransaction copy = erasures.apply(partition, saved);
                long left = lacking.applyAsLong(copy);
                if (left < lacking.applyAsLong(best.get(place))
                        && digests(copy).equals(digests(best.get(place)))) {
                    best.set(place, copy);
                    if (left == 0) {
                        wanted.remove(saved.getFirstSequence());
                    }
                }
            }
        }
        return best;
    }

    /// A purged event keeps a digest of its content, which proves a copy even without a manifest.
    private static ByteBuffer digests(StoredTransaction stored) {
        return Transaction.parse(stored.getPayload().asReadOnlyByteBuffer())
                .purgedPayload(_ -> true);
    }

    private List<String> otherPaths(int partition, EventFile file) {
        List<String> paths = new ArrayList<>();
        increments(partition).stream()
                .flatMap(each -> overlapping(each, file))
                .forEach(each -> paths.add(each.getFile().getPath()));
        for (int backup : chain.unusableNumbers()) {
            NavigableMap<Long, String> byStart = new TreeMap<>();
            for (UnlistedFile each : UnlistedFile.of(chain.folder(), backup)) {
                each.firstSequenceIn(partition).ifPresent(start -> byStart.put(start, each.path()));
            }
            long from = Objects.requireNonNullElse(byStart.floorKey(file.getFirstSequence()), 0L);
            paths.addAll(byStart.subMap(from, true, file.getLastSequence(), true).values());
        }
        return paths;
    }

    private List<PartitionIncrement> increments(int partition) {
        return chain.backups().stream()
                .flatMap(each -> each.increment(partition).stream())
                .toList();
    }

    private static Stream<EventFile> overlapping(PartitionIncrement increment, EventFile file) {
        return increment.getFilesList().stream()
                .filter(each ->
                        each.getFirstSequence() <= file.getLastSequence()
                                && each.getLastSequence() >= file.getFirstSequence()
                                && !each.equals(file));
    }

    private static List<StoredTransaction> unlessDamaged(Supplier<List<StoredTransaction>> read) {
        try {
            return read.get();
        } catch (BackupException _) {
            return List.of();
        }
    }
}
