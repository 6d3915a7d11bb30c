package io.ridgeline.runtime.timer;

import io.grpc.Deadline;
import io.ridgeline.api.v1.ListTimersRequest;
import io.ridgeline.api.v1.ListTimersResponse;
import io.ridgeline.api.v1.PendingTimer;
import io.ridgeline.api.v1.ResumeTimersResponse;
import io.ridgeline.api.v1.TimerRequest;
import io.ridgeline.api.v1.TimerResponse;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.engine.timer.TimerRecord;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.AppendRefusals;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.call.CallDeadlines;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.context.AgreedTime;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.read.InternalScans;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.register.Stamp;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.time.SharedClock;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.EventStorage;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/// The entry point for timers: it answers the commands, and has them fired (decision 76).
/// Thread-safe; no method blocks.
public final class TimerService {
    private static final Duration LIST_TIME_MAX = Duration.ofSeconds(1);

    private final NodeContext context;
    private final ReadService reads;
    private final Resumptions resumptions;
    private final AgreedTime time;
    private final TimerLoop loop;
    private final BlockingCalls lists = new BlockingCalls("lists of timers", 256);
    private final BlockingCalls commands = new BlockingCalls("commands for timers", 64);

    /// @param storage throws [RefusedException] until the node runs
    /// @param appendMemory counts the events of timers until they are stored
    public TimerService(
            NodeContext context,
            ReadService reads,
            Supplier<EventStorage> storage,
            MemoryShare appendMemory) {
        this.context = context;
        this.reads = reads;
        resumptions = new Resumptions(context);
        time = new AgreedTime("timer-clock", PeerMessageType.TIMER_CLOCK, context, storage);
        loop = new TimerLoop(context, reads, resumptions, time, appendMemory);
    }

    /// {@return the work in the background}
    public TimerLoop loop() {
        return loop;
    }

    /// Answers `ListTimers`.
    public CompletableFuture<ListTimersResponse> list(
            ListTimersRequest request, CallAccess caller) {
        caller.requireReaderOrOperator("ListTimers");
        Require.atMost(
                "limit",
                "count",
                Integer.toUnsignedLong(request.getLimit()),
                TimerListing.LIMIT_MAX);
        StreamKey stream =
                request.getStream().isEmpty() && request.getPartitionKey().isEmpty()
                        ? null
                        : streamOf(request.getStream(), request.getPartitionKey(), caller);
        Deadline deadline = CallDeadlines.halfway(LIST_TIME_MAX);
        return lists.run(() ->
                Require.readable(() -> {
                    requireKey(request.getStream(), request.getPartitionKey(), caller);
                    ReadSnapshot snapshot = new ReadSnapshot(reads);
                    return new TimerListing(
                                    request, stream, snapshot, view(snapshot, caller), deadline)
                            .list();
                }));
    }

    private void requireKey(String stream, String partitionKey, CallAccess caller) {
        if (!stream.isEmpty() && partitionKey.isEmpty()) {
            reads.names().require(stream, caller);
        }
    }

    private static StreamKey streamOf(String stream, String partitionKey, CallAccess caller) {
        Require.valid(!stream.isEmpty(), "stream", "is empty");
        Require.valid(
                !SystemNames.isReserved(stream),
                "stream",
                "begins with $, which is reserved for the system");
        caller.requireStream(stream);
        return new StreamKey(partitionKey.isEmpty() ? stream : partitionKey, stream);
    }

    /// Without a majority, this node's best guess of the time is good enough for a list.
    private TimerView view(ReadSnapshot snapshot, CallAccess caller) {
        RetentionClock.Reading agreed = time.read(0);
        RetentionClock.Reading now =
                agreed.equals(RetentionClock.Reading.UNKNOWN)
                        ? new RetentionClock.Reading(
                                Ordinals.toMicros(context.time().clock().wall()), 0, 0)
                        : agreed;
        return new TimerView(
                caller, context.partitions(), snapshot, () -> resumptions.read(snapshot), now);
    }

    /// Answers `CancelTimer`.
    public CompletableFuture<TimerResponse> cancel(TimerRequest request, CallAccess caller) {
        return end(request, caller, TimerRecord::cancelling);
    }

    /// Answers `FireTimer`.
    public CompletableFuture<TimerResponse> fire(TimerRequest request, CallAccess caller) {
        return end(request, caller, TimerRecord::firing);
    }

    private CompletableFuture<TimerResponse> end(
            TimerRequest request,
            CallAccess caller,
            BiFunction<TimerRecord, Long, Transaction> ending) {
        StreamKey stream = streamOf(request.getStream(), request.getPartitionKey(), caller);
        Require.valid(!request.getName().isEmpty(), "name", "is empty");
        Require.valid(!request.getName().contains("/"), "name", "contains a slash");
        UUID id =
                request.getId().isEmpty()
                        ? null
                        : Uuids.parse("id", request.getId().asReadOnlyByteBuffer());
        return commands.run(() ->
                Require.readable(() -> {
                    requireKey(request.getStream(), request.getPartitionKey(), caller);
                    ReadSnapshot snapshot = new ReadSnapshot(reads);
                    TimerResponse.Builder response = TimerResponse.newBuilder();
                    TimerRecord timer =
                            new PendingTimers(snapshot)
                                    .find(stream, request.getName())
                                    .filter(each -> id == null || id.equals(each.id()))
                                    .orElse(null);
                    if (timer != null) {
                        PendingTimer described = view(snapshot, caller).describe(timer);
                        if (write(timer, ending.apply(timer, context.wallClock().micros()))) {
                            response.setTimer(described);
                        }
                    }
                    return response.build();
                }));
    }

    /// {@return false if another write has ended the timer first}
    private boolean write(TimerRecord timer, Transaction ending) {
        AppendResult result =
                InternalAppend.submit(
                                context.partitions().ofKey(ending.partitionKey()),
                                ending,
                                timer.whilePending())
                        .join();
        return switch (result) {
            case AppendResult.Appended _ -> true;
            case AppendResult.VersionConflict _, AppendResult.StreamDeleted _ -> false;
            default -> throw new RefusedException(AppendRefusals.of(result, context.addresses()));
        };
    }

    /// Answers `ResumeTimers`.
    public CompletableFuture<ResumeTimersResponse> resume(CallAccess caller) {
        caller.requireOperatorOfAllStreams("resume timers");
        return commands.run(() -> {
            ReadSnapshot snapshot = new ReadSnapshot(reads);
            Collection<Partition> all = snapshot.allPartitions();
            Resumption before = resumptions.read(snapshot);
            RetentionClock.Reading now = time.read(before.stamp().acceptedMicros());
            if (now.equals(RetentionClock.Reading.UNKNOWN)) {
                throw SharedClock.noMajority("no timer fires");
            }
            List<String> doubts = before.doubts(context.partitions(), all, now);
            resumptions.append(
                    snapshot,
                    new Resumption(
                            Stamp.accepting(context.partitions().clusterId(), all, now.wall()),
                            new InternalScans(reads).lastOrdinal()));
            return ResumeTimersResponse.newBuilder().addAllDoubts(doubts).build();
        });
    }

    /// {@return whether every timer of the cluster that is due has fired, or waits for an operator}
    public CompletableFuture<Boolean> haveDueTimersFired() {
        return haveDueTimersFired("");
    }

    private CompletableFuture<Boolean> haveDueTimersFired(String pageToken) {
        ListTimersRequest request =
                ListTimersRequest.newBuilder().setOnlyDue(true).setPageToken(pageToken).build();
        return list(request, CallAccess.UNLIMITED)
                .thenCompose(page -> {
                    boolean isDone =
                            page.getTimersList().stream().allMatch(PendingTimer::getPaused);
                    return isDone && !page.getNextPageToken().isEmpty()
                            ? haveDueTimersFired(page.getNextPageToken())
                            : CompletableFuture.completedFuture(isDone);
                });
    }
}
