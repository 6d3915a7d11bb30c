package io.ridgeline.storage.file;

import static io.ridgeline.storage.file.TestStore.P;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.storage.BucketCopier;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BucketCopyTest {
    private final TestStore source = TestStore.withAllKindsOfFiles().start();
    private final CopyTarget target = new CopyTarget(1);

    @BeforeEach
    void confirmAll() {
        source.log().confirm(source.log().state().last());
        source.bucket().allowFormatsOf(FileStorage.PACKED_LOG_VERSION);
    }

    private BucketCopier copier() {
        return source.bucket().copier().orElseThrow();
    }

    private static List<ByteBuffer> entries(LogBucket bucket) {
        return TestEntries.bytes(bucket.open(P).reader().entries(1, Long.MAX_VALUE, 1 << 30));
    }

    private static void assertRefused(Kind kind, String text, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.kind()).isEqualTo(kind))
                .hasMessageContaining(text);
    }

    @Test
    void aCopyHasTheConfirmedEntriesAndTheHistoryButNoVote() {
        List<ByteBuffer> confirmed = entries(source.bucket());
        source.log().saveHardState(new HardState(9, new Incarnation(new NodeId("c"), 1), 4));
        source.log().append(source.next("young", 0));
        source.bucket().sync();
        target.copy(copier());
        LogState state = target.bucket.open(P).state();
        assertThat(state.storageId()).isNotEqualTo(source.log().state().storageId());
        assertThat(state.hardState().promisedEpoch()).isZero();
        assertThat(state.hardState().history()).isEqualTo(4);
        assertThat(entries(target.bucket)).isEqualTo(confirmed);
        assertThat(target.disk.exists("values/" + TestStore.VALUE)).isFalse();

        target.disk.cutPower();
        assertThat(target.problems()).isEmpty();
        assertThat(target.bucket.open(P).state()).isEqualTo(state);
    }

    @Test
    void damageToTheFirstOwnSegmentDoesNotBringBackTheSourcesId() {
        target.copy(copier());
        String own =
                target.disk.paths().stream()
                        .filter(path -> path.contains("segment-"))
                        .toList()
                        .getLast();
        for (long offset = 0; offset < 16 << 10; offset += 16) {
            target.disk.flip(own, offset, 1);
        }
        target.restart();
        assertThat(target.bucket.open(P).state().storageId())
                .isNotEqualTo(source.log().state().storageId());
    }

    @Test
    void segmentsKeepTheirFormAndTheirAge() throws IOException {
        source.disk.advance(Duration.ofMinutes(20).toNanos());
        target.copy(copier());
        List<String> full = source.paths("segment-").subList(0, 3);
        assertThat(full)
                .map(source::magic)
                .contains("RLP1")
                .isNotEqualTo(List.of("RLP1", "RLP1", "RLP1"));
        for (String path : full) {
            assertThat(target.disk.bytes(path)).isEqualTo(source.disk.bytes(path));
            assertThat(target.disk.age(path)).isEqualTo(source.disk.age(path));
        }
    }

    @Test
    void aNewProcessOnEitherSideTransfersNothingAgain() {
        target.begin(copier());
        assertThat(target.fetchRest(copier())).isTrue();
        long first = target.receivedBytes;
        target.restart();
        source.start();
        confirmAll();
        assertThat(target.bucket.partitions()).isEmpty();
        assertThat(target.unfinishedSource()).contains(CopyTarget.SOURCE);
        target.copy(copier());
        assertThat(target.receivedBytes - first).isLessThan(first / 20);
        assertThat(target.unfinishedSource()).isEmpty();
        assertThat(entries(target.bucket)).isEqualTo(entries(source.bucket()));
    }

    @Test
    void aFileThatAnErasureChangesAtAnyMomentIsCopiedAgain() throws IOException {
        boolean isErased = false;
        for (int steps = 0; !isErased; steps++) {
            TestStore erasing = source.copy().start();
            CopyTarget copy = new CopyTarget(steps);
            BucketCopier from = erasing.bucket().copier().orElseThrow();
            erasing.log().confirm(erasing.log().state().last());
            copy.begin(from);
            assertThat(copy.fetchRest(from)).isTrue();

            erasing.erase(3);
            for (int step = 0; step < steps; step++) {
                erasing.bucket().maintain();
            }
            isErased = erasing.isErased();
            copy.begin(from);
            String packed = erasing.paths("segment-").getFirst();
            if (copy.fetchRest(from)) {
                assertThat(copy.disk.bytes(packed)).isEqualTo(erasing.disk.bytes(packed));
                copy.install();
                assertThat(copy.problems()).as("after %d steps", steps).isEmpty();
            } else {
                assertThat(isErased).isFalse();
            }
            if (isErased) {
                assertThat(Arrays.equals(source.disk.bytes(packed), copy.disk.bytes(packed)))
                        .isFalse();
                assertThat(copy.bucket.open(P).reader().entries(4, 4, 1)).allMatch(Entry::isErased);
            }
        }
    }

    @Test
    void anIndexFileThatAnErasureReplacesIsCopiedAgain() {
        long tagged = source.log().state().nextSequence();
        source.append("tagged", 300, 8);
        source.pass(Duration.ofMinutes(1));
        confirmAll();
        target.begin(copier());
        assertThat(target.fetchRest(copier())).isTrue();
        List<String> terms = source.paths(".terms");
        List<ByteBuffer> before = contents(source.disk, terms);

        source.erase(tagged);
        source.pass(Duration.ofMinutes(1));
        target.begin(copier());
        assertThat(target.fetchRest(copier())).isTrue();

        assertThat(contents(target.disk, terms))
                .isEqualTo(contents(source.disk, terms))
                .isNotEqualTo(before);
    }

    private static List<ByteBuffer> contents(SimulatedDisk disk, List<String> paths) {
        return paths.stream().map(disk::bytes).map(ByteBuffer::wrap).toList();
    }

    @Test
    void aPartOfAnImageThatHasChangedSinceIsNotServed() {
        target.begin(copier());
        source.erase(3);
        source.pass(Duration.ofMinutes(1));
        assertThat(source.isErased()).isTrue();
        assertThat(target.fetchRest(copier())).isFalse();
        assertThatThrownBy(target::install).hasMessageContaining("not complete");
    }

    @Test
    void anErasureWaitsUntilAnUnfinishedCopyIsDiscarded() throws IOException {
        target.disk.open("bucket-0/notes.txt", true).close();
        target.begin(copier());
        target.fetchPart(copier());
        assertThat(target.bucket.eraseRemoved()).isFalse();
        target.restart();
        assertThat(target.bucket.eraseRemoved()).isFalse();
        assertThat(FileStorage.verify(restarted()).notes())
                .anyMatch(note -> note.contains("unfinished"));

        target.restart();
        assertThat(target.bucket.open(P).state().last().index()).isZero();
        assertThat(target.bucket.eraseRemoved()).isTrue();
        assertThat(target.disk.paths())
                .contains("bucket-0/notes.txt")
                .doesNotContainAnyElementsOf(source.paths("segment-"));
    }

    private SimulatedDisk restarted() {
        target.disk.restart();
        return target.disk;
    }

    @Test
    void aCopyReplacesWhatRemovedLogsHaveLeft() {
        PartitionId gone = new PartitionId(5);
        for (int i = 0; i < 300; i++) {
            target.bucket.open(gone).confirm(target.bucket.open(gone).state().durable());
            TestEntries.append(target.bucket.open(gone), gone, 1, "s", 1);
            target.bucket.sync();
            target.bucket.maintain();
        }
        assertThatThrownBy(target::incoming).hasMessageContaining("has the logs");
        target.bucket.remove(gone);
        target.copy(copier());
        assertThat(target.problems()).isEmpty();
        assertThat(target.bucket.partitions()).containsExactly(P);
        assertThat(entries(target.bucket)).isEqualTo(entries(source.bucket()));
    }

    @Test
    void damageInAnyFileOfTheSourceIsRefused() throws IOException {
        List<String> segments = source.paths("segment-");
        List<String> files = new ArrayList<>(segments.subList(0, segments.size() - 2));
        files.addAll(
                source.paths("run-").stream()
                        .filter(path -> source.disk.length(path) > 300)
                        .toList());
        assertThat(files).hasSizeGreaterThan(6);
        for (String path : files) {
            TestStore damaged = source.copy().start();
            damaged.disk.flip(path, path.contains("run-") ? 20 : damaged.disk.length(path) / 2, 4);
            assertRefused(
                    Kind.DAMAGED,
                    "damage",
                    () -> new CopyTarget(2).copy(damaged.bucket().copier().orElseThrow()));
        }
    }

    @Test
    void aCopyThatDoesNotFitIsRefusedAtOnce() {
        target.disk.capacity(400 << 10);
        assertRefused(Kind.FULL, "further bytes", () -> target.begin(copier()));
        target.incoming().discard();
        assertThat(target.bucket.open(P).state().last().index()).isZero();
    }

    @Test
    void theFilesOfALaterReleaseAreRefused() {
        ByteBuffer image = copier().image().orElseThrow().get();
        image.putInt(image.position() + 1, FileStorage.FORMAT_VERSION + 1);
        assertRefused(
                Kind.UNKNOWN_VERSION,
                "later release",
                () -> target.incoming().begin(CopyTarget.SOURCE, image));
    }

    @Test
    void aBucketWithoutAFullSegmentIsNoSource() {
        TestStore small = new TestStore().start();
        small.append("s", 3, 0);
        assertThat(small.bucket().copier().orElseThrow().image()).isEmpty();
    }

    @Test
    void onlySegmentsAndRunsAreServed() {
        for (String name : List.of("manifest", "../values/" + TestStore.VALUE)) {
            ByteWriter request = new ByteWriter(64);
            request.u64(0);
            request.string(name);
            request.raw(ByteBuffer.wrap(new byte[] {0, 0, 1, 0}));
            assertThatThrownBy(() -> copier().serve(request.finish()))
                    .isInstanceOf(MalformedDataException.class);
        }
    }
}
