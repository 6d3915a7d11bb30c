package io.ridgeline.it.modelbased.step;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.modelbased.check.EventChecks;
import io.ridgeline.it.modelbased.check.FullCheck;
import io.ridgeline.it.modelbased.cluster.Deployment;
import io.ridgeline.it.modelbased.cluster.Shape;
import io.ridgeline.it.modelbased.expected.Events;
import io.ridgeline.it.modelbased.expected.Model;
import io.ridgeline.it.modelbased.expected.RetentionPolicy;
import io.ridgeline.it.modelbased.front.Front;
import io.ridgeline.it.modelbased.front.NotOffered;
import java.nio.file.Path;
import java.util.function.Consumer;

/// A cluster and its model, which take the same steps.
public final class Run implements AutoCloseable {
    private final Shape shape;
    private final Path folder;
    private final Consumer<String> journal;
    private Deployment cluster;
    private BackupFolder backups;
    private Model model = new Model();
    private Choices choices = new Choices(0);
    private int deployments;
    private boolean hasHadWrongClock;

    /// Starts the cluster.
    ///
    /// @param journal gets a line for each action
    public Run(Shape shape, Path folder, Consumer<String> journal) {
        this.shape = shape;
        this.folder = folder;
        this.journal = journal;
        cluster = deploy(shape);
        backups = new BackupFolder(cluster.folder());
    }

    /// Takes a step, lets retention catch up, and compares the events.
    ///
    /// @return false if the step had nothing to work on
    public boolean take(Step step) {
        choices = new Choices(step.seed());
        boolean hasWorked = true;
        try {
            step.operation().apply(this);
        } catch (Choices.NoCandidate _) {
            hasWorked = false;
        }
        RetentionSteps.settle(this);
        EventChecks checks = new EventChecks(cluster, events(), retention());
        checks.atEachNode();
        checks.all(choices.of(cluster.fronts(anyNode())));
        // This keeps the cache of one HTTP client filled.
        events().streams().forEach(stream -> checks.stream(cluster.http(1), stream));
        return hasWorked;
    }

    /// Compares everything, and restores each backup that no step has restored.
    public void finish() {
        choices = new Choices(-1);
        check();
        RestoreSteps.proveRemaining(this);
    }

    void check() {
        note("compare everything");
        RetentionSteps.awaitSweep(this);
        new FullCheck(cluster, model).run(anyNode());
    }

    /// Sends a request through a random one of the fronts that offer it.
    ///
    /// @return that front
    Front send(String description, Consumer<Front> request) {
        int node = anyNode();
        for (Front front : choices.shuffled(cluster.fronts(node))) {
            boolean isOffered = true;
            try {
                request.accept(front);
                return front;
            } catch (NotOffered _) {
                isOffered = false;
            } finally {
                if (isOffered) {
                    note(description + ", through " + front);
                }
            }
        }
        throw new Choices.NoCandidate();
    }

    void note(String action) {
        journal.accept(action);
    }

    /// {@return a further, empty cluster}
    Deployment deploy(Shape wanted) {
        return new Deployment(wanted, folder.resolve("cluster-" + ++deployments));
    }

    /// Replaces the cluster by an empty one, with a new folder for backups.
    void replaceCluster() {
        cluster.close();
        cluster = deploy(shape);
        backups = new BackupFolder(cluster.folder());
    }

    /// Continues with an earlier state, after a restore or a recovery.
    void goBackTo(Model earlier) {
        model = earlier;
        model.retention().setPaused(true);
    }

    void onWrongClock() {
        hasHadWrongClock = true;
    }

    /// {@return whether commit times are still those of the real clock}
    boolean hasTrueTimes() {
        return !hasHadWrongClock;
    }

    int anyNode() {
        return choices.of(cluster.running());
    }

    Shape shape() {
        return shape;
    }

    Deployment cluster() {
        return cluster;
    }

    RidgelineClient client() {
        return cluster.client();
    }

    BackupFolder backups() {
        return backups;
    }

    Model model() {
        return model;
    }

    Events events() {
        return model.events();
    }

    RetentionPolicy retention() {
        return model.retention();
    }

    Choices choices() {
        return choices;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
