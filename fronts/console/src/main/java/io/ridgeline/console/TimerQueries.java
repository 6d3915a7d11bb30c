package io.ridgeline.console;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.admin.json.TimerJson;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.TimerListing;

/// Answers the requests about timers.
final class TimerQueries {
    private static final int TIMERS_PER_PAGE = 50;

    private TimerQueries() {}

    /// {@return a page of the pending timers, and the parameters for the next one}
    static JsonFields timers(RidgelineClient client, Parameters parameters) {
        TimerListing timers = client.timers().list();
        if (!parameters.text("stream").isEmpty()) {
            timers = timers.ofStream(parameters.text("stream"), parameters.text("key"));
        }
        if (parameters.flag("due")) {
            timers = timers.onlyDue();
        }
        TimerListing.Page page = timers.page(parameters.text("page"), TIMERS_PER_PAGE);
        String next = page.nextPageToken();
        String key = parameters.text("key");
        return new JsonFields()
                .put(
                        "items",
                        page.timers().stream()
                                .filter(each -> key.isEmpty() || key.equals(each.partitionKey()))
                                .toList(),
                        TimerJson::summary)
                .put("next", next.isEmpty() ? null : new JsonFields().put("page", next));
    }
}
