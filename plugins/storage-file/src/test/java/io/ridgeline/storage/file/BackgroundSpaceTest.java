package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Background work on a disk that is full, or nearly so.
class BackgroundSpaceTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /// With so many tags, the index is about as large as the log.
    private static final int TAGS = 60;

    private final TestStore store = new TestStore().start();
    private final SimulatedDisk disk = store.disk;

    private long bytes(String part) {
        return store.paths(part).stream().mapToLong(disk::length).sum();
    }

    private long runCount() {
        return store.paths(".entries").size();
    }

    /// Appends like a coordinator, until the disk has no room for further events.
    private void fill(long capacityBytes, int tags) {
        disk.size(capacityBytes);
        store.bucket().allowFormatsOf(FileStorage.PACKED_LOG_VERSION);
        for (Entry entry = store.next("s", tags);
                store.bucket().appendBytesFree() >= entry.lengthBytes();
                entry = store.next("s", tags)) {
            store.commit(entry);
            disk.advance(100_000_000);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {700, 1_500, 2_500})
    void deletingFreesAFullDisk(int kibibytes) {
        fill(kibibytes << 10, TAGS);
        long before = bytes("segment-");

        store.trim("s", store.log().state().nextSequence());
        store.pass(MINUTE);

        assertThat(bytes("segment-")).isLessThan(before / 2);
        assertThat(store.bucket().appendBytesFree()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {700, 1_500, 2_500})
    void anErasureOfTagsFinishesOnAFullDisk(int kibibytes) {
        fill(kibibytes << 10, TAGS);

        store.erase(0);
        store.pass(MINUTE);

        assertThat(store.isErased()).isTrue();
    }

    @Test
    void anErasureOfTagsNeedsRoomForOneFileOfARun() {
        fill(2_500 << 10, TAGS);
        store.pass(MINUTE);
        long largest = store.paths("run-").stream().mapToLong(disk::length).max().orElseThrow();
        disk.size(disk.usedBytes() + largest + largest / 10);

        store.erase(0);
        store.pass(MINUTE);

        assertThat(store.isErased()).isTrue();
    }

    /// Appends while another program leaves room for two segments, so that large merges do not fit.
    private void appendOnATightDisk() {
        store.bucket().allowFormatsOf(FileStorage.PACKED_LOG_VERSION);
        for (int i = 0; i < 400; i++) {
            disk.size(disk.usedBytes() + 2 * TestStore.SEGMENT_BYTES);
            store.append("s", 1, TAGS);
            disk.advance(1_000_000_000);
        }
    }

    @Test
    void aMergeThatDoesNotFitIsNotBegunAndDoesNotHoldUpDeleting() {
        appendOnATightDisk();
        long before = bytes("segment-");

        store.trim("s", store.log().state().nextSequence());
        store.pass(MINUTE);

        assertThat(bytes("segment-")).isLessThan(before / 2);
        assertThat(disk.refusedWrites()).isZero();
    }

    @Test
    void aMergeThatDoesNotFitIsReportedUntilThereIsSpace() {
        appendOnATightDisk();
        long runs = runCount();
        assertThat(store.bucket().workWithoutSpace()).contains("merging the index");

        disk.size(64 << 20);
        store.pass(MINUTE);

        assertThat(store.bucket().workWithoutSpace()).isEmpty();
        assertThat(runCount()).isLessThan(runs);
    }

    @Test
    void anErasureThatDoesNotFitIsReportedUntilThereIsSpace() {
        store.append("s", 100, 1);
        disk.size(disk.usedBytes());
        store.erase(0);
        store.pass(MINUTE);
        disk.size(disk.usedBytes());
        store.pass(MINUTE);
        assertThat(store.bucket().workWithoutSpace()).contains("erasing");

        disk.size(64 << 20);
        store.pass(MINUTE);

        assertThat(store.isErased()).isTrue();
        assertThat(store.bucket().workWithoutSpace()).isEmpty();
    }

    @Test
    void aFollowerKeepsTheSpaceToEraseAndToDelete() {
        fill(1_500 << 10, 1);
        long atCoordinator = store.log().state().nextSequence();
        for (Entry entry = store.next("s", 1);
                store.bucket().replicatedBytesFree() >= entry.lengthBytes();
                entry = store.next("s", 1)) {
            store.commit(entry);
        }
        assertThat(store.log().state().nextSequence()).isGreaterThan(atCoordinator);

        store.erase(0);
        store.pass(MINUTE);
        assertThat(store.isErased()).isTrue();

        store.trim("s", atCoordinator);
        store.pass(MINUTE);
        assertThat(store.bucket().appendBytesFree()).isPositive();
    }

    @Test
    void aFullCopyOnWriteDiskTakesATrimAndThenRefusesWritesWithoutStopping() {
        disk.copyOnWrite();
        store.append("s", 3, 1);
        disk.size(disk.usedBytes());

        store.trim("s", 1);
        disk.size(disk.usedBytes());
        store.pass(MINUTE);

        assertThat(store.bucket().clientBytesFree()).isZero();
        assertThatThrownBy(() -> store.append("s", 1, 1))
                .isInstanceOfSatisfying(
                        StorageException.class,
                        e -> assertThat(e.kind()).isEqualTo(StorageException.Kind.FULL));
        disk.size(64 << 20);
        store.pass(MINUTE);
        store.append("s", 1, 1);
        assertThat(store.start().log().state().last().index()).isEqualTo(5);
    }

    @Test
    void aDiskOfFewSegmentsKeepsRoomToCopyOne() {
        fill(5L * TestStore.SEGMENT_BYTES, 0);

        store.erase(0);
        store.pass(MINUTE);

        assertThat(store.isErased()).isTrue();
    }

    @Test
    void aSegmentIsPackedAlthoughErasuresKeepRewritingIt() {
        store.bucket().allowFormatsOf(FileStorage.PACKED_LOG_VERSION);
        store.append("s", 100, 1);

        for (int third = 0; third < 4; third++) {
            store.erase(third);
            store.pass(TestStore.PACK_AFTER.dividedBy(3));
        }

        assertThat(store.magic(store.paths("segment-").getFirst())).isEqualTo("RLP1");
    }
}
