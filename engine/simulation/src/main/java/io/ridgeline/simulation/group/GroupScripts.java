package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.Report;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Schedules for one exclusive or shared group. Each public method is a schedule, needs an instance
/// of its own, and throws a `Violation` if a promise is broken.
public final class GroupScripts extends ScriptedGroup {
    private Application shared(int parkedMax) {
        return create(new Application("g", settings(true, parkedMax), false, _ -> true));
    }

    private Application exclusive(boolean storesPosition) {
        return create(new Application("g", settings(false, 1), storesPosition, _ -> true));
    }

    private static GroupSettings settings(boolean isShared, int parkedMax) {
        return new GroupSettings(
                isShared ? GroupSettings.Mode.SHARED : GroupSettings.Mode.EXCLUSIVE,
                ByteBuffer.allocate(0),
                ATTEMPTS,
                BACKOFF_MILLIS,
                parkedMax);
    }

    /// A member loses the leader, but not its node or the events.
    public void isolateMember() {
        Application application = exclusive(false);
        join(application, 1);
        join(application, 2);
        produceFor(12);
        cluster.isolate(1, 12 * SECOND);
        run(12);
        awaitEverything();
    }

    /// A new leader does not hear of a member, which has a lease of the deposed one.
    public void deposeLeader() {
        Application application = exclusive(false);
        application.nanos = _ -> 300 * MILLI;
        join(application, 0);
        join(application, 2);
        produceFor(10);
        run(1);
        cluster.isolate(0, 10 * SECOND);
        cluster.takeOver(1, 10 * SECOND);
        run(10);
        awaitEverything();
    }

    /// A slow member dies with a batch, after it has handled later events of other streams.
    public void killSlowMember() {
        Application application = shared(10);
        application.nanos = events -> events.getFirst().stream().equals(first) ? 3 * SECOND : MILLI;
        SimMember member = join(application, 1);
        produceFor(2);
        run(2.5);
        member.kill(true);
        application.nanos = _ -> MILLI;
        join(application, 2);
        awaitEverything();
    }

    /// A group is reset while its member has a batch.
    public void resetDuringBatch() {
        Application application = exclusive(false);
        application.nanos = _ -> SECOND;
        join(application, 1);
        produceRound();
        run(0.5);
        groups.command(
                application, group -> group.reset(-1, groups.checker().newRun(application, -1)));
        run(1);
        awaitEverything();
        require(
                application.handled == 2 * STREAMS,
                "a reset repeats every event",
                application.handled);
    }

    /// A member with a position freezes in a batch, and goes on after its successor has begun.
    public void freezeMember() {
        Application application = exclusive(true);
        application.nanos = _ -> SECOND;
        SimMember frozen = join(application, 1);
        SimMember standby = join(application, 2);
        produceRound();
        run(0.7);
        frozen.freeze(10 * SECOND);
        await("a frozen member is replaced", 7, () -> standby.share() == 1);
        run(5);
        awaitEverything();
        require(
                groups.coverage().of("group.fenced") == 1,
                "the generation is a fence",
                groups.coverage().counts());
    }

    /// A member answers in a generation that its batch does not have.
    public void answerInOtherGeneration() {
        Application application = exclusive(false);
        join(application, 1).confuse();
        produceRound();
        awaitEverything();
    }

    /// A group is deleted and created again.
    public void createAgain() {
        Application application = shared(10);
        join(application, 1).close();
        join(application, 1);
        groups.command(leader -> leader.delete(Objects.requireNonNull(leader.groups().get("g"))));
        create(application);
        produceRound();
        awaitEverything();
    }

    /// A handler needs ten minutes for an event.
    public void handleSlowly() {
        Application application = exclusive(false);
        application.nanos = _ -> 600 * SECOND;
        SimMember slow = join(application, 1);
        join(application, 2);
        cluster.produce(first);
        run(599);
        require(slow.share() == 1, "a slow member keeps its streams", slow.share());
        groups.command(
                application,
                group -> {
                    Report.Activity activity = group.members().iterator().next().activity();
                    require(
                            activity.busyNanos() > 590 * SECOND,
                            "the leader knows of a slow member",
                            activity);
                });
        awaitEverything();
    }

    /// Members come and go under load.
    public void handOverGracefully() {
        Application application = shared(10);
        application.nanos = events -> events.size() * random.between(MILLI, 30 * MILLI);
        SimMember oldest = join(application, 0);
        produceFor(6);
        run(1);
        SimMember second = join(application, 1);
        run(1);
        join(application, 2);
        run(1);
        oldest.close();
        run(1);
        second.close();
        run(2);
        awaitEverything();
        require(
                application.handled == 60 * STREAMS,
                "a graceful handover repeats nothing",
                application.handled);
    }

    /// A member leaves while an event waits for its next attempt, and later ones of its range are
    /// handled.
    public void handOverBehindFailedEvent() {
        Application application = shared(10);
        StreamKey failing =
                cluster.streams().stream()
                        .collect(
                                Collectors.groupingBy(
                                        application.settings::rangeOf,
                                        TreeMap::new,
                                        Collectors.toList()))
                        .values()
                        .stream()
                        .filter(range -> range.size() > 1)
                        .findFirst()
                        .orElseThrow()
                        .getFirst();
        application.fails = event -> event.stream().equals(failing);
        SimMember member = join(application, 1);
        produceRound();
        run(0.3);
        member.close();
        application.fails = _ -> false;
        join(application, 2);
        awaitEverything();
        require(
                application.handled == STREAMS,
                "a graceful handover repeats nothing",
                application.handled);
    }

    /// A member joins while another one is stuck in an event of a range that moves.
    public void joinBesideStuckBatch() {
        Application application = shared(10);
        StreamKey stuck =
                Collections.max(
                        cluster.streams(), Comparator.comparingInt(application.settings::rangeOf));
        application.nanos =
                events -> events.getFirst().stream().equals(stuck) ? 20 * SECOND : MILLI;
        SimMember oldest = join(application, 1);
        cluster.produce(stuck);
        run(0.2);
        List<Assignment.Range> before = stored().rangesOf(stored().members().iterator().next());
        join(application, 2);
        List<Assignment.Range> after = stored().rangesOf(stored().members().iterator().next());
        require(
                oldest.share() == 0.5
                        && after.stream()
                                .allMatch(range ->
                                        range.generation() == before.getFirst().generation()),
                "only moving ranges are revoked",
                after);
        produceRound();
        await("only moving ranges wait", 0.5, () -> application.handled == STREAMS - 1);
        application.nanos = _ -> MILLI;
        awaitEverything();
    }

    /// An event fails until its handler is repaired. Very many events of its stream follow it.
    public void parkLongStream() {
        int backlog = 100_000;
        Application application = shared(10);
        groups.limitMemory();
        application.fails = event -> event.stream().equals(first);
        join(application, 1);
        cluster.produce(first);
        await("a failing stream is parked", 2, () -> stored().parked().parkedCount() == 1);
        require(
                application.attempts == ATTEMPTS,
                "an event is tried as often as its group says",
                application.attempts);
        for (int i = 1; i < backlog; i++) {
            cluster.produce(first);
        }
        produceRound();
        await("other streams go on", 1, () -> application.handled == STREAMS - 1);

        application.fails = _ -> false;
        application.nanos = _ -> 10 * MILLI;
        groups.unpark(application, false, _ -> true);
        run(1);
        produceRound();
        await(
                "other streams go on during a retry",
                0.5,
                () -> groups.checker().unhandled(stored()).equals(List.of(first)));
        application.nanos = _ -> MILLI / 10;
        awaitEverything();
        require(
                application.handled == backlog + 2 * STREAMS,
                "a retry repeats nothing",
                application.handled);
        require(
                groups.queuedBytesMax() < 100_000,
                "a backlog takes bounded memory",
                groups.queuedBytesMax());
    }

    /// An event fails more often than its group allows, with long pauses. Very many events of its
    /// stream follow it, and its member is killed.
    public void retryWithoutEnd() {
        int backlog = 10_000;
        Application application = shared(10);
        groups.limitMemory();
        application.retriesWithoutEnd = true;
        application.pauseNanos = _ -> 20 * SECOND;
        application.fails = event -> event.stream().equals(first);
        SimMember member = join(application, 1);
        for (int i = 0; i < backlog; i++) {
            cluster.produce(first);
        }
        run(1);
        produceRound();
        await("other streams go on", 1, () -> application.handled == STREAMS - 1);
        run(90);
        require(
                application.attempts - application.handled == 5
                        && stored().parked().parkedCount() == 0,
                "a member chooses its pauses, and whether to park",
                application.attempts - application.handled);

        member.kill(true);
        join(application, 2);
        run(10);
        application.fails = _ -> false;
        application.nanos = _ -> MILLI / 10;
        awaitEverything();
        require(
                application.handled == backlog + STREAMS,
                "a waiting stream holds back no checkpoint",
                application.handled);
    }

    /// An event of an exclusive group fails.
    public void failInExclusiveGroup() {
        Application application = exclusive(false);
        application.fails = event -> event.stream().equals(first);
        join(application, 1);
        produceRound();
        run(2.9 * BACKOFF_MILLIS / 1_000);
        require(
                application.attempts == 2,
                "the pause between attempts doubles",
                application.attempts);
        run(3);
        require(
                stored().isStopped() && application.handled == 0,
                "an exclusive group stops",
                application.handled);
        application.fails = _ -> false;
        groups.unpark(application, false, _ -> true);
        awaitEverything();
    }

    /// Two events in a row fail at a member with a position. Both are skipped, and the member
    /// restarts.
    public void skipWithPosition() {
        Application application = exclusive(true);
        application.fails = event -> event.version() < 2;
        SimMember member = join(application, 1);
        for (int i = 0; i < 2; i++) {
            cluster.produce(first);
            await("an exclusive group stops", 3, () -> stored().isStopped());
            groups.unpark(application, true, _ -> true);
            run(1);
        }
        member.close();
        join(application, 2);
        cluster.produce(first);
        awaitEverything();
    }

    /// An event is retried at a member whose position is below the checkpoint.
    public void retryWithPosition() {
        Application application = exclusive(true);
        application.fails = _ -> true;
        SimMember member = join(application, 1);
        produceRound();
        await("an exclusive group stops", 3, () -> stored().isStopped());
        application.fails = _ -> false;
        application.nanos = _ -> 2 * SECOND;
        groups.unpark(application, false, _ -> true);
        run(1);
        member.kill(true);
        join(application, 2);
        awaitEverything();
    }

    /// All streams fail at two members.
    public void reachParkedLimit() {
        int limit = 5;
        Application application = shared(limit);
        application.fails = event -> event.version() == 0;
        SimMember member = join(application, 1);
        join(application, 2);
        produceRound();
        produceRound();
        run(5);
        require(
                stored().parked().parkedCount() == limit,
                "parked streams are limited",
                stored().parked().all());
        require(member.share() == 0, "a group stops at its limit", member.share());
        application.fails = _ -> false;
        groups.unpark(application, true, _ -> true);
        awaitEverything();
        require(
                application.handled == 2 * STREAMS - limit,
                "a skip leaves out one event",
                application.handled);
    }

    /// A group without members matches no event.
    public void matchNothing() {
        create(new Application("g", settings(true, 10), false, _ -> false));
        groups.beginFaults();
        produceRound();
        long last = cluster.ordinals(cluster.streams().getLast()).getLast();
        await("a group passes events that are not its own", 60, () -> stored().hasHandled(last));
    }

    /// A parked stream is trimmed, and then retried.
    public void trimParkedStream() {
        Application application = shared(10);
        groups.endSearches();
        application.fails = _ -> true;
        SimMember member = join(application, 1);
        cluster.produce(first);
        await("a failing stream is parked", 2, () -> stored().parked().parkedCount() == 1);
        member.close();
        groups.checker().trim(first, 1);
        groups.unpark(application, false, _ -> true);
        join(application, 2);
        awaitEverything();
    }

    /// A group is busy, and then idle.
    public void becomeIdle() {
        Application application = shared(10);
        join(application, 1);
        join(application, 2);
        int before = cluster.stored().size();
        produceFor(10);
        run(10);
        awaitEverything();
        run(2);
        int busy = cluster.stored().size();
        require(
                busy - before >= 9 && busy - before <= 12,
                "a busy group stores a checkpoint each second",
                busy - before);
        run(60);
        require(
                cluster.stored().size() == busy,
                "an idle group writes nothing",
                cluster.stored().size() - busy);
    }

    /// Each member fails once and leaves, as a job from cron does.
    public void failInShortLivedMembers() {
        Application application = exclusive(false);
        application.fails = _ -> true;
        cluster.produce(first);
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            int expected = attempt;
            SimMember member = groups.addMember(application, 1, 1, 100);
            await("a new member gets the failed event", 30, () -> application.attempts == expected);
            member.close();
            run(1);
            cluster.takeOver(attempt % 2, 0);
            run(10);
        }
        require(
                stored().parked().parkedCount() == 1,
                "attempts belong to the group",
                application.attempts);
    }

    /// One event kills every member that gets it, while slower ones are being handled.
    public void killMembersWithAnEvent() {
        Application application = shared(10);
        StreamKey deadly = cluster.streams().get(STREAMS / 2);
        application.kills = event -> event.stream().equals(deadly);
        application.nanos =
                events -> events.stream().anyMatch(application.kills) ? MILLI : 10 * MILLI;
        produceRound();
        for (int deaths = 0; deaths <= ATTEMPTS + 2; deaths++) {
            join(application, 1);
            run(2);
        }
        require(
                stored().parked().all().keySet().equals(Set.of(deadly))
                        && application.handled == STREAMS - 1,
                "only the event that kills its members is parked",
                stored().parked().all());
    }

    /// A group with a parked stream is reset twice, and gets another leader.
    public void resetWithParkedStream() {
        Application application = shared(10);
        application.fails = event -> event.stream().equals(first) && event.version() > 0;
        SimMember member = join(application, 1);
        produceFor(1);
        run(4);
        member.close();
        for (int resets = 0; resets < 2; resets++) {
            run(1);
            groups.command(
                    application,
                    group -> group.reset(-1, groups.checker().newRun(application, -1)));
        }
        run(1);
        cluster.takeOver(1, 0);
        Predicate<Delivered> wasUnhandled = application.fails;
        application.fails = _ -> false;
        application.onDelivered =
                (event, batch) ->
                        require(
                                (event.ordinal() > batch.replayUntil()) == wasUnhandled.test(event),
                                "exactly the handled events are replays",
                                event);
        join(application, 1);
        awaitEverything();
    }

    /// An event is erased during an attempt that fails.
    ///
    /// @param attempt from 1 to 3, the last one
    public void eraseFailingEvent(int attempt) {
        Application application = shared(10);
        application.fails = _ -> true;
        application.onDelivered =
                (event, batch) -> {
                    require(application.erased.isEmpty(), "no erased event is delivered", event);
                    if (batch.attempt() == attempt) {
                        application.erased.add(event.ordinal());
                        groups.checker().onAcknowledged(event);
                    }
                };
        join(application, 1);
        cluster.produce(first);
        run(5);
        require(
                application.attempts == attempt && stored().parked().all().isEmpty(),
                "the error of an erased event is not stored",
                stored().parked().all());
    }

    /// An event is erased while its stream waits an hour for the next attempt.
    public void eraseWaitingEvent() {
        Application application = shared(10);
        application.retriesWithoutEnd = true;
        application.pauseNanos = _ -> 3_600 * SECOND;
        application.fails = event -> event.version() == 0;
        List<Delivered> delivered = new ArrayList<>();
        application.onDelivered = (event, _) -> delivered.add(event);
        join(application, 1);
        cluster.produce(first);
        run(2);
        cluster.produce(first);
        run(2);
        application.erased.add(delivered.getFirst().ordinal());
        groups.checker().onAcknowledged(delivered.getFirst());
        await("a stream does not wait for a removed event", 5, () -> application.handled == 1);
    }

    /// An event is removed while it waits behind the batch of a slow member.
    public void removeQueuedEvent() {
        Application application = shared(10);
        application.nanos = _ -> 2 * SECOND;
        List<Delivered> delivered = new ArrayList<>();
        application.onDelivered = (event, _) -> delivered.add(event);
        join(application, 1);
        cluster.produce(first);
        await("the first event is delivered", 5, () -> !delivered.isEmpty());
        cluster.produce(first);
        run(1);
        long ordinal = cluster.ordinals(first).getLast();
        application.erased.add(ordinal);
        groups.checker()
                .onAcknowledged(new Delivered(delivered.getFirst().run(), first, 1, ordinal));
        run(5);
        require(delivered.size() == 1, "no removed event is delivered", delivered);
    }
}
