package io.ridgeline.console;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.client.Compatibility;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.client.Schemas;
import io.ridgeline.spi.schema.InvalidSchemaException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Answers the requests about the schema registry.
final class SchemaQueries {
    private static final int SCHEMAS_MAX = 500;

    private SchemaQueries() {}

    /// {@return the schemas of the types with a prefix, and their number}
    static JsonFields schemas(RidgelineClient client, Parameters parameters) {
        List<Schemas.Summary> all =
                client.schemas().list("").stream()
                        .filter(each ->
                                each.type()
                                        .startsWith(
                                                Prefixes.beginningOf(parameters.text("prefix"))))
                        .toList();
        Map<String, Compatibility> rules = client.schemas().rules();
        return new JsonFields()
                .put(
                        "items",
                        all.subList(0, Math.min(all.size(), SCHEMAS_MAX)),
                        each ->
                                new JsonFields()
                                        .put("type", each.type())
                                        .put("schemaId", each.schemaId())
                                        .put("format", each.format())
                                        .put("registered", each.registered())
                                        .put(
                                                "compatibility",
                                                ruleOf(each.type(), rules).orElse(null)))
                .put("total", all.size());
    }

    /// {@return the rule for a type, or else that with its longest prefix}
    private static Optional<Compatibility> ruleOf(String type, Map<String, Compatibility> rules) {
        return Optional.ofNullable(rules.get(type))
                .or(() ->
                        rules.keySet().stream()
                                .filter(types ->
                                        Prefixes.hasStar(types)
                                                && type.startsWith(Prefixes.withoutStar(types)))
                                .max(Comparator.comparingInt(String::length))
                                .map(rules::get));
    }

    /// {@return one schema with its definition, which is an outline if the source is binary}
    static JsonFields schema(RidgelineClient client, Parameters parameters, SchemaPlugins plugins) {
        int schemaId = Math.max(1, Objects.requireNonNullElse(parameters.count("id"), 1));
        SchemaDefinition source = client.schemas().get(parameters.name("type"), schemaId);
        Optional<String> outline = outline(source, plugins);
        byte[] shown =
                outline.map(text -> text.getBytes(StandardCharsets.UTF_8)).orElseGet(source::bytes);
        return new JsonFields()
                .put("schemaId", schemaId)
                .put("format", source.format())
                .put("isOutline", outline.isPresent())
                .put("definition", EventQueries.content(ByteBuffer.wrap(shown)));
    }

    private static Optional<String> outline(SchemaDefinition source, SchemaPlugins plugins) {
        try {
            return SchemaPlugins.call(plugins.parse(source)::toText);
        } catch (InvalidSchemaException _) {
            // Without the plugin, the source can still be shown.
            return Optional.empty();
        }
    }
}
