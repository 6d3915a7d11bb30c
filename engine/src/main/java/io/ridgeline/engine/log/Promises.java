package io.ridgeline.engine.log;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.message.Header;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import java.util.List;

/// The epoch that a replica has promised and the history that it is in: its [HardState]. Neither
/// ever falls.
public final class Promises {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final PartitionLog storage;
    private HardState hard;

    /// Never below the epoch of the hard state. It can be above it, because a replica without a log
    /// does not save the epochs that it learns.
    private long promised;

    /// The number of syncs since the hard state was saved.
    private int syncsSinceSaved = 2;

    private boolean hardDurable = true;

    Promises(ReplicaLog log, ReplicaContext context, PartitionLog storage, LogState state) {
        this.log = log;
        this.context = context;
        this.storage = storage;
        this.hard = state.hardState();
        this.promised = Math.max(hard.promisedEpoch(), state.last().epoch());
    }

    /// {@return the highest epoch that was promised or accepted}
    public long epoch() {
        return promised;
    }

    /// {@return the receiver of the saved promise}
    public Incarnation promisedTo() {
        return hard.promisedTo();
    }

    /// {@return whether the promised epoch is the saved one, not one that was only learned}
    public boolean isSaved() {
        return hard.promisedEpoch() == promised;
    }

    /// {@return whether the promised epoch would survive a power cut, so that entries of it may be
    /// acknowledged}
    public boolean isDurable() {
        return hardDurable;
    }

    /// {@return whether an epoch is too high to be the result of takeovers}
    ///
    /// To follow it would depose a healthy coordinator and leave no room for later epochs.
    public boolean isFarAbove(long epoch) {
        return epoch - promised > context.limits().epochStepMax();
    }

    /// {@return the history of the partition; only a last-resort repair raises it}
    public int history() {
        return hard.history();
    }

    /// {@return a header in the promised epoch}
    public Header header() {
        return header(promised);
    }

    /// {@return a header in a given epoch}
    public Header header(long epoch) {
        return new Header(log.partition(), hard.history(), epoch, log.storageId());
    }

    /// {@return whether this replica has no log, but has made a promise}
    ///
    /// It may then be named in the first configuration. Nodes of the first release ask for its
    /// promise only if it says so.
    public boolean mayBeFoundingMember() {
        return log.lastIndex() == 0
                && hard.promisedEpoch() > 0
                && hard.promisedTo().startedAt() > 0;
    }

    /// Promises an epoch. The promise is durable after the next sync.
    public void promise(long epoch, Incarnation candidate) {
        promised = epoch;
        saveHardState(epoch, candidate);
    }

    /// Notes a higher epoch that another replica coordinates.
    public void raise(long epoch, Incarnation coordinator) {
        promised = epoch;
        boolean learnsOnly = log.lastIndex() == 0 && hard.promisedEpoch() == 0;
        if (!learnsOnly) {
            saveHardState(
                    epoch,
                    log.replicas().isVoter() || mayBeFoundingMember() ? coordinator : nobody());
        }
    }

    /// Saves the promised epoch if it is only in memory: it was learned while the log was empty, or
    /// a crash has kept the last entry but lost the hard state that was saved with it.
    public void saveLearnedEpoch() {
        if (hard.promisedEpoch() < promised) {
            saveHardState(promised, nobody());
        }
    }

    /// The receiver of a promise by a replica that does not vote. A crash may keep the promise and
    /// lose the entries that came with it; an empty log with a promise to a real node would then
    /// claim to be a founding member.
    private Incarnation nobody() {
        return new Incarnation(context.self(), 0);
    }

    /// Makes the storage id of a new log durable, which [#isDurable] then shows.
    public void saveStorageId() {
        saveHardState(hard);
    }

    /// Joins a higher history. Only an empty replica can, because it has nothing of the old one.
    ///
    /// @return whether it could
    public boolean joinHistory(int history) {
        if (log.lastIndex() > 0 || history <= hard.history()) {
            return false;
        }
        saveHardState(new HardState(promised, nobody(), history));
        return true;
    }

    /// {@return whether another replica is in the history that a takeover by copies has begun after
    /// this one (H22)}
    public boolean isContinuedByCopies(int history, long epoch) {
        return history == hard.history() + RestoredCopy.HISTORY_STEP
                && RestoredCopy.isOneStep(promised, epoch);
    }

    /// {@return whether this replica has entered the history of a takeover by copies, but has no
    /// entry of it}
    public boolean awaitsCopyTakeover() {
        return hard.history() >= RestoredCopy.HISTORY_STEP
                && RestoredCopy.isOneStep(log.last().epoch(), promised);
    }

    /// Enters the history of a takeover by copies. The log is kept (H22).
    ///
    /// @param epoch the highest epoch that is known of the old history
    public void enterHistoryOfCopies(long epoch) {
        promised = Math.max(promised, epoch) + RestoredCopy.EPOCH_STEP;
        saveHardState(
                new HardState(promised, nobody(), hard.history() + RestoredCopy.HISTORY_STEP));
    }

    /// Enters the history that the last fork in this log has begun. The fork must be durable (F2).
    public void enterForkedHistory() {
        List<Fork> forks = log.memberships().forks();
        if (!forks.isEmpty()) {
            enterHistoryOf(forks.getLast());
        }
    }

    /// Enters the history that a fork has begun. The fork must be durable (F2).
    public void enterHistoryOf(Fork fork) {
        if (fork.newHistory() > hard.history()) {
            saveHardState(new HardState(promised, hard.promisedTo(), fork.newHistory()));
        }
    }

    private void saveHardState(long epoch, Incarnation promisedTo) {
        saveHardState(new HardState(epoch, promisedTo, hard.history()));
    }

    private void saveHardState(HardState next) {
        hard = next;
        storage.saveHardState(next);
        syncsSinceSaved = 0;
        hardDurable = false;
        log.awaitSync();
    }

    /// Notes the last epoch of the parents, which the first entry of a child continues.
    public void inherit(long epoch) {
        promised = Math.max(promised, epoch);
    }

    /// Takes the hard state of a log that was formatted.
    void reset(HardState blank) {
        hard = blank;
    }

    /// @param whole whether nothing was written since the sync began. Otherwise a hard state counts
    ///   as durable only after the next sync, because it cannot be told from an older one
    void onSynced(boolean whole) {
        syncsSinceSaved++;
        hardDurable = whole || syncsSinceSaved >= 2;
    }
}
