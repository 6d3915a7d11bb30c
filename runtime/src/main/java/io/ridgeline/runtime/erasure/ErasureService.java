package io.ridgeline.runtime.erasure;

import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.EraseResponse;
import io.ridgeline.api.v1.ErasureReceipt;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.call.CallDeadlines;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The entry point for erasure (decision 54). Thread-safe; no method blocks.
public final class ErasureService {
    /// After this time, a call leaves the remaining events to the next one.
    private static final Duration WORK_TIME_MAX = Duration.ofSeconds(3);

    private static final int AUDITED_EVENTS_MAX = 10;

    private final NodeContext context;
    private final ReadService reads;
    private final LogViews views;
    private final Receipts receipts;
    private final Sweeper sweeper;
    private final LastNoticeCache lastNotices = new LastNoticeCache();
    private final BlockingCalls calls = new BlockingCalls("erasures", 16);

    /// @param running returns null until the node has opened its partitions
    /// @param storage the name of this node's storage plugin
    public ErasureService(
            NodeContext context,
            ReadService reads,
            Supplier<@Nullable RunningNode> running,
            String storage) {
        this.context = context;
        this.reads = reads;
        views = new LogViews(reads);
        sweeper = new Sweeper(views, erasers(() -> {}));
        receipts = new Receipts(context, running, storage);
    }

    /// Starts the work in the background.
    public void start() {
        receipts.start();
    }

    /// {@return a request as the audit log may keep it} The value of a tag is erased content.
    public static EraseRequest forAudit(EraseRequest request) {
        EraseRequest.Builder kept = request.toBuilder();
        if (request.hasTag()) {
            // With the id, the record of the request would confirm a guess of the value.
            kept.clearRequestId().getTagBuilder().clearValue();
        } else if (request.getEvents().getKeysCount() > AUDITED_EVENTS_MAX) {
            kept.getEventsBuilder()
                    .clearKeys()
                    .addAllKeys(request.getEvents().getKeysList().subList(0, AUDITED_EVENTS_MAX));
        }
        return kept.build();
    }

    /// Answers `Erase`.
    public CompletableFuture<EraseResponse> erase(EraseRequest request, CallAccess caller) {
        // The record of an erasure by tag tells a scrub to look for trimmed events.
        EraseRequest identified =
                request.hasTag() && request.getRequestId().isEmpty()
                        ? request.toBuilder().setRequestId(UUID.randomUUID().toString()).build()
                        : request;
        Tally tally = new Tally(CallDeadlines.halfway(WORK_TIME_MAX));
        EraseCall call =
                new EraseCall(identified, caller, context, reads, tally, erasers(tally::onEffect));
        return calls.run(() -> {
            try {
                if (request.hasStream() && request.getPartitionKey().isEmpty()) {
                    reads.names().require(request.getStream(), caller);
                }
                call.run();
                if (!request.getDryRun() && !tally.hasMore()) {
                    List<LogView> _ = sweeper.sweep(views.take());
                }
                return tally.toResponse();
            } catch (RefusedException e) {
                throw tally.mayHaveEffect()
                        ? RefusedException.of(
                                ErrorCode.INDETERMINATE,
                                "the erasure was interrupted after some events, so repeat it: "
                                        + e.refusal().message())
                        : e;
            }
        });
    }

    private Function<LogView, PartitionEraser> erasers(Runnable onEffect) {
        return log -> new PartitionEraser(context, reads, lastNotices, log, onEffect);
    }

    /// {@return views of all logs, after appending the notices that an interrupted call has left
    /// out}
    private List<LogView> withAllNotices() {
        List<LogView> logs = views.take();
        return LogViews.map(logs, log -> erasers(() -> {}).apply(log).catchUp()).contains(true)
                ? views.take()
                : logs;
    }

    /// Answers `GetErasureReceipt`.
    public CompletableFuture<ErasureReceipt> receipt(CallAccess caller) {
        caller.requireEraserOrOperator();
        return calls.run(() -> receipts.issue(sweeper.sweep(withAllNotices())));
    }
}
