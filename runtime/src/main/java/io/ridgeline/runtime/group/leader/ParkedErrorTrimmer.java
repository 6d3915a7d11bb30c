package io.ridgeline.runtime.group.leader;

import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/// Trims the [ParkedErrors] up to the oldest one that a stream is still parked with, or that a
/// restore to a time within the history may need. For the leader's thread.
final class ParkedErrorTrimmer {
    private static final Logger LOG = Logger.getLogger(ParkedErrorTrimmer.class);
    private static final Duration PAUSE_MAX = Duration.ofMinutes(10);

    /// The errors that one turn reads, which delays the leases of all members.
    private static final int ERRORS_MAX = 5_000;

    private final NodeContext context;
    private final ReadService reads;
    private final Duration history;
    private long dueAtNanos;

    /// @param history the time for which errors are kept at least
    ParkedErrorTrimmer(NodeContext context, ReadService reads, Duration history) {
        this.context = context;
        this.reads = reads;
        this.history = history;
        pause();
    }

    private void pause() {
        dueAtNanos = System.nanoTime() + Math.min(history.toNanos(), PAUSE_MAX.toNanos());
    }

    /// Call it at the end of a turn, when the state of the groups is stored. Blocks.
    void trimIfDue(Collection<Group> groups) {
        if (System.nanoTime() - dueAtNanos < 0) {
            return;
        }
        try {
            List<Long> versions = unneededVersions(groups);
            if (!versions.isEmpty()) {
                trimUpTo(versions.getLast());
            }
            if (versions.size() < ERRORS_MAX) {
                pause();
            }
        } catch (RefusedException e) {
            pause();
            LOG.infof("old errors of parked streams will be trimmed later: %s", e.getMessage());
        }
    }

    private List<Long> unneededVersions(Collection<Group> groups) {
        Set<UUID> needed =
                groups.stream()
                        .flatMap(group ->
                                Stream.concat(
                                        group.parked().all().values().stream(),
                                        group.parkedEvents().all().values().stream()))
                        .map(parked -> ParkedErrors.idOf(parked.ordinal(), parked.parkedMicros()))
                        .collect(Collectors.toSet());
        long oldestMicros = (context.wallClock().millis() - history.toMillis()) * 1_000;
        List<Long> versions = new ArrayList<>();
        InternalStreamReader errors = InternalStreamReader.local(reads, ParkedErrors.STREAM);
        errors.scan(
                errors.firstVersion(),
                Direction.FORWARD,
                stored -> {
                    Events error = stored.content();
                    return error.createdMicros() < oldestMicros
                            && !needed.contains(error.id())
                            && versions.add(error.version())
                            && versions.size() < ERRORS_MAX;
                });
        return versions;
    }

    private void trimUpTo(long version) {
        InternalAppend.execute(
                context,
                context.partitions().ofKey(ParkedErrors.STREAM.partitionKey()),
                new Trim(ParkedErrors.STREAM, version, 0)
                        .toTransaction(UUID.randomUUID(), context.wallClock().micros()),
                List.of(),
                GroupStream.UNKNOWN);
    }
}
