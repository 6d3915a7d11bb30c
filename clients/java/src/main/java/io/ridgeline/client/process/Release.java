package io.ridgeline.client.process;

import static io.ridgeline.client.process.JsonNames.array;
import static io.ridgeline.client.process.JsonNames.names;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.typed.EventTypes;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The types that one release of an application knows for a process. Releases that agree in them
/// count as one. All lists are sorted.
///
/// @param prefixes empty for all streams
/// @param timers the types on which it decides when a timer fires
/// @param events the types of all its own events
/// @param handled those for which it has a handler
/// @param withdrawn see [ProcessDefinition.Builder#withdraw]
/// @param withdrawnPrefixes see [ProcessDefinition.Builder#withdrawPrefix]
record Release(
        String process,
        List<String> prefixes,
        SortedMap<String, Input> inputs,
        List<String> timers,
        List<String> events,
        List<String> handled,
        List<String> withdrawn,
        List<String> withdrawnPrefixes) {
    static final String TYPE = "ProcessReleased";

    /// @param keyAfter empty if the key is in the content
    /// @param isOwn whether the record is one of the process's own events
    /// @param components the names of the record's components, by which a new name is recognised
    record Input(String keyAfter, boolean isOwn, List<String> components) {}

    static Release of(ProcessDefinition<?, ?> process) {
        SortedMap<String, Input> inputs = new TreeMap<>();
        List<String> timers = new ArrayList<>();
        for (ProcessDefinition.Input<?, ?> input : process.inputs()) {
            EventTypes<?> types = EventTypes.of(input.type());
            for (String type : types.names()) {
                Class<?> record = types.recordOf(type).orElseThrow();
                boolean isOwn = process.events().isAssignableFrom(record);
                if (input.keyOf() == null) {
                    timers.add(type);
                } else {
                    inputs.put(type, new Input(input.keyAfter(), isOwn, componentsOf(record)));
                }
            }
        }
        List<String> prefixes = Prefixes.beginningsOf(process.streamPrefixes());
        return new Release(
                process.name(),
                sorted(prefixes.stream().map(Prefixes::of).toList()),
                inputs,
                sorted(timers),
                sorted(EventTypes.of(process.events()).names()),
                sorted(process.handledTypes()),
                sorted(process.withdrawn()),
                sorted(process.withdrawnPrefixes().stream().map(Prefixes::of).toList()));
    }

    private static List<String> componentsOf(Class<?> record) {
        return Arrays.stream(record.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .map(field -> field.getName())
                .sorted()
                .toList();
    }

    private static List<String> sorted(Collection<String> names) {
        return List.copyOf(new TreeSet<>(names));
    }

    /// {@return a short text that follows from the content}
    String id() {
        return UUID.nameUUIDFromBytes(json().getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, 8);
    }

    /// {@return whether it decides on an event: as an input, or as the event of one of its timers}
    boolean takes(RecordedEvent event) {
        ProcessStreams streams = new ProcessStreams(process);
        if (streams.isTimer(event)) {
            return timers.contains(event.type());
        }
        Input input = inputs.get(event.type());
        if (input == null) {
            return false;
        }
        boolean isSelected =
                event.stream().startsWith(streams.eventsPrefix())
                        ? input.isOwn
                        : prefixes.isEmpty() || prefixes.stream().anyMatch(it -> has(it, event));
        return isSelected && (input.keyAfter.isEmpty() || has(input.keyAfter, event));
    }

    boolean hasWithdrawals() {
        return !withdrawn.isEmpty() || !withdrawnPrefixes.isEmpty();
    }

    /// {@return whether it gives up an event, by its type or by its stream}
    boolean withdraws(RecordedEvent event) {
        return withdrawn.contains(event.type())
                || (withdrawnPrefixes.stream().anyMatch(it -> has(it, event))
                        && !new ProcessStreams(process).isTimer(event)
                        && !takes(event));
    }

    /// {@return the prefix by which it takes an input that another release does not select}
    String prefixAddedTo(Release other, RecordedEvent event) {
        Input input = inputs.get(event.type());
        Stream<String> keyAfter = input == null ? Stream.empty() : Stream.of(input.keyAfter());
        return Stream.concat(prefixes.stream(), keyAfter)
                .filter(it -> !it.isEmpty() && has(it, event) && !other.prefixes.contains(it))
                .findFirst()
                .orElse("*");
    }

    private static boolean has(String prefix, RecordedEvent event) {
        return Prefixes.indexAfter(Prefixes.withoutStar(prefix), event.stream()) >= 0;
    }

    /// Checks that no input of an earlier release seems to have a new name in this one, which would
    /// pass over the events with the old name.
    ///
    /// @param known the types that the sealed interfaces of this release's inputs have
    void requireNoRenameSince(Release earlier, Set<String> known) {
        earlier.inputs.forEach((type, before) -> {
            if (known.contains(type) || withdrawn.contains(type)) {
                return;
            }
            String twins =
                    inputs.keySet().stream()
                            .filter(it -> !earlier.inputs.containsKey(it))
                            .filter(it -> before.equals(inputs.get(it)))
                            .collect(Collectors.joining(" or "));
            if (!twins.isEmpty()) {
                throw new IllegalStateException(
                        "process %s took the input %s in its last release, and takes %s with the same components instead. If you renamed the record, give it @EventType(\"%2$s\"). Otherwise add withdraw(\"%2$s\") to the definition, or withdrawn = \"%2$s\" to @ProcessManager"
                                .formatted(process, type, twins));
            }
        });
    }

    EventData encode() {
        return EventData.json(TYPE, json());
    }

    private String json() {
        JsonObject byType = new JsonObject();
        inputs.forEach((type, input) -> {
            JsonObject each = new JsonObject();
            each.addProperty("keyAfter", input.keyAfter);
            each.addProperty("own", input.isOwn);
            each.add("components", array(input.components));
            byType.add(type, each);
        });
        JsonObject json = new JsonObject();
        json.add("prefixes", array(prefixes));
        json.add("inputs", byType);
        json.add("timers", array(timers));
        json.add("events", array(events));
        json.add("handled", array(handled));
        json.add("withdrawn", array(withdrawn));
        json.add("withdrawnPrefixes", array(withdrawnPrefixes));
        return json.toString();
    }

    static Release decode(String process, RecordedEvent stored) {
        JsonObject json = JsonParser.parseString(stored.dataText()).getAsJsonObject();
        SortedMap<String, Input> inputs = new TreeMap<>();
        json.getAsJsonObject("inputs")
                .asMap()
                .forEach((type, value) -> {
                    JsonObject each = value.getAsJsonObject();
                    inputs.put(
                            type,
                            new Input(
                                    each.get("keyAfter").getAsString(),
                                    each.get("own").getAsBoolean(),
                                    names(each, "components")));
                });
        return new Release(
                process,
                names(json, "prefixes"),
                inputs,
                names(json, "timers"),
                names(json, "events"),
                names(json, "handled"),
                names(json, "withdrawn"),
                names(json, "withdrawnPrefixes"));
    }
}
