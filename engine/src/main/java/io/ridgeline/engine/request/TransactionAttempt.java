package io.ridgeline.engine.request;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.storage.Entry;
import java.util.UUID;

/// One attempt to commit a transaction over several partition keys. The events of its deciding key
/// are the *commit record*.
///
/// @param transaction the value of the tag [#TAG] in all of its events
/// @param decidingKey the partition key of the commit record
/// @param firstEventId the id of the first event of the commit record
/// @param contentHash the hash of that event, since a client may have used its id for another one
/// @param history the history of the deciding partition
/// @param epoch the only epoch of the deciding partition in which this attempt can commit; 0 for
///   none
/// @param driver a random number for the process that drives it
/// @param number rises with each attempt of that driver
public record TransactionAttempt(
        String transaction,
        String decidingKey,
        UUID firstEventId,
        long contentHash,
        int history,
        long epoch,
        long driver,
        long number) {
    /// The key of the tag that tells which events belong together.
    public static final String TAG = "$transaction";

    /// {@return whether the entry with [#firstEventId] is the commit record} If it is erased, its
    /// id decides (Z5).
    public boolean isCommitRecord(Entry entry) {
        Events first = entry.transaction().firstEvent();
        return first.isErased() || first.contentHash() == contentHash;
    }

    /// Writes the fields in their order.
    public void encode(ByteWriter out) {
        out.string(transaction);
        out.string(decidingKey);
        out.uuid(firstEventId);
        out.u64(contentHash);
        out.varint(history);
        out.varint(epoch);
        out.u64(driver);
        out.varint(number);
    }

    /// {@return the attempt that [#encode] has written}
    public static TransactionAttempt decode(ByteReader in) {
        return new TransactionAttempt(
                in.string(),
                in.string(),
                in.uuid(),
                in.u64(),
                in.small(),
                in.size(),
                in.u64(),
                in.size());
    }
}
