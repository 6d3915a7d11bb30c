package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.network.NetworkProfile;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.simulation.trace.Coverage;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Random groups, with members that come, die and freeze, and operators who use all commands.
public final class GroupWorkload {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;
    private static final int SECONDS_MAX = 90;
    private static final List<GroupSettings.Mode> BY_EVENT =
            List.of(
                    GroupSettings.Mode.BY_EVENT,
                    GroupSettings.Mode.BY_EVENT_PINNED,
                    GroupSettings.Mode.BY_EVENT_SINGLE);

    private final SimGroups groups;
    private final GroupCluster cluster;
    private final SeededRandom random;
    private final SeededRandom modes;
    private final SeededRandom databases;
    private final List<Application> applications = new ArrayList<>();
    private final List<SimMember> members = new ArrayList<>();

    /// Groups without events or members, whose size brings about snapshots.
    private final List<Application> ballast = new ArrayList<>();

    private GroupWorkload(
            GroupCluster cluster,
            SeededRandom random,
            Coverage coverage,
            long faultNanos,
            int events,
            double rangesChance) {
        this.cluster = cluster;
        this.random = random;
        modes = random.split("modes", 0);
        databases = random.split("databases", 0);
        groups = new SimGroups(cluster, network(random), random.split("groups", 0), coverage);
        groups.beginFaults();
        if (random.chance(0.5)) {
            groups.limitMemory();
        }
        if (random.chance(0.3)) {
            groups.endSearches();
        }
        SeededRandom pauses = random.split("pauses", 0);
        for (int left = random.between(1, 2); left > 0; left--) {
            Application application = application("g" + left);
            if (application.settings.allowsPositions() && databases.chance(rangesChance)) {
                application = withRanges(application, faultNanos);
            }
            if (pauses.chance(rangesChance)) {
                application.pauseNanos = batch -> batch.id() % 3 == 0 ? 10 * SECOND : 0;
            }
            Application added = application;
            applications.add(application);
            schedule(random.between(1, 3), faultNanos / 4, () -> addMember(added));
        }
        for (int left = random.chance(0.1) ? 3 : 0; left > 0; left--) {
            ballast.add(
                    new Application(
                            "ballast" + left,
                            new GroupSettings(
                                    GroupSettings.Mode.EXCLUSIVE,
                                    ByteBuffer.allocate(140_000),
                                    1,
                                    1,
                                    1),
                            false,
                            _ -> false));
        }
        cluster.queue()
                .repeat((int) (faultNanos / SECOND * 2), () -> SECOND / 2, this::createMissing);
        int burst = random.between(1, 1 + events / 20);
        schedule(
                events / burst,
                faultNanos,
                () -> {
                    for (int i = 0; i < burst; i++) {
                        cluster.produce(anyStream());
                    }
                });
        int seconds = (int) (faultNanos / SECOND);
        schedule(random.between(0, seconds), faultNanos, this::disturbMember);
        schedule(random.between(0, 3 * seconds), faultNanos, this::operate);
        schedule(
                4 * ballast.size(),
                faultNanos,
                () -> groups.command(random.pick(ballast), Group::resume));
    }

    /// Starts groups on the nodes of a simulated cluster.
    public static GroupWorkload start(SimCluster cluster) {
        SeededRandom random = cluster.split("consumer groups", 0);
        return new GroupWorkload(
                new ReplicatedCluster(cluster, random.split("cluster", 0)),
                random,
                cluster.coverage(),
                cluster.plan().faultNanos(),
                random.between(20, 150),
                0);
    }

    /// Runs groups for up to a minute of faults on a model of the cluster.
    ///
    /// @throws Violation if a promise is broken
    public static void runOnModel(long seed, Coverage coverage) {
        SeededRandom random = new SeededRandom(seed);
        UnreplicatedCluster model =
                new UnreplicatedCluster(random.split("cluster", 0), (int) random.logUniform(1, 40));
        long faultNanos = random.between(10 * SECOND, 60 * SECOND);
        model.injectFaults(faultNanos);
        GroupWorkload workload =
                new GroupWorkload(
                        model,
                        random,
                        coverage,
                        faultNanos,
                        (int) random.logUniform(20, 2_000),
                        0.4);
        model.runUntil(faultNanos);
        workload.requireEverythingHandled(() -> model.runUntil(model.queue().now() + SECOND));
    }

    private static NetworkProfile network(SeededRandom random) {
        return new NetworkProfile(
                MILLI,
                random.logUniform(MILLI, 30 * MILLI),
                random.chance(0.5) ? 0 : random.nextDouble() * 0.3,
                random.nextDouble() * 0.1,
                random.nextDouble() * 0.3,
                random.chance(0.5) ? 0 : random.nextDouble() * 0.1,
                random.between(SECOND, 15 * SECOND));
    }

    private void schedule(int count, long withinNanos, Runnable action) {
        for (int i = 0; i < count; i++) {
            cluster.queue().at(random.between(0L, withinNanos), action);
        }
    }

    private StreamKey anyStream() {
        return random.pick(cluster.streams());
    }

    private Application application(String name) {
        boolean isShared = random.chance(0.6);
        int parkedMax = !isShared && random.chance(0.7) ? 1 : random.pick(List.of(1, 2, 4, 100));
        double selected = random.pick(List.of(1.0, 1.0, 0.7, 0.2));
        Set<StreamKey> streams =
                cluster.streams().stream()
                        .filter(_ -> random.chance(selected))
                        .collect(Collectors.toSet());
        Application application =
                new Application(
                        name,
                        new GroupSettings(
                                mode(isShared),
                                ByteBuffer.allocate(0),
                                random.between(1, 3),
                                random.between(1, 200),
                                parkedMax),
                        !isShared && parkedMax == 1 && random.chance(0.5),
                        streams::contains);
        double flaky = random.pick(List.of(0.0, 0.02, 0.2));
        long poisonEvery = random.pick(List.of(10, 50, Integer.MAX_VALUE));
        application.fails =
                event ->
                        groups.hasFaults()
                                && (random.chance(flaky)
                                        || SeededRandom.mix(event.ordinal()) % poisonEvery == 0);
        long nanosMax = random.logUniform(MILLI, SECOND);
        application.nanos =
                _ ->
                        !groups.hasFaults()
                                ? MILLI
                                : random.logUniform(
                                        MILLI / 10, random.chance(0.02) ? 12 * SECOND : nanosMax);
        return application;
    }

    /// {@return the same application with a database for its ranges, which is restored at times}
    private Application withRanges(Application plain, long faultNanos) {
        Application application = new Application(plain.name, plain.settings, true, plain.filter);
        application.fails = plain.fails;
        application.nanos = plain.nanos;
        RangeDatabase database = new RangeDatabase(groups, application);
        application.ranges = database;
        for (int left = databases.between(0, 2); left > 0; left--) {
            long backupAt = databases.between(0L, faultNanos);
            long restoreAt = databases.between(backupAt, faultNanos);
            cluster.queue()
                    .at(
                            backupAt,
                            () -> {
                                RangeDatabase.Content backup = database.backUp();
                                cluster.queue().at(restoreAt, () -> database.restore(backup));
                            });
        }
        return application;
    }

    private GroupSettings.Mode mode(boolean isShared) {
        if (!isShared) {
            return GroupSettings.Mode.EXCLUSIVE;
        }
        return modes.chance(0.5) ? GroupSettings.Mode.SHARED : modes.pick(BY_EVENT);
    }

    private void createMissing() {
        groups.command(leader ->
                Stream.concat(applications.stream(), ballast.stream())
                        .forEach(each -> groups.create(leader, each)));
    }

    private void addMember(Application application) {
        members.add(
                groups.addMember(
                        application,
                        random.between(0, cluster.nodes() - 1),
                        random.between(1, 4),
                        (int) random.logUniform(1, 50)));
    }

    private void disturbMember() {
        members.removeIf(SimMember::isGone);
        if (members.isEmpty() || (members.size() < 6 && random.chance(0.4))) {
            addMember(random.pick(applications));
            return;
        }
        SimMember member = random.pick(members);
        switch (random.between(0, 4)) {
            case 0 -> member.kill(random.chance(0.5));
            case 1 -> member.close();
            case 2 -> member.giveUp();
            case 3 -> member.freeze(random.between(SECOND, 12 * SECOND));
            default -> member.freezeInNextBatch(random.between(6 * SECOND, 12 * SECOND));
        }
    }

    private void operate() {
        Application application = random.pick(applications);
        StreamKey stream = anyStream();
        List<Long> ordinals = cluster.ordinals(stream);
        if (application.settings.isByEvent() && modes.chance(0.02)) {
            groups.coverage().count("group.affinityChanges");
            groups.changeAffinity(application, modes.pick(BY_EVENT));
        }
        switch (random.between(0, 29)) {
            case 0 -> groups.command(application, group -> group.pause("by an operator"));
            case 1, 2, 3, 4, 5 -> groups.command(application, Group::resume);
            case 6 -> {
                long after = ordinals.isEmpty() || random.chance(0.3) ? -1 : random.pick(ordinals);
                groups.command(
                        application,
                        group -> {
                            groups.coverage().count("group.resets");
                            group.reset(after, groups.checker().newRun(application, after));
                        });
            }
            case 7 ->
                    groups.command(leader -> {
                        Group group = leader.groups().get(application.name);
                        if (group != null && random.chance(0.5)) {
                            groups.coverage().count("group.deletions");
                            leader.delete(group);
                            if (random.chance(0.5)) {
                                groups.create(leader, application);
                            }
                        }
                    });
            case 8 -> groups.checker().trim(stream, random.between(0, ordinals.size()));
            default -> groups.unpark(application, random.chance(0.4), _ -> random.chance(0.7));
        }
    }

    /// Repairs the handlers, retries all parked streams, and requires that each group handles all
    /// its events and stores that. Then all groups stop.
    ///
    /// @param runSecond lets a second pass
    public void requireEverythingHandled(Runnable runSecond) {
        groups.heal();
        applications.forEach(this::addMember);
        for (int seconds = 0; !unfinished().isEmpty(); seconds++) {
            if (seconds == SECONDS_MAX) {
                throw new Violation("groups handle every event", unfinished());
            }
            createMissing();
            for (Application application : applications) {
                groups.unpark(application, false, _ -> true);
                groups.command(
                        application,
                        group -> {
                            if (!group.pauseReason().isEmpty()) {
                                group.resume();
                            }
                        });
            }
            runSecond.run();
        }
        groups.stop();
    }

    /// {@return a description of the work that is left; empty if there is none}
    private String unfinished() {
        for (Application application : applications) {
            Group group = groups.checker().stored(application.name);
            if (group == null) {
                return "group " + application.name + " does not exist";
            }
            List<StreamKey> streams = groups.checker().unfinished(group);
            if (!streams.isEmpty()) {
                return "group %s with %s has not finished %s; parked: %s"
                        .formatted(
                                application.name,
                                application.settings,
                                streams,
                                application.settings.isByEvent()
                                        ? group.parkedEvents().all().values()
                                        : group.parked().all().values());
            }
        }
        return "";
    }
}
