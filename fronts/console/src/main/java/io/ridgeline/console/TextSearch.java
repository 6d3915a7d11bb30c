package io.ridgeline.console;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds a text in the data and the metadata of events, in upper or lower case. Binary data is
/// searched as it is shown: decoded by its schema.
final class TextSearch {
    private static final int TEXT_LENGTH_MAX = 200;
    private static final int LENGTH_BEFORE = 30;
    private static final int LENGTH_AFTER = 200;

    private final Pattern pattern;
    private final EventDecoder decoder;
    private final AtomicInteger undecoded = new AtomicInteger();

    TextSearch(String text, EventDecoder decoder) {
        if (text.isEmpty() || text.length() > TEXT_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "the text has %d characters; enter 1 to %d"
                            .formatted(text.length(), TEXT_LENGTH_MAX));
        }
        pattern =
                Pattern.compile(
                        text, Pattern.LITERAL | Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
        this.decoder = decoder;
    }

    /// {@return a [ScanStep], with the number of events that were searched `undecoded`} The text is
    /// optional, since other fields have no index either.
    static JsonFields step(RidgelineClient client, Parameters parameters, EventDecoder decoder) {
        String text = parameters.text("text");
        TextSearch search = text.isEmpty() ? null : new TextSearch(text, decoder);
        JsonFields step =
                ScanStep.backward(
                        client,
                        EventSelection.of(parameters),
                        parameters,
                        ScanStep.ITEMS,
                        event ->
                                search == null
                                        ? Optional.of(
                                                EventQueries.summary(event, decoder.decode(event)))
                                        : search.find(event));
        return step.put("undecoded", search == null ? 0 : search.undecoded());
    }

    /// {@return the number of events so far of which only the raw bytes were searched} Any thread
    /// may ask.
    int undecoded() {
        return undecoded.get();
    }

    /// {@return the row of an event with its first `match`; empty if it lacks the text}
    Optional<JsonFields> find(RecordedEvent event) {
        EventDecoder.Result result = decoder.decode(event);
        if (result instanceof EventDecoder.Failed) {
            undecoded.incrementAndGet();
        }
        String data =
                result instanceof EventDecoder.Decoded decoded ? decoded.json() : event.dataText();
        return excerpt("data", data)
                .or(() -> excerpt("metadata", event.metadataText()))
                .map(match -> EventQueries.summary(event, result).put("match", match));
    }

    private Optional<JsonFields> excerpt(String part, String content) {
        Matcher found = pattern.matcher(content);
        if (!found.find()) {
            return Optional.empty();
        }
        int start = Math.max(0, found.start() - LENGTH_BEFORE);
        if (Character.isLowSurrogate(content.charAt(start)) && start > 0) {
            start--;
        }
        return Optional.of(
                new JsonFields()
                        .put("part", part)
                        .put(
                                "before",
                                (start > 0 ? "…" : "") + content.substring(start, found.start()))
                        .put("text", found.group())
                        .put(
                                "after",
                                EventQueries.beginning(
                                        content.substring(found.end()), LENGTH_AFTER)));
    }
}
