package io.ridgeline.cli.backup;

import io.ridgeline.api.v1.AncestorHistory;
import io.ridgeline.api.v1.BackupFile;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.BeginRestoreRequest;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.SkipRecord;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.client.Position;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The events to restore: those of one backup, up to a sequence in each partition. The factories
/// throw [BackupException] if the folder does not have them.
public final class RestorePlan {
    private final BackupChain chain;
    private final Backup backup;
    private final long[] lastSequences;
    private final String id;

    private RestorePlan(BackupChain chain, Backup backup, long[] lastSequences) {
        this.chain = chain;
        this.backup = backup;
        this.lastSequences = lastSequences;
        // A position identifies all events before it, so the same command resumes the restore.
        id =
                UUID.nameUUIDFromBytes(position().toString().getBytes(StandardCharsets.UTF_8))
                        .toString();
    }

    /// {@return a plan for all events of a backup}
    public static RestorePlan of(BackupChain chain, Backup backup) {
        return new RestorePlan(
                chain,
                backup,
                backup.points().stream().mapToLong(BackupPoint::getLastSequence).toArray());
    }

    /// {@return a plan for the events that were confirmed by a time of the servers}
    ///
    /// @param approximate whether to use the last earlier mark, however old it is
    public static RestorePlan toTime(BackupChain chain, Instant time, boolean approximate) {
        Backup backup =
                chain.backups().stream()
                        .filter(each -> !each.time().isBefore(time))
                        .findFirst()
                        .orElseThrow(() ->
                                new BackupException(
                                        Code.BACKUP_NOT_FOUND,
                                        "the newest backup is from %s, before %s; omit --to-time to restore all of it, or create another backup"
                                                .formatted(chain.newest().time(), time)));
        List<PointInTime> ends =
                backup.points().stream()
                        .map(point -> new PointInTime(point, time.toEpochMilli()))
                        .toList();
        // Later backups have the marks of nodes that did not answer before.
        for (Backup each : chain.backups()) {
            try {
                addMarks(chain, each, ends);
            } catch (BackupException e) {
                if (each.number() <= backup.number()) {
                    throw e;
                }
            }
        }
        List<Integer> cut = partitions(ends, PointInTime::isCutByRecovery);
        if (!cut.isEmpty() && !approximate) {
            throw new BackupException(
                    Code.BACKUP_MISMATCH,
                    "a recovery after %s has given up events of the partitions %s; restore a backup before number %d with --backup to get those that it has saved, or add --approximate to do without them"
                            .formatted(time, cut, backup.number()));
        }
        List<Integer> imprecise = partitions(ends, end -> !end.isPrecise());
        RestorePlan plan =
                new RestorePlan(
                        chain,
                        backup,
                        ends.stream().mapToLong(PointInTime::lastSequence).toArray());
        if (plan.events() == 0) {
            throw new BackupException(
                    Code.BACKUP_NOT_FOUND,
                    "no event is known to have existed at %s; choose a later time".formatted(time));
        } else if (!imprecise.isEmpty() && !approximate) {
            throw new BackupException(
                    Code.TIME_MARKS_MISSING,
                    "the partitions %s have no time marks around %s; choose another time, or add --approximate to end them at their last earlier marks"
                            .formatted(imprecise, time));
        }
        return plan;
    }

    private static void addMarks(BackupChain chain, Backup backup, List<PointInTime> ends) {
        backup.points().forEach(point -> ends.get(point.getPartition()).add(point));
        for (BackupFile file : backup.manifest().getMarksList()) {
            chain.folder().marks(file).forEach(mark -> ends.get(mark.getPartition()).add(mark));
        }
    }

    private static List<Integer> partitions(List<PointInTime> ends, Predicate<PointInTime> test) {
        return IntStream.range(0, ends.size())
                .filter(each -> test.test(ends.get(each)))
                .boxed()
                .toList();
    }

    /// {@return a plan for the events up to a position, and the rest of their transactions}
    public static RestorePlan toPosition(BackupChain chain, Position position) {
        Backup backup =
                chain.backups().stream()
                        .filter(each -> contains(each, position))
                        .findFirst()
                        .orElseThrow(() ->
                                new BackupException(
                                        Code.BACKUP_NOT_FOUND,
                                        "no backup contains the position; choose one up to "
                                                + chain.newest().position()));
        long[] ends = new long[backup.points().size()];
        for (int partition = 0; partition < ends.length; partition++) {
            Position.Place place = position.partitions().get(partition);
            if (place == null) {
                // The position of an append names one partition. Leaving all others empty would be
                // a surprise.
                throw new BackupException(
                        Code.BACKUP_MISMATCH,
                        "the position does not name partition %d; add %d:0:-1 to leave it empty, or its end from 'ridgeline backup list --json'"
                                .formatted(partition, partition));
            }
            ends[partition] =
                    place.sequence() < 0
                            ? -1
                            : endOfTransaction(
                                    chain.folder(),
                                    chain.files(backup, partition),
                                    place.sequence());
        }
        return new RestorePlan(chain, backup, ends);
    }

    private static boolean contains(Backup backup, Position position) {
        String cluster = Objects.toString(position.cluster(), backup.cluster());
        return position.partitions().entrySet().stream()
                .allMatch(each ->
                        each.getKey() >= 0
                                && each.getKey() < backup.manifest().getPartitionsCount()
                                && each.getValue().sequence()
                                        <= Backup.lastSharedSequence(
                                                backup.point(each.getKey()),
                                                cluster,
                                                each.getValue().history()));
    }

    private static long endOfTransaction(
            BackupFolder folder, List<EventFile> files, long sequence) {
        EventFile file =
                files.stream()
                        .filter(each -> each.getLastSequence() >= sequence)
                        .findFirst()
                        .orElseThrow();
        return folder.transactions(file).stream()
                .mapToLong(StoredTransaction::getLastSequence)
                .filter(last -> last >= sequence)
                .findFirst()
                .orElseThrow();
    }

    /// {@return the backup with the events}
    public Backup backup() {
        return backup;
    }

    /// {@return the position of the last events, in the original cluster}
    public Position position() {
        return backup.position(partition -> lastSequences[partition]);
    }

    /// {@return the number of events}
    public long events() {
        return Arrays.stream(lastSequences).map(last -> last + 1).sum();
    }

    /// {@return the files with the events of a partition from a sequence on}
    List<EventFile> files(int partition, long fromSequence) {
        return chain.files(backup, partition).stream()
                .filter(file ->
                        file.getLastSequence() >= fromSequence
                                && file.getFirstSequence() <= lastSequences[partition])
                .toList();
    }

    /// {@return the request that begins the restore of a partition}
    ///
    /// Later backups contribute the skips and histories that concern the restored events.
    BeginRestoreRequest request(int partition) {
        BackupPoint own = backup.point(partition);
        SortedMap<Long, SkipRecord> skipped = new TreeMap<>();
        SortedMap<Integer, Long> histories = new TreeMap<>();
        for (Backup each : chain.backups().subList(backup.number() - 1, chain.backups().size())) {
            BackupPoint point = each.point(partition);
            long shared =
                    Math.min(
                            lastSequences[partition],
                            Backup.lastSharedSequence(point, own.getCluster(), own.getHistory()));
            histories.merge(point.getHistory(), shared, Math::max);
            point.getSkippedList().stream()
                    .filter(skip -> skip.getSequence() <= shared)
                    .forEach(skip -> skipped.put(skip.getSequence(), skip));
        }
        BeginRestoreRequest.Builder request =
                BeginRestoreRequest.newBuilder()
                        .setPartition(partition)
                        .setRestoreId(id)
                        .setLastSequence(lastSequences[partition])
                        .addAllSkipped(skipped.values());
        histories.forEach((history, shared) ->
                request.addAncestors(
                        AncestorHistory.newBuilder()
                                .setCluster(own.getCluster())
                                .setHistory(history)
                                .setLastSequence(shared)));
        return request.addAllAncestors(own.getAncestorsList()).build();
    }
}
