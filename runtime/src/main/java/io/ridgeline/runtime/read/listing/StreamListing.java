package io.ridgeline.runtime.read.listing;

import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Answers a request for a page of the list of streams: with [NameListing] if possible, and
/// otherwise by a scan, for clients and storage plugins that do not know the index of names.
///
/// The scan searches the confirmed logs for events with version 0. A page token is the partition
/// and the sequence to continue at, which are the same on all replicas.
///
/// A stream is listed with the partition that has it now, although its first event may be in an
/// ancestor. While an ancestor is searched, the token ends with its number.
public final class StreamListing {
    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 1_000;
    private static final int READ_BYTES = 256 << 10;

    /// The place at which a page begins.
    ///
    /// @param owner the partition whose streams are listed
    /// @param searched that partition, or the ancestor of it that is being searched
    /// @param sequence the next sequence to search
    private record PageToken(PartitionId owner, PartitionId searched, long sequence) {
        private static final Pattern FORMAT =
                Pattern.compile("([0-9]{1,9}):([0-9]{1,18})(?::([0-9]{1,9}))?");

        static PageToken parse(String text) {
            Matcher token = FORMAT.matcher(text.isEmpty() ? "0:0" : text);
            if (!token.matches()) {
                throw RefusedException.invalid(
                        "page_token",
                        "is not that of a response; leave it empty for the first page");
            }
            PartitionId owner = new PartitionId(Integer.parseInt(token.group(1)));
            return new PageToken(
                    owner,
                    token.group(3) == null
                            ? owner
                            : new PartitionId(Integer.parseInt(token.group(3))),
                    Long.parseLong(token.group(2)));
        }

        /// {@return whether earlier pages have finished a search}
        boolean hasFinished(Partition otherOwner, Partition otherSearched) {
            return owner.equals(otherOwner.id()) && searched.compareTo(otherSearched.id()) > 0;
        }

        /// {@return the sequence at which a search begins}
        long sequenceOf(Partition otherOwner, Partition otherSearched) {
            return owner.equals(otherOwner.id()) && searched.equals(otherSearched.id())
                    ? sequence
                    : 0;
        }

        String text() {
            return owner + ":" + sequence + (searched.equals(owner) ? "" : ":" + searched);
        }
    }

    private final ListStreamsRequest request;
    private final CallAccess access;
    private final int limit;
    private final ListedStreams page;

    /// @throws RefusedException if the limit is not valid
    public StreamListing(ListStreamsRequest request, CallAccess access) {
        if (Integer.compareUnsigned(request.getLimit(), LIMIT_MAX) > 0) {
            throw RefusedException.invalid(
                    "limit",
                    "is %s; use at most %d"
                            .formatted(Integer.toUnsignedString(request.getLimit()), LIMIT_MAX));
        }
        this.request = request;
        this.access = access;
        limit = request.getLimit() == 0 ? LIMIT_DEFAULT : request.getLimit();
        page = new ListedStreams(limit);
    }

    /// {@return the page} Blocks on the storage. Call it once.
    ///
    /// @throws RefusedException if the token is not valid, or if this node cannot read its
    ///   partition
    public ListStreamsResponse read(LocalPartitions partitions, Addresses addresses) {
        if (request.getUnwrittenTombstones()) {
            page.response().setUnwrittenTombstones(true);
            return scan(partitions, addresses);
        }
        if (request.getWholeName()) {
            return lookUp(partitions, addresses);
        }
        if (request.hasByName() || request.getPageToken().isEmpty()) {
            Optional<ListStreamsResponse> byName =
                    new NameListing(request, access, partitions, new ListedStreams(limit))
                            .read(addresses)
                            // Other clients could not ask for the rest.
                            .filter(found ->
                                    request.hasByName()
                                            || (!found.hasNextAfter()
                                                    && found.getOtherPartitionsCount() == 0));
            if (byName.isPresent()) {
                return byName.get();
            }
        }
        return scan(partitions, addresses);
    }

    private ListStreamsResponse scan(LocalPartitions partitions, Addresses addresses) {
        PageToken start = PageToken.parse(request.getPageToken());
        Partition named = partitions.find(start.owner());
        if (named == null || !named.hasBegun()) {
            throw new RefusedException(ReadRefusals.notBegun(start.owner()));
        }
        boolean isFirst = true;
        for (Partition owner : partitions.all()) {
            if (owner.id().compareTo(start.owner()) < 0 || hasHandedOver(owner, partitions)) {
                continue;
            }
            for (Partition searched : owner.withAncestors()) {
                if (start.hasFinished(owner, searched)) {
                    continue;
                }
                Refusal obstacle = findObstacle(owner, searched, addresses);
                if (isFirst && obstacle != null) {
                    throw new RefusedException(obstacle);
                }
                // After an obstacle, the client asks another node for the next page.
                OptionalLong next =
                        obstacle == null
                                ? search(
                                        partitions,
                                        owner,
                                        searched,
                                        start.sequenceOf(owner, searched))
                                : OptionalLong.of(0);
                if (next.isPresent()) {
                    return page.response()
                            .setNextPageToken(
                                    new PageToken(owner.id(), searched.id(), next.getAsLong())
                                            .text())
                            .build();
                }
                isFirst = false;
            }
        }
        return page.response().build();
    }

    private ListStreamsResponse lookUp(LocalPartitions partitions, Addresses addresses) {
        String name = request.getPrefix();
        if (name.isEmpty() || SystemNames.isReserved(name) || !access.canSee(name)) {
            return page.response().build();
        }
        KeyPartitions ofKey = new KeyPartitions(partitions.allOfKey(name));
        for (Partition searched : ofKey.all()) {
            Refusal obstacle = findObstacle(ofKey.owner(), searched, addresses);
            if (obstacle != null) {
                throw new RefusedException(obstacle);
            }
        }
        StreamKey stream = new StreamKey(name, name);
        if (ofKey.nextVersion(stream, ofKey.owner().published().watermark().index()) > 0) {
            page.add(ofKey, stream);
        }
        return page.response().build();
    }

    /// {@return the reason why this node cannot search a partition for the streams of its owner}
    static @Nullable Refusal findObstacle(
            Partition owner, Partition searched, Addresses addresses) {
        if (!owner.servesReads()) {
            return PartitionRefusals.notReplica(owner.id(), owner.replicas(), addresses);
        }
        return owner.published().readable() && searched.published().readable()
                ? null
                : PartitionRefusals.unreadable(owner.id());
    }

    static boolean hasHandedOver(Partition partition, LocalPartitions partitions) {
        List<Partition> begun = partition.begunChildren();
        // Another node can report the end of a partition before its children have begun here.
        boolean awaitsChildren =
                begun.isEmpty()
                        ? partitions.isFetched(partition) && partition.published().end() != null
                        : begun.size()
                                < partitions.table().lineage().childrenOf(partition.id()).size();
        if (awaitsChildren) {
            throw new RefusedException(ReadRefusals.awaitingChildren(partition.id()));
        }
        return !begun.isEmpty();
    }

    /// {@return the sequence at which the next page begins; empty at the end of the partition}
    private OptionalLong search(
            LocalPartitions partitions, Partition owner, Partition partition, long fromSequence) {
        PartitionView confirmed = partition.published();
        ConfirmedLog log = ConfirmedLog.of(partition, confirmed);
        long next = fromSequence;
        while (next <= confirmed.lastSequence()) {
            for (Entry entry :
                    requireAny(log.transactions(next, Direction.FORWARD, READ_BYTES), partition)) {
                page.addWork(entry.lengthBytes());
                Transaction transaction = entry.transaction();
                Events event = transaction.events();
                while (event.next()) {
                    if (event.sequence() >= next && isCandidate(transaction, event)) {
                        List<Partition> ofKey = partitions.allOfKey(transaction.partitionKey());
                        if (!ofKey.contains(owner)) {
                            continue;
                        }
                        if (page.isFull()) {
                            return OptionalLong.of(event.sequence());
                        }
                        add(
                                new KeyPartitions(ofKey.subList(0, ofKey.indexOf(owner) + 1)),
                                transaction,
                                event);
                        if (page.hasWorkedEnough()) {
                            return OptionalLong.of(event.sequence() + 1);
                        }
                    }
                }
                next = transaction.lastSequence() + 1;
            }
            if (page.hasWorkedEnough()) {
                return OptionalLong.of(next);
            }
        }
        return OptionalLong.empty();
    }

    private boolean isCandidate(Transaction transaction, Events event) {
        if (!request.getUnwrittenTombstones()) {
            return event.version() == 0 && !transaction.isTrim() && isWanted(event.stream());
        }
        return transaction.isTrim()
                && Trim.of(transaction).isTombstone()
                && isWanted(Trim.of(transaction).stream().stream());
    }

    private boolean isWanted(String stream) {
        return stream.startsWith(request.getPrefix())
                && !InternalStreams.isUnlisted(stream)
                && access.canSee(stream);
    }

    private void add(KeyPartitions ofKey, Transaction transaction, Events event) {
        if (request.getUnwrittenTombstones()) {
            page.addIfUnwritten(ofKey, Trim.of(transaction).stream());
        } else {
            page.add(ofKey, transaction.streams().get(event.streamPlace()));
        }
    }

    /// Keeps the search from going round in circles if a storage lacks confirmed entries.
    private static List<Entry> requireAny(List<Entry> entries, Partition partition) {
        if (entries.isEmpty()) {
            throw new RefusedException(PartitionRefusals.unreadable(partition.id()));
        }
        return entries;
    }
}
