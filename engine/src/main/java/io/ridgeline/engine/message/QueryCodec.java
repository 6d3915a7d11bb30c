package io.ridgeline.engine.message;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.Tag;
import java.util.ArrayList;
import java.util.List;

/// The encoding of a query in messages between nodes.
public final class QueryCodec {
    private QueryCodec() {}

    /// Writes a query.
    public static void encode(Query query, ByteWriter out) {
        out.varint(query.items().size());
        for (Query.Item item : query.items()) {
            out.strings(item.types());
            out.varint(item.tags().size());
            for (Tag tag : item.tags()) {
                out.string(tag.key());
                out.string(tag.value());
            }
        }
    }

    /// Reads a query.
    ///
    /// @throws MalformedDataException if it is damaged
    public static Query decode(ByteReader in) {
        List<Query.Item> items = new ArrayList<>();
        for (int left = in.count(2); left > 0; left--) {
            List<String> types = in.strings();
            List<Tag> tags = new ArrayList<>();
            for (int tagsLeft = in.count(2); tagsLeft > 0; tagsLeft--) {
                tags.add(new Tag(in.string(), in.string()));
            }
            items.add(new Query.Item(types, tags));
        }
        if (items.isEmpty()) {
            throw new MalformedDataException("query without items");
        }
        return new Query(items);
    }
}
