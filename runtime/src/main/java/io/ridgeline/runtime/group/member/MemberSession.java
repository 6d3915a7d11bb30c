package io.ridgeline.runtime.group.member;

import static io.ridgeline.runtime.group.leader.GroupRefusals.requireAtMost;

import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.GroupTimings;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.Report;
import io.ridgeline.engine.group.dispatch.Batch;
import io.ridgeline.engine.group.dispatch.Dispatcher;
import io.ridgeline.engine.group.dispatch.EventFeed;
import io.ridgeline.engine.group.dispatch.HandlerFailure;
import io.ridgeline.engine.group.dispatch.RangePosition;
import io.ridgeline.runtime.call.ThreadLocalOutput;
import io.ridgeline.runtime.group.feed.GroupOrigin;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.group.leader.GroupRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Connects a member's messages to its [Dispatcher], from its admission until the leader knows that
/// it has left. For one thread at a time.
final class MemberSession implements Dispatcher.Host {
    private static final int DEFAULT_BATCH_EVENTS = 100;
    private static final int BATCH_EVENTS_MAX = 4_096;
    private static final int PAUSE_MILLIS_MAX = 86_400_000;
    private static final int BATCHES_MAX = 1_000;
    private static final int NAME_LENGTH_MAX = 100;
    private static final int ERROR_LENGTH_MAX = 500;

    private final MemberDependencies node;
    private final MemberCall call;
    private final String group;
    private final MemberFeeds feeds;
    private final MemberProfile profile;
    private final Dispatcher dispatcher;
    private final ResumeRequests resumes;
    private final boolean keepsParked;
    private long takenBytes;
    private long parkedBytes;

    /// @throws RefusedException if the member does not suit the group
    MemberSession(
            MemberDependencies node,
            MemberCall call,
            ConsumeRequest.Join join,
            Report.Session session,
            GroupStatus status,
            MemberProfile profile) {
        this.profile = profile;
        this.node = node;
        this.call = call;
        group = session.group();
        if (join.getGroupId() != 0 && join.getGroupId() != session.groupId()) {
            throw GroupRefusals.replaced(group);
        }
        GroupSelection selection =
                GroupSelection.of(status.getDefinition())
                        .ofGroup(status.getName(), session.groupId());
        GroupSettings settings = selection.settings(status.getRetries());
        resumes = ResumeRequests.of(node.places(), join, settings);
        if (join.getReportsTrimmed()) {
            selection.requireKnownAfterTrims("join.reports_trimmed");
        }
        keepsParked = !settings.isByEvent();
        feeds = new MemberFeeds(node, selection, join.getReportsTrimmed(), call::onEvents);
        Dispatcher.Options options =
                new Dispatcher.Options(
                        Math.max(1, join.getBatches()),
                        join.getBatchEvents() == 0 ? DEFAULT_BATCH_EVENTS : join.getBatchEvents(),
                        resumes.positions());
        dispatcher = new Dispatcher(this, session, settings, options, System.nanoTime());
        send(
                ConsumeResponse.newBuilder()
                        .setJoined(
                                ConsumeResponse.Joined.newBuilder()
                                        .setSession(session.id())
                                        .setGroupId(session.groupId())
                                        .setRanges(storesRanges() ? settings.ranges() : 0)
                                        .setMode(selection.definition().getMode())));
    }

    /// Checks the fields that concern only the member.
    static void requireValid(ConsumeRequest.Join join) {
        requireAtMost("join.batches", join.getBatches(), BATCHES_MAX);
        requireAtMost("join.batch_events", join.getBatchEvents(), BATCH_EVENTS_MAX);
        requireAtMost(
                "join.member",
                join.getMember().codePointCount(0, join.getMember().length()),
                NAME_LENGTH_MAX);
        if (join.getMember().chars().anyMatch(Character::isISOControl)) {
            throw RefusedException.invalid("join.member", "holds a control character");
        }
    }

    private boolean storesRanges() {
        return resumes.positions() == Dispatcher.Positions.RANGES;
    }

    Dispatcher dispatcher() {
        return dispatcher;
    }

    private static HandlerFailure failureOf(ConsumeRequest.Ack ack) {
        HandlerFailure.Parks unlessAtOnce =
                ack.getNeverPark()
                        ? HandlerFailure.Parks.NEVER
                        : HandlerFailure.Parks.AFTER_LAST_ATTEMPT;
        return new HandlerFailure(
                shortened(ack.getError()),
                ack.getPark() ? HandlerFailure.Parks.AT_ONCE : unlessAtOnce,
                TimeUnit.MILLISECONDS.toNanos(ack.getPauseMillis()));
    }

    /// @throws RefusedException if the message is invalid
    void onMessage(ConsumeRequest message, long nowNanos) {
        switch (message.getMessageCase()) {
            case JOIN -> throw RefusedException.invalid("join", "must be the first message only");
            case ACK -> {
                ConsumeRequest.Ack ack = message.getAck();
                requireAtMost("ack.batch_events", ack.getBatchEvents(), BATCH_EVENTS_MAX);
                requireAtMost("ack.pause_millis", ack.getPauseMillis(), PAUSE_MILLIS_MAX);
                profile.onAnswered(ack.getBatch(), nowNanos);
                dispatcher.onAnswer(
                        ack.getBatch(),
                        ack.getGeneration(),
                        ack.getHandled(),
                        ack.hasError() ? failureOf(ack) : null,
                        ack.getBatchEvents(),
                        nowNanos);
            }
            case RESUME -> {
                ConsumeRequest.Resume resume = message.getResume();
                if (resume.getSeenCount() > 0 || storesRanges()) {
                    feeds.watchHistories();
                }
                dispatcher.onResume(resumes.parse(resume), nowNanos);
            }
            case MESSAGE_NOT_SET -> {}
        }
    }

    private static String shortened(String error) {
        return error.codePointCount(0, error.length()) <= ERROR_LENGTH_MAX
                ? error
                : error.substring(0, error.offsetByCodePoints(0, ERROR_LENGTH_MAX));
    }

    /// {@return whether another step should follow at once}
    boolean step(long nowNanos, boolean mayRead) {
        feeds.allowReads(mayRead);
        try {
            boolean hasMore = dispatcher.step(nowNanos);
            feeds.maintain(nowNanos);
            Refusal failure = feeds.failure();
            if (failure != null) {
                call.close(failure);
            } else if (feeds.hasOtherHistory()) {
                call.close(
                        GroupRefusals.assignmentLost(
                                        group,
                                        "a partition was recovered since its position was checked")
                                .refusal());
            }
            return hasMore;
        } finally {
            holdMemory(dispatcher.queuedBytes());
        }
    }

    /// Leaves the group without a further step, and returns the member's memory.
    void close() {
        dispatcher.leave();
        holdMemory(0);
        countParked(List.of());
    }

    /// Sets the size of the member's events in the node's budget.
    private void holdMemory(long bytes) {
        node.memory().take(bytes - takenBytes);
        takenBytes = bytes;
    }

    private void countParked(List<ParkedStream> streams) {
        long bytes = streams.stream().mapToLong(ParkedStream::heapBytes).sum();
        node.parked().take(bytes - parkedBytes);
        parkedBytes = bytes;
    }

    @Override
    public EventFeed open(
            long after, List<StreamKey> streams, ByteBuffer origin, boolean usesOrigin) {
        return feeds.open(
                usesOrigin ? GroupOrigin.of(after, origin) : GroupOrigin.after(after), streams);
    }

    @Override
    public void send(Report report) {
        if (keepsParked && report.parked() != null) {
            countParked(report.parked());
        }
        node.leader().send(report.withProfile(profile.encode()));
    }

    private void send(ConsumeResponse.Builder response) {
        call.send(EncodedMessage.of(response.build().toByteArray()));
    }

    @Override
    public void deliver(Batch batch) {
        ProtoOutput out = ThreadLocalOutput.take();
        batch.payloads().forEach(out::raw);
        out.number(ConsumeResponse.Batch.ID_FIELD_NUMBER, batch.id());
        out.number(ConsumeResponse.Batch.GENERATION_FIELD_NUMBER, batch.generation());
        out.unsigned(ConsumeResponse.Batch.ATTEMPT_FIELD_NUMBER, batch.attempt());
        out.zigzag(ConsumeResponse.Batch.REPLAY_UNTIL_ORDINAL_FIELD_NUMBER, batch.replayUntil());
        if (!batch.places().isEmpty()) {
            ConsumeResponse.Batch.Builder places = ConsumeResponse.Batch.newBuilder();
            batch.places()
                    .forEach(place ->
                            places.addRanges(place.range()).addOvertakes(place.overtakes()));
            out.raw(places.build().toByteArray());
        }
        out.wrap(ConsumeResponse.BATCH_FIELD_NUMBER);
        profile.onSent(batch.id(), System.nanoTime());
        call.send(out.toMessage());
    }

    @Override
    public void onAssigned(Dispatcher.Share share) {
        send(
                ConsumeResponse.newBuilder()
                        .setAssigned(
                                ConsumeResponse.Assigned.newBuilder()
                                        .setGeneration(share.generation())
                                        .setShare(share.fraction())
                                        .setNeedsPosition(share.needsPosition())
                                        .addAllAwaited(
                                                storesRanges()
                                                        ? encode(share.awaited())
                                                        : List.of())));
    }

    @Override
    public void onPositions(List<RangePosition> positions) {
        call.send(
                EncodedMessage.of(
                        ConsumeResponse.newBuilder()
                                .setProgress(
                                        ConsumeResponse.Progress.newBuilder()
                                                .addAllRanges(encode(positions)))
                                .build()
                                .toByteArray()));
    }

    private static List<io.ridgeline.api.v1.RangePosition> encode(List<RangePosition> positions) {
        return positions.stream()
                .map(position ->
                        io.ridgeline.api.v1.RangePosition.newBuilder()
                                .setRange(position.range())
                                .setGeneration(position.generation())
                                .setOrdinal(position.ordinal())
                                .setCaughtUp(position.isCaughtUp())
                                .setHasParked(position.hasParked())
                                .build())
                .toList();
    }

    @Override
    public void onEnded(Dispatcher.Ending reason) {
        RefusedException error =
                switch (reason) {
                    case SILENT ->
                            GroupRefusals.assignmentLost(
                                    group,
                                    "it has sent no heartbeat for %d seconds"
                                            .formatted(
                                                    TimeUnit.NANOSECONDS.toSeconds(
                                                            GroupTimings.MEMBER_TIMEOUT_NANOS)));
                    case REMOVED ->
                            GroupRefusals.assignmentLost(
                                    group,
                                    "the leader has not heard of it in time, or the group was deleted");
                    case NO_LEADER ->
                            GroupRefusals.assignmentLost(
                                    group,
                                    "node %s cannot reach the leader"
                                            .formatted(node.context().self()));
                    case STALE_ANSWER ->
                            GroupRefusals.assignmentLost(
                                    group,
                                    "it has acknowledged a batch that it does not have, or one of an earlier generation");
                    case GROUP_FULL -> GroupRefusals.tooManyMembers(group);
                    case INVALID_ANSWER ->
                            RefusedException.invalid(
                                    "ack.handled",
                                    "leaves no event for the error, or exceeds the size of the batch");
                };
        call.close(error.refusal());
    }

    @Override
    public long freeBytes() {
        return node.memory().limitBytes() - node.memory().usedBytes();
    }

    @Override
    public long micros() {
        return node.context().wallClock().micros();
    }

    @Override
    public long present() {
        return node.context().time().clock().now();
    }

    @Override
    public long removals() {
        return node.reads().removals().count();
    }

    @Override
    public long lastRemovalIn(StreamKey stream) {
        return node.reads().removals().lastIn(stream);
    }

    @Override
    public boolean isRemoved(StreamKey stream, long version, long ordinal) {
        return feeds.isGone(stream, version, ordinal);
    }

    @Override
    public byte @Nullable [] trimmedPlaceholder(StreamKey stream, long version, long ordinal) {
        return feeds.trimmedPlaceholder(stream, version, ordinal);
    }
}
