package io.ridgeline.runtime.wire;

import static io.ridgeline.api.v1.Query.ITEMS_FIELD_NUMBER;
import static io.ridgeline.api.v1.Query.Item.TAGS_FIELD_NUMBER;
import static io.ridgeline.api.v1.Query.Item.TYPES_FIELD_NUMBER;

import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.Tag;
import java.util.ArrayList;
import java.util.List;

/// Parses the `Query` messages of one request, which share the limits. Throws [RefusedException]
/// for invalid ones.
public final class QueryParser {
    /// The maximum number of items, and also of types and tags together.
    private static final int TERMS_MAX = 256;

    /// Queries of reads may name types that were written under a higher limit.
    private static final int TYPE_BYTES_MAX = 64 << 10;

    private final ProtoReader in;
    private final NameParser names;
    private int items;
    private int terms;

    public QueryParser(ProtoReader in, NameParser names) {
        this.in = in;
        this.names = names;
    }

    /// {@return the query of a filter}
    public static Query parse(Filter filter) {
        if (!filter.hasQuery()) {
            return Query.ALL;
        }
        byte[] message = filter.getQuery().toByteArray();
        ProtoReader in = new ProtoReader(message, 0, message.length);
        return new QueryParser(in, new NameParser(in, message, TYPE_BYTES_MAX)).parse();
    }

    /// Parses the message that the input is in.
    public Query parse() {
        List<Query.Item> parsed = new ArrayList<>(1);
        for (int field = in.field(); field != 0; field = in.field()) {
            if (field != ITEMS_FIELD_NUMBER) {
                throw unknown(field);
            }
            Require.atMost("query.items", "count", ++items, TERMS_MAX);
            int outer = in.enter();
            parsed.add(parseItem());
            in.leave(outer);
        }
        return parsed.isEmpty() ? Query.ALL : new Query(parsed);
    }

    private Query.Item parseItem() {
        List<String> types = new ArrayList<>();
        List<Tag> tags = new ArrayList<>();
        for (int field = in.field(); field != 0; field = in.field()) {
            Require.atMost("query.items", "count", ++terms, TERMS_MAX);
            switch (field) {
                case TYPES_FIELD_NUMBER -> types.add(names.name("query.items.types"));
                case TAGS_FIELD_NUMBER ->
                        tags.add(names.tag("query.items.tags.key", "query.items.tags.value"));
                default -> throw unknown(field);
            }
        }
        if (types.contains("")) {
            throw RefusedException.invalid("query.items.types", "contains an empty type");
        }
        return new Query.Item(types, tags);
    }

    /// A query means something else without one of its fields.
    private static RefusedException unknown(int field) {
        return RefusedException.invalid("query", "this server does not know field " + field);
    }
}
