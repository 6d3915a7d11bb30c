package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.Directive;
import io.ridgeline.engine.group.Report;
import io.ridgeline.engine.group.dispatch.EventFeed;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.engine.group.leader.GroupLeader;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Drives the [GroupLeader] of one node in turns, as the runtime does.
final class SimLeader implements GroupLeader.Host {
    private static final long TICK_NANOS = 250_000_000;
    private static final long TIMEOUT_NANOS = 3_000_000_000L;
    private static final int SEARCH_READS = 5;

    private final SimGroups groups;
    private final GroupCluster cluster;
    private final SeededRandom random;
    private final int node;
    private final List<Consumer<GroupLeader>> inputs = new ArrayList<>();
    private final Set<Group> changed = new LinkedHashSet<>();
    private @Nullable GroupLeader leader;
    private int process = -1;
    private long mandate;
    private long nanoBase;

    /// The number of the request that it waits for; 0 for none.
    private long awaited;

    private long requests;
    private boolean isSearching;

    SimLeader(SimGroups groups, int node) {
        this.groups = groups;
        this.node = node;
        cluster = groups.cluster();
        random = groups.random().split("leader", node);
        cluster.queue().after(random.between(0L, TICK_NANOS), this::tick);
    }

    private long now() {
        return cluster.queue().now() + nanoBase;
    }

    /// {@return whether it has loaded the groups}
    boolean leads() {
        return leader != null && process == cluster.process(node);
    }

    private void tick() {
        if (groups.isStopped()) {
            end();
            return;
        }
        cluster.queue().after(TICK_NANOS, this::tick);
        if (process != cluster.process(node)) {
            process = cluster.process(node);
            nanoBase = random.between(-1_000_000_000_000L, 1_000_000_000_000L);
            end();
        }
        if (process < 0 || cluster.isPaused(node)) {
            return;
        }
        long current = cluster.mandate(node);
        if (leader != null && current != mandate && groups.hasFaults() && random.chance(0.9)) {
            groups.coverage().count("group.deposedTurns");
        } else if (current != mandate) {
            mandate = current;
            end();
        }
        if (leader != null) {
            submit(own -> {
                own.onTimer(now());
                search(own);
            });
        } else if (mandate != 0 && awaited == 0) {
            Consumer<Long> reply = request(this::load);
            cluster.read(node, reply::accept);
        }
    }

    private void load(long length) {
        groups.coverage().count("group.terms");
        leader =
                new GroupLeader(
                        random.nextLong() | 1, this, groups.checker().needed((int) length), length);
        write(leader);
    }

    private void end() {
        leader = null;
        awaited = 0;
        inputs.clear();
        changed.clear();
    }

    /// {@return the receiver of an answer} The term ends if none comes in time.
    private <T> Consumer<T> request(Consumer<T> then) {
        long number = ++requests;
        awaited = number;
        cluster.queue()
                .after(
                        TIMEOUT_NANOS,
                        () -> {
                            if (awaited == number) {
                                end();
                            }
                        });
        return answer ->
                cluster.runIn(
                        node,
                        process,
                        () -> {
                            if (awaited == number) {
                                awaited = 0;
                                then.accept(answer);
                            }
                        });
    }

    void onReport(int from, Report report) {
        submit(own -> {
            long revoked = revokedSurplus(own, report);
            own.onReport(new NodeId("n" + from), report, now());
            if (revokedSurplus(own, report) > revoked) {
                groups.coverage().count("group.shifts");
            }
        });
    }

    private static long revokedSurplus(GroupLeader own, Report report) {
        List<Integer> surplus = report.activity().load().surplus();
        Group group = own.groups().get(report.session().group());
        return surplus.isEmpty() || group == null
                ? 0
                : group.members().stream()
                        .flatMap(member -> group.rangesOf(member).stream())
                        .filter(range -> range.isRevoked() && surplus.contains(range.index()))
                        .count();
    }

    /// Passes an input in the next turn, unless the term ends before.
    void submit(Consumer<GroupLeader> input) {
        if (leads()) {
            inputs.add(input);
            cluster.queue().after(10_000, () -> cluster.runIn(node, process, this::turn));
        }
    }

    private void turn() {
        GroupLeader own = leader;
        if (own != null && awaited == 0 && !inputs.isEmpty()) {
            List<Consumer<GroupLeader>> taken = List.copyOf(inputs);
            inputs.clear();
            taken.forEach(input -> input.accept(own));
            write(own);
        }
    }

    private void write(GroupLeader own) {
        GroupLeader.Write write = own.nextWrite(now());
        if (write == null) {
            own.flush(now());
            // The last changes of a deleted group are neither stored nor shown.
            changed.stream()
                    .filter(group -> group.equals(own.groups().get(group.name())))
                    .forEach(groups.checker()::onAwaitable);
            changed.clear();
            turn();
            return;
        }
        Consumer<Boolean> reply =
                request(hasSucceeded -> {
                    if (hasSucceeded) {
                        own.onWritten(now());
                        write(own);
                    } else {
                        groups.coverage().count("group.writesFailed");
                        end();
                    }
                });
        ByteBuffer event = write.event();
        if (event == null) {
            cluster.read(node, length -> reply.accept(length == write.version()));
        } else {
            cluster.append(node, write.version(), event, reply);
        }
    }

    /// Looks for the first event that some group has to handle, and moves its checkpoints there
    /// (G8).
    private void search(GroupLeader own) {
        if (isSearching || own.groups().isEmpty() || !groups.searches() || !random.chance(0.3)) {
            return;
        }
        isSearching = true;
        new Search(own, random.pick(List.copyOf(own.groups().values()))).step(SEARCH_READS);
    }

    private final class Search implements EventFeed.Sink {
        private final GroupLeader own;
        private final Group group;
        private final Group.Checkpoints searched;
        private final EventFeed feed;
        private final long goal = cluster.clock(node);
        private long found = Long.MAX_VALUE;

        Search(GroupLeader own, Group group) {
            this.own = own;
            this.group = group;
            searched = group.checkpoints();
            feed =
                    groups.open(
                            node,
                            groups.checker().applicationOf(group),
                            searched.lowest(),
                            searched.origin());
        }

        @Override
        public boolean accept(
                StreamKey stream, long version, long ordinal, Supplier<byte[]> payload) {
            found = searched.cover(stream, version, ordinal) ? found : Math.min(found, ordinal);
            return found == Long.MAX_VALUE;
        }

        void step(int readsLeft) {
            if (!own.equals(leader) || !leads()) {
                isSearching = false;
            } else if (readsLeft > 0 && found == Long.MAX_VALUE && feed.reached() < goal) {
                feed.read(this, goal);
                cluster.queue()
                        .after(
                                random.logUniform(1_000_000, 1_000_000_000),
                                () -> step(readsLeft - 1));
            } else {
                isSearching = false;
                submit(_ -> move());
            }
        }

        private void move() {
            if (group.equals(own.groups().get(group.name()))) {
                long before = group.checkpoint();
                group.onNoEventsUpTo(
                        Math.min(found - 1, feed.reached()),
                        searched,
                        groups.hasFaults() && random.chance(0.5));
                groups.coverage()
                        .count("group.passedWithoutEvents", group.checkpoint() > before ? 1 : 0);
            }
        }
    }

    @Override
    public long micros() {
        return Ordinals.toMicros(cluster.clock(node));
    }

    @Override
    public void raiseClock(long ordinal) {
        cluster.raiseClock(node, ordinal);
    }

    @Override
    public void send(NodeId to, Directive directive) {
        groups.send(node, Integer.parseInt(to.name().substring(1)), directive);
    }

    @Override
    public void onChanged(Group group) {
        changed.add(group);
    }
}
