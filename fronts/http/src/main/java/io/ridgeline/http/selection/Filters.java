package io.ridgeline.http.selection;

import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.Query;
import io.ridgeline.api.v1.Tag;
import io.ridgeline.http.exchange.JsonValue;
import io.ridgeline.http.exchange.Parameters;
import io.ridgeline.http.exchange.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Parses filters and queries.
public final class Filters {
    private static final List<String> PARAMETERS =
            List.of(
                    "prefix",
                    "type",
                    "tag",
                    "query",
                    "streamPattern",
                    "typePattern",
                    "erasureNotices");

    private Filters() {}

    /// {@return the query parameters of a route with a filter}
    public static List<String> parametersAnd(String... others) {
        return Stream.concat(Stream.of(others), PARAMETERS.stream()).toList();
    }

    /// {@return the filter in the query parameters}
    public static Filter of(Parameters parameters) {
        Filter.Builder filter =
                Filter.newBuilder()
                        .addAllStreamPrefixes(parameters.all("prefix"))
                        .addAllTypes(parameters.all("type"));
        for (String tag : parameters.all("tag")) {
            String[] parts = tag.split("=", 2);
            if (parts.length < 2) {
                throw Problem.invalid("tag", "is '" + tag + "'; expected KEY=VALUE");
            }
            filter.addTags(Tag.newBuilder().setKey(parts[0]).setValue(parts[1]));
        }
        parameters
                .text("query")
                .ifPresent(json -> filter.setQuery(query(JsonValue.parse("query", json))));
        parameters.text("streamPattern").ifPresent(filter::setStreamPattern);
        parameters.text("typePattern").ifPresent(filter::setTypePattern);
        filter.setErasureNotices(parameters.isChosen("erasureNotices", "false", "true"));
        return filter.build();
    }

    /// {@return the filter in an object}
    public static Filter of(JsonValue json) {
        JsonValue.Fields fields =
                json.fields(
                        "prefixes",
                        "types",
                        "tags",
                        "query",
                        "streamPattern",
                        "typePattern",
                        "erasureNotices");
        Filter.Builder filter = Filter.newBuilder();
        fields.get("prefixes").map(JsonValue::texts).ifPresent(filter::addAllStreamPrefixes);
        fields.get("types").map(JsonValue::texts).ifPresent(filter::addAllTypes);
        fields.get("tags").map(Filters::tags).ifPresent(filter::addAllTags);
        fields.get("query").map(Filters::query).ifPresent(filter::setQuery);
        fields.text("streamPattern").ifPresent(filter::setStreamPattern);
        fields.text("typePattern").ifPresent(filter::setTypePattern);
        fields.get("erasureNotices").map(JsonValue::flag).ifPresent(filter::setErasureNotices);
        return filter.build();
    }

    /// {@return the query in an array of objects with `types` and `tags`}
    public static Query query(JsonValue json) {
        Query.Builder query = Query.newBuilder();
        for (JsonValue element : json.elements()) {
            JsonValue.Fields fields = element.fields("types", "tags");
            Query.Item.Builder item = query.addItemsBuilder();
            fields.get("types").map(JsonValue::texts).ifPresent(item::addAllTypes);
            fields.get("tags").map(Filters::tags).ifPresent(item::addAllTags);
        }
        return query.build();
    }

    /// {@return the tags in an object, which has the same form as in an event}
    public static List<Tag> tags(JsonValue json) {
        List<Tag> tags = new ArrayList<>();
        json.entries()
                .forEach((key, values) -> {
                    for (String value :
                            values.isArray() ? values.texts() : List.of(values.text())) {
                        tags.add(Tag.newBuilder().setKey(key).setValue(value).build());
                    }
                });
        return tags;
    }
}
