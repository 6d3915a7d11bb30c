package io.ridgeline.simulation.checker;

import io.ridgeline.engine.log.RestoredCopy;
import io.ridgeline.engine.message.FrameReader;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.message.PartitionMessage;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.SyncPurpose;
import io.ridgeline.engine.message.Takeover.TakeoverPromise;
import io.ridgeline.engine.message.Takeover.TakeoverRequest;
import io.ridgeline.engine.message.ToCoordinator.ReplicateWriteAck;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.HardState;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Compares messages with the sender's disk at the moment they are sent: acknowledgements (C4, C7),
/// promises (C1, C3, C9) and takeover requests.
final class MessageChecker {
    private final Checker checker;
    private final Set<String> firstTakeovers = new HashSet<>();

    MessageChecker(Checker checker) {
        this.checker = checker;
    }

    void onSent(Incarnation sender, ByteBuffer frame, DurableState disk) {
        FrameReader reader = new FrameReader(frame.duplicate());
        @Nullable Message message = reader.next();
        while (message != null) {
            switch (message) {
                case ReplicateWriteAck ack -> onAck(sender, ack, disk);
                case TakeoverPromise promise -> onPromise(sender, promise, disk);
                case TakeoverRequest request -> {
                    requirePromise(sender, request, disk);
                    if (request.first()) {
                        firstTakeovers.add(request.header().partition() + "@" + request.epoch());
                    }
                }
                case PartitionSyncResponse page -> onPage(sender, page);
                default -> {
                    // Makes no claim about the sender's disk.
                }
            }
            message = reader.next();
        }
    }

    private static PartitionId partition(PartitionMessage message) {
        return message.header().partition();
    }

    private void onAck(Incarnation sender, ReplicateWriteAck ack, DurableState disk) {
        PartitionId partition = partition(ack);
        @Nullable HardState hard = disk.durableHardState(partition);
        if (hard != null && hard.promisedEpoch() > ack.epoch()) {
            throw new Violation(
                    "a promise ends acknowledgements",
                    "%s, partition %s: sent %s after promising %s"
                            .formatted(sender, partition, ack, hard));
        }
        long index = ack.durableIndex();
        if (index == 0) {
            return;
        }
        @Nullable UUID id = disk.durableStorageId(partition);
        boolean counts = id == null || checker.mayPromise(partition, id);
        if (counts && (hard == null || hard.promisedEpoch() < ack.epoch())) {
            throw new Violation(
                    "an epoch is saved before it is acknowledged",
                    "%s, partition %s: sent %s, but its disk has %s"
                            .formatted(sender, partition, ack, hard));
        }
        long expected = checker.prefixHashInEpoch(partition, ack.epoch(), index);
        if (disk.durablePrefixHashAt(partition, index) != expected) {
            throw new Violation(
                    "acknowledged entries are on disk",
                    "%s, partition %s: sent %s, but the log on its disk is shorter or differs"
                            .formatted(sender, partition, ack));
        }
    }

    /// Unconfirmed entries are served only by the coordinator, and to a candidate that copies them
    /// (H16).
    private void onPage(Incarnation sender, PartitionSyncResponse page) {
        boolean mayServeUnconfirmed =
                page.purpose() == SyncPurpose.ADOPT
                        || (page.purpose() == SyncPurpose.FOLLOW
                                && checker.isCoordinator(partition(page), page.epoch(), sender));
        if (!mayServeUnconfirmed
                && !page.entries().isEmpty()
                && !checker.isChosen(partition(page), page.entries().getLast().position())) {
            throw new Violation(
                    "only confirmed entries are served",
                    "%s, partition %s: %s".formatted(sender, partition(page), page));
        }
    }

    private void onPromise(Incarnation sender, TakeoverPromise promise, DurableState disk) {
        requirePromise(sender, promise, disk);
        PartitionId partition = partition(promise);
        long end = promise.last().index();
        if (disk.durableLastIndex(partition) != end
                || disk.durablePrefixHashAt(partition, end)
                        != checker.prefixHashOf(partition, promise.last())) {
            throw new Violation(
                    "a promise reports the whole log",
                    "%s, partition %s: sent %s, but the log on its disk ends at %d"
                            .formatted(
                                    sender, partition, promise, disk.durableLastIndex(partition)));
        }
        @Nullable UUID id = disk.durableStorageId(partition);
        // The first coordinator needs all replicas, and begins its epoch only if all of them are
        // blank.
        boolean first = firstTakeovers.contains(partition + "@" + promise.epoch());
        // A takeover by copies needs every replica with a log, too (H22).
        int history = promise.header().history();
        boolean isCopy =
                history == checker.historyOf(partition) + RestoredCopy.HISTORY_STEP
                        || (id != null && history > 0 && checker.isCopy(partition, id));
        if (id != null && !first && !isCopy && !checker.mayPromise(partition, id)) {
            throw new Violation(
                    "only replicas without data loss promise",
                    "%s, partition %s: sent %s, but no confirmed configuration contains its storage id"
                            .formatted(sender, partition, promise));
        }
    }

    private static void requirePromise(
            Incarnation sender, PartitionMessage message, DurableState disk) {
        @Nullable HardState hard = disk.durableHardState(partition(message));
        if (hard == null || hard.promisedEpoch() < message.epoch()) {
            throw new Violation(
                    "a promise is durable before it is sent",
                    "%s: sent %s, but its disk has %s".formatted(sender, message, hard));
        }
    }
}
