package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.ReplicaSet;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.message.Takeover.PollHandover;
import io.ridgeline.engine.message.Takeover.PollRequest;
import io.ridgeline.engine.settings.Timings;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.transport.Lane;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Decides when a follower tries to take over the partition.
///
/// Once there is no leader, the oldest live replica polls at once, and each younger one waits a
/// step longer. A poll changes nothing; the takeover starts if enough other replicas agree that
/// there is no leader. The timer decides when a replica tries, never whether it may succeed.
final class TakeoverTimer {
    private static final int BACKOFF_DOUBLINGS_MAX = 5;

    private final ReplicaLog log;
    private final ReplicaSet replicas;
    private final ReplicaContext context;
    private final FailureDetector detector;
    private final Leadership leadership;
    private final Start takeOver;
    private final Map<NodeId, PollAnswer> answers = new TreeMap<>();
    private State state = State.IDLE;
    private long dueAt = Long.MAX_VALUE;
    private int failedAttempts;
    private boolean hasPassedTurn;
    private long nonce;

    /// The action at the end of a successful poll.
    interface Start {
        /// Starts a takeover.
        ///
        /// @param failedAttempts the number of failed takeovers since there was a leader
        /// @param copies null for an ordinary takeover
        void start(int failedAttempts, @Nullable CopyTakeover copies);
    }

    private enum State {
        /// There is a leader, or this replica may not take over.
        IDLE,
        /// Waits until the claims of the other nodes are known.
        LISTENING,
        /// Waits for its turn.
        WAITING,
        /// Waits for answers to its poll.
        POLLING
    }

    /// @param failedAttempts the number of failed takeovers since there was a leader
    TakeoverTimer(
            ReplicaLog log,
            ReplicaContext context,
            FailureDetector detector,
            Leadership leadership,
            int failedAttempts,
            Start takeOver) {
        this.log = log;
        this.replicas = log.replicas();
        this.context = context;
        this.detector = detector;
        this.leadership = leadership;
        this.failedAttempts = failedAttempts;
        this.takeOver = takeOver;
    }

    /// Starts or stops waiting, after the leadership, this log or the nodes have changed.
    void review() {
        if (leadership.isLed() || !mayTakeOver()) {
            state = State.IDLE;
            failedAttempts = 0;
            hasPassedTurn = false;
        } else if (state == State.IDLE || (state == State.LISTENING && leadership.claimsKnown())) {
            schedule();
        }
    }

    private boolean mayTakeOver() {
        boolean candidate = replicas.isVoter() || replicas.mayBegin() || replicas.isCopy();
        return candidate && !context.isShuttingDown() && (log.isIntact() || replicas.isSole());
    }

    private void schedule() {
        Timings timings = context.timings();
        if (!leadership.claimsKnown()) {
            await(State.LISTENING, timings.detectorNanos() / 4);
            return;
        }
        long step = timings.stepNanos();
        int rank = rank();
        long wait = rank * step + (rank > 0 ? jitter(step / 4) : 0);
        if (failedAttempts > 1) {
            wait += jitter(step << Math.min(failedAttempts - 1, BACKOFF_DOUBLINGS_MAX));
        }
        if (wait == 0) {
            startPoll();
        } else {
            await(State.WAITING, wait);
        }
    }

    private void await(State next, long nanos) {
        state = next;
        dueAt = context.now() + nanos;
        context.wakeBy(dueAt);
    }

    private long jitter(long nanos) {
        return context.random().nextLong(Math.max(1, nanos));
    }

    /// The number of live members that come first: the well ones before the sick ones (U8), then
    /// those of the preferred zone (M20), and then the older ones (R-CO-2).
    private int rank() {
        Incarnation self = context.settings().self();
        boolean isSick = detector.isSick(self.node());
        int rank = 0;
        for (NodeId member : replicas.nodes()) {
            Incarnation incarnation = detector.incarnationOf(member);
            if (incarnation != null
                    && !member.equals(self.node())
                    && detector.isAlive(member)
                    && (detector.isSick(member) == isSick
                            ? detector.comesBefore(incarnation, self)
                            : isSick)) {
                rank++;
            }
        }
        return rank;
    }

    void onTimer(long nowNanos) {
        if (state != State.IDLE && dueAt > nowNanos) {
            context.wakeBy(dueAt);
            return;
        }
        State due = state;
        state = State.IDLE;
        if (due == State.POLLING) {
            failedAttempts++;
        }
        if (due == State.WAITING && leadership.claimsKnown()) {
            if (!leadership.isLed() && mayTakeOver()) {
                startPoll();
                return;
            }
        }
        review();
    }

    /// Another replica says that it is this one's turn.
    void onPollHandover() {
        if (state != State.POLLING && !leadership.isLed() && mayTakeOver()) {
            startPoll();
        }
    }

    // ---- the poll ----

    private void startPoll() {
        answers.clear();
        nonce = context.random().nextLong();
        context.record(new EngineEvent.PollStarted(context.partition(), log.promises().epoch()));
        await(State.POLLING, context.timings().stepNanos());
        for (NodeId member : replicas.nodes()) {
            if (!member.equals(context.self())) {
                context.send(member, Lane.CONTROL, new PollRequest(log.promises().header(), nonce));
            }
        }
        onAnswer(context.settings().self(), leadership.pollAnswer(nonce, false));
    }

    void onAnswer(Incarnation sender, PollAnswer answer) {
        if (state != State.POLLING || answer.nonce() != nonce) {
            return;
        }
        if (!mayTakeOver()) {
            // Meanwhile this replica has learned a configuration that does not name it.
            state = State.IDLE;
            return;
        }
        answers.put(sender.node(), answer);
        if (log.memberships().isEmpty()) {
            decideFirst();
        } else if (!replicas.canCoordinateWith(this::consent)) {
            decideWithCopies();
        } else if (replicas.isVoter()) {
            decide();
        }
    }

    private long consent(NodeId node, UUID storageId) {
        PollAnswer answer = answers.get(node);
        boolean consents =
                answer != null
                        && answer.gone()
                        && (answer.header().storageId().equals(storageId) || replicas.isSole());
        return consents ? 0 : -1;
    }

    /// Decides without a log. All replicas must say that they have none either (M9). If one has a
    /// log, it is that one's turn, and this replica waits to be readmitted or caught up.
    private void decideFirst() {
        for (Map.Entry<NodeId, PollAnswer> each : answers.entrySet()) {
            PollAnswer answer = each.getValue();
            if (answer.last().index() > 0 && !replicas.isSole()) {
                if (answer.voter() && answer.gone()) {
                    passTurn(each.getKey());
                }
                return;
            }
        }
        int needed = replicas.placement().nodes().size();
        long consents = answers.values().stream().filter(PollAnswer::gone).count();
        if (consents >= needed) {
            startTakeover();
        }
    }

    private void decideWithCopies() {
        CopyTakeover copies = CopyTakeover.allowedBy(log, answers);
        if (copies != null) {
            state = State.IDLE;
            takeOver.start(failedAttempts, copies);
        }
    }

    private void decide() {
        LogPosition own = log.last();
        LogPosition best = own;
        for (PollAnswer answer : answers.values()) {
            if (ReplicaLog.compareEnds(answer.last(), best) > 0) {
                best = answer.last();
            }
        }
        long behind = best.index() - own.index();
        if (behind > context.limits().behindEntriesMax() && !hasPassedTurn) {
            NodeId other = oldestLevel(best);
            if (other != null) {
                passTurn(other);
                return;
            }
        }
        startTakeover();
    }

    /// The oldest voter whose log ends near the best one.
    private @Nullable NodeId oldestLevel(LogPosition best) {
        long behindMax = context.limits().behindEntriesMax();
        @Nullable Incarnation oldest = null;
        for (Map.Entry<NodeId, PollAnswer> each : answers.entrySet()) {
            PollAnswer answer = each.getValue();
            Incarnation incarnation = detector.incarnationOf(each.getKey());
            if (incarnation != null
                    && answer.voter()
                    && answer.sound()
                    && best.index() - answer.last().index() <= behindMax
                    && (oldest == null || incarnation.compareTo(oldest) < 0)) {
                oldest = incarnation;
            }
        }
        return oldest == null ? null : oldest.node();
    }

    private void passTurn(NodeId other) {
        hasPassedTurn = true;
        failedAttempts++;
        context.record(new EngineEvent.PollHandover(context.partition(), other));
        context.send(other, Lane.CONTROL, new PollHandover(log.promises().header()));
        await(State.WAITING, 2 * context.timings().stepNanos());
    }

    private void startTakeover() {
        state = State.IDLE;
        takeOver.start(failedAttempts, null);
    }
}
