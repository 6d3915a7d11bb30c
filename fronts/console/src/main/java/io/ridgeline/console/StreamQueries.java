package io.ridgeline.console;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamRange;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Answers the requests of readers about streams.
final class StreamQueries {
    /// Covers the 1,000 streams that the page can show, and those of one more run.
    private static final int RECENT_ITEMS_MAX = 1_100;

    /// The key of the tags with which the nodes mark metadata as enforced.
    private static final String LIMITS_TAG = "$limits";

    /// The value of that tag with the enforced age in seconds and the count, each 0 for no limit.
    private static final Pattern LIMITS = Pattern.compile("([0-9]{1,19})/([0-9]{1,19})");

    /// The value for limits that delete only together with a rule from metadata.
    private static final String NEEDS_RULE = "rule";

    private StreamQueries() {}

    /// {@return a [ScanStep] for the newest event of each stream} Later steps can repeat a stream,
    /// so the page asks for more `items` than it has.
    static JsonFields recent(RidgelineClient client, Parameters parameters, EventDecoder decoder) {
        EventSelection all =
                new EventSelection(
                        Source.all(), Prefixes.beginningOf(parameters.text("prefix")), "", null);
        Set<List<String>> seen = new HashSet<>();
        return ScanStep.backward(
                client,
                all,
                parameters,
                Math.clamp(
                        Objects.requireNonNullElse(parameters.count("items"), ScanStep.ITEMS),
                        1,
                        RECENT_ITEMS_MAX),
                event ->
                        seen.add(List.of(event.stream(), event.partitionKey()))
                                ? Optional.of(EventQueries.summary(event, decoder.decode(event)))
                                : Optional.empty());
    }

    /// {@return the versions of a stream, its metadata, and the rule of retention that covers it}
    static JsonFields details(RidgelineClient client, Parameters parameters) {
        String stream = parameters.name("stream");
        String key = parameters.text("key").isEmpty() ? stream : parameters.text("key");
        StreamRange range = client.range(stream, parameters.text("key"));
        Optional<RecordedEvent> metadata =
                client.read(Source.stream(ReservedNames.METADATA_PREFIX + stream, key))
                        .backward()
                        .first();
        List<RetentionRule> covering = client.retention().list(stream);
        Optional<RetentionRule> rule =
                covering.reversed().stream().filter(each -> !each.isFromMetadata()).findFirst();
        Optional<RetentionRule> metadataRule =
                covering.stream()
                        .filter(each -> each.isFromMetadata() && key.equals(stream))
                        .findFirst();
        boolean mayHaveLimits = !covering.isEmpty() || metadata.isPresent();
        return new JsonFields()
                .put("firstVersion", range.firstVersion())
                .put("lastVersion", range.lastVersion())
                .put("isDeleted", range.count() <= 0 && client.isDeleted(stream, key))
                .put(
                        "metadata",
                        metadata.map(event -> metadata(event, metadataRule.isPresent()))
                                .orElse(null))
                .put("rule", rule.map(StreamQueries::rule).orElse(null))
                .put("metadataRule", metadataRule.map(StreamQueries::rule).orElse(null))
                .put("doubts", mayHaveLimits ? client.retention().doubts() : List.of());
    }

    private static JsonFields metadata(RecordedEvent event, boolean hasRule) {
        return new JsonFields()
                .put("version", event.version())
                .put("enforced", enforcedLimits(event.tagValues(LIMITS_TAG), hasRule).orElse(null))
                .put("data", EventQueries.content(event.data()));
    }

    /// {@return the limits by which a version of the metadata deletes events, each 0 for none}
    /// Empty if it was written without enforcing any, or only its `$tb`.
    ///
    /// @param hasRule whether a rule from metadata covers the stream
    static Optional<JsonFields> enforcedLimits(List<String> tagValues, boolean hasRule) {
        boolean deletes = hasRule || !tagValues.contains(NEEDS_RULE);
        return tagValues.stream()
                .map(LIMITS::matcher)
                .filter(Matcher::matches)
                .findFirst()
                .map(limits ->
                        new JsonFields()
                                .put(
                                        "maxAgeSeconds",
                                        deletes ? Long.parseLong(limits.group(1)) : 0L)
                                .put("maxCount", deletes ? Long.parseLong(limits.group(2)) : 0L));
    }

    private static JsonFields rule(RetentionRule rule) {
        return new JsonFields()
                .put("prefix", rule.prefix())
                .put("isWholeName", rule.isWholeName())
                .put("maxAgeSeconds", rule.maxAge().map(Duration::toSeconds).orElse(null))
                .put("maxCount", rule.maxCount().isPresent() ? rule.maxCount().getAsLong() : null)
                .put("ignoresGroups", rule.ignoresGroups());
    }
}
