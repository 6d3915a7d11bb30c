package io.ridgeline.storage.postgres.search;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.support.SearchPlan;
import io.ridgeline.spi.storage.support.Term;
import io.ridgeline.storage.postgres.sql.StoredText;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A search in the indexes of the `QuerySchema`.
///
/// @param stored the end of the range to search
public record StoredSearch(PartitionId partition, Search search, SearchWindow.Stored stored) {

    /// The first sequences of each term. `IS NOT DISTINCT FROM` and `+ 0` keep the planner from
    /// walking the primary key. A literal limit keeps it from expecting many rows.
    private static String postingsQuery(int postingsMax) {
        return String.format(
                Locale.ROOT,
                """
                SELECT CASE
                  WHEN w.value IS NOT NULL THEN ARRAY(
                    SELECT sequence FROM event_tag
                    WHERE term = hashtextextended(w.value, hashtextextended(w.name, w.hash))
                      AND sequence > w.low AND sequence < w.high
                    ORDER BY sequence LIMIT %1$d)
                  WHEN w.name IS NOT NULL THEN ARRAY(
                    SELECT sequence FROM event
                    WHERE hashtextextended(type, hashtextextended(partition_key, partition))
                        = hashtextextended(w.name, w.hash)
                      AND (stream <> partition_key OR version >= %2$d)
                      AND sequence > w.low AND sequence < w.high
                    ORDER BY sequence LIMIT %1$d) || ARRAY(
                    SELECT sequence FROM event
                    WHERE stream = w.key AND partition_key = w.key AND version < %2$d
                      AND partition + 0 = w.part AND type IS NOT DISTINCT FROM w.name
                      AND sequence + 0 > w.low
                    ORDER BY version LIMIT %1$d)
                  ELSE ARRAY(
                    SELECT sequence FROM event
                    WHERE hashtextextended(partition_key, partition) = w.hash AND stream <> partition_key
                      AND sequence > w.low AND sequence < w.high
                    ORDER BY sequence LIMIT %1$d) || ARRAY(
                    SELECT sequence FROM event
                    WHERE stream = w.key AND partition_key = w.key
                      AND partition + 0 = w.part AND sequence + 0 > w.low
                      AND version > coalesce((
                        SELECT version FROM event
                        WHERE hashtextextended(partition_key, partition) = w.hash AND sequence <= w.low
                          AND stream = partition_key AND version & 127 = 127
                          AND partition + 0 = w.part AND partition_key IS NOT DISTINCT FROM w.key
                        ORDER BY sequence DESC LIMIT 1), -1)
                    ORDER BY version LIMIT %1$d)
                  END
                FROM (SELECT *, hashtextextended(key, part) AS hash
                      FROM unnest(?::int[], ?::text[], ?::text[], ?::text[], ?::bigint[], ?::bigint[])
                        WITH ORDINALITY AS wanted (part, key, name, value, low, high, place)) AS w
                ORDER BY place
                """,
                postingsMax,
                Term.STREAM_HEAD_EVENTS);
    }

    /// {@return the plan for the first page of each search, by sequence; one query fetches all}
    static List<SearchPlan> plan(
            Connection connection, List<StoredSearch> searches, int postingsMax)
            throws SQLException {
        Set<PostingList> wanted = new LinkedHashSet<>();
        for (StoredSearch each : searches) {
            Term.of(each.search.query()).forEach(term -> wanted.add(each.list(term)));
        }
        Map<PostingList, long[]> found = new HashMap<>();
        try (PreparedStatement statement =
                connection.prepareStatement(postingsQuery(postingsMax))) {
            bind(connection, statement, wanted);
            try (ResultSet rows = statement.executeQuery()) {
                for (PostingList list : wanted) {
                    rows.next();
                    found.put(
                            list,
                            Arrays.stream((Long[]) rows.getArray(1).getArray())
                                    .mapToLong(Long::longValue)
                                    .filter(sequence -> sequence < list.sequenceEnd)
                                    .sorted()
                                    .toArray());
                }
            }
        }
        return searches.stream().map(each -> each.assemble(found, postingsMax)).toList();
    }

    private static void bind(
            Connection connection, PreparedStatement statement, Set<PostingList> lists)
            throws SQLException {
        List<@Nullable Object[]> rows = new ArrayList<>();
        StoredText stored = StoredText.of(connection);
        lists.forEach(list -> rows.add(list.parameters(stored)));
        List<String> types = List.of("int4", "text", "text", "text", "int8", "int8");
        for (int column = 0; column < types.size(); column++) {
            @Nullable Object[] values = new @Nullable Object[rows.size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = rows.get(i)[column];
            }
            statement.setArray(column + 1, connection.createArrayOf(types.get(column), values));
        }
    }

    private PostingList list(Term term) {
        return new PostingList(
                partition,
                search.partitionKey(),
                term,
                search.afterSequence(),
                stored.sequenceEnd());
    }

    /// A range of a posting list. Concurrent conditions often share some, such as that of a type.
    private record PostingList(
            PartitionId partition, String key, Term term, long afterSequence, long sequenceEnd) {
        @Nullable Object[] parameters(StoredText stored) {
            String name =
                    switch (term) {
                        case Term.Any _ -> null;
                        case Term.Typed(String type) -> stored.name(type);
                        case Term.Tagged(Tag tag) -> stored.text(tag.key());
                    };
            String value = term instanceof Term.Tagged(Tag tag) ? stored.text(tag.value()) : null;
            return new @Nullable Object[] {
                partition.value(),
                text(stored.name(key)),
                text(name),
                text(value),
                afterSequence,
                sequenceEnd
            };
        }
    }

    /// PostgreSQL refuses the character zero, so no stored event has it.
    private static @Nullable String text(@Nullable String text) {
        return text == null ? null : text.replace('\0', '\1');
    }

    private SearchPlan assemble(Map<PostingList, long[]> found, int postingsMax) {
        Map<Term, long[]> postings = new HashMap<>();
        for (Term term : Term.of(search.query())) {
            postings.put(term, Objects.requireNonNull(found.get(list(term))));
        }
        return new SearchPlan(search.query(), postings, postingsMax);
    }

    /// {@return the plan for the first page}
    public SearchPlan plan(Connection connection) throws SQLException {
        SearchPlan small = plan(connection, List.of(this), SearchPlan.FEW_POSTINGS).getFirst();
        int postingsMax = SearchPlan.postingsMax(Term.of(search.query()).size());
        return small.isComplete() || postingsMax <= SearchPlan.FEW_POSTINGS
                ? small
                : plan(connection, List.of(this), postingsMax).getFirst();
    }
}
