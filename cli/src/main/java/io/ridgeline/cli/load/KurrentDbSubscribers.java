package io.ridgeline.cli.load;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.output.TerminalText;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the subscribers of KurrentDB need after an import, once they have handled all events there.
///
/// @param position that of the newest event here; null if there is none
/// @param categories the revision of the last link, by the name of its stream; empty unless the
///   import was complete
/// @param persistent the persistent subscriptions, each as `STREAM::GROUP`; null if the source has
///   not listed them
record KurrentDbSubscribers(
        @Nullable Long position, Map<String, Long> categories, @Nullable List<String> persistent) {
    /// If streams are named by UUIDs, each is a category.
    private static final int PRINTED_CATEGORIES_MAX = 20;

    JsonFields json() {
        JsonFields revisions = new JsonFields();
        categories.forEach(revisions::put);
        JsonFields fields = new JsonFields().put("categories", revisions);
        if (position != null) {
            fields.put("position", position.toString());
        }
        return persistent == null ? fields : fields.put("persistentSubscriptions", persistent);
    }

    void print(Terminal terminal) {
        if (position != null) {
            terminal.line("subscribers that have caught up continue after:");
            terminal.line("  $all  position " + position);
        }
        categories.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(PRINTED_CATEGORIES_MAX)
                .forEach(each ->
                        terminal.line(
                                "  "
                                        + TerminalText.escapeLine(each.getKey())
                                        + "  revision "
                                        + each.getValue()));
        if (categories.size() > PRINTED_CATEGORIES_MAX) {
            terminal.line("  --json has the smaller categories, too");
        }
        if (persistent == null) {
            terminal.line(
                    "KurrentDB has not listed its persistent subscriptions; replay their parked messages there, and create them here, from the end");
        } else if (!persistent.isEmpty()) {
            terminal.line(
                    "replay the parked messages of these persistent subscriptions there, and create them here, from the end:");
            persistent.forEach(each -> terminal.line("  " + TerminalText.escapeLine(each)));
        }
    }
}
