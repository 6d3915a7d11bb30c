package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.GroupSettings.Mode;
import io.ridgeline.engine.group.leader.Group;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Schedules for one group by event (G15, G16). Each public method is a schedule, and needs an
/// instance of its own.
public final class ByEventScripts extends ScriptedGroup {
    private Application queue(Mode mode) {
        return queue(mode, BACKOFF_MILLIS);
    }

    private Application queue(Mode mode, int backoffMillis) {
        GroupSettings settings =
                new GroupSettings(mode, ByteBuffer.allocate(0), ATTEMPTS, backoffMillis, 100_000);
        return create(new Application("g", settings, false, _ -> true));
    }

    private void produce(int events) {
        for (int i = 0; i < events; i++) {
            cluster.produce(first);
        }
    }

    private void awaitParked(int events) {
        await("failed events are parked", 30, () -> stored().parkedCount() == events);
    }

    /// Eight members share one stream.
    public void spreadOneStream() {
        Application application = queue(Mode.BY_EVENT);
        application.nanos = events -> events.size() * SECOND;
        for (int member = 0; member < 8; member++) {
            groups.addMember(application, member % 3, 1, 1);
            run(0.2);
        }
        run(1);
        produce(256);
        await(
                "eight members are seven times as fast as one",
                256 / 7.0,
                () -> application.handled == 256);
    }

    /// One of four members is twenty times as slow as the others.
    public void helpSlowMember() {
        helpSlowMember(1);
    }

    /// The same, and the slow member has an event of each of its ranges in flight.
    public void helpSlowMemberWithLargeBuffer() {
        helpSlowMember(50);
    }

    private void helpSlowMember(int places) {
        Application application = queue(Mode.BY_EVENT);
        application.nanos = _ -> 10 * MILLI;
        groups.addMember(application, 0, places, 1).slowDown(20 * places);
        for (int node = 0; node < 3; node++) {
            groups.addMember(application, node, 1, 1);
        }
        run(2);
        produce(1_000);
        // The slow member would need 50 s for its share.
        await("idle members help a slow one", 30, () -> application.handled == 1_000);
        awaitEverything();
        require(
                application.attempts == 1_000,
                "a range moves without repeats",
                application.attempts);
    }

    /// A member with one place works on one event for ten minutes.
    public void passLongJob() {
        Application application = queue(Mode.BY_EVENT);
        application.nanos = events -> events.getFirst().version() == 0 ? 600 * SECOND : MILLI;
        groups.addMember(application, 1, 1, 1);
        groups.addMember(application, 2, 1, 1);
        run(2);
        produce(20);
        await(
                "other members take the events behind a long job",
                15,
                () -> application.handled == 19);
    }

    /// Two members get bursts of less than a second, and then a backlog that keeps both busy.
    public void keepEvenShares() {
        Application application = queue(Mode.BY_EVENT);
        application.nanos = _ -> 50 * MILLI;
        groups.addMember(application, 1, 1, 1);
        groups.addMember(application, 2, 1, 1).slowDown(3);
        run(2);
        long generation = newestGeneration();
        for (int burst = 0; burst < 10; burst++) {
            produce(8);
            run(1);
        }
        produce(256);
        run(5);
        require(
                newestGeneration() == generation,
                "no range moves without an overload and an idle member",
                newestGeneration());
    }

    /// One member works through a backlog, and the handler of the other one always fails.
    public void spareFailingMember() {
        Application application = queue(Mode.BY_EVENT);
        application.nanos = _ -> 50 * MILLI;
        groups.addMember(application, 1, 1, 1);
        groups.addMember(application, 2, 100, 1).breakHandlers();
        run(2);
        produce(256);
        await("a failing member gets no further ranges", 10, () -> application.handled == 128);
    }

    /// The events in flight fill the queue of a slow member, which has places for more.
    public void helpMemberWithFullQueue() {
        Application application = queue(Mode.BY_EVENT);
        application.nanos = _ -> MILLI;
        groups.limitMemory();
        groups.addMember(application, 1, 1_000, 1).slowDown(5_000);
        groups.addMember(application, 2, 10, 1);
        run(2);
        produce(6_000);
        // The slow member would need 45 s for its share.
        await("idle members help one whose queue is full", 30, () -> application.handled == 6_000);
    }

    private long newestGeneration() {
        Group group = stored();
        return group.members().stream()
                .flatMap(member -> group.rangesOf(member).stream())
                .mapToLong(Assignment.Range::generation)
                .max()
                .orElseThrow();
    }

    /// Events wait, fail and are parked in the middle of a stream, and are then retried or skipped.
    public void parkInOneStream() {
        Application application = queue(Mode.BY_EVENT_PINNED);
        application.fails = event -> event.version() == 1 || event.version() == 2;
        application.nanos = events -> events.getFirst().version() == 0 ? 3 * SECOND : MILLI;
        groups.addMember(application, 1, 2, 1);
        run(0.2);
        produce(10);
        await("no event waits for another", BACKOFF_MILLIS / 1e3, () -> application.handled == 7);
        awaitParked(2);
        produce(1);
        await("a parked event holds back nothing", 5, () -> application.handled == 9);
        run(1);
        application.fails = _ -> false;
        application.nanos = _ -> SECOND;
        groups.unpark(application, true, event -> event.version() == 1);
        groups.unpark(application, false, event -> event.version() == 2);
        awaitEverything();
        require(
                application.handled == 10,
                "only the retried event comes again",
                application.handled);
    }

    /// An event fails at a member with one place, in a group with the shortest backoff.
    public void retryAtOnce() {
        Application application = queue(Mode.BY_EVENT_PINNED, 1);
        application.fails = event -> event.version() == 0;
        List<Integer> delivered = new ArrayList<>();
        application.onDelivered = (event, _) -> delivered.add(event.version());
        produce(2);
        groups.addMember(application, 1, 1, 1);
        await("the next event is handled", 5, () -> application.handled == 1);
        require(delivered.indexOf(1) == ATTEMPTS, "no event overtakes a quick retry", delivered);
    }

    /// A member acknowledges one event and fails the next one at the same moment.
    public void answerTogether() {
        Application application = queue(Mode.BY_EVENT_PINNED, 1);
        application.fails = event -> event.version() == 1;
        application.nanos = _ -> 10 * MILLI;
        List<Integer> delivered = new ArrayList<>();
        application.onDelivered = (event, _) -> delivered.add(event.version());
        produce(3);
        groups.addMember(application, 1, 2, 1);
        await("the other events are handled", 5, () -> application.handled == 2);
        require(
                delivered.subList(0, 4).equals(List.of(0, 1, 2, 1)),
                "each answer brings its own event",
                delivered);
    }

    /// Two members share one stream, whose events come in pairs.
    public void takeTurns() {
        Application application = queue(Mode.BY_EVENT);
        application.nanos = _ -> 100 * MILLI;
        for (int node = 1; node <= 2; node++) {
            groups.addMember(application, node, 1, 1);
            run(1);
        }
        for (int pairs = 1; pairs <= 64; pairs++) {
            int events = 2 * pairs;
            produce(2);
            await("two members take turns", 0.18, () -> application.handled == events);
        }
    }

    /// The leader changes right after it has confirmed that an event is parked.
    public void loseLeaderAfterParking() {
        Application application = queue(Mode.BY_EVENT);
        application.fails = _ -> true;
        groups.endSearches();
        join(application, 1);
        produce(1);
        await("a failing event is repeated", 3, () -> application.attempts == ATTEMPTS);
        run(0.05);
        cluster.takeOver(2, 0);
        run(5);
        awaitParked(1);
    }

    /// A member leaves while an old event holds the checkpoint below a parked one.
    public void handOverAboveCheckpoint() {
        Application application = queue(Mode.BY_EVENT_PINNED);
        application.fails = event -> event.version() == 1;
        application.nanos = events -> events.getFirst().version() == 0 ? 60 * SECOND : MILLI;
        SimMember member = groups.addMember(application, 1, 2, 1);
        run(0.2);
        produce(5);
        awaitParked(1);
        member.kill(true);
        application.nanos = _ -> MILLI;
        join(application, 2);
        run(3);
        require(application.handled == 4, "each answer counts by itself", application.handled);
    }

    /// More events are retried than fit into one assignment, and the leader changes meanwhile.
    public void retryThousands() {
        Application application = queue(Mode.BY_EVENT);
        application.fails = _ -> true;
        application.nanos = _ -> MILLI / 10;
        groups.addMember(application, 1, 500, 1);
        produce(3_500);
        awaitParked(3_500);
        application.fails = _ -> false;
        groups.unpark(application, false, _ -> true);
        await("retries begin", 5, () -> application.handled >= 700);
        cluster.takeOver(2, 0);
        awaitEverything();
        require(application.handled == 3_500, "each event is retried once", application.handled);
    }

    /// A group with a parked event is reset twice, and gets another leader.
    public void resetWithParkedEvent() {
        Application application = queue(Mode.BY_EVENT_PINNED);
        application.fails = event -> event.version() == 3;
        SimMember member = join(application, 1);
        produce(10);
        awaitParked(1);
        member.close();
        for (int resets = 0; resets < 2; resets++) {
            run(1);
            groups.command(
                    application,
                    group -> group.reset(-1, groups.checker().newRun(application, -1)));
        }
        run(1);
        cluster.takeOver(1, 0);
        application.fails = _ -> false;
        List<Integer> live = new ArrayList<>();
        application.onDelivered =
                (event, batch) -> {
                    if (event.ordinal() > batch.replayUntil()) {
                        live.add(event.version());
                    }
                };
        join(application, 1);
        awaitEverything();
        require(live.equals(List.of(3)), "exactly the handled events are replays", live);
    }

    /// The affinity changes while the ranges have different checkpoints.
    public void changeAffinityWithOpenEvent() {
        Application application = queue(Mode.BY_EVENT);
        application.nanos = events -> events.getFirst().version() == 1 ? 60 * SECOND : MILLI;
        SimMember member = groups.addMember(application, 1, 2, 1);
        run(0.2);
        produce(10);
        run(2);
        groups.changeAffinity(application, Mode.BY_EVENT_PINNED);
        run(1);
        member.kill(true);
        application.nanos = _ -> MILLI;
        join(application, 2);
        awaitEverything();
    }
}
