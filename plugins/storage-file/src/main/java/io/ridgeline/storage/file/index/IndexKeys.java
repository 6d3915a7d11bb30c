package io.ridgeline.storage.file.index;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.support.Term;
import java.util.Arrays;
import java.util.stream.LongStream;

/// Defines the keys under which an entry is indexed.
final class IndexKeys {
    private IndexKeys() {}

    /// {@return the keys of kind [PostingKind#TERMS] of an entry with events, in ascending order}
    static long[] terms(Entry entry, Hashes hashes, long salt) {
        Transaction transaction = entry.transaction();
        String key = transaction.partitionKey();
        boolean isStreamHead =
                transaction.streams().size() == 1
                        && transaction.streams().getFirst().stream().equals(key)
                        && transaction.firstVersion(0) < Term.STREAM_HEAD_EVENTS;
        long[] terms =
                Term.hashes(transaction, Hashes.termSeed(salt, hashes.text(key)), isStreamHead);
        return entry.kind() == EntryKind.TRIM
                ? LongStream.concat(Arrays.stream(terms), LongStream.of(Hashes.trims(salt)))
                        .sorted()
                        .toArray()
                : terms;
    }

    /// Visits the keys under which a transaction is indexed, apart from its [#terms].
    ///
    /// @param salt the salt of the log
    static void forEachKey(Transaction transaction, Hashes hashes, long salt, KeyVisitor visitor) {
        long partitionKey = hashes.text(transaction.partitionKey());
        Events events = transaction.events();
        while (events.next()) {
            long id = Hashes.id(salt, partitionKey, events.idHigh(), events.idLow());
            visitor.visit(PostingKind.IDS, id, 0);
        }
        for (int i = 0; i < transaction.streams().size(); i++) {
            long stream = hashes.stream(salt, partitionKey, transaction.streams().get(i));
            visitor.visit(PostingKind.STREAMS, stream, transaction.firstVersion(i));
        }
    }

    /// Takes a key of a transaction, with version 0 if the kind has no versions.
    @FunctionalInterface
    interface KeyVisitor {
        void visit(PostingKind kind, long key, long version);
    }
}
