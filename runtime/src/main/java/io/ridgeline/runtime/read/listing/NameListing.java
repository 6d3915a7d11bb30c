package io.ridgeline.runtime.read.listing;

import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.api.v1.StreamName;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Collects one page of streams in the order of their names, by merging the indexes of all logs.
///
/// A name is in the log that has version 0 of its stream, which may be an ancestor of the partition
/// that owns the stream now.
final class NameListing {
    private static final int FETCHED_MIN = 4;

    /// Follows the hidden streams of all timers, of which there can be millions.
    private static final StreamKey AFTER_TIMERS =
            new StreamKey("", TimerStreams.PREFIX.replace('/', '0'));

    private final ListStreamsRequest request;
    private final CallAccess access;
    private final LocalPartitions partitions;
    private final ListedStreams page;
    private final StreamKey start;

    /// The partitions whose streams are listed.
    private final Set<Partition> owners = new LinkedHashSet<>();

    /// The last stream that was examined.
    private @Nullable StreamKey last;

    /// The end of the streams with one prefix.
    private enum Outcome {
        ALL_LISTED,
        PAGE_ENDED,
        NO_INDEX
    }

    NameListing(
            ListStreamsRequest request,
            CallAccess access,
            LocalPartitions partitions,
            ListedStreams page) {
        this.request = request;
        this.access = access;
        this.partitions = partitions;
        this.page = page;
        StreamName after = request.getByName().getAfter();
        start = new StreamKey(after.getPartitionKey(), after.getStream());
    }

    /// {@return the page; none if the storage has no index of names} Blocks on the storage. Call it
    /// once.
    ///
    /// @throws RefusedException if this node can read none of the partitions
    Optional<ListStreamsResponse> read(Addresses addresses) {
        ListStreamsResponse.Builder response = page.response().setByName(true);
        chooseOwners(addresses);
        List<Partition> logs =
                owners.stream()
                        .flatMap(owner -> owner.withAncestors().stream())
                        .distinct()
                        .toList();
        for (String prefix : visiblePrefixes()) {
            Outcome outcome = list(prefix, logs);
            if (outcome == Outcome.NO_INDEX) {
                return Optional.empty();
            } else if (outcome == Outcome.PAGE_ENDED) {
                StreamKey end = Objects.requireNonNull(last);
                response.setNextAfter(
                        StreamName.newBuilder()
                                .setStream(end.stream())
                                .setPartitionKey(end.partitionKey()));
                break;
            }
        }

        return Optional.of(response.build());
    }

    private void chooseOwners(Addresses addresses) {
        Set<Partition> wanted = new LinkedHashSet<>();
        requested().forEach(partition -> addOwners(partition, wanted));
        @Nullable Refusal firstObstacle = null;
        for (Partition owner : wanted) {
            Optional<Refusal> obstacle =
                    owner.withAncestors().stream()
                            .map(log -> StreamListing.findObstacle(owner, log, addresses))
                            .filter(Objects::nonNull)
                            .findFirst();
            if (obstacle.isEmpty()) {
                owners.add(owner);
            } else {
                page.response().addOtherPartitions(owner.id().value());
                firstObstacle = firstObstacle == null ? obstacle.get() : firstObstacle;
            }
        }
        if (owners.isEmpty() && firstObstacle != null) {
            throw new RefusedException(firstObstacle);
        }
    }

    private Collection<Partition> requested() {
        List<Partition> named = new ArrayList<>();
        for (int number : new LinkedHashSet<>(request.getByName().getPartitionsList())) {
            PartitionId id = new PartitionId(number);
            Partition partition = partitions.find(id);
            if (partition == null || !partition.hasBegun()) {
                throw new RefusedException(ReadRefusals.notBegun(id));
            }
            named.add(partition);
        }
        return named.isEmpty() ? partitions.all() : named;
    }

    /// Adds a partition, or the descendants that have its streams now.
    private void addOwners(Partition partition, Set<Partition> found) {
        if (StreamListing.hasHandedOver(partition, partitions)) {
            partition.begunChildren().forEach(child -> addOwners(child, found));
        } else {
            found.add(partition);
        }
    }

    /// {@return disjoint prefixes, in order, for the requested streams that the caller may see}
    /// Other names are never examined, so `next_after` cannot reveal one.
    private List<String> visiblePrefixes() {
        String wanted = request.getPrefix();
        if (access.canSee(wanted)) {
            return List.of(wanted);
        }
        List<String> allowed = access.streamPrefixes();
        return allowed.stream()
                .filter(each -> each.startsWith(wanted))
                .filter(each ->
                        allowed.stream()
                                .noneMatch(other -> !other.equals(each) && each.startsWith(other)))
                .distinct()
                .sorted(Comparator.comparing(each -> new StreamKey("", each), StreamKey.BY_NAME))
                .toList();
    }

    private Outcome list(String prefix, List<Partition> logs) {
        PriorityQueue<Names> queue =
                new PriorityQueue<>(
                        (one, other) -> StreamKey.BY_NAME.compare(one.first(), other.first()));
        for (Partition log : logs) {
            Names names = new Names(log, prefix, 2 * page.limit() / logs.size() + FETCHED_MIN);
            if (!names.fetchAfter(start)) {
                return Outcome.NO_INDEX;
            } else if (!names.fetched.isEmpty()) {
                queue.add(names);
            }
        }
        while (!queue.isEmpty()) {
            Names lowest = queue.remove();
            StreamKey stream = lowest.fetched.remove();
            // A stream begins again in a child if a recovery has given up its events in the parent.
            if (!stream.equals(last)) {
                if (last != null && (page.isFull() || page.hasWorkedEnough())) {
                    return Outcome.PAGE_ENDED;
                }
                add(stream);
                last = stream;
            }
            if (lowest.fetched.isEmpty() && lowest.mayHaveMore && !lowest.fetchAfter(stream)) {
                return Outcome.NO_INDEX;
            } else if (!lowest.fetched.isEmpty()) {
                queue.add(lowest);
            }
        }
        return Outcome.ALL_LISTED;
    }

    private void add(StreamKey stream) {
        List<Partition> ofKey = partitions.allOfKey(stream.partitionKey());
        int end = ofKey.size();
        while (end > 0 && !owners.contains(ofKey.get(end - 1))) {
            end--;
        }
        if (end > 0 && !InternalStreams.isUnlisted(stream.stream())) {
            page.add(new KeyPartitions(ofKey.subList(0, end)), stream);
        }
    }

    /// The next names in one log.
    private final class Names {
        final Deque<StreamKey> fetched = new ArrayDeque<>();
        boolean mayHaveMore;
        private final ConfirmedLog log;
        private final String prefix;
        private int count;

        /// @param count the number of names to fetch first
        Names(Partition partition, String prefix, int count) {
            this.log = ConfirmedLog.published(partition);
            this.prefix = prefix;
            this.count = count;
        }

        StreamKey first() {
            return fetched.element();
        }

        /// @return false if the log has no index of names
        boolean fetchAfter(StreamKey after) {
            Optional<List<StreamKey>> found =
                    log.streams(
                            prefix,
                            TimerStreams.contains(after.stream()) ? AFTER_TIMERS : after,
                            count);
            found.ifPresent(fetched::addAll);
            mayHaveMore = fetched.size() == count;
            count = Math.min(2 * count, page.limit() + FETCHED_MIN);
            return found.isPresent();
        }
    }
}
