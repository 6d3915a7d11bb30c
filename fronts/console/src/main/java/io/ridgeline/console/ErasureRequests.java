package io.ridgeline.console;

import io.ridgeline.admin.json.ErasureJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EraseResult;
import io.ridgeline.client.RidgelineClient;
import java.util.TreeSet;

/// Answers the requests that erase events, and that ask for the receipt.
final class ErasureRequests {
    private ErasureRequests() {}

    /// Erases events, or counts them in a dry run, which is the default.
    static JsonFields erase(RidgelineClient client, Parameters parameters) {
        Erase events = selection(parameters);
        EraseResult preview = client.erasures().preview(events);
        String token =
                parameters.requireToken(
                        streamsOf(preview), "the selection has other streams by now");
        boolean executes = parameters.flag("execute");
        EraseResult result = executes ? client.erasures().erase(events) : preview;
        return ErasureJson.result(result, !executes)
                .put("token", token)
                .put("changes", result.events() > 0 || result.isLowerBound());
    }

    /// Further events of the same streams are erased, too. The examples of many streams vary, and
    /// so does a count that ran out of time.
    private static String streamsOf(EraseResult preview) {
        if (preview.isLowerBound()) {
            return "many";
        }
        return preview.streams() > preview.exampleStreams().size()
                ? Long.toString(preview.streams())
                : new TreeSet<>(preview.exampleStreams()).toString();
    }

    static JsonFields receipt(RidgelineClient client) {
        return ErasureJson.receipt(client.erasures().receipt());
    }

    /// Spaces at the ends belong to names and tags.
    private static Erase selection(Parameters parameters) {
        Erase events =
                switch (parameters.required("by")) {
                    case "stream" -> Erase.stream(parameters.text("stream"));
                    case "key" -> Erase.key(parameters.text("key"));
                    case "tag" -> Erase.tag(parameters.text("tagKey"), parameters.text("tagValue"));
                    case "event" -> Erase.event(parameters.id("id"));
                    default ->
                            throw new IllegalArgumentException(
                                    "there is no such selection; reload the page");
                };
        return events.underKey(parameters.text("partitionKey"));
    }
}
