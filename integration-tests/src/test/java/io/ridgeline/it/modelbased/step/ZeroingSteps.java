package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.modelbased.check.EventChecks;
import io.ridgeline.it.modelbased.cluster.Deployment;
import io.ridgeline.it.modelbased.cluster.NodeFiles;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.front.Front;
import io.ridgeline.it.modelbased.front.Patience;
import java.nio.file.Path;
import java.util.List;

/// Ranges of files that read as zeros, as after a fault of a disk or its file system. Verifying,
/// repairing and starting must end. Only a single node may lose events, and only from a segment.
final class ZeroingSteps {
    private static final int PAGE_BYTES = 4096;

    private ZeroingSteps() {}

    static void zeroRange(Run run) {
        Deployment cluster = run.cluster();
        int number = run.anyNode();
        NodeFiles files = new NodeFiles(cluster.nodes().disk(number));
        run.note("kill node " + number);
        cluster.endSession();
        cluster.kill(List.of(number));
        // Once the others have taken over, no quorum counts on the end of this node's log.
        new EventChecks(cluster, run.events()).atEachNode();
        Choices choices = run.choices();
        String kind = choices.oneIn(2) ? NodeFiles.SEGMENT : choices.of(files.kinds());
        Path file = choices.of(files.ofKind(kind));
        if (run.shape().isReplicated()) {
            zero(run, number, files, file);
            // A node that finds damage in its index rebuilds that only at its next start.
            if (choices.oneIn(2) || kind.equals(NodeFiles.FORMAT) || NodeFiles.isIndex(kind)) {
                repair(run, number);
            }
            cluster.start(List.of(number));
            Patience.eventually(() ->
                    assertThat(cluster.cli().attempt("partition", "verify", "--all"))
                            .matches(outcome -> outcome.exit() == 0));
        } else if (kind.equals(NodeFiles.SEGMENT)) {
            loseEventsAndGoBack(run, files, file);
        } else {
            zero(run, number, files, file);
            repair(run, number);
            cluster.start(List.of(number));
        }
        run.check();
    }

    /// The model cannot tell which events a range holds, so the run continues with the intact
    /// files.
    private static void loseEventsAndGoBack(Run run, NodeFiles files, Path segment) {
        Deployment cluster = run.cluster();
        Path intact = cluster.folder().resolve("intact");
        files.copyTo(intact);
        zero(run, 1, files, segment);
        repair(run, 1);
        cluster.nodes().launch(1);
        cluster.awaitReady(1);
        requireOnlyWrittenEvents(run);
        run.note("put the intact files back");
        cluster.kill(List.of(1));
        files.replaceBy(intact);
        cluster.start(List.of(1));
    }

    private static void requireOnlyWrittenEvents(Run run) {
        Front http = run.cluster().http(1);
        assertThat(http.readAll())
                .filteredOn(event ->
                        run.events().streams().contains(event.stream())
                                && Draft.TYPES.contains(event.type()))
                .as("the events that are left")
                .isSubsetOf(
                        run.events().written().stream()
                                .map(Event::shown)
                                .map(http::visiblePart)
                                .toList());
    }

    /// Zeroes a range, and verifies the files.
    private static void zero(Run run, int number, NodeFiles files, Path file) {
        Choices choices = run.choices();
        int used = files.usedBytes(file);
        int from =
                choices.of(
                        List.of(
                                0,
                                choices.between(0, used - 1),
                                choices.between(0, used - 1) / PAGE_BYTES * PAGE_BYTES,
                                Math.max(0, used - 2 * PAGE_BYTES)));
        int end = Math.min(used, from + choices.of(List.of(PAGE_BYTES, 2 * PAGE_BYTES, used)));
        run.note("zero %d to %d of the %d bytes of %s".formatted(from, end, used, file));
        files.zero(file, from, end);
        // The range may have held nothing that is still in use.
        assertThat(run.cluster().nodes().launcher(number).verifyStorage())
                .matches(outcome -> outcome.exit() == 0 || outcome.exit() == 1);
    }

    private static void repair(Run run, int number) {
        run.note("repair the storage of node " + number);
        assertThat(run.cluster().nodes().launcher(number).repairStorage())
                .matches(outcome -> outcome.exit() == 0);
    }
}
