package io.ridgeline.client.process;

import static io.ridgeline.client.process.JsonNames.array;
import static io.ridgeline.client.process.JsonNames.names;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.Correlation;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import java.util.List;

/// The last event of each decision, also of one without effect. Otherwise an input that is
/// delivered again would meet a later state, and could take effect there.
///
/// @param input the version of the input's reference in the inbox
/// @param timersSet the timers that the decision has set
/// @param timersEnded those that it has cancelled, or whose event was its input
record DecisionRecord(
        long input, List<String> timersSet, List<String> timersEnded, boolean hasEnded) {
    static final String TYPE = ReservedNames.PROCESS_DECIDED_TYPE;

    static DecisionRecord decode(RecordedEvent stored) {
        JsonObject json = JsonParser.parseString(stored.dataText()).getAsJsonObject();
        return new DecisionRecord(
                json.get("input").getAsLong(),
                names(json, "timersSet"),
                names(json, "timersEnded"),
                json.get("ended").getAsBoolean());
    }

    /// {@return the event, with this thread's cause, which the events of timers inherit}
    EventData encode() {
        JsonObject json = new JsonObject();
        json.addProperty("input", input);
        json.add("timersSet", array(timersSet));
        json.add("timersEnded", array(timersEnded));
        json.addProperty("ended", hasEnded);
        return Correlation.addTo(EventData.json(TYPE, json.toString()));
    }
}
