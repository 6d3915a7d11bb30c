package io.ridgeline.console;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamRange;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Answers the requests of readers about streams.
final class StreamQueries {
    /// The key of the tags with which the nodes mark metadata as enforced.
    private static final String ENFORCED_TAG = "$limits";

    private StreamQueries() {}

    /// {@return a [ScanStep] for the newest event of each stream} Later steps can
    /// repeat a stream.
    static JsonFields recent(RidgelineClient client, Parameters parameters, EventDecoder decoder) {
        EventSelection all = new EventSelection(Source.all(), parameters.text("prefix"), "", null);
        Set<List<String>> seen = new HashSet<>();
        return ScanStep.backward(
                all.newestFirst(client, parameters),
                all.source(),
                event ->
                        seen.add(List.of(event.stream(), event.partitionKey()))
                                ? Optional.of(EventQueries.summary(event, decoder.decode(event)))
                                : Optional.empty());
    }

    /// {@return the versions of a stream, its metadata, and the rule of retention that covers it}
    static JsonFields details(RidgelineClient client, Parameters parameters) {
        String stream = parameters.name("stream");
        String key = parameters.text("key").isEmpty() ? stream : parameters.text("key");
        StreamRange range = client.range(stream, key);
        return new JsonFields()
                .put("firstVersion", range.firstVersion())
                .put("lastVersion", range.lastVersion())
                .put("isDeleted", client.isDeleted(stream, key))
                .put(
                        "metadata",
                        client.read(Source.stream(ReservedNames.METADATA_PREFIX + stream, key))
                                .backward()
                                .first()
                                .map(StreamQueries::metadata)
                                .orElse(null))
                .put(
                        "rule",
                        ruleOf(stream, client.retention().list())
                                .map(StreamQueries::rule)
                                .orElse(null))
                .put("doubts", client.retention().doubts());
    }

    private static JsonFields metadata(RecordedEvent event) {
        return new JsonFields()
                .put("version", event.version())
                .put("isEnforced", !event.tagValues(ENFORCED_TAG).isEmpty())
                .put("data", EventQueries.content(event.data()));
    }

    /// {@return the rule with the whole name of a stream, or else with its longest prefix}
    static Optional<RetentionRule> ruleOf(String stream, List<RetentionRule> rules) {
        return rules.stream()
                .filter(rule ->
                        rule.isWholeName()
                                ? stream.equals(rule.prefix())
                                : stream.startsWith(rule.prefix()))
                .max(
                        Comparator.comparing(RetentionRule::isWholeName)
                                .thenComparingInt(rule -> rule.prefix().length()));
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
