package io.ridgeline.it.modelbased.step;

import io.ridgeline.it.modelbased.cluster.Shape;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Everything that a step can do, with the gRPC methods that it covers.
public enum Operation {
    APPEND(
            12,
            AppendSteps::append,
            "EventStore/Append EventStore/AppendStream Streams/Append Streams/BatchAppend"),
    APPEND_ACROSS_KEYS(
            4,
            AppendSteps::appendAcrossKeys,
            "EventStore/AppendAcross StreamsService/AppendSession"),
    APPEND_REFUSED(2, AppendSteps::appendRefused, ""),
    SET_METADATA(5, RetentionSteps::setMetadata, "Retention/SetStreamMetadata"),
    SET_RULE(3, RetentionSteps::setRule, "Retention/SetRetentionRule"),
    REMOVE_RULE(1, RetentionSteps::removeRule, "Retention/RemoveRetentionRule"),
    RESUME_RETENTION(5, RetentionSteps::resume, "Retention/ResumeRetention"),
    TRIM(2, DeletionSteps::trim, "Streams/Delete"),
    TOMBSTONE(1, DeletionSteps::tombstone, "Streams/Tombstone"),
    SKIP(1, DeletionSteps::skip, "Admin/SkipEvent"),
    ERASE(3, DeletionSteps::erase, "Erasure/Erase"),
    ERASE_DURING_RETRIES(1, DeletionSteps::eraseDuringRetries, ""),
    CREATE_GROUP(
            2, GroupSteps::create, "ConsumerGroups/CreateGroup PersistentSubscriptions/Create"),
    CONSUME(4, GroupSteps::consume, "ConsumerGroups/Consume PersistentSubscriptions/Read"),
    UNPARK(
            2,
            GroupSteps::unpark,
            "ConsumerGroups/RetryParkedStreams ConsumerGroups/SkipParkedEvents PersistentSubscriptions/ReplayParked"),
    RESET_GROUP(2, GroupSteps::reset, "ConsumerGroups/ResetGroup"),
    PAUSE_GROUP(1, GroupSteps::pause, "ConsumerGroups/PauseGroup ConsumerGroups/ResumeGroup"),
    DELETE_GROUP(
            1, GroupSteps::delete, "ConsumerGroups/DeleteGroup PersistentSubscriptions/Delete"),
    SET_TIMER(3, TimerSteps::set, ""),
    END_TIMER(2, TimerSteps::end, "Timers/CancelTimer Timers/FireTimer"),
    AWAIT_TIMER(1, TimerSteps::await, "Timers/ResumeTimers"),
    SPLIT(1, LayoutSteps::split, "Admin/ChangeLayout"),
    MERGE(1, LayoutSteps::merge, ""),
    MARK_TIME(1, BackupSteps::markTime, ""),
    BACK_UP(1, BackupSteps::backUp, "Admin/RecordBackup"),
    CHECK(1, Run::check, ""),

    PRUNE(0, BackupSteps::prune, ""),
    SCRUB(0, BackupSteps::scrub, ""),
    DAMAGE_BACKUP(0, BackupSteps::damage, ""),
    RESTORE(
            0,
            RestoreSteps::restore,
            "Admin/BeginRestore Admin/RestoreTransactions Admin/FinishRestore"),
    RESTORE_TO_TIME(0, RestoreSteps::restoreToTime, ""),
    EXPORT_AND_IMPORT(0, RestoreSteps::exportAndImport, ""),
    KILL(0, FaultSteps::kill, ""),
    DAMAGE_EVENT(0, DamageSteps::damageEvent, "Admin/VerifyReplica"),
    DAMAGE_TOMBSTONE(0, DamageSteps::damageTombstone, ""),
    DAMAGE_RULES(0, DamageSteps::damageRules, ""),
    FILL_DISK(0, FullDiskSteps::fillDisk, ""),
    SHIFT_CLOCK(0, FaultSteps::shiftClock, "Admin/TransferPartition"),
    RECOVER(0, RecoverySteps::recover, "Admin/RecoverPartition Admin/RejoinPartition"),
    BACK_UP_DURING_TRIMS(0, BackupSteps::backUpDuringTrims, ""),
    ZERO_RANGE(0, ZeroingSteps::zeroRange, "");

    private final int stepsPerRound;

    @SuppressWarnings("ImmutableEnumChecker") // references to methods
    private final Consumer<Run> action;

    private final String methods;

    Operation(int stepsPerRound, Consumer<Run> action, String methods) {
        this.stepsPerRound = stepsPerRound;
        this.action = action;
        this.methods = methods;
    }

    /// {@return how often a round has it; 0 for the costly ones, of which it has only some}
    public int stepsPerRound() {
        return stepsPerRound;
    }

    /// {@return whether each round ends with it, since it needs the files that a round leaves}
    public boolean endsRound() {
        return this == BACK_UP_DURING_TRIMS || this == ZERO_RANGE;
    }

    public boolean appliesTo(Shape shape) {
        return switch (this) {
            case RECOVER -> shape.isReplicated();
            case FILL_DISK, ZERO_RANGE -> shape.hasFiles();
            default -> true;
        };
    }

    /// {@return the gRPC methods that it covers, as `Service/Method`}
    public Stream<String> methods() {
        return Stream.of(methods.split(" ", -1)).filter(method -> !method.isEmpty());
    }

    void apply(Run run) {
        action.accept(run);
    }
}
