package io.ridgeline.kurrentdb.persistent;

import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.ReadReq;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.ReadResp;
import io.kurrent.dbclient.proto.shared.Shared;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.event.EventIds;
import io.ridgeline.kurrentdb.persistent.Unanswered.Verdict;
import io.ridgeline.runtime.group.member.MemberCall;
import io.ridgeline.runtime.group.member.MemberClient;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.EncodedMessage;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Serves `Read`: makes a consumer a member of the subscription's group, and sends the heartbeats
/// for it. The messages of both sides are queued for the thread of the call.
public final class SubscriptionConsumer {
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The client's buffer size is only an upper limit, and each acknowledgement searches the open
    /// events.
    private static final int BUFFER_EVENTS_MAX = 500;

    /// The client for Python holds an acknowledgement back for up to 200 ms.
    private static final int WORK_TIMEOUT_MILLIS_MIN = 300;

    /// After a timeout, an id stays reserved for another timeout, or this time if that is longer.
    private static final long LATE_ANSWER_NANOS_MIN = TimeUnit.SECONDS.toNanos(30);

    private final FrontCall call;
    private final ReadReq.Options options;
    private final SubscriptionSettings settings;
    private final boolean isWorkQueue;
    private final Unanswered events;
    private final ConsumerEvents messages;
    private final MemberCall member;

    /// Has at most one message of the consumer and its open batches, besides notices and the ends
    /// of both.
    private final BlockingQueue<Runnable> inputs = new LinkedBlockingQueue<>();

    /// Events below this revision count as handled.
    private long firstRevision;

    private long heartbeatAtNanos;

    /// The number of timeouts since the consumer's last message. Those of one buffer count once.
    private int silentTimeouts;

    private long countedTimeoutAtNanos;

    /// Whether the member has joined, and the consumer has not been told yet.
    private boolean owesConfirmation;

    private boolean hasLeft;
    private boolean hasAskedToStop;

    private SubscriptionConsumer(
            FrontCall call,
            ReadReq.Options options,
            SubscriptionSettings settings,
            GroupStatus group) {
        this.call = call;
        this.options = options;
        this.settings = settings;
        isWorkQueue = SubscriptionSettings.isWorkQueue(group);
        firstRevision = settings.firstRevision(group.getDefinition());
        messages = new ConsumerEvents(call, settings, options.getUuidOption().hasString());
        OpenIds ids =
                new OpenIds(Math.max(timeoutNanos(), LATE_ANSWER_NANOS_MIN), System::nanoTime);
        Predicate<RecordedEvent> isBeforeStart = each -> messages.revisionOf(each) < firstRevision;
        int attempts = settings.info().getMaxRetryCount() + 1;
        events =
                isWorkQueue
                        ? new OpenWorkItems(ids, isBeforeStart)
                        : new OpenEvents(attempts, ids, isBeforeStart);
        member = call.store().store().consume(new GroupListener());
    }

    /// Serves the call until the consumer leaves.
    public static void serve(FrontCall call) {
        ReadReq.Options options = call.request(ReadReq.parser()).getOptions();
        SubscriptionName name =
                SubscriptionName.of(
                        options.hasAll(), options.getStreamIdentifier(), options.getGroupName());
        GroupStatus group = new SubscriptionCommands(call).status(name);
        SubscriptionSettings settings = SubscriptionSettings.of(group);
        int consumersMax = settings.info().getMaxSubscriberCount();
        if (consumersMax > 0 && group.getMemberCount() >= consumersMax) {
            throw name.full();
        }
        new SubscriptionConsumer(call, options, settings, group).run(group.getName());
    }

    private void run(String group) {
        int buffer = Math.clamp(options.getBufferSize(), 1, BUFFER_EVENTS_MAX);

        try {
            send(
                    ConsumeRequest.newBuilder()
                            .setJoin(
                                    ConsumeRequest.Join.newBuilder()
                                            .setGroup(group)
                                            .setBatches(isWorkQueue ? buffer : 1)
                                            .setBatchEvents(isWorkQueue ? 1 : buffer)));
            call.listen(() -> inputs.add(this::onRequest), () -> inputs.add(() -> hasLeft = true));
            while (!hasLeft) {
                step();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            leave();
        }
    }

    /// The group learns from a cancellation that the consumer may have died of an event.
    private void leave() {
        Unanswered.Departure departure = events.leave();
        departure.answers().forEach(this::answer);
        if (departure.mayHaveDied() && !hasAskedToStop) {
            member.cancel();
        } else {
            member.leave();
        }
    }

    private void step() throws InterruptedException {
        long now = System.nanoTime();
        Runnable input =
                inputs.poll(
                        Math.min(heartbeatAtNanos - now, nanosUntilTimeout(now)),
                        TimeUnit.NANOSECONDS);
        if (input != null) {
            input.run();
        }
        now = System.nanoTime();
        if (nanosUntilTimeout(now) <= 0) {
            onTimeout(now);
        }
        events.takeAnswers().forEach(this::answer);
        sendHeartbeatIfDue();
    }

    private long timeoutNanos() {
        int millis = settings.info().getMessageTimeoutMilliseconds();
        return TimeUnit.MILLISECONDS.toNanos(
                isWorkQueue && millis > 0 ? Math.max(millis, WORK_TIMEOUT_MILLIS_MIN) : millis);
    }

    private long nanosUntilTimeout(long nowNanos) {
        OptionalLong since = events.openSinceNanos();
        return since.isEmpty() || timeoutNanos() == 0
                ? Long.MAX_VALUE
                : since.getAsLong() + timeoutNanos() - nowNanos;
    }

    private void answer(ConsumeRequest.Ack ack) {
        send(ConsumeRequest.newBuilder().setAck(ack));
    }

    private void sendHeartbeatIfDue() {
        if (System.nanoTime() - heartbeatAtNanos >= 0) {
            confirm();
            send(ConsumeRequest.newBuilder());
        }
    }

    /// A consumer may leave one event unanswered until it is parked. One that stays silent for
    /// longer is probably gone without closing its connection, and would have all its streams
    /// parked.
    private void onTimeout(long nowNanos) {
        if (silentTimeouts == 0 || nowNanos - countedTimeoutAtNanos >= timeoutNanos()) {
            silentTimeouts++;
            countedTimeoutAtNanos = nowNanos;
        }
        if (silentTimeouts > settings.info().getMaxRetryCount() + 2) {
            throw settings.name()
                    .dropped("it has let " + silentTimeouts + " messages in a row time out");
        }
        events.failUnsettled(
                nowNanos - timeoutNanos(),
                "not acknowledged within the message timeout of "
                        + settings.info().getMessageTimeoutMilliseconds()
                        + " ms");
    }

    private void send(ConsumeRequest.Builder request) {
        heartbeatAtNanos = System.nanoTime() + HEARTBEAT_NANOS;
        member.onMessage(request.build());
    }

    private void onRequest() {
        ReadReq request = call.request(ReadReq.parser());
        silentTimeouts = 0;
        switch (request.getContentCase()) {
            case ACK -> settle(request.getAck().getIdsList(), Verdict.HANDLED, "");
            case NACK ->
                    settle(
                            request.getNack().getIdsList(),
                            verdictOf(request.getNack()),
                            request.getNack().getReason());
            case OPTIONS, CONTENT_NOT_SET ->
                    throw RefusedException.invalid(
                            "message", "must be an ack or a nack, except for the first one");
        }
    }

    private Verdict verdictOf(ReadReq.Nack nack) {
        return switch (nack.getAction()) {
            case Skip -> Verdict.HANDLED;
            case Park -> Verdict.PARK;
            case Retry, Unknown, UNRECOGNIZED -> Verdict.RETRY;
            case Stop -> {
                hasAskedToStop = true;
                throw settings.name().dropped("the consumer has asked to stop");
            }
        };
    }

    private void settle(List<Shared.UUID> ids, Verdict verdict, String reason) {
        ids.forEach(id -> events.settle(Ids.encode(EventIds.parse(id)), verdict, reason));
    }

    private void confirm() {
        if (owesConfirmation) {
            owesConfirmation = false;
            String id = settings.name().stream() + "::" + settings.name().group();
            call.send(
                    ReadResp.newBuilder()
                            .setSubscriptionConfirmation(
                                    ReadResp.SubscriptionConfirmation.newBuilder()
                                            .setSubscriptionId(id))
                            .build());
        }
    }

    private void onResponse(ConsumeResponse response) {
        owesConfirmation |= response.hasJoined();
        // A consumer that takes turns is confirmed once it has its share, so that it gets its turn
        // from the next event on. If the share is late, the next heartbeat confirms it.
        boolean takesTurns = isWorkQueue && settings.isRoundRobin();
        if (!takesTurns || response.getAssigned().getShare() > 0 || response.hasBatch()) {
            confirm();
        }
        if (response.hasBatch()) {
            if (response.getBatch().getReplayUntilOrdinal() >= 0) {
                // The group was reset, which replaces the start.
                firstRevision = 0;
            }
            messages.prepare(response.getBatch().getEventsList(), this::sendHeartbeatIfDue);
            // No heartbeat is sent meanwhile, so the group replaces a consumer that does not read.
            call.awaitReady();
            for (RecordedEvent event : events.open(response.getBatch(), System.nanoTime())) {
                call.send(messages.toResponse(event, response.getBatch().getAttempt() - 1));
            }
        }
    }

    private final class GroupListener implements MemberClient {
        @Override
        public String connectionName() {
            return call.subscriberName();
        }

        @Override
        public boolean canMove() {
            return call.canMove();
        }

        @Override
        public void onResponse(EncodedMessage message) {
            ConsumeResponse response = message.as(ConsumeResponse.parser());
            inputs.add(() -> SubscriptionConsumer.this.onResponse(response));
        }

        @Override
        public void onEnd(@Nullable Refusal failure, boolean hasUnread) {
            if (failure != null) {
                inputs.add(() -> {
                    if (failure.code() == ErrorCode.ASSIGNMENT_LOST
                            && !new SubscriptionCommands(call).exists(settings.name())) {
                        throw settings.name().dropped("it was deleted");
                    }
                    throw settings.name().error(failure);
                });
            }
        }
    }
}
