package io.ridgeline.runtime.group.member;

import io.ridgeline.engine.group.dispatch.EventFeed;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.group.feed.GroupFeed;
import io.ridgeline.runtime.group.feed.GroupOrigin;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.group.feed.NewEventWatcher;
import io.ridgeline.runtime.read.HeldEvents;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The feeds of one member. They hide short failures, and free their memory while the group has no
/// events. For one thread at a time.
final class MemberFeeds {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /// The time after which another node may do better.
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The time after which an idle feed passes the events of others, so that its next event is not
    /// behind a long search.
    private static final long CATCH_UP_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final MemberDependencies node;
    private final GroupSelection selection;
    private final boolean reportsTrimmed;
    private final Runnable onEvents;
    private final Set<Feed> open = new HashSet<>();
    private NewEventWatcher.@Nullable Watch watch;
    private @Nullable Refusal failure;
    private boolean mayRead = true;

    /// The histories in which the member's position was checked; null if it was not.
    private @Nullable Map<PartitionId, Integer> histories;

    private boolean hasOtherHistory;

    /// @param onEvents has the feeds read; any thread may call it
    MemberFeeds(
            MemberDependencies node,
            GroupSelection selection,
            boolean reportsTrimmed,
            Runnable onEvents) {
        this.reportsTrimmed = reportsTrimmed;
        this.node = node;
        this.selection = selection;
        this.onEvents = onEvents;
    }

    EventFeed open(GroupOrigin origin, List<StreamKey> streams) {
        if (watch == null) {
            watch = node.watcher().watch(selection, onEvents);
        }
        Feed feed = new Feed(origin, streams);
        open.add(feed);
        return feed;
    }

    /// @param isAllowed if false, each read yields at once
    void allowReads(boolean isAllowed) {
        mayRead = isAllowed;
    }

    /// {@return the reason why a feed has failed for seconds; otherwise null}
    @Nullable Refusal failure() {
        return failure;
    }

    /// Notes the present histories of all partitions. May block on other nodes.
    void watchHistories() {
        if (histories == null) {
            histories = new HashMap<>();
        }
        node.reads().scope().partitions().localPartitions(List.of()).forEach(this::compareHistory);
    }

    private void compareHistory(Partition partition) {
        if (histories != null && partition.servesReads()) {
            int history = partition.published().history();
            hasOtherHistory |= histories.computeIfAbsent(partition.id(), _ -> history) < history;
        }
    }

    /// {@return whether a partition was recovered since [#watchHistories]}
    boolean hasOtherHistory() {
        return hasOtherHistory;
    }

    /// {@return the placeholder of an event that [is gone][#isGone]; null unless it is trimmed, and
    /// the member has asked for those}
    byte @Nullable [] trimmedPlaceholder(StreamKey stream, long version, long ordinal) {
        return reportsTrimmed && version < firstVersion(events(stream))
                ? GroupFeed.trimmedPlaceholder(stream, version, ordinal)
                : null;
    }

    /// {@return whether an event that a feed has passed on is erased, skipped or freed by now} A
    /// trim can hide an erasure.
    boolean isGone(StreamKey stream, long version, long ordinal) {
        HeldEvents events = events(stream);
        // A notice comes under the name of its subject.
        StreamKey notices = new StreamKey(stream.partitionKey(), NoticeStreams.of(stream.stream()));
        return (version < firstVersion(events)
                        || typeAt(events, version, ordinal).equals(HiddenEvents.PLACEHOLDER_TYPE))
                && typeAt(events(notices), version, ordinal).isEmpty();
    }

    private HeldEvents events(StreamKey stream) {
        return InternalStreamReader.published(node.reads().scope().partitions(), stream).held();
    }

    /// {@return the lowest version that the group can get}
    private long firstVersion(HeldEvents events) {
        return Math.max(events.freedEnd(), events.firstVersionAt(selection.createdOrdinal()));
    }

    /// {@return the type of an event; empty if the stream has no such event}
    private String typeAt(HeldEvents events, long version, long ordinal) {
        StringBuilder type = new StringBuilder();
        events.scan(
                version,
                selection.createdOrdinal(),
                (_, event, found) -> {
                    if (found == ordinal) {
                        type.append(event.type());
                    }
                    return false;
                });
        return type.toString();
    }

    /// Call it every few seconds.
    void maintain(long nowNanos) {
        if (histories != null) {
            node.context().partitions().all().forEach(this::compareHistory);
        }
        for (Feed feed : open) {
            if (feed.isDrained && nowNanos - feed.readAtNanos > IDLE_NANOS) {
                feed.events.close();
            }
            if (feed.isDrained
                    && nowNanos - feed.readAtNanos > CATCH_UP_NANOS
                    && node.watcher().hasClientEventsSince(feed.readAtNanos)) {
                feed.readAtNanos = nowNanos;
                feed.goal = node.context().time().clock().now();
                onEvents.run();
            }
        }
    }

    private final class Feed implements EventFeed {
        final GroupFeed events;
        long readAtNanos = System.nanoTime();
        long goal = -1;
        boolean isDrained;
        private boolean isFailing;
        private long failingSinceNanos;

        Feed(GroupOrigin origin, List<StreamKey> streams) {
            // Each merge needs a callback of its own, since it removes it from a set.
            events = new GroupFeed(node.reads(), selection, origin, streams, this::wake);
            events.onPartition(MemberFeeds.this::compareHistory);
            if (reportsTrimmed) {
                events.reportTrimmed();
            }
        }

        private void wake() {
            onEvents.run();
        }

        @Override
        public LogMerge.Pause read(Sink sink, long wanted) {
            if (!mayRead) {
                return LogMerge.Pause.YIELDED;
            }
            readAtNanos = System.nanoTime();
            isDrained = false;
            try {
                LogMerge.Pause pause = events.read(sink, Math.max(goal, wanted));
                isFailing = false;
                isDrained = pause == LogMerge.Pause.DRAINED;
                return pause;
            } catch (RefusedException e) {
                failingSinceNanos = isFailing ? failingSinceNanos : readAtNanos;
                isFailing = true;
                if (readAtNanos - failingSinceNanos > PATIENCE_NANOS) {
                    failure = e.refusal();
                }
                node.timer().schedule(Duration.ofNanos(RETRY_NANOS), onEvents);
                return LogMerge.Pause.WAITING;
            }
        }

        @Override
        public long reached() {
            return events.reached();
        }

        @Override
        public void close() {
            events.close();
            open.remove(this);
            if (open.isEmpty() && watch != null) {
                watch.close();
                watch = null;
            }
        }
    }
}
