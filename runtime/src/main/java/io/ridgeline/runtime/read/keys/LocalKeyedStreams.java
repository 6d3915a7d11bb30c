package io.ridgeline.runtime.read.keys;

import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.StorageException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jboss.logging.Logger;

/// Finds the streams in this node's replicas whose partition key is not their name. It remembers
/// hashes of their names, so that it needs the storage only for a name that probably is one of
/// them. Thread-safe.
///
/// Unconfirmed streams count, since a follower learns of a confirmation later than the writer.
final class LocalKeyedStreams {
    static final int CATEGORY_BYTES = 1 << 10;
    static final int KEYS_MAX = 3;

    private static final Logger LOG = Logger.getLogger(LocalKeyedStreams.class);
    private static final int NAME_BYTES = 512 << 10;
    private static final int PAGE_NAMES = 1_000;
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

    /// While the names of a replica are being read, every name is looked up. That is slow, so it
    /// ends after this time.
    private static final long UNSURE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// Follows all reserved names, of which there can be millions.
    private static final StreamKey AFTER_RESERVED = new StreamKey("", "%");

    private final NodeContext context;
    private final TimerThread scanner;
    private final NameBits categories = new NameBits(CATEGORY_BYTES);
    private final NameBits names = new NameBits(NAME_BYTES);
    private final AtomicInteger scans = new AtomicInteger();
    private volatile long scansBeganNanos;

    LocalKeyedStreams(NodeContext context) {
        this.context = context;
        scanner = context.threads().timer("keyed-streams");
    }

    /// Adds a partition of clients, before its loop serves it. Its names are read whenever its
    /// replica becomes readable, since it may have been copied as a whole.
    void addPartition(Partition partition) {
        partition.setKeyedStreamListener(this::add);
        AtomicBoolean wasReadable = new AtomicBoolean();
        Partition.Listener onChange =
                _ -> {
                    boolean isReadable = isReadable(partition);
                    if (wasReadable.get() != isReadable
                            && wasReadable.getAndSet(isReadable) != isReadable
                            && isReadable) {
                        if (scans.getAndIncrement() == 0) {
                            scansBeganNanos = System.nanoTime();
                        }
                        scanner.schedule(
                                Duration.ZERO,
                                () -> {
                                    try {
                                        scan(partition);
                                    } finally {
                                        scans.decrementAndGet();
                                    }
                                });
                    }
                };
        partition.addListener(onChange);
    }

    private static boolean isReadable(Partition partition) {
        return partition.servesReads() && partition.published().readable();
    }

    private void add(String stream) {
        categories.add(NameBits.ofCategory(stream));
        names.add(NameBits.ofName(stream));
    }

    private void scan(Partition partition) {
        try {
            StreamKey after = new StreamKey("", "");
            List<StreamKey> page;
            do {
                page = namesAfter(partition, "", after, PAGE_NAMES);
                for (StreamKey each : page) {
                    boolean isReserved = SystemNames.isReserved(each.stream());
                    if (!isReserved && !each.stream().equals(each.partitionKey())) {
                        add(each.stream());
                    }
                    after = isReserved ? AFTER_RESERVED : each;
                }
            } while (page.size() == PAGE_NAMES && !context.isStopping());
        } catch (RefusedException | StorageException e) {
            LOG.debugf(e, "cannot read the names of the streams of partition %s", partition.id());
            if (isReadable(partition)) {
                scanner.schedule(RETRY_PAUSE, () -> scan(partition));
            }
        }
    }

    private static List<StreamKey> namesAfter(
            Partition partition, String prefix, StreamKey after, int count) {
        return ConfirmedLog.of(partition, Long.MAX_VALUE)
                .streams(prefix, after, count)
                .orElse(List.of());
    }

    /// {@return false if no such stream has a name} Does not block.
    boolean mayHave(String stream) {
        return (categories.contains(NameBits.ofCategory(stream))
                        && names.contains(NameBits.ofName(stream)))
                || (scans.get() > 0 && System.nanoTime() - scansBeganNanos < UNSURE_NANOS);
    }

    NameBits categories() {
        return categories;
    }

    /// {@return some keys that a stream has, other than its name} Blocks, and leaves out the
    /// replicas that cannot be read.
    List<String> keysOf(String stream) {
        Set<String> keys = new TreeSet<>();
        for (Partition partition : context.partitions().all()) {
            try {
                if (keys.size() < KEYS_MAX && isReadable(partition)) {
                    namesAfter(partition, stream, new StreamKey("", stream), KEYS_MAX).stream()
                            .filter(each ->
                                    each.stream().equals(stream)
                                            && !each.partitionKey().equals(stream))
                            .forEach(each -> keys.add(each.partitionKey()));
                }
            } catch (RefusedException | StorageException e) {
                LOG.debugf(e, "cannot look up a stream in partition %s", partition.id());
            }
        }
        return keys.stream().limit(KEYS_MAX).toList();
    }
}
