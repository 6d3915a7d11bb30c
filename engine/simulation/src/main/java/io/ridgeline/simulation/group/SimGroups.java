package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.Directive;
import io.ridgeline.engine.group.GroupCodec;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.Report;
import io.ridgeline.engine.group.dispatch.Dispatcher;
import io.ridgeline.engine.group.dispatch.EventFeed;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.engine.group.leader.GroupLeader;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.simulation.network.NetworkProfile;
import io.ridgeline.simulation.network.SimNetwork;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.simulation.trace.Coverage;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.transport.Lane;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The leaders, dispatchers and members of one run, and the network between them.
final class SimGroups implements SimNetwork.Receiver {
    private final GroupCluster cluster;
    private final SeededRandom random;
    private final Coverage coverage;
    private final GroupChecker checker;
    private final SimNetwork network;
    private final List<SimLeader> leaders = new ArrayList<>();
    private final Map<Long, SimSession> sessions = new HashMap<>();
    private int members;
    private long freeBytes = Integer.MAX_VALUE;
    private long queuedBytesMax;
    private boolean hasFaults;
    private boolean searches = true;
    private boolean isStopped;

    SimGroups(
            GroupCluster cluster, NetworkProfile profile, SeededRandom random, Coverage coverage) {
        this.cluster = cluster;
        this.random = random;
        this.coverage = coverage;
        checker = new GroupChecker(cluster, coverage);
        network =
                new SimNetwork(
                        cluster.queue(),
                        profile,
                        cluster.nodes(),
                        random.split("network", 0),
                        this);
        for (int node = 0; node < cluster.nodes(); node++) {
            leaders.add(new SimLeader(this, node));
        }
    }

    GroupCluster cluster() {
        return cluster;
    }

    SeededRandom random() {
        return random;
    }

    Coverage coverage() {
        return coverage;
    }

    GroupChecker checker() {
        return checker;
    }

    /// {@return whether members and leaders misbehave now and then}
    boolean hasFaults() {
        return hasFaults;
    }

    void beginFaults() {
        hasFaults = true;
    }

    void heal() {
        hasFaults = false;
        network.heal();
    }

    /// {@return whether leaders move checkpoints over stretches without events}
    boolean searches() {
        return searches;
    }

    void endSearches() {
        searches = false;
    }

    boolean isStopped() {
        return isStopped;
    }

    /// Ends all activity, so that the cluster becomes idle.
    void stop() {
        isStopped = true;
    }

    /// {@return the memory for the queue of each member}
    long freeBytes() {
        return freeBytes;
    }

    void limitMemory() {
        freeBytes = 0;
    }

    void onQueued(long bytes) {
        queuedBytesMax = Math.max(queuedBytesMax, bytes);
    }

    /// {@return the size of the largest queue so far}
    long queuedBytesMax() {
        return queuedBytesMax;
    }

    SimMember addMember(Application application, int node, int batches, int batchEvents) {
        return new SimMember(
                this,
                application,
                members++,
                node,
                new Dispatcher.Options(batches, batchEvents, application.positions()));
    }

    SimSession register(SimSession session) {
        sessions.put(session.id().id(), session);
        return session;
    }

    /// Passes a command to one of the nodes that lead; it is lost if there is none.
    void command(Consumer<GroupLeader> command) {
        List<SimLeader> leading = leaders.stream().filter(SimLeader::leads).toList();
        if (!leading.isEmpty()) {
            random.pick(leading)
                    .submit(leader -> {
                        leader.requireConfirmation();
                        command.accept(leader);
                    });
        }
    }

    /// The same for a group, if it exists.
    void command(Application application, Consumer<Group> command) {
        command(leader -> {
            Group group = leader.groups().get(application.name);
            if (group != null) {
                command.accept(group);
            }
        });
    }

    void create(GroupLeader leader, Application application) {
        if (!leader.groups().containsKey(application.name)) {
            leader.create(
                    application.name, application.settings, -1, checker.newRun(application, -1));
        }
    }

    /// Retries or skips some of the parked streams or events.
    void unpark(Application application, boolean skips, Predicate<ParkedStream> selected) {
        command(
                application,
                group -> {
                    List<ParkedStream> streams =
                            Stream.concat(
                                            group.parked().all().values().stream(),
                                            group.parkedEvents().unhandledAfter(-1))
                                    .filter(ParkedStream::isParked)
                                    .filter(selected)
                                    .toList();
                    if (!streams.isEmpty()) {
                        group.unpark(streams, skips);
                        if (skips) {
                            checker.onSkipping(group, streams);
                            streams.forEach(each -> application.skipped.add(each.ordinal()));
                        }
                    }
                });
    }

    /// Gives a group by event another affinity.
    void changeAffinity(Application application, GroupSettings.Mode mode) {
        command(
                application,
                group -> {
                    GroupSettings old = group.settings();
                    checker.onAffinityChanging(group);
                    group.setSettings(
                            new GroupSettings(
                                    mode,
                                    old.selection(),
                                    old.attempts(),
                                    old.backoffMillis(),
                                    old.parkedMax()));
                });
    }

    /// {@return the untrimmed events of a group}
    EventFeed open(int node, Application application, long after, ByteBuffer origin) {
        EventFeed all = cluster.open(node, after);
        int run = GroupChecker.runOf(origin);
        return new EventFeed() {
            @Override
            public LogMerge.Pause read(Sink sink, long goal) {
                return all.read(
                        (stream, version, ordinal, _) ->
                                !application.filter.test(stream)
                                        || version < checker.firstKept(stream)
                                        || sink.accept(
                                                stream,
                                                version,
                                                ordinal,
                                                () ->
                                                        new Delivered(
                                                                        run,
                                                                        stream,
                                                                        (int) version,
                                                                        ordinal)
                                                                .encode()),
                        goal);
            }

            @Override
            public long reached() {
                return all.reached();
            }

            @Override
            public void close() {
                all.close();
            }
        };
    }

    /// Sends a report to each node that leads, even if it is deposed.
    void send(int from, Report report) {
        ByteWriter out = new ByteWriter(256);
        GroupCodec.write(report, out);
        ByteBuffer message = out.finish();
        for (int to = 0; to < leaders.size(); to++) {
            if (leaders.get(to).leads() && !cluster.isCut(from, to)) {
                network.send(from, to, Lane.CONTROL, message);
            }
        }
    }

    void send(int from, int to, Directive directive) {
        ByteWriter out = new ByteWriter(256);
        GroupCodec.write(directive, out);
        if (!cluster.isCut(from, to)) {
            network.send(from, to, Lane.BULK, out.finish());
        }
    }

    /// The lane tells reports from directives.
    @Override
    public void onArrived(int from, int to, Lane lane, ByteBuffer message) {
        ByteReader in = new ByteReader(message.duplicate());
        if (lane == Lane.CONTROL) {
            leaders.get(to).onReport(from, GroupCodec.report(in));
        } else {
            Directive directive = GroupCodec.directive(in);
            Objects.requireNonNull(sessions.get(directive.session())).onDirective(directive);
        }
    }

    @Override
    public void onLost(int from, int to, Lane lane, ByteBuffer message) {
        coverage.count("group.messagesLost");
    }
}
