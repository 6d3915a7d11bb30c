package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.it.modelbased.check.EventChecks;
import io.ridgeline.it.modelbased.cluster.Deployment;
import io.ridgeline.it.modelbased.expected.Erasure;
import io.ridgeline.it.modelbased.expected.Model;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.CliFront;
import io.ridgeline.it.modelbased.front.Patience;
import io.ridgeline.it.process.Outcome;
import java.util.List;

/// A last-resort recovery from a replica that has missed an append and an erasure.
final class RecoverySteps {
    private RecoverySteps() {}

    static void recover(Run run) {
        Deployment cluster = run.cluster();
        int survivor = run.anyNode();
        Erasure erasure = Erasure.of(run.choices().of(run.events().streams()));
        Draft lost = new Draft(run).add(StreamId.of("lost"));
        run.check();
        Model before = run.model().copy();

        run.note("kill node " + survivor);
        cluster.kill(List.of(survivor));
        new EventChecks(cluster, run.events()).atEachNode();
        lost.commit();
        DeletionSteps.erase(run, erasure);

        List<Integer> others = cluster.running();
        run.note("kill the others, recover from node " + survivor + ", and let them rejoin");
        cluster.endSession();
        cluster.kill(others);
        cluster.nodes().launch(survivor);
        recoverAll(cluster.cli());
        cluster.awaitReady(survivor);
        others.forEach(cluster.nodes()::launch);
        others.forEach(number -> rejoin(cluster, number, run.choices().word()));
        others.forEach(cluster::awaitReady);
        cluster.awaitHealthy();

        run.goBackTo(before);
        run.backups().forgetMoments();
        // The append is lost, but the rejoin repeats the erasure.
        run.model().erase(erasure);
        run.check();
    }

    private static void recoverAll(CliFront cli) {
        String token =
                Patience.eventuallyGet(() -> {
                    Outcome plan = cli.attempt("partition", "recover", "--all", "--dry-run");
                    assertThat(plan.exit()).as("%s", plan).isZero();
                    return plan.json().get("token").asText();
                });
        cli.run("partition", "recover", "--all", "--accept-loss=" + token, "--reason=test");
    }

    private static void rejoin(Deployment cluster, int number, String file) {
        String node = "n" + number;
        Patience.eventually(() ->
                assertThat(Admin.of(cluster.client()).health().findings())
                        .filteredOn(finding -> finding.node().equals(node))
                        .isNotEmpty()
                        .allMatch(finding -> finding.code().equals("FENCED")));
        cluster.cli()
                .run(
                        "partition",
                        "rejoin",
                        "--yes",
                        "--all",
                        "--node",
                        node,
                        "--export",
                        cluster.folder().resolve(file));
    }
}
