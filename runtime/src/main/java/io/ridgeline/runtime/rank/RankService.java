package io.ridgeline.runtime.rank;

import io.ridgeline.runtime.access.Account;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the stored marks of [RankedEvents]. Thread-safe.
///
/// The marks are a hidden stream. Its event with the version `v` has, as 8 bytes, the ordinal of
/// the event with the rank `(v + 1) * STORED_EVERY - 1`. They only save counting. After a recovery
/// or a restore, events may be missing, so the marks then get another stream.
public final class RankService {
    private static final long HISTORY_AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final NodeContext context;
    private final ReadService reads;
    private final BlockingCalls lookups = new BlockingCalls("lookups in categories and types", 256);
    private final RankChanges changes;
    private volatile @Nullable History history;

    /// A text that changes with each recovery and restore.
    private record History(String text, boolean hasLoss, long readAtNanos) {}

    /// The result of a lookup.
    ///
    /// @param writer takes the marks that its caller finds by counting on
    public record Found(RankMark mark, RankMarkWriter writer) {}

    public RankService(NodeContext context, ReadService reads) {
        this.context = context;
        this.reads = reads;
        changes = new RankChanges(context);
    }

    /// {@return whether this node has lately served ranks that a loss of events may have changed}
    public boolean haveRanksChanged() {
        return changes.areRecent();
    }

    /// {@return the last stored mark before the event with a rank}
    public CompletableFuture<Found> before(RankedEvents events, long rank) {
        return find(
                events,
                marks ->
                        markAfter(
                                marks,
                                Math.min(rank / RankMark.STORED_EVERY, marks.nextVersion())));
    }

    /// {@return the last stored mark up to an ordinal}
    public CompletableFuture<Found> upTo(RankedEvents events, long ordinal) {
        return find(
                events,
                marks -> {
                    long low = 0;
                    for (long high = marks.nextVersion(); low < high; ) {
                        long middle = (low + high + 1) >>> 1;
                        if (markAfter(marks, middle).ordinal() <= ordinal) {
                            low = middle;
                        } else {
                            high = middle - 1;
                        }
                    }
                    return markAfter(marks, low);
                });
    }

    private CompletableFuture<Found> find(
            RankedEvents events, Function<InternalStreamReader, RankMark> search) {
        return lookups.run(() -> {
            ReadSnapshot snapshot = new ReadSnapshot(reads);
            History present = history(snapshot);
            StreamKey stream = streamOf(present.text + "\n" + events.identity());
            InternalStreamReader marks = snapshot.of(stream);
            if (present.hasLoss) {
                changes.onLookup(streamOf(present.text), snapshot);
            }
            return new Found(
                    search.apply(marks), new RankMarkWriter(context, stream, marks.nextVersion()));
        });
    }

    private static StreamKey streamOf(String subject) {
        return new StreamKey(
                InternalStreams.RANKS, InternalStreams.RANKS_PREFIX + Account.hash(subject));
    }

    /// {@return the last of the first few marks, or an earlier one if that is lost}
    private static RankMark markAfter(InternalStreamReader marks, long count) {
        AtomicReference<RankMark> found = new AtomicReference<>(RankMark.START);
        if (count > 0) {
            marks.scan(
                    count - 1,
                    Direction.BACKWARD,
                    event -> {
                        if (!event.content().type().equals(RankMarkWriter.TYPE)) {
                            return true;
                        }
                        ByteBuffer data = event.content().data();
                        found.set(
                                new RankMark(
                                        (event.content().version() + 1) * RankMark.STORED_EVERY,
                                        data.getLong(data.position())));
                        return false;
                    });
        }
        return found.get();
    }

    /// Asking all coordinators would double the time of a short read, so the result is kept for a
    /// moment.
    private History history(ReadSnapshot snapshot) {
        History known = history;
        long now = System.nanoTime();
        if (known == null || now - known.readAtNanos > HISTORY_AGE_NANOS_MAX) {
            long recoveries = 0;
            boolean isRestored = false;
            boolean hasLoss = false;
            for (Partition partition : snapshot.allPartitions()) {
                recoveries += partition.published().history();
                isRestored |= partition.published().origin() != null;
                hasLoss |= RankChanges.hasLoss(partition.published());
            }
            known =
                    new History(
                            context.partitions().clusterId() + " " + recoveries + " " + isRestored,
                            hasLoss,
                            now);
            history = known;
        }
        return known;
    }
}
