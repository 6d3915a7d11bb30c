package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.VerificationReport;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.ScratchDisk;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.text.DecimalFormatSymbols;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The names of the files of a bucket, and the files that a start may delete.
@Isolated("changes the default locale")
class FileNamesTest {
    private static final StorageOptions OPTIONS = new StorageOptions(64 << 10, 4 << 10, 5, 1_000);
    private static final PartitionId P = new PartitionId(0);
    private static final Locale PERSIAN = Locale.of("fa", "IR");
    private static final Pattern NUMBERED = Pattern.compile("(.*/(?:segment|run)-)([0-9]{8})(.*)");

    private static final String SET_ASIDE = "bucket-0/unlisted-segment-00000099-0123456789abcdef";

    private static final List<String> LEFTOVERS =
            List.of(
                    "bucket-0/segment-00000099-0123456789abcdef",
                    "bucket-0/run-00000099.ids",
                    "bucket-0/compacted.new",
                    "bucket-0/manifest.copy.new",
                    "bucket-0/watermarks-1.new");

    private final SplittableRandom ids = new SplittableRandom(1);
    private final List<Entry> written = new ArrayList<>();
    private SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(0));

    private FileStorage storage(Disk on, boolean isRepair) {
        return FileStorage.open(
                on,
                OPTIONS,
                new NodeId("a"),
                () -> new UUID(ids.nextLong(), ids.nextLong()),
                isRepair);
    }

    private LogBucket start() {
        disk.restart();
        return storage(disk, false).bucket(0, Set.of(P));
    }

    /// Fills the disk with several segments and runs.
    private void write() {
        LogBucket bucket = start();
        PartitionLog log = bucket.open(P);
        for (int i = 0; i < 12; i++) {
            Entry entry =
                    TestEntries.next(
                            log,
                            P,
                            1,
                            "k",
                            List.of(
                                    TestEntries.eventWithText(
                                            TestEntries.id(i), "s", "x".repeat(14_000))));
            log.append(entry);
            written.add(entry);
            bucket.sync();
            log.confirm(log.state().last());
            while (bucket.maintain()) {
                disk.advance(2_000_000_000L);
            }
        }
        disk.restart();
        assertThat(paths("segment-")).hasSizeGreaterThan(3);
        assertThat(paths("run-")).isNotEmpty();
    }

    private List<String> paths(String prefix) {
        return disk.paths().stream().filter(path -> path.startsWith("bucket-0/" + prefix)).toList();
    }

    /// Gives the files the names that release 0.4.0 chooses in a locale.
    private void localize(Locale locale) throws IOException {
        for (String path : disk.paths()) {
            if (!localized(path, locale).equals(path)) {
                disk.rename(path, localized(path, locale));
            }
        }
        disk.syncFolder("bucket-0");
    }

    private static String localized(String path, Locale locale) {
        Matcher parts = NUMBERED.matcher(path);
        return parts.matches()
                ? String.format(
                        locale,
                        "%s%08d%s",
                        parts.group(1),
                        Long.parseLong(parts.group(2)),
                        parts.group(3))
                : path;
    }

    private void create(String path, byte[] content) throws IOException {
        try (DiskFile file = disk.open(path, true)) {
            file.write(ByteBuffer.wrap(content), 0);
        }
    }

    private void create(List<String> paths) throws IOException {
        for (String path : paths) {
            create(path, new byte[] {1});
        }
    }

    private Map<String, ByteBuffer> contents() {
        Map<String, ByteBuffer> contents = new TreeMap<>();
        disk.paths().forEach(path -> contents.put(path, ByteBuffer.wrap(disk.bytes(path))));
        return contents;
    }

    private void replaceDisk(Map<String, ByteBuffer> contents, long seed) throws IOException {
        disk = new SimulatedDisk(new SplittableRandom(seed));
        disk.makeFolder("bucket-0");
        for (Map.Entry<String, ByteBuffer> each : contents.entrySet()) {
            try (DiskFile file = disk.open(each.getKey(), true)) {
                file.write(each.getValue().duplicate(), 0);
                file.sync();
            }
        }
        disk.syncFolder("bucket-0");
        disk.syncFolder("");
    }

    private void assertWhole(LogBucket bucket) {
        PartitionLog log = bucket.open(P);
        assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
        assertThat(TestEntries.bytes(log.reader().entries(1, Long.MAX_VALUE, 1 << 30)))
                .isEqualTo(TestEntries.bytes(written));
    }

    /// {@return one locale for each set of digits that the JDK has}
    static Collection<Locale> localesWithDistinctDigits() {
        Map<Character, Locale> byZero = new TreeMap<>();
        Locale.availableLocales()
                .forEach(locale ->
                        byZero.putIfAbsent(
                                DecimalFormatSymbols.getInstance(locale).getZeroDigit(), locale));
        assertThat(byZero).containsKeys('0', '۰');
        return byZero.values();
    }

    @Test
    void namesDoNotDependOnTheLocale() {
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, PERSIAN);
        try {
            write();
            assertThat(disk.paths()).allMatch(path -> path.matches("\\p{ASCII}+"));
            assertWhole(start());
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
        assertWhole(start());
    }

    // Release 0.4.0 deletes all segments of such a store when it starts in another locale.
    @ParameterizedTest
    @MethodSource("localesWithDistinctDigits")
    void aStartRenamesTheFilesOfAnyLocaleAndKeepsTheIndex(Locale locale) throws IOException {
        write();
        List<String> before = disk.paths();
        localize(locale);

        assertWhole(start());

        assertThat(disk.paths()).isEqualTo(before);
    }

    @Test
    void localizedSegmentsAreFoundWithoutAManifest() throws IOException {
        write();
        List<String> segments = paths("segment-");
        localize(PERSIAN);
        create(List.of("bucket-0/segment-not-ours"));
        for (String path : paths("manifest")) {
            disk.delete(path);
        }

        PartitionLog log = start().open(P);

        assertThat(TestEntries.bytes(log.reader().entries(1, written.size(), 1 << 30)))
                .isEqualTo(TestEntries.bytes(written));
        assertThat(disk.paths())
                .containsAll(segments.subList(0, segments.size() - 1))
                .contains("bucket-0/segment-not-ours");
    }

    @ParameterizedTest
    @EnumSource(SimulatedDisk.Fault.class)
    void aFaultAtAnyStepOfTheRenamingLosesNothing(SimulatedDisk.Fault fault) throws IOException {
        write();
        List<String> runs = paths("run-");
        localize(PERSIAN);
        Map<String, ByteBuffer> localized = contents();
        long first = disk.operations();
        assertWhole(start());
        long steps = disk.operations() - first;
        assertThat(steps).isGreaterThan(paths("segment-").size() + paths("run-").size());

        for (int step = 0; step < steps; step++) {
            replaceDisk(localized, step);
            disk.failAt(disk.operations() + step, fault);
            try {
                storage(disk, false).bucket(0, Set.of(P));
            } catch (SimulatedDisk.ProcessEnded | StorageException _) {
                // The next start must cope with the files that this one has left.
            }
            disk.restart();
            assertThat(FileStorage.verify(disk).problems()).as("step %s", step).isEmpty();
            assertWhole(start());
            assertThat(paths("run-")).isEqualTo(runs);
            assertThat(disk.paths()).allMatch(path -> path.matches("\\p{ASCII}+"));
        }
    }

    @Test
    void verifyingAndADryRunReadLocalizedFilesAndChangeNothing() throws IOException {
        write();
        VerificationReport expected = FileStorage.verify(disk);
        localize(PERSIAN);
        Map<String, ByteBuffer> before = contents();

        VerificationReport report = FileStorage.verify(disk);
        assertWhole(storage(new ScratchDisk(disk), true).bucket(0, Set.of(P)));

        assertThat(report).usingRecursiveComparison().ignoringFields("notes").isEqualTo(expected);
        assertThat(report.problems()).isEmpty();
        assertThat(report.notes())
                .contains("bucket-0: the next start renames the files whose digits are not 0 to 9");
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void aRepairGivesUpNothingOfLocalizedFiles() throws IOException {
        write();
        localize(PERSIAN);

        assertWhole(storage(disk, true).bucket(0, Set.of(P)));

        assertWhole(start());
    }

    @Test
    void aFileWithBothNamesKeepsOne() throws IOException {
        write();
        List<String> before = disk.paths();
        String segment = paths("segment-").getFirst();
        create(localized(segment, PERSIAN), disk.bytes(segment));

        assertWhole(start());

        assertThat(disk.paths()).isEqualTo(before);
    }

    @Test
    void twoVersionsOfAFileStopTheStartAndBothStay() throws IOException {
        write();
        String segment = paths("segment-").getFirst();
        byte[] other = disk.bytes(segment);
        other[other.length - 1] ^= 1;
        create(localized(segment, PERSIAN), other);
        Map<String, ByteBuffer> before = contents();

        assertThatThrownBy(this::start)
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll(segment, localized(segment, PERSIAN), "two versions");

        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void aNameThatTheJvmCannotDecodeStopsEvenARepair() throws IOException {
        write();
        String segment = paths("segment-").getFirst();
        disk.rename(segment, segment.replace("-00000001-", "-" + "\uFFFD".repeat(16) + "-"));
        Map<String, ByteBuffer> before = contents();

        assertThatThrownBy(() -> storage(disk, true).bucket(0, Set.of(P)))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("LC_ALL=C.UTF-8");

        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void aStartDeletesLeftoversButNoFileWithAnUnknownName() throws IOException {
        write();
        create(
                List.of(
                        paths("segment-").getFirst() + ".bak",
                        "bucket-0/segment-99-0123456789abcdef",
                        "bucket-0/segment-000000099-0123456789abcdef",
                        "bucket-0/segment-list.txt",
                        "bucket-0/run-00000099.bak",
                        "bucket-0/run-000000099.ids",
                        "bucket-0/run-۱.sh",
                        "bucket-0/notes.new"));
        List<String> before = disk.paths();
        create(LEFTOVERS);
        create(List.of(localized("bucket-0/run-00000098.ids", PERSIAN)));

        assertWhole(start());

        assertThat(disk.paths()).isEqualTo(before);
    }

    @Test
    void aStartThatIsRefusedDeletesNothing() throws IOException {
        write();
        create(LEFTOVERS);
        create(List.of("bucket-0/" + Maintenance.REBUILD_INDEX));
        disk.delete(paths("segment-").getFirst());
        List<String> before = disk.paths();

        assertThatThrownBy(this::start).hasMessageContaining("is missing");

        assertThat(disk.paths()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment-", "run-"})
    void anUnlistedSegmentIsKeptForGoodIfAFileOfTheManifestIsMissing(String prefix)
            throws IOException {
        write();
        disk.delete(paths(prefix).getFirst());
        create(LEFTOVERS);

        for (int start = 0; start < 3; start++) {
            disk.restart();
            storage(disk, false).bucket(0, Set.of());
        }

        assertThat(disk.paths()).contains(SET_ASIDE).doesNotContainAnyElementsOf(LEFTOVERS);
    }

    @ParameterizedTest
    @EnumSource(SimulatedDisk.Fault.class)
    void aFaultAtAnyStepOfThatStartKeepsTheSegment(SimulatedDisk.Fault fault) throws IOException {
        write();
        disk.delete(paths("run-").getFirst());
        create(LEFTOVERS);
        Map<String, ByteBuffer> incomplete = contents();
        long first = disk.operations();
        start();
        long steps = disk.operations() - first;

        for (int step = 0; step < steps; step++) {
            replaceDisk(incomplete, step);
            disk.failAt(disk.operations() + step, fault);
            try {
                storage(disk, false).bucket(0, Set.of(P));
            } catch (SimulatedDisk.ProcessEnded | StorageException _) {
                // The next start must cope with the files that this one has left.
            }
            start();
            assertThat(disk.paths()).as("step %s", step).contains(SET_ASIDE);
        }
    }
}
