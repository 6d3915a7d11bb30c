package io.ridgeline.engine.log;

import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// The erasures in the log of a replica. Once one is confirmed, its content is hidden from all
/// readers, and the storage is told to destroy it (Z1, Z2).
public final class Erasures {
    private static final int PAGE_BYTES = 1 << 20;

    private final ReplicaLog log;
    private final PartitionLog storage;
    private final LogReader ownerReader;
    private final LogReader sharedReader;

    /// In log order.
    private final List<Entry> unconfirmed = new ArrayList<>();

    private volatile ErasedEntries confirmed = ErasedEntries.NONE;

    /// A cache for [#latestReader].
    private ErasedEntries latest = ErasedEntries.NONE;

    /// The last index of the erasures that the storage knows of.
    private long passedIndex;

    private boolean isWhole = true;

    Erasures(ReplicaLog log, PartitionLog storage) {
        this.log = log;
        this.storage = storage;
        ownerReader = new ErasingReader(storage.ownerReader(), () -> confirmed);
        sharedReader = new ErasingReader(storage.reader(), () -> confirmed);
    }

    LogReader ownerReader() {
        return ownerReader;
    }

    /// {@return the queries for conditions, to which unconfirmed erasures apply, too} An append
    /// that relies on one is confirmed only with it (Z8).
    public LogReader latestReader() {
        if (unconfirmed.isEmpty()) {
            return ownerReader;
        }
        if (latest.lastIndex() != unconfirmed.getLast().index()) {
            latest = confirmed.plus(unconfirmed);
        }
        ErasedEntries known = latest;
        return new ErasingReader(storage.ownerReader(), () -> known);
    }

    /// {@return the queries for other threads}
    public LogReader sharedReader() {
        return sharedReader;
    }

    /// {@return the event with an id, as [PartitionLog#find] but without erased content}
    Optional<EventLocation> find(String partitionKey, UUID id) {
        return ErasingReader.apply(confirmed, storage.find(partitionKey, id));
    }

    /// {@return the content of the confirmed erasures}
    public ErasedEntries confirmed() {
        return confirmed;
    }

    /// Reads all erasures of the log. A damaged one is left out; the log is unreadable until it is
    /// repaired (Z7).
    void load() {
        onTruncated(0);
        isWhole = true;
        LogReader reader = storage.ownerReader();
        try {
            long count = reader.mayHaveTrims() ? storage.lastVersion(Erasure.STREAM) + 1 : 0;
            for (long number = 0; number < count; ) {
                List<Entry> page = readPage(reader, number);
                isWhole &= !page.isEmpty();
                number = page.isEmpty() ? number + 1 : page.getLast().transaction().nextVersion(0);
                unconfirmed.addAll(page);
                onConfirmed();
            }
        } catch (StorageException e) {
            requireDamage(e);
            isWhole = false;
        }
    }

    void onRepaired(Entry entry) {
        if (!isWhole || isErasure(entry)) {
            load();
        }
    }

    /// {@return whether an erasure is damaged, and another replica may have it}
    boolean awaitRepair() {
        return !isWhole && !log.replicas().isSole();
    }

    private List<Entry> readPage(LogReader reader, long number) {
        try {
            return reader.stream(
                    Erasure.STREAM, number, Direction.FORWARD, log.lastIndex(), PAGE_BYTES);
        } catch (StorageException e) {
            requireDamage(e);
            return List.of();
        }
    }

    private static void requireDamage(StorageException failure) {
        if (failure.kind() != StorageException.Kind.DAMAGED) {
            throw failure;
        }
    }

    private static boolean isErasure(Entry entry) {
        return entry.kind() == EntryKind.TRIM && Erasure.isIn(entry.transaction());
    }

    void onAppended(Entry entry) {
        if (isErasure(entry)) {
            unconfirmed.add(entry);
        }
    }

    void onTruncated(long lastIndex) {
        unconfirmed.removeIf(entry -> entry.index() > lastIndex);
        latest = ErasedEntries.NONE;
    }

    void onFormatted() {
        onTruncated(0);
        confirmed = ErasedEntries.NONE;
        passedIndex = 0;
        isWhole = true;
    }

    /// Puts the erasures up to the watermark into effect, before that is published.
    void onConfirmed() {
        if (unconfirmed.isEmpty()) {
            return;
        }
        long watermark = log.watermark().index();
        List<Entry> due = unconfirmed.stream().filter(entry -> entry.index() <= watermark).toList();
        if (!due.isEmpty()) {
            confirmed = confirmed.plus(due);
            unconfirmed.subList(0, due.size()).clear();
        }
    }

    /// Lets the storage destroy the content of the erasures up to its own watermark. It takes them
    /// for complete, so they wait while the log has damage that others can repair.
    void destroyUpTo(long savedWatermark) {
        long lastIndex = confirmed.lastIndex();
        if (lastIndex > passedIndex
                && lastIndex <= savedWatermark
                && ((isWhole && log.repair().isWhole()) || log.replicas().isSole())) {
            passedIndex = lastIndex;
            storage.erase(confirmed);
        }
    }

    /// {@return whether this replica has the erasures up to an index, and its storage has destroyed
    /// the content of all that it has}
    public boolean areDestroyedUpTo(long index) {
        return log.watermark().index() >= index
                && isWhole
                && log.repair().isWhole()
                && storage.erasedIndex() >= confirmed.lastIndex();
    }
}
