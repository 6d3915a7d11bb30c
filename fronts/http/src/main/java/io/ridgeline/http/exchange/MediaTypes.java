package io.ridgeline.http.exchange;

import io.ridgeline.api.forms.CloudEventJson;
import io.ridgeline.runtime.refusal.Refusal;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The media types of the API, and the choice among them.
public final class MediaTypes {
    /// One JSON value.
    public static final String JSON = "application/json";

    /// One JSON value on each line.
    public static final String LINES = "application/x-ndjson";

    /// Another name for [#LINES].
    public static final String JSONL = "application/jsonl";

    /// Server-sent events.
    public static final String EVENT_STREAM = "text/event-stream";

    /// A CloudEvent in its structured mode.
    public static final String CLOUD_EVENT = CloudEventJson.MEDIA_TYPE;

    /// An array of CloudEvents.
    public static final String CLOUD_EVENTS = CloudEventJson.BATCH_MEDIA_TYPE;

    private static final Pattern WEIGHT = Pattern.compile("(?i);\\s*q=([01](?:\\.[0-9]*)?)");

    private MediaTypes() {}

    /// {@return a type in lower case and without its parameters; empty for none}
    public static String withoutParameters(@Nullable String type) {
        if (type == null) {
            return "";
        }
        int end = type.indexOf(';');
        return (end < 0 ? type : type.substring(0, end)).strip().toLowerCase(Locale.ROOT);
    }

    /// {@return the type that a request prefers, by RFC 9110, section 12.5.1} Of those with the
    /// same weight, one that it names comes before those that only a wildcard matches.
    ///
    /// @param offered the default comes first
    public static String choose(HttpServerRequest request, List<String> offered) {
        String accept = String.join(",", request.headers().getAll(HttpHeaders.ACCEPT));
        if (accept.isBlank()) {
            return offered.getFirst();
        }
        Map<String, Double> weights = new HashMap<>();
        for (String range : accept.split(",", -1)) {
            Matcher weight = WEIGHT.matcher(range);
            weights.put(
                    withoutParameters(range),
                    weight.find() ? Double.parseDouble(weight.group(1)) : 1);
        }
        String best = null;
        double bestWeight = 0;
        for (String type : offered) {
            double weight =
                    weights.getOrDefault(
                            type,
                            weights.getOrDefault(
                                    type.substring(0, type.indexOf('/')) + "/*",
                                    weights.getOrDefault("*/*", 0.0)));
            if (weight > bestWeight
                    || (weight == bestWeight
                            && best != null
                            && weights.containsKey(type)
                            && !weights.containsKey(best))) {
                best = type;
                bestWeight = weight;
            }
        }
        if (best == null) {
            throw new Problem(
                    406,
                    Refusal.invalid(
                            "Accept",
                            "is '%s'; there are %s".formatted(accept, String.join(", ", offered))));
        }
        return best;
    }

    /// Checks the type of the body of a request.
    ///
    /// @throws Problem if it is not one of the accepted ones
    public static void require(HttpServerRequest request, List<String> accepted) {
        String type = withoutParameters(request.getHeader(HttpHeaders.CONTENT_TYPE));
        if (!accepted.contains(type)) {
            throw new Problem(
                    415,
                    Refusal.invalid(
                            "Content-Type",
                            "is %s; expected %s (curl: add -H 'Content-Type: application/json')"
                                    .formatted(
                                            type.isEmpty() ? "missing" : "'" + type + "'",
                                            String.join(", ", accepted))));
        }
    }
}
