package io.ridgeline.spi.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.support.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// The part of [EventStorageContract] about searches, trims and purged entries.
public abstract sealed class StorageSearchContract extends StorageReadContract
        permits StorageErasureContract {
    static final String KEY = "k";
    static final Tag RARE = new Tag("kind", "rare");
    static final Tag COMMON = new Tag("kind", "common");

    private long nextId;

    StorageSearchContract() {}

    /// {@return whether the storage indexes types and tags, and knows if a log has trims}
    protected boolean hasQueryIndex() {
        return false;
    }

    /// {@return whether the storage indexes types, tags and categories over all partition keys, and
    /// the names of streams}
    protected boolean hasFilterIndex() {
        return false;
    }

    /// Moves all entries out of memory, as far as the storage can.
    void persist() {
        bucket.sync();
        confirmAll();
        maintain();
    }

    NewEvent event(String stream, String type, List<Tag> tags, int dataBytes) {
        return TestEntries.event(TestEntries.id(nextId++), stream, type, tags, dataBytes);
    }

    Entry appendEvents(String key, int count, IntFunction<NewEvent> events) {
        Entry entry =
                TestEntries.next(
                        log, P, 1, key, IntStream.range(0, count).mapToObj(events).toList());
        log.append(entry);
        return entry;
    }

    Entry trim(StreamKey stream, long firstVersion) {
        Entry entry = TestEntries.trim(log, P, 1, stream, firstVersion);
        log.append(entry);
        return entry;
    }

    SearchResult search(List<String> types, List<Tag> tags, long afterSequence) {
        Search search =
                new Search(KEY, new Query(List.of(new Query.Item(types, tags))), afterSequence);
        return SearchResult.of(log.reader(), search, log.state().last().index(), 1 << 20);
    }

    @Nested
    class Searches {
        private final SplittableRandom random = new SplittableRandom(1);

        /// {@return a number of which low values are common, and high ones rare}
        private int skewed() {
            return random.nextInt(1 << random.nextInt(7));
        }

        private List<Tag> tags(int count) {
            return Stream.generate(() -> new Tag("t", "\"é\\" + skewed())).limit(count).toList();
        }

        private void appendRandom(int count) {
            for (int i = 0; i < count; i++) {
                String key = random.nextInt(5) == 0 ? "other" : KEY;
                appendEvents(
                        key,
                        1 + random.nextInt(4),
                        _ ->
                                event(
                                        random.nextInt(4) == 0 ? "s" : key,
                                        "T" + skewed(),
                                        tags(random.nextInt(3)),
                                        1));
                if (i % 200 == 0) {
                    TestEntries.append(log, P, 1, EntryKind.EPOCH_START, "");
                }
            }
        }

        private Query.Item item() {
            return new Query.Item(
                    Stream.generate(() -> "T" + skewed()).limit(random.nextInt(3)).toList(),
                    tags(random.nextInt(3)));
        }

        private void compareWithScan() {
            List<Entry> entries = all();
            for (int i = 0; i < 24; i++) {
                Query query =
                        new Query(
                                Stream.generate(this::item)
                                        .limit(i == 0 ? 64 : 1 + i % 2)
                                        .toList());
                Search search =
                        new Search(
                                KEY,
                                query,
                                i % 3 == 0 ? -1 : random.nextLong(log.state().nextSequence()));
                int lastIndex =
                        random.nextBoolean() ? entries.size() : random.nextInt(entries.size());
                if (random.nextBoolean()) {
                    log.prefetch(search);
                }
                assertThat(
                                SearchResult.of(
                                                log.reader(),
                                                search,
                                                lastIndex,
                                                4_096 << random.nextInt(8))
                                        .sequences())
                        .as("%s up to %d", search, lastIndex)
                        .isEqualTo(SearchResult.scan(entries.subList(0, lastIndex), search));
            }
        }

        @Test
        void findTheSameEventsAsAScan() {
            assertThat(search(List.of(), List.of(), -1).sequences()).isEmpty();
            appendRandom(800);
            compareWithScan();
            persist();
            appendRandom(100);
            bucket.sync();
            log.truncateAfter(log.state().last().index() - 50);
            appendRandom(50);
            compareWithScan();
        }

        @Test
        void seeChangesAfterAPrefetch() {
            appendEvents(KEY, 1, _ -> event("s", "T", List.of(), 1));
            persist();
            log.prefetch(new Search(KEY, Query.ALL, -1));
            assertThat(search(List.of(), List.of(), -1).sequences()).containsExactly(0L);
            appendEvents(KEY, 1, _ -> event("s", "T", List.of(), 1));
            assertThat(search(List.of(), List.of(), -1).sequences()).containsExactly(0L, 1L);
            assertThat(search(List.of(), List.of(), 1).sequences()).isEmpty();
            log.format();
            assertThat(search(List.of(), List.of(), -1).sequences()).isEmpty();
        }

        @Test
        void examineFewEventsWithAnIndex() {
            assumeTrue(hasQueryIndex(), "the storage scans");
            for (int i = 0; i < 30; i++) {
                appendEvents(KEY, 100, _ -> event(KEY, "Common", List.of(COMMON), 1));
            }
            appendEvents(KEY, 1, _ -> event(KEY, "Rare", List.of(COMMON, RARE), 1));
            appendEvents("other", 100, _ -> event("s", "Rare", List.of(COMMON, RARE), 1));
            assertThatFewAreExamined();
            persist();
            assertThatFewAreExamined();
        }

        private void assertThatFewAreExamined() {
            for (SearchResult result :
                    List.of(
                            search(List.of(), List.of(COMMON, RARE), -1),
                            search(List.of("Common", "Rare"), List.of(RARE), -1),
                            search(List.of("Rare"), List.of(COMMON), 1_000),
                            search(List.of(), List.of(), 2_999))) {
                assertThat(result.sequences()).containsExactly(3_000L);
                assertThat(result.examined()).isLessThan(10);
            }
            assertThat(search(List.of("Rare"), List.of(), -1).examined()).isLessThan(1_100);
            SearchResult all = search(List.of(), List.of(), -1);
            assertThat(all.sequences()).hasSize(3_001);
            assertThat(all.examined()).isLessThan(3_100);
            assertThat(all.examinedMax()).isLessThanOrEqualTo(1_100);
        }
    }

    @Nested
    class SearchesOverAllKeys {
        /// The last two are ordered differently in UTF-16.
        private static final List<String> PARTS =
                List.of("a", "B", "a-", "a/", "b:", "-", "é%", "_", "\uFF21", "\uD83D\uDE00");

        private static final StreamKey START = new StreamKey("", "");

        private final SplittableRandom random = new SplittableRandom(2);

        /// {@return a number of which low values are common, and high ones rare}
        private int skewed() {
            return random.nextInt(1 << random.nextInt(7));
        }

        private String name(int parts) {
            return String.join(
                    "",
                    Stream.generate(() -> PARTS.get(random.nextInt(PARTS.size())))
                            .limit(parts)
                            .toList());
        }

        private List<Tag> tags() {
            return Stream.generate(() -> new Tag("t", "é" + skewed()))
                    .limit(random.nextInt(3))
                    .toList();
        }

        private void appendRandom(int count) {
            for (int i = 0; i < count; i++) {
                String key = name(1 + random.nextInt(3));
                appendEvents(
                        key,
                        1 + random.nextInt(3),
                        _ ->
                                event(
                                        random.nextBoolean() ? key : name(3),
                                        "T" + skewed(),
                                        tags(),
                                        1));
                if (i % 100 == 0) {
                    TestEntries.append(log, P, 1, EntryKind.EPOCH_START, "");
                }
            }
        }

        private Selection selection() {
            Supplier<Query.Item> items =
                    () ->
                            new Query.Item(
                                    Stream.generate(() -> "T" + skewed())
                                            .limit(random.nextInt(3))
                                            .toList(),
                                    tags());
            return new Selection(
                    Stream.generate(() -> name(1 + random.nextInt(2)))
                            .limit(random.nextInt(3))
                            .toList(),
                    random.nextInt(4) == 0
                            ? Query.ALL
                            : new Query(
                                    Stream.generate(items).limit(1 + random.nextInt(2)).toList()));
        }

        private void compareWithScan() {
            List<Entry> entries = all();
            for (int i = 0; i < 60; i++) {
                int lastIndex =
                        random.nextBoolean() ? entries.size() : random.nextInt(entries.size() + 1);
                List<Entry> visible = entries.subList(0, lastIndex);
                Selection selection = selection();
                Direction direction = i % 2 == 0 ? Direction.FORWARD : Direction.BACKWARD;
                long sequence =
                        switch (random.nextInt(5)) {
                            case 0 -> -1;
                            case 1 -> Long.MAX_VALUE;
                            default -> random.nextLong(log.state().nextSequence() + 1);
                        };
                int bytesMax = 2_048 << random.nextInt(8);
                assertThat(
                                SelectionResult.of(
                                                log.reader(),
                                                selection,
                                                sequence,
                                                direction,
                                                lastIndex,
                                                bytesMax)
                                        .sequences())
                        .as(
                                "%s %s from %d up to index %d",
                                selection, direction, sequence, lastIndex)
                        .isEqualTo(SelectionResult.scan(visible, selection, sequence, direction));

                String prefix = name(random.nextInt(3));
                String name = prefix + name(random.nextInt(2));
                StreamKey after = random.nextBoolean() ? START : new StreamKey(name(1), name);
                int countMax = 1 << random.nextInt(11);
                Optional<List<StreamKey>> listed =
                        log.reader().streams(prefix, after, lastIndex, countMax);
                if (hasFilterIndex() || listed.isPresent()) {
                    assertThat(listed)
                            .as(
                                    "streams with '%s' after %s up to index %d",
                                    prefix, after, lastIndex)
                            .contains(SelectionResult.streams(visible, prefix, after, countMax));
                }
            }
        }

        @Test
        void findTheSameEventsAndStreamsAsAScan() {
            compareWithScan();
            for (int i = 0; i < 5; i++) {
                appendRandom(130);
                persist();
            }
            trim(all().getFirst().transaction().streams().getFirst(), 1);
            persist();
            compareWithScan();
            appendRandom(80);
            bucket.sync();
            log.truncateAfter(log.state().last().index() - 40);
            appendRandom(40);
            compareWithScan();
            log.format();
            appendRandom(20);
            compareWithScan();
            persist();
            compareWithScan();
        }

        @Test
        void neverMisplaceVeryLongNames() {
            String start = "long-" + "é".repeat(4_000);
            for (int i = 0; i < 12; i++) {
                int number = i * 5 % 12;
                appendEvents(
                        "k".repeat(8_000), 20, _ -> event(start + number, start, List.of(), 1));
            }
            persist();
            Selection selection =
                    new Selection(
                            List.of(start + 1),
                            new Query(List.of(new Query.Item(List.of(start), List.of()))));
            assertThat(select(selection, Direction.FORWARD).sequences()).hasSize(60);
            StreamKey after = new StreamKey("l", start + 3);
            log.reader()
                    .streams(start, after, Long.MAX_VALUE, 4)
                    .ifPresent(listed ->
                            assertThat(listed)
                                    .isEqualTo(SelectionResult.streams(all(), start, after, 4)));
        }

        @Test
        void examineFewEventsWithAnIndex() {
            assumeTrue(hasFilterIndex(), "the storage scans");
            for (int i = 0; i < 300; i++) {
                String stream = i % 100 == 50 ? "acme/rare-" + i : "acme/common-" + i;
                boolean isRare = i % 100 == 50;
                appendEvents(
                        stream,
                        isRare ? 1 : 10,
                        _ ->
                                event(
                                        stream,
                                        isRare ? "Rare" : "Common",
                                        isRare ? List.of(COMMON, RARE) : List.of(COMMON),
                                        1));
            }
            persist();
            for (Selection selection :
                    List.of(
                            selection(List.of(), List.of("Rare", "Absent"), List.of()),
                            selection(List.of(), List.of(), List.of(RARE)),
                            selection(List.of("acme/rare-"), List.of(), List.of()),
                            selection(List.of("acme/"), List.of("Rare"), List.of(COMMON)))) {
                for (Direction direction : Direction.values()) {
                    SelectionResult result = select(selection, direction);
                    assertThat(result.sequences()).containsExactlyInAnyOrder(500L, 1_491L, 2_482L);
                    assertThat(result.examined()).as("%s %s", selection, direction).isEqualTo(3);
                }
            }
        }

        @Test
        void getThroughLongListsWithoutACommonEvent() {
            for (int i = 0; i < 2_200; i++) {
                boolean isEven = i % 2 == 0;
                appendEvents(
                        KEY,
                        1,
                        _ ->
                                event(
                                        KEY,
                                        isEven ? "Even" : "Odd",
                                        isEven ? List.of() : List.of(RARE),
                                        1));
            }
            appendEvents(KEY, 1, _ -> event(KEY, "Even", List.of(RARE), 1));
            persist();
            for (Direction direction : Direction.values()) {
                assertThat(
                                select(
                                                selection(
                                                        List.of(), List.of("Even"), List.of(RARE)),
                                                direction)
                                        .sequences())
                        .containsExactly(2_200L);
            }
        }

        private Selection selection(List<String> prefixes, List<String> types, List<Tag> tags) {
            return new Selection(prefixes, new Query(List.of(new Query.Item(types, tags))));
        }

        private SelectionResult select(Selection selection, Direction direction) {
            long start = direction == Direction.FORWARD ? 0 : Long.MAX_VALUE;
            return SelectionResult.of(
                    log.reader(), selection, start, direction, log.state().last().index(), 1 << 20);
        }
    }

    /// In the child of a split or merge, a stream continues the versions of its parent.
    @Nested
    class StreamsThatBeganInAnotherLog {
        private final StreamKey stream = new StreamKey(KEY, KEY);

        @Test
        void areFoundIfTheyBeginEarly() {
            appendAndFind(5);
        }

        @Test
        void areFoundIfTheyBeginJustBeforeTheirTypesAreIndexed() {
            appendAndFind(Term.STREAM_HEAD_EVENTS - 2);
        }

        @Test
        void areFoundIfTheyBeginLate() {
            appendAndFind(5_000);
        }

        private void appendAndFind(long firstVersion) {
            for (int i = 0; i < 4; i++) {
                Transaction transaction =
                        Transaction.of(KEY, List.of(event(KEY, "T" + i % 2, List.of(COMMON), 1)));
                transaction.assign(i, new long[] {firstVersion + i});
                log.append(Entry.of(P, new LogPosition(i + 1, 1), transaction));
            }
            find(firstVersion);
            persist();
            find(firstVersion);
        }

        private void find(long firstVersion) {
            assertThat(log.lastVersion(stream)).isEqualTo(firstVersion + 3);
            assertThat(indexes(0, Direction.FORWARD)).containsExactly(1L, 2L, 3L, 4L);
            assertThat(indexes(firstVersion + 2, Direction.FORWARD)).containsExactly(3L, 4L);
            assertThat(indexes(Long.MAX_VALUE, Direction.BACKWARD)).containsExactly(4L, 3L, 2L, 1L);
            assertThat(indexes(firstVersion - 1, Direction.BACKWARD)).isEmpty();
            assertThat(search(List.of(), List.of(), -1).sequences())
                    .containsExactly(0L, 1L, 2L, 3L);
            assertThat(search(List.of("T1"), List.of(), -1).sequences()).containsExactly(1L, 3L);
            assertThat(search(List.of("T0"), List.of(COMMON), 0).sequences()).containsExactly(2L);
        }

        private List<Long> indexes(long version, Direction direction) {
            List<Long> indexes = new ArrayList<>();
            for (List<Entry> page = log.reader().stream(stream, version, direction, 4, 1);
                    !page.isEmpty(); ) {
                indexes.add(page.getFirst().index());
                long next =
                        page.getFirst().transaction().firstVersion(0)
                                + (direction == Direction.FORWARD ? 1 : -1);
                page = log.reader().stream(stream, next, direction, 4, 1);
            }
            return indexes;
        }
    }

    @Nested
    class Trims {
        @Test
        void areFoundUpToTheLastIndex() {
            StreamKey stream = new StreamKey(KEY, "s".repeat(512));
            Set<StreamKey> streams = Set.of(stream, new StreamKey("other", stream.stream()));
            appendEvents(KEY, 5, _ -> event(stream.stream(), "T", List.of(), 1));
            persist();
            assertThat(hasQueryIndex() && log.reader().mayHaveTrims()).isFalse();
            trim(stream, 1);
            assertThat(log.reader().mayHaveTrims()).isTrue();
            trim(stream, 2);
            persist();
            assertThat(log.reader().mayHaveTrims()).isTrue();
            trim(stream, 3);
            assertThat(log.reader().firstVersions(streams, 1)).isEmpty();
            for (long index = 2; index <= 4; index++) {
                assertThat(log.reader().firstVersions(streams, index))
                        .isEqualTo(Map.of(stream, index - 1));
            }
            assertThat(log.reader().transactions(0, Direction.FORWARD, 4, 1 << 20)).hasSize(4);
            log.truncateAfter(3);
            assertThat(log.reader().firstVersions(streams, 4)).isEqualTo(Map.of(stream, 2L));
            log.format();
            assertThat(log.reader().firstVersions(streams, 4)).isEmpty();
        }

        @Test
        void mayFollowEntriesThatArePurgedAlready() {
            NewEvent gone = event("s", "T", List.of(RARE), 200);
            Entry purged =
                    TestEntries.next(
                                    log,
                                    P,
                                    1,
                                    KEY,
                                    List.of(gone, event("s", "T", List.of(RARE), 200)))
                            .purge(event -> event.version() == 0);
            log.append(purged);
            persist();
            assertThat(TestEntries.bytes(all())).containsExactly(purged.encoded());
            assertThat(log.find(KEY, gone.id())).isPresent();
            assertThat(log.lastVersion(new StreamKey(KEY, "s"))).isEqualTo(1);
            assertThat(search(List.of(), List.of(RARE), -1).sequences()).containsExactly(1L);
        }
    }
}
