package io.ridgeline.runtime.timer;

import io.grpc.Deadline;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ListTimersRequest;
import io.ridgeline.api.v1.ListTimersResponse;
import io.ridgeline.engine.timer.TimerIndex;
import io.ridgeline.engine.timer.TimerRecord;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.merge.OpaqueCheckpoint;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Selection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One page of `ListTimers`. It reads the logs one after the other, each from its end, where most
/// pending timers are. Its methods block, and throw [RefusedException].
final class TimerListing {
    static final int LIMIT_MAX = 1_000;

    private static final int PAGE_BYTES = 64 << 10;
    private static final int RESPONSE_BYTES_MAX = 1 << 20;

    /// The partition, its history, and the next sequence.
    private static final Pattern TOKEN = Pattern.compile("(\\d{1,9})-(\\d{1,9})-(\\d{1,18})");

    private final ListTimersRequest request;
    private final @Nullable StreamKey stream;
    private final ReadSnapshot snapshot;
    private final PendingTimers pending;
    private final TimerView view;
    private final Deadline deadline;
    private final long atOrdinal;
    private final ListTimersResponse.Builder response = ListTimersResponse.newBuilder();
    private long bytes;

    /// @param stream null for all
    TimerListing(
            ListTimersRequest request,
            @Nullable StreamKey stream,
            ReadSnapshot snapshot,
            TimerView view,
            Deadline deadline) {
        this.request = request;
        this.stream = stream;
        this.snapshot = snapshot;
        pending = new PendingTimers(snapshot);
        this.view = view;
        this.deadline = deadline;
        atOrdinal = ordinalOf(request);
    }

    /// {@return the ordinal at which timers must be pending; `Long.MAX_VALUE` for now}
    private static long ordinalOf(ListTimersRequest request) {
        if (request.getAtCheckpoint().isEmpty()) {
            return request.hasAtOrdinal() ? request.getAtOrdinal() : Long.MAX_VALUE;
        }
        Require.valid(
                !request.hasAtOrdinal(), "at_checkpoint", "cannot be combined with at_ordinal");
        return OpaqueCheckpoint.decode("at_checkpoint", request.getAtCheckpoint()).ordinal();
    }

    ListTimersResponse list() {
        Matcher token = TOKEN.matcher(request.getPageToken());
        boolean continues = !request.getPageToken().isEmpty();
        if (continues && !token.matches()) {
            throw RefusedException.invalid("page_token", "is not from a list of timers");
        }
        int first = continues ? Integer.parseInt(token.group(1)) : 0;
        List<Partition> partitions =
                stream == null
                        ? List.copyOf(snapshot.allPartitions())
                        : snapshot.of(stream).partitions();
        for (Partition partition : partitions) {
            ConfirmedLog log = ConfirmedLog.published(partition);
            long next = partition.published().lastVisibleSequence();
            if (continues && partition.id().value() == first) {
                requireHistory(log, Integer.parseInt(token.group(2)));
                next = Long.parseLong(token.group(3));
            }
            next = partition.id().value() < first ? -1 : list(log, next);
            if (next >= 0) {
                return response.setNextPageToken(
                                partition.id().value() + "-" + log.history() + "-" + next)
                        .build();
            }
        }
        return response.build();
    }

    private static void requireHistory(ConfirmedLog log, int history) {
        if (log.history() != history) {
            throw RefusedException.of(
                    ErrorCode.POSITION_INVALID,
                    "partition %s was recovered during the list of timers; begin again"
                            .formatted(log.partition().id()));
        }
    }

    /// {@return the sequence at which the next page continues; −1 if the log is done}
    private long list(ConfirmedLog log, long from) {
        Selection selection =
                stream == null
                        ? TimerIndex.ALL
                        : new Selection(List.of(), TimerIndex.ofStream(stream.stream()));
        long next = from;
        while (next >= 0) {
            List<Entry> page = log.select(selection, next, Direction.BACKWARD, PAGE_BYTES);
            for (Entry entry : page) {
                for (TimerRecord timer : TimerRecord.allIn(entry).reversed()) {
                    if (timer.sequence() <= next
                            && (isFull() || (timer.sequence() < from && deadline.isExpired()))) {
                        return timer.sequence();
                    } else if (timer.sequence() <= next && isListed(timer)) {
                        response.addTimers(view.describe(timer));
                        bytes +=
                                response.getTimers(response.getTimersCount() - 1)
                                        .getSerializedSize();
                    }
                }
            }
            next = page.isEmpty() ? -1 : page.getLast().transaction().firstSequence() - 1;
            if (deadline.isExpired()) {
                break;
            }
        }
        return next;
    }

    private boolean isFull() {
        return response.getTimersCount()
                        >= (request.getLimit() == 0 ? LIMIT_MAX : request.getLimit())
                || bytes >= RESPONSE_BYTES_MAX;
    }

    private boolean isListed(TimerRecord timer) {
        return (stream == null || stream.equals(timer.subject()))
                && view.isVisible(timer)
                && (!request.getOnlyDue() || view.isDue(timer))
                && pending.wasPending(timer, atOrdinal);
    }
}
