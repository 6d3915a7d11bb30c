package io.ridgeline.runtime.read.position;

import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Search;
import java.util.function.LongPredicate;

/// Keeps a read that includes the notice of an erasure from returning its content. The notice is in
/// the newest partition of a key, but the record of the erasure can be in an ancestor, whose
/// replica here may lag. For one read, on one thread at a time.
public final class AncestorErasures {
    private final CallReadIndexes readIndexes;
    private final long deadlineNanos;
    private boolean hasRequested;

    /// @param readIndexes those of the read
    public AncestorErasures(CallReadIndexes readIndexes, long deadlineNanos) {
        this.readIndexes = readIndexes;
        this.deadlineNanos = deadlineNanos;
    }

    /// Requests the read indexes of the ancestors, once, if an erasure may concern a read of a
    /// stream. May block on the disk.
    ///
    /// @return whether it has requested any
    public boolean request(KeyPartitions ofKey, StreamKey stream) {
        return requestIf(ofKey, index -> hasNotices(ofKey, stream, index));
    }

    /// Like [#request(KeyPartitions, StreamKey)], for a read of a whole partition key.
    public boolean request(KeyPartitions ofKey, String key) {
        // A notice in the oldest partition follows its record in the same log.
        return requestIf(
                ofKey,
                index ->
                        ofKey.all().stream()
                                .skip(1)
                                .anyMatch(each -> mayHaveNotices(ofKey.logOf(each, index), key)));
    }

    /// @param mayHaveNotices gets the read index of the owner
    private boolean requestIf(KeyPartitions ofKey, LongPredicate mayHaveNotices) {
        if (hasRequested
                || ofKey.ancestors().isEmpty()
                || !readIndexes.knows(ofKey.owner())
                || !mayHaveNotices.test(readIndexes.of(ofKey.owner()).index())) {
            return false;
        }
        hasRequested = true;
        for (Partition ancestor : ofKey.ancestors()) {
            readIndexes.requireLatest(ancestor, null, -1, deadlineNanos);
        }
        return true;
    }

    private static boolean hasNotices(KeyPartitions ofKey, StreamKey stream, long index) {
        StreamKey notices = new StreamKey(stream.partitionKey(), NoticeStreams.of(stream.stream()));
        return ofKey.nextVersion(notices, index) > 0;
    }

    private static boolean mayHaveNotices(ConfirmedLog log, String key) {
        Search search = new Search(key, NoticeStreams.ALL.query(), -1);
        Search.Page page = log.search(search, 1);
        while (page.candidates().isEmpty() && !page.isLast()) {
            page = log.search(search.after(page.lastSequence()), 1);
        }
        return !page.candidates().isEmpty();
    }
}
