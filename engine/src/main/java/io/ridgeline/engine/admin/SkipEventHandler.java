package io.ridgeline.engine.admin;

import io.ridgeline.engine.command.AdminCommand.SkipEvent;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.coordinator.ConfigurationChanges;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.state.SkippedEvent;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import org.jspecify.annotations.Nullable;

/// Hides an event from readers.
record SkipEventHandler(ReplicaLog log, ConfigurationChanges changes) {
    @Nullable CommandResult handle(SkipEvent command) {
        Configuration latest = log.memberships().latest();
        long sequence = command.sequence();
        if (!changes.isAllowed()) {
            return Refused.BUSY;
        } else if (sequence < 0 || sequence > log.confirmedSequence()) {
            return new Refused(
                    Kind.INVALID,
                    "sequence %d is not among the confirmed 0 to %d"
                            .formatted(sequence, log.confirmedSequence()));
        } else if (latest.skipped().all().size() >= SkippedEvents.MAX) {
            return new Refused(
                    Kind.WRONG_STATE,
                    "%d events of the partition are skipped, which is the maximum"
                            .formatted(SkippedEvents.MAX));
        } else if (!changes.hasSpace(latest.encode())) {
            return new Refused(Kind.DISK_FULL, "the disk is full");
        } else if (latest.skipped().get(sequence) != null) {
            return Steps.DONE;
        }
        SkippedEvent event = find(command);
        if (event == null) {
            return new Refused(
                    Kind.CATCHING_UP,
                    "the event cannot be read on this node, which is being repaired");
        }
        changes.append(
                latest.skipping(event),
                command.reply(),
                new EngineEvent.Skipped(command.partition(), sequence));
        return null;
    }

    /// {@return the event that is to be skipped; null if it cannot be read now}
    private @Nullable SkippedEvent find(SkipEvent command) {
        long sequence = command.sequence();
        try {
            for (Entry entry :
                    log.reader()
                            .transactions(
                                    sequence, Direction.FORWARD, log.watermark().index(), 1)) {
                Transaction transaction = entry.transaction();
                Events events = transaction.events();
                while (events.next()) {
                    if (events.sequence() == sequence) {
                        return new SkippedEvent(
                                sequence,
                                new StreamKey(transaction.partitionKey(), events.stream()),
                                events.version(),
                                events.id(),
                                command.reason());
                    }
                }
            }
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            log.repair().search();
        }
        return null;
    }
}
