package io.ridgeline.runtime.timer;

import com.google.protobuf.ByteString;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.PendingTimer;
import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.engine.timer.TimerRecord;
import io.ridgeline.engine.timer.TimerSetting;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.Permission;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Describes timers to one caller, at one time. For one thread; its methods may block.
final class TimerView {
    private final CallAccess caller;
    private final PartitionTable table;
    private final ReadSnapshot snapshot;
    private final Supplier<Resumption> register;
    private final RetentionClock.Reading time;

    /// Read only for a timer that may wait, so that others do not depend on its partition.
    private @Nullable Resumption resumption;

    TimerView(
            CallAccess caller,
            PartitionTable table,
            ReadSnapshot snapshot,
            Supplier<Resumption> register,
            RetentionClock.Reading time) {
        this.caller = caller;
        this.table = table;
        this.snapshot = snapshot;
        this.register = register;
        this.time = time;
    }

    boolean isVisible(TimerRecord timer) {
        return caller.canSee(timer.subject().stream());
    }

    boolean isDue(TimerRecord timer) {
        return timer.setting().dueMicros() <= time.wall();
    }

    PendingTimer describe(TimerRecord timer) {
        StreamKey stream = timer.subject();
        TimerSetting setting = timer.setting();
        PendingTimer.Builder described =
                PendingTimer.newBuilder()
                        .setStream(stream.stream())
                        .setPartitionKey(
                                stream.partitionKey().equals(stream.stream())
                                        ? ""
                                        : stream.partitionKey())
                        .setName(timer.name())
                        .setId(Ids.encode(timer.id()))
                        .setType(setting.type())
                        .setDueMicros(setting.dueMicros())
                        .setSchemaId(setting.schemaId())
                        .setSetMicros(Ordinals.toMicros(timer.commitTime()))
                        .setPaused(isPaused(timer))
                        .setDue(isDue(timer));
        if (caller.user().has(Permission.READ)) {
            described.setMetadata(ByteString.copyFrom(setting.metadata().duplicate()));
            setting.tags()
                    .forEach(tag ->
                            described.addTagsBuilder().setKey(tag.key()).setValue(tag.value()));
        }
        return described.build();
    }

    private boolean isPaused(TimerRecord timer) {
        List<Partition> logs = snapshot.of(timer.records()).partitions().getLast().withAncestors();
        if (!Resumption.NONE.gate(table, logs, time).holds(timer)) {
            return false;
        } else if (resumption == null) {
            resumption = register.get();
        }
        return resumption.gate(table, logs, time).holds(timer);
    }
}
