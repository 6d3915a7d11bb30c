package io.ridgeline.engine.log;

import io.ridgeline.engine.state.Fork;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;
import java.util.random.RandomGenerator;

/// Makes a replica safe whose data may be an older copy, such as a snapshot of its volume (H20).
/// Such a copy lacks the entries and promises since it was taken. The changes are durable after the
/// next sync.
///
/// A copy gets a new storage id, so it does not count. That id keeps the first half of the old one,
/// which tells the other members that it is a copy, and not an empty disk (H22).
public final class RestoredCopy {
    /// The rise of the history in a takeover by copies. An operator's repair raises it by one.
    public static final int HISTORY_STEP = 2;

    /// The rise of the epoch in such a takeover. It is far above that of a recovery, and far below
    /// that of a [RestoredVote].
    static final long EPOCH_STEP = 1L << 22;

    private RestoredCopy() {}

    /// Takes the vote from a replica until the others have brought it up to date. It keeps all its
    /// entries, since they may turn out to be the best log.
    public static void revokeVote(PartitionLog log, RandomGenerator random) {
        UUID old = log.state().storageId();
        log.changeStorageId(new UUID(old.getMostSignificantBits(), random.nextLong()));
    }

    /// {@return whether a storage id is that of a member, or that of a copy of it}
    public static boolean descends(UUID storageId, UUID named) {
        return storageId.getMostSignificantBits() == named.getMostSignificantBits()
                && !named.equals(Member.NO_STORAGE);
    }

    /// {@return whether the second epoch is the result of one takeover by copies after the first}
    static boolean isOneStep(long epoch, long later) {
        return later - epoch >= EPOCH_STEP / 2 && later - epoch < 2 * EPOCH_STEP;
    }

    /// {@return the time of a ceiling, rounded up} No reader of the cluster order had passed it.
    public static long millisOf(long ceiling) {
        return Ordinals.isTimed(ceiling) ? Ordinals.toMicros(ceiling) / 1_000 + 1 : 0;
    }

    /// Begins a new history at the end of a log without other replicas. Positions up to there stay
    /// valid, and later ones are refused, since new events take their sequences.
    ///
    /// @param ceiling the ceiling in the copy
    /// @param isOlder whether the copy is known to lack later writes
    /// @return the new history; the old one if the log is empty or has ended, since its positions
    ///   then cannot get another meaning
    public static int fork(
            PartitionLog log, NodeId self, long timeMillis, long ceiling, boolean isOlder) {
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
        if (configuration.endEntry() != null) {
            return history;
        }
        // By the time, so that the same copy gets another history whenever it is restored.
        int next = Fork.nextHistory(history, timeMillis, 0);
        ByteBuffer payload =
                configuration
                        .forking(
                                new Member(self, state.storageId()),
                                Fork.ofCopy(
                                        history,
                                        next,
                                        state.nextSequence() - 1,
                                        millisOf(ceiling),
                                        isOlder))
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
