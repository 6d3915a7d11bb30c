package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.modelbased.check.ErasureChecks;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.Limits;
import io.ridgeline.it.modelbased.expected.Rule;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.Patience;
import io.ridgeline.it.modelbased.front.Refused;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.TmpfsDisk;
import java.nio.file.Path;
import java.util.List;

/// A full disk at the coordinator, while its index is being merged. Appends are refused, but
/// erasures finish, and trims free space.
final class FullDiskSteps {
    /// The reserve of a node with small segments, without the part for its index.
    private static final int RESERVE_BYTES = 4 << 20;

    /// The space that is left for the node to fill.
    private static final int FREE_BYTES = 512 << 10;

    /// Far more than fit into that, and into the space that a node allocates in advance.
    private static final int FILLING_APPENDS_MAX = 400;

    /// These fill several segments, and give the index runs of several sizes.
    private static final int FIRST_BATCHES = 40;

    private static final int BATCH_EVENTS = 20;
    private static final int PADDING_BYTES = 300;

    /// With so many, each batch becomes a run of the index, so that merges are always due.
    private static final int TAGS = 24;

    private FullDiskSteps() {}

    static void fillDisk(Run run) {
        TmpfsDisk disk = run.cluster().storages().firstDisk().orElseThrow(Choices.NoCandidate::new);
        StreamId stream = StreamId.of("filler");
        RetentionSteps.set(run, new Rule(stream.name(), true, Limits.NONE, false));
        new Draft(run).add(stream).commit();
        run.cluster().coordinateOn(1);
        Ballast ballast = new Ballast(run);
        for (int i = 0; i < FIRST_BATCHES; i++) {
            ballast.append(BATCH_EVENTS, PADDING_BYTES, TAGS);
        }
        try {
            run.note("fill the disk of node 1 up to its reserve");
            disk.fillExcept(RESERVE_BYTES + 2 * FREE_BYTES);
            appendUntilRefused(() -> ballast.append(BATCH_EVENTS, PADDING_BYTES, TAGS));
            DeletionSteps.erase(run, DeletionSteps.chooseErasure(run));
            new ErasureChecks(run.cluster(), run.events()).afterReceipt(run.cluster().java());

            // An erasure may have to wait from now on, since it copies runs of the index.
            run.note("let another program take most of the reserve");
            disk.fillExcept(FREE_BYTES);
            appendUntilRefused(() -> append(run, stream));
            long next = run.events().nextVersion(stream);
            run.send("trim all of " + stream, front -> front.trim(stream, next - 1, 0));
            run.events().trim(stream, next);
            ballast.trim();
            DeletionSteps.erase(run, DeletionSteps.chooseErasure(run));
            awaitPurge(run, ballast.secretOf(FIRST_BATCHES / 2 * BATCH_EVENTS));
        } finally {
            disk.free();
        }
        Patience.eventually(() ->
                assertThat(isRefused(() -> append(run, stream)))
                        .as("whether an append is refused although there is space")
                        .isFalse());
        run.cluster().awaitHealthy();
    }

    private static void awaitPurge(Run run, String secret) {
        run.note("wait until node 1 has freed the space");
        Path data = run.cluster().nodes().disk(1).resolve("data");
        Patience.eventually(() ->
                assertThat(ByteSearch.inFiles(data, secret))
                        .as("the files with a trimmed event")
                        .isEmpty());
    }

    private static void appendUntilRefused(Runnable append) {
        for (int i = 0; !isRefused(append); i++) {
            assertThat(i).as("appends to a full disk").isLessThan(FILLING_APPENDS_MAX);
        }
    }

    private static boolean isRefused(Runnable append) {
        return Refused.with("STORAGE_FULL", append);
    }

    private static void append(Run run, StreamId stream) {
        List<Event> events = new Draft(run).add(stream, Draft.LARGE_BYTES).events();
        run.cluster().http(1).append(events, true);
        run.events().append(events);
    }
}
