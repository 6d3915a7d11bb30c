package io.ridgeline.runtime.subscribe;

import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.api.v1.Subscriber;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.StreamVersionLookup;
import io.ridgeline.runtime.read.scan.ScanLane;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.StorageException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.ToDoubleBiFunction;

/// The progress of a subscriber, for operators. One thread measures it; any thread may read it.
public final class SubscriberProgress {
    private static final int NAME_LENGTH_MAX = 100;
    private static final AtomicLong NUMBERS = new AtomicLong();

    private final long number = NUMBERS.incrementAndGet();
    private final long progressId;
    private final Subscriber identity;
    private final String stream;
    private final List<ScanLane> partitions;
    private final BooleanSupplier isBlocked;
    private volatile Lag lag = new Lag(0, 0, 0);

    /// The sum of the taken sequences, which rises with any progress.
    private long takenSum;

    private long waitingSince;

    /// The lag of a subscriber, as `monitoring.proto` defines it.
    public record Lag(long events, double seconds, double stalledSeconds) {
        /// {@return the lag of two subscriptions together}
        public Lag plus(Lag other) {
            return new Lag(
                    events + other.events,
                    Math.max(seconds, other.seconds),
                    Math.max(stalledSeconds, other.stalledSeconds));
        }
    }

    /// @param isBlocked tells whether the connection accepts no more events
    /// @throws RefusedException if the name is not valid
    SubscriberProgress(
            SubscribeRequest request,
            CallAccess access,
            List<ScanLane> partitions,
            BooleanSupplier isBlocked) {
        String name = request.getName();
        if (name.codePointCount(0, name.length()) > NAME_LENGTH_MAX
                || name.chars().anyMatch(Character::isISOControl)) {
            throw RefusedException.invalid(
                    "name",
                    "must have at most "
                            + NAME_LENGTH_MAX
                            + " characters, and no control characters");
        }
        this.partitions = partitions;
        this.isBlocked = isBlocked;
        stream =
                request.hasKey()
                        ? request.getKey().getPartitionKey()
                        : request.getStream().getStream();
        progressId = request.getProgressId();
        identity =
                Subscriber.newBuilder()
                        .setName(name)
                        .setUser(access.userName())
                        .setClientAddress(access.address())
                        .setSource(source(request))
                        .setReportsProgress(progressId != 0)
                        .build();
    }

    private static String source(SubscribeRequest request) {
        return switch (request.getSourceCase()) {
            case STREAM -> "stream " + request.getStream().getStream();
            case KEY -> "key " + request.getKey().getPartitionKey();
            case PARTITION -> "partition " + request.getPartition().getPartition();
            case ALL, SOURCE_NOT_SET -> "all";
        };
    }

    /// {@return a number that is higher than that of all earlier subscriptions}
    public long number() {
        return number;
    }

    /// {@return the name that the client has given; may be empty}
    public String name() {
        return identity.getName();
    }

    /// {@return the result of the last measurement}
    public Lag lag() {
        return lag;
    }

    long progressId() {
        return progressId;
    }

    void onReport(Position position) {
        Map<Integer, Long> sequences = new HashMap<>();
        position.getPartitionsList()
                .forEach(each -> sequences.put(each.getPartition(), each.getSequence()));
        for (ScanLane each : partitions) {
            each.takenSequence()
                    .accumulateAndGet(
                            isImplied(each.partition(), sequences.keySet())
                                    ? each.partition().published().lastVisibleSequence()
                                    : sequences.getOrDefault(each.partition().id().value(), -1L),
                            Math::max);
        }
    }

    /// A client may leave out the ancestors of the partitions in its position.
    private static boolean isImplied(Partition partition, Set<Integer> named) {
        return partition.begunChildren().stream()
                .anyMatch(child -> named.contains(child.id().value()) || isImplied(child, named));
    }

    /// Measures the lag. May block on the disk.
    ///
    /// @param ageSeconds the time since the event with a sequence was confirmed
    public void measure(
            ToDoubleBiFunction<PartitionId, Long> ageSeconds,
            Duration stalledAfter,
            long nowNanos) {
        boolean blocked = isBlocked.getAsBoolean();
        long events = 0;
        double seconds = 0;
        long sum = 0;
        for (ScanLane each : partitions) {
            sum += each.takenSequence().get();
            Backlog backlog = backlogOf(each, blocked);
            if (backlog.events() > 0) {
                events += backlog.events();
                seconds =
                        Math.max(
                                seconds,
                                ageSeconds.applyAsDouble(
                                        each.partition().id(), backlog.firstSequence()));
            }
        }
        if (events == 0 || lag.events() == 0 || sum != takenSum) {
            waitingSince = nowNanos;
        }
        takenSum = sum;
        long waited = nowNanos - waitingSince;
        lag = new Lag(events, seconds, waited >= stalledAfter.toNanos() ? waited / 1e9 : 0);
    }

    /// The events that wait for a subscriber.
    ///
    /// @param firstSequence the sequence of the oldest one
    private record Backlog(long events, long firstSequence) {
        static final Backlog NONE = new Backlog(0, -1);
    }

    private static Backlog backlogOf(ScanLane lane, boolean isBlocked) {
        PartitionView now = lane.partition().published();
        long taken = lane.takenSequence().get();
        StreamKey stream = lane.stream();
        if (stream == null) {
            return new Backlog(Math.max(0, now.lastVisibleSequence() - taken), taken + 1);
        } else if (!isBlocked && taken >= lane.lastPageSequence()) {
            return Backlog.NONE;
        }
        StreamVersionLookup versions =
                new StreamVersionLookup(ConfirmedLog.of(lane.partition(), now), stream);
        try {
            long first = Math.max(lane.startVersion(), versions.firstVersionAfter(taken));
            return new Backlog(
                    Math.max(0, versions.nextVersion() - first), versions.sequence(first));
        } catch (RefusedException | StorageException _) {
            // The subscription runs into the same error, and continues on another node.
            return Backlog.NONE;
        }
    }

    /// {@return the message for operators}
    public Subscriber describe(NodeId node, CallAccess viewer) {
        Lag last = lag;
        Subscriber.Builder message =
                identity.toBuilder()
                        .setNode(node.name())
                        .setLagEvents(last.events())
                        .setLagSeconds(last.seconds())
                        .setStalledSeconds(last.stalledSeconds());
        partitions.forEach(each ->
                message.putPosition(each.partition().id().value(), each.takenSequence().get()));
        if (!stream.isEmpty() && !viewer.canSee(stream)) {
            message.setSource("stream");
        }
        return message.build();
    }
}
