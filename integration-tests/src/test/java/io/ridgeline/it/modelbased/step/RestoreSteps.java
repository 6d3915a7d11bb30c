package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.modelbased.check.EventChecks;
import io.ridgeline.it.modelbased.check.FullCheck;
import io.ridgeline.it.modelbased.check.TimerChecks;
import io.ridgeline.it.modelbased.cluster.Deployment;
import io.ridgeline.it.modelbased.cluster.Shape;
import io.ridgeline.it.modelbased.expected.Events;
import io.ridgeline.it.modelbased.expected.Limits;
import io.ridgeline.it.modelbased.expected.Model;
import io.ridgeline.it.modelbased.expected.Rule;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.process.Outcome;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Copies the data into new clusters, from backups and from exports.
final class RestoreSteps {
    private static final Pattern PURGED =
            Pattern.compile("version (\\d+) of stream '(.+)', were purged after a later trim");

    private RestoreSteps() {}

    /// Continues the run on a restored cluster.
    static void restore(Run run) {
        BackupFolder folder = run.backups();
        BackupFolder.Backup backup = BackupSteps.any(run);
        folder.onRestored(backup);
        proveRemaining(run);
        run.note("continue on a new cluster with " + backup);
        run.replaceCluster();
        restore(run.cluster(), folder, backup);
        run.goBackTo(folder.whenRestored(backup.state()));
        run.check();
    }

    private static void restore(
            Deployment target, BackupFolder folder, BackupFolder.Backup backup) {
        target.cli().run("restore", folder.path(), "--backup", backup.number());
        target.endSession();
        target.awaitHealthy();
    }

    static void proveRemaining(Run run) {
        run.backups().neverRestored().forEach(backup -> prove(run, backup));
    }

    /// Restores a backup into a temporary node, and compares that.
    static void prove(Run run, BackupFolder.Backup backup) {
        run.note("restore " + backup + " into a temporary node");
        try (Deployment target = run.deploy(Shape.ONE_ON_FILES)) {
            restore(target, run.backups(), backup);
            new FullCheck(target, run.backups().whenRestored(backup.state())).run(1);
        }
        run.backups().onRestored(backup);
    }

    static void restoreToTime(Run run) {
        BackupFolder folder = run.backups();
        if (folder.moments().isEmpty()) {
            List<StreamId> open = Draft.openStreams(run);
            if (open.stream().allMatch(run.retention()::hasLimits)) {
                RetentionSteps.set(
                        run, new Rule(run.choices().of(open).name(), true, Limits.NONE, false));
            }
            BackupSteps.markTime(run);
            DeletionSteps.trim(run);
            RetentionSteps.settle(run);
        }
        BackupFolder.Moment moment = run.choices().of(folder.moments());
        if (moment.nextBackup() == folder.nextNumber()) {
            BackupSteps.create(run, run.choices().oneIn(2));
        }
        run.note("restore " + moment + " into a temporary node");
        Model state = folder.whenRestored(moment.state());
        try (Deployment target = run.deploy(Shape.ONE_ON_FILES)) {
            String time = "--to-time=" + moment.time();
            Outcome outcome = target.cli().attempt("restore", folder.path(), time);
            target.endSession();
            if (outcome.exit() == 0) {
                new FullCheck(target, state).run(1);
                return;
            }
            run.note("accept that it is incomplete");
            requireLaterTrim(outcome, state.events(), run.events());
            target.cli().run("restore", folder.path(), time, "--accept-incomplete");
            Events events = state.events();
            assertThat(target.java().readAll())
                    .filteredOn(event -> !event.isGivenUp())
                    .as("the events of an incomplete restore")
                    .isSubsetOf(events.present().stream().map(events::show).toList())
                    .containsAll(
                            events.present().stream()
                                    .filter(event -> !folder.mayLack(moment, event))
                                    .map(events::show)
                                    .toList());
        }
    }

    /// A restore to a time may lack only events that were trimmed after that time.
    private static void requireLaterTrim(Outcome refusal, Events then, Events now) {
        assertThat(refusal.error().path("error").asText())
                .as("%s", refusal)
                .isEqualTo("INCOMPLETE");
        List<String> reasons = refusal.error().findPath("notDone").findValuesAsText("reason");
        assertThat(reasons).as("%s", refusal).hasSize(1);
        Matcher example = PURGED.matcher(reasons.getFirst());
        assertThat(example.find()).as("%s", refusal).isTrue();
        // Nodes also trim their own streams, which the model lacks.
        if (!example.group(2).matches("\\$[^$].*")) {
            assertThat(then.present())
                    .filteredOn(now::isTrimmed)
                    .as("the events that were trimmed later")
                    .map(event -> event.stream().name() + "@" + event.version())
                    .contains(example.group(2) + "@" + example.group(1));
        }
    }

    static void exportAndImport(Run run) {
        run.note("export, and import into a temporary node");
        String export = run.cluster().cli().run("export").out();
        try (Deployment target = run.deploy(Shape.ONE_ON_FILES)) {
            // The second import must add nothing.
            for (int i = 0; i < 2; i++) {
                target.cli().run("import", "--exact", target.cli().input(export));
            }
            new EventChecks(target, run.events()).thoroughly(1);
            new TimerChecks(target.client(), run.model().timers()).pending();
        }
    }
}
