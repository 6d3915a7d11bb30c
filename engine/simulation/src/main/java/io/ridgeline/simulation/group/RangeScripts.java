package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Schedules for a shared group whose members store the positions of their ranges. Each public
/// method is a schedule, needs an instance of its own, and throws a `Violation` if a promise is
/// broken.
public final class RangeScripts extends ScriptedGroup {
    private final Application application =
            new Application(
                    "g",
                    new GroupSettings(
                            GroupSettings.Mode.SHARED,
                            ByteBuffer.allocate(0),
                            ATTEMPTS,
                            BACKOFF_MILLIS,
                            10),
                    true,
                    _ -> true);
    private final RangeDatabase database = new RangeDatabase(groups, application);

    /// Two streams of one range.
    private final List<StreamKey> pair =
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
                    .orElseThrow();

    private SimMember start() {
        application.ranges = database;
        SimMember member = join(create(application), 1);
        await("an idle range catches up", 2, member::isCaughtUp);
        return member;
    }

    private void awaitParked() {
        await("a failing stream is parked", 3, () -> stored().parked().parkedCount() == 1);
    }

    /// A stream overtakes another one of its range, first while that is retried, and then while it
    /// is parked. The range moves before the retry.
    public void overtakeFailedStream() {
        SimMember member = start();
        application.fails = event -> event.stream().equals(pair.getFirst());
        cluster.produce(pair.getFirst());
        run(0.1);
        cluster.produce(pair.getLast());
        awaitParked();
        cluster.produce(pair.getLast());
        run(1);
        member.kill(true);
        long attempts = application.attempts - application.handled;
        join(application, 2);
        run(2);
        require(
                application.attempts - application.handled == attempts,
                "a stream stays parked when its range moves",
                application.attempts);
        application.fails = _ -> false;
        groups.unpark(application, false, _ -> true);
        awaitEverything();
    }

    /// A reader advances the group while a member has events to handle, and while a stream is
    /// parked. Both calls must leave those events to the members.
    public void advanceBesideMembers() {
        SimMember member = start();
        application.fails = event -> event.stream().equals(first);
        cluster.produce(first);
        requireRefusedAdvance("a group with members is not advanced");
        awaitParked();
        member.kill(true);
        await("a dead member is removed", 20, () -> stored().members().isEmpty());
        requireRefusedAdvance("a group with parked streams is not advanced");
    }

    private void requireRefusedAdvance(String promise) {
        List<Boolean> results = new ArrayList<>();
        groups.command(application, group -> results.add(group.advance(group.checkpoint() + 1)));
        run(0.05);
        require(results.equals(List.of(false)), promise, results);
    }

    /// The database is emptied while a stream is parked at its second event, and while events above
    /// the checkpoint are handled.
    public void emptyDatabase() {
        RangeDatabase.Content empty = database.backUp();
        start();
        application.fails = event -> event.stream().equals(first) && event.version() == 1;
        produceRound();
        produceRound();
        awaitParked();
        application.nanos =
                events -> events.getFirst().stream().equals(pair.getFirst()) ? 3 * SECOND : MILLI;
        cluster.produce(pair.getFirst());
        run(0.1);
        cluster.produce(pair.getLast());
        run(0.1);
        database.restore(empty);
        application.nanos = _ -> MILLI;
        application.fails = _ -> false;
        run(5);
        groups.unpark(application, false, _ -> true);
        awaitEverything();
    }

    /// A failed event is skipped while the group has no member, and the database is emptied later.
    public void skipWithoutMember() {
        RangeDatabase.Content empty = database.backUp();
        SimMember member = start();
        application.fails = event -> event.version() == 0;
        cluster.produce(first);
        cluster.produce(first);
        awaitParked();
        member.close();
        run(1);
        groups.unpark(application, true, _ -> true);
        run(1);
        SimMember next = join(application, 2);
        awaitEverything();
        next.kill(true);
        database.restore(empty);
        join(application, 1);
        awaitEverything();
    }

    /// Further events arrive while a slow member works through a backlog.
    public void catchUpSlowly() {
        application.ranges = database;
        create(application);
        application.nanos = events -> 50 * MILLI * events.size();
        for (int i = 0; i < 200; i++) {
            cluster.produce(first);
        }
        SimMember member = join(application, 1);
        run(5);
        for (int i = 0; i < 200; i++) {
            cluster.produce(first);
        }
        await("a range catches up", 30, member::isCaughtUp);
        require(
                database.unfinished().isEmpty(),
                "a range catches up only with the present",
                application.handled);
    }

    /// An event is trimmed while it waits behind the batch of a slow member.
    public void trimQueuedEvent() {
        start();
        application.nanos = _ -> 2 * SECOND;
        List<Delivered> delivered = new ArrayList<>();
        application.onDelivered = (event, _) -> delivered.add(event);
        cluster.produce(first);
        await("the first event is delivered", 5, () -> !delivered.isEmpty());
        cluster.produce(first);
        run(1);
        long ordinal = cluster.ordinals(first).getLast();
        Delivered placeholder = new Delivered(delivered.getFirst().run(), first, 1, ordinal);
        application.erased.add(ordinal);
        application.placeholders.put(ordinal, placeholder.encode());
        application.nanos = _ -> MILLI;
        application.fails = placeholder::equals;
        await("a member learns of a trimmed event", 5, () -> delivered.contains(placeholder));
        awaitParked();
    }
}
