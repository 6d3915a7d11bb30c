package io.ridgeline.engine.log;

import io.ridgeline.engine.state.Fork;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;

/// Makes a replica safe whose data is an old copy, such as a snapshot of its volume (H20). The copy
/// lacks the entries and promises since it was taken, and cannot tell that by itself.
///
/// Its storage must have been opened for repair. The changes are durable after the next sync.
public final class RestoredCopy {
    private static final String REASON = "restored from a copy";

    private RestoredCopy() {}

    /// Makes a replica blank, so that it votes only once the others have brought it up to date. It
    /// keeps its confirmed entries.
    public static void revokeVote(PartitionLog log, UUID newStorageId) {
        LogState state = log.state();
        if (state.watermark().index() == 0) {
            // An empty log with a promise would claim to be a founding member.
            log.format();
            return;
        }
        log.truncateAfter(state.watermark().index());
        log.restore(newStorageId, state.hardState());
    }

    /// Begins a new history at the end of a log without other replicas. Positions up to there stay
    /// valid, and later ones are refused, since new events take their sequences.
    ///
    /// @return the new history; the old one if the log is empty, and so has no positions
    public static int fork(PartitionLog log, NodeId self, long timeMillis) {
        LogState state = log.state();
        int history = state.hardState().history();
        Optional<Entry> last = log.configuration(state.last().index());
        if (last.isEmpty()) {
            return history;
        }
        Configuration configuration = Configuration.decode(last.get().payload());
        // A replica enters the history of its last fork only when it starts.
        for (Fork earlier : configuration.forks()) {
            history = Math.max(history, earlier.newHistory());
        }
        // By the time, so that the same copy gets another history whenever it is restored.
        int next = Fork.nextHistory(history, timeMillis, 0);
        ByteBuffer payload =
                configuration
                        .forking(
                                new Member(self, state.storageId()),
                                new Fork(
                                        history,
                                        next,
                                        state.nextSequence() - 1,
                                        timeMillis,
                                        REASON))
                        .encodeAt(Configuration.timeOf(last.get().payload()));
        log.append(
                Entry.of(
                        last.get().partition(),
                        new LogPosition(state.last().index() + 1, state.last().epoch()),
                        EntryKind.CONFIGURATION,
                        payload));
        return next;
    }
}
