package io.ridgeline.runtime.group.leader;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.group.leader.GroupLeader;
import io.ridgeline.engine.group.leader.GroupLog;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.InternalEvent;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.register.Register;
import io.ridgeline.runtime.register.Stamp;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jboss.logging.Logger;

/// The stream `$groups`, for the node that coordinates it. Each event is a u64 time in milliseconds
/// since 1970, and an event of the [GroupLog].
///
/// For one thread; all methods block, and throw [RefusedException].
final class GroupStream {
    static final StreamKey KEY = new StreamKey(InternalStreams.GROUPS, InternalStreams.GROUPS);

    static final String TYPE = "$groups";
    static final String CONTENT_TYPE = "application/octet-stream";

    private static final Logger LOG = Logger.getLogger(GroupStream.class);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TRIM_PAUSE_MAX = Duration.ofHours(1);
    static final Refusal UNKNOWN =
            Refusal.of(
                    ErrorCode.INDETERMINATE,
                    "it is unknown whether the group was changed; see 'ridgeline group show'");

    private final Register register;
    private final ReadService reads;
    private final Duration history;
    private final WallClock clock;
    private long trimAtNanos = System.nanoTime();
    private Stamp stamp = Stamp.NONE;
    private BooleanSupplier isOverwriting = () -> false;

    /// @param history the time for which events are kept that are not needed any more
    GroupStream(NodeContext context, ReadService reads, Duration history) {
        clock = context.wallClock();
        register = new Register(context, KEY, CONTENT_TYPE, UNKNOWN);
        this.reads = reads;
        this.history = history;
    }

    static int logVersion(NodeContext context) {
        return context.partitions().ofKey(KEY.partitionKey()).published().logVersion();
    }

    /// {@return the time for which events are kept that are not needed any more}
    Duration history() {
        return history;
    }

    Partition partition() {
        return register.partition();
    }

    /// {@return a new leader with the stored state} If some of that may be lost, all groups are
    /// paused.
    GroupLeader load(GroupLeader.Host host) {
        InternalStreamReader reader = InternalStreamReader.linearizable(reads, KEY, READ_TIMEOUT);
        Register.Head head = register.head(reader);
        long end = head.nextVersion();
        long first = head.last() == null ? end : firstNeeded(reader, head.last().version());
        List<ByteBuffer> events = new ArrayList<>();
        reader.scan(
                first,
                Direction.FORWARD,
                event ->
                        !event.content().type().equals(TYPE)
                                || events.add(content(InternalEvent.of(event.content()))));
        GroupLeader leader = new GroupLeader(new SecureRandom().nextLong() | 1, host, events, end);
        stamp = head.next();
        isOverwriting = leader::isOverwriting;
        if (head.isDamaged() || events.size() < end - first) {
            leader.onRecordsLost();
        }
        return leader;
    }

    private static long firstNeeded(InternalStreamReader reader, long version) {
        return eventAt(reader, version)
                .map(event -> GroupLog.firstNeeded(content(event)))
                .orElse(0L);
    }

    private static Optional<InternalEvent> eventAt(InternalStreamReader reader, long version) {
        return reader.read(version, 1).stream()
                .findFirst()
                .filter(event -> event.version() == version && event.type().equals(TYPE));
    }

    static ByteBuffer withTime(long millis, ByteBuffer event) {
        return ByteBuffer.allocate(Long.BYTES + event.remaining())
                .putLong(millis)
                .put(event)
                .flip();
    }

    private static ByteBuffer content(InternalEvent event) {
        return ByteBuffer.wrap(event.data().substring(Long.BYTES).toByteArray());
    }

    /// {@return false if another leader has appended an event}
    boolean write(GroupLeader.Write write) {
        ByteBuffer event = write.event();
        if (event == null) {
            return InternalStreamReader.linearizable(reads, KEY, READ_TIMEOUT).nextVersion()
                    == write.version();
        }

        boolean isAppended =
                register.append(
                        write.version(),
                        TYPE,
                        withTime(clock.millis(), event),
                        stamp.withDamage(isOverwriting.getAsBoolean()));
        // Only after an append, so that an idle cluster writes nothing (G10).
        if (isAppended && System.nanoTime() - trimAtNanos >= 0) {
            trim();
        }
        return isAppended;
    }

    /// Deletes the events that no restore to a time within the history needs.
    private void trim() {
        trimAtNanos = System.nanoTime() + Math.min(history.toNanos(), TRIM_PAUSE_MAX.toNanos());
        try {
            InternalStreamReader reader = InternalStreamReader.local(reads, KEY);
            long first =
                    reader.read(0, 1).stream()
                            .mapToLong(InternalEvent::version)
                            .findFirst()
                            .orElse(0);
            long oldest = clock.millis() - history.toMillis();
            long old = first;
            for (long recent = reader.nextVersion(); recent - old > 1; ) {
                long middle = old + (recent - old) / 2;
                if (eventAt(reader, middle)
                        .filter(event -> event.data().asReadOnlyByteBuffer().getLong() < oldest)
                        .isPresent()) {
                    old = middle;
                } else {
                    recent = middle;
                }
            }
            long needed = firstNeeded(reader, old);
            if (needed > first) {
                register.trimBefore(needed);
            }
        } catch (RefusedException e) {
            LOG.infof(
                    "old checkpoints of consumer groups will be trimmed later: %s", e.getMessage());
        }
    }
}
