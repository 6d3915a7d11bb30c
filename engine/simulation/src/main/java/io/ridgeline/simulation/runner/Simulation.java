package io.ridgeline.simulation.runner;

import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.client.EraserClient;
import io.ridgeline.simulation.client.KeyClient;
import io.ridgeline.simulation.client.OrderedReaders;
import io.ridgeline.simulation.client.QueryClient;
import io.ridgeline.simulation.client.SimClient;
import io.ridgeline.simulation.client.SplitOperator;
import io.ridgeline.simulation.client.Subscriber;
import io.ridgeline.simulation.client.TransactionClient;
import io.ridgeline.simulation.cluster.ClientRequests;
import io.ridgeline.simulation.cluster.ClockFaults;
import io.ridgeline.simulation.cluster.FaultInjector;
import io.ridgeline.simulation.cluster.LivenessChecker;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.disk.DiskRule;
import io.ridgeline.simulation.group.GroupWorkload;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.scenario.Scenario;
import io.ridgeline.simulation.scenario.ScenarioDriver;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.simulation.timer.TimerRun;
import io.ridgeline.simulation.trace.Coverage;
import io.ridgeline.simulation.trace.Trace;
import io.ridgeline.spi.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs a plan, from the start of the nodes to the final checks.
public final class Simulation {
    private static final long SECOND = 1_000_000_000;

    private Simulation() {}

    /// {@return the result of a plan}
    public static RunResult run(SimPlan plan) {
        return run(plan, Set.of(), false);
    }

    /// {@return the result of a plan}
    ///
    /// @param broken the rules that the disks break
    /// @param traced whether to keep a readable trace
    public static RunResult run(SimPlan plan, Set<DiskRule> broken, boolean traced) {
        Trace trace = new Trace(traced);
        Coverage coverage = new Coverage();
        SimCluster cluster = new SimCluster(plan, broken, trace, coverage);
        try {
            runPlan(cluster);
        } catch (RuntimeException | StackOverflowError e) {
            return result(cluster, e);
        }
        return result(cluster, null);
    }

    /// {@return the result of a scenario}
    ///
    /// @param broken the rules that the disks break
    /// @param traced whether to keep a readable trace
    public static RunResult run(Scenario scenario, Set<DiskRule> broken, boolean traced) {
        return runScript(ScenarioDriver.plan(scenario.setup()), broken, traced, scenario.script());
    }

    /// {@return the result of a run whose events are determined by a script}
    public static RunResult runScript(
            SimPlan plan, Set<DiskRule> broken, boolean traced, Consumer<ScenarioDriver> script) {
        SimCluster cluster = new SimCluster(plan, broken, new Trace(traced), new Coverage());
        try {
            ClientRequests requests = new ClientRequests(cluster);
            LivenessChecker liveness = new LivenessChecker(cluster, requests);
            List<Subscriber> subscribers = new ArrayList<>();
            for (PartitionId partition : cluster.partitions()) {
                subscribers.add(new Subscriber(cluster, partition));
            }
            ScenarioDriver driver = new ScenarioDriver(cluster, requests);
            script.accept(driver);
            new FaultInjector(cluster).heal();
            finish(cluster, liveness, requests, subscribers);
            driver.keyClient().requireEverythingRead(liveness);
            driver.orderedReaders().requireEverythingRead(liveness);
        } catch (RuntimeException | StackOverflowError e) {
            return result(cluster, e);
        }
        return result(cluster, null);
    }

    private static RunResult result(SimCluster cluster, @Nullable Throwable failure) {
        count(cluster);
        return new RunResult(
                cluster.plan(),
                cluster.queue().now(),
                cluster.queue().fired(),
                cluster.trace().hash(),
                cluster.coverage(),
                cluster.trace(),
                failure);
    }

    private static void runPlan(SimCluster cluster) {
        SimPlan plan = cluster.plan();
        if (plan.hasTimers()) {
            new TimerRun(cluster).run();
            return;
        }
        ClientRequests requests = new ClientRequests(cluster);
        FaultInjector faults = new FaultInjector(cluster);
        LivenessChecker liveness = new LivenessChecker(cluster, requests);
        SeededRandom random = cluster.split("play", 0);
        OrderedReaders ordered = new OrderedReaders(cluster);
        if (plan.hasOrderedReaders()) {
            new ClockFaults(cluster).schedule(plan.faultNanos());
            ordered.start(plan.faultNanos());
        }
        for (SimNode node : cluster.nodes()) {
            long late = random.chance(0.1) ? random.between(0L, 4 * SECOND) : 0;
            cluster.queue().at(late + random.between(0L, SECOND / 10), () -> cluster.start(node));
        }
        KeyClient keys = new KeyClient(cluster);
        if (plan.hasSplits()) {
            keys.start(plan.clients() * plan.appendsPerClient(), plan.faultNanos());
            new SplitOperator(cluster).start();
        }
        for (int i = 0; i < plan.clients() && !plan.hasSplits(); i++) {
            new SimClient(cluster, requests, i);
            if (plan.hasTransactions()) {
                new TransactionClient(cluster, requests, i)
                        .start(plan.appendsPerClient() / 2, 2 * plan.thinkNanos());
            }
            if (plan.hasQueries()) {
                new QueryClient(cluster, requests, i)
                        .start(plan.appendsPerClient(), plan.thinkNanos());
            }
        }
        List<Subscriber> subscribers = new ArrayList<>();
        for (PartitionId partition : cluster.partitions()) {
            subscribers.add(new Subscriber(cluster, partition));
        }
        if (plan.hasErasures()) {
            new EraserClient(cluster, requests).start(plan.faultNanos());
        }
        GroupWorkload groups = plan.hasGroups() ? GroupWorkload.start(cluster) : null;
        faults.schedule();
        liveness.runUntil(plan.faultNanos());
        faults.heal();
        if (!plan.checksLiveness()) {
            liveness.runUntil(cluster.queue().now() + 20 * SECOND);
            return;
        }
        if (random.chance(0.4)) {
            // Gives restarted nodes time to become voters before some links are cut.
            liveness.runUntil(cluster.queue().now() + 2 * SECOND);
            List<Integer> core = liveness.core();
            if (core.size() < plan.nodes()) {
                cluster.coverage().count("partialLinks");
                faults.links().cutAround(core, random);
                liveness.requireWrites(core);
                cluster.network().heal();
            }
        }
        if (groups != null) {
            liveness.requireChildren();
            liveness.requireWrites(cluster.nodes().stream().map(SimNode::index).toList());
            groups.requireEverythingHandled(
                    () -> liveness.runUntil(cluster.queue().now() + SECOND));
        }
        finish(cluster, liveness, requests, subscribers);
        keys.requireEverythingRead(liveness);
        ordered.requireEverythingRead(liveness);
    }

    private static void finish(
            SimCluster cluster,
            LivenessChecker liveness,
            ClientRequests requests,
            List<Subscriber> subscribers) {
        List<Integer> all = cluster.nodes().stream().map(SimNode::index).toList();
        liveness.requireChildren();
        liveness.requireWrites(all);
        liveness.requireConvergence();
        liveness.requireReads();
        List<Integer> epochCounts = liveness.epochCounts();
        liveness.runUntil(cluster.queue().now() + 6 * SECOND);
        requests.checkAnswered(2 * SECOND);
        liveness.requireSettledTransactions();
        liveness.requireConvergence();
        liveness.requireStableEpochs(epochCounts);
        liveness.requireFreedMemory();
        new EraserClient(cluster, requests).requireDestroyed();
        for (int i = 0; i < subscribers.size(); i++) {
            PartitionId partition = cluster.partitions().get(i);
            long end =
                    cluster.checker()
                            .events(partition)
                            .sequenceEnd(cluster.checker().chosenIndex(partition));
            if (subscribers.get(i).next() < end) {
                // Subscribers read one page per poll, so they may need time to catch up.
                liveness.runUntil(cluster.queue().now() + 30 * SECOND);
            }
            if (subscribers.get(i).next() < end) {
                throw new Violation(
                        "subscribers see every event",
                        "partition %s: received %d of %d events"
                                .formatted(partition, subscribers.get(i).next(), end));
            }
        }
    }

    private static void count(SimCluster cluster) {
        Coverage coverage = cluster.coverage();
        coverage.count("messages", cluster.network().sent());
        coverage.count("messagesLost", cluster.network().lost());
        coverage.count("messagesHeld", cluster.network().held());
        coverage.count("logTruncations", cluster.checker().truncations());
        coverage.count("acknowledged", cluster.checker().history().acknowledged());
        coverage.count("duplicatesAnswered", cluster.checker().history().duplicates());
        coverage.count("conflicts", cluster.checker().history().conflicts());
        coverage.count("idConflicts", cluster.checker().history().idConflicts());
        coverage.count("discarded", cluster.checker().history().discarded());
        coverage.count("indeterminate", cluster.checker().history().unknown());
        for (PartitionId partition : cluster.partitions()) {
            coverage.count("epochs", cluster.checker().epochCount(partition));
            coverage.count("chosenEntries", cluster.checker().chosenIndex(partition));
        }
    }
}
