package io.ridgeline.console;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/// Answers the requests for the causes and the effects of an event, by its [Causation].
final class CauseQueries {
    private static final int CAUSES_MAX = 20;
    private static final int TEXT_LENGTH_MAX = 200;

    private CauseQueries() {}

    /// {@return an event, and its `causes` with the earliest first} `gap` tells why the chain does
    /// not reach an event without a cause.
    static JsonFields causes(RidgelineClient client, Parameters parameters, EventDecoder decoder) {
        RecordedEvent event = EventQueries.find(client, parameters);
        Causation causation = Causation.of(event.metadataText());
        List<JsonFields> causes = new ArrayList<>();
        String gap = follow(client, event, causes, decoder);
        return new JsonFields()
                .put("event", EventQueries.summary(event, decoder.decode(event)))
                .put("correlationId", shortened(causation.correlationId()))
                .put("traceparent", shortened(causation.traceparent()))
                .put("causes", causes.reversed())
                .put("gap", gap);
    }

    /// Adds the causes of an event to a list, the nearest first.
    ///
    /// @return the reason why there may be more; empty if the last one names no cause
    private static String follow(
            RidgelineClient client,
            RecordedEvent event,
            List<JsonFields> causes,
            EventDecoder decoder) {
        Set<UUID> seen = new HashSet<>(Set.of(event.id()));
        RecordedEvent effect = event;
        while (true) {
            Causation causation = Causation.of(effect.metadataText());
            UUID id = causation.cause().orElse(null);
            if (effect.isSkipped()) {
                return "the first event here was skipped or erased, so its cause is not known";
            } else if (causation.causationId().isEmpty()) {
                return "";
            } else if (id == null) {
                return "the cause '%s' is not the id of an event"
                        .formatted(shortened(causation.causationId()));
            } else if (!seen.add(id)) {
                return "the causes form a circle, which leads back to " + id;
            } else if (causes.size() == CAUSES_MAX) {
                return "there are earlier causes; select the first event here to see them";
            }
            try {
                effect = client.get(id).orElse(null);
            } catch (RidgelineException e) {
                return "the cause %s cannot be looked up: %s".formatted(id, e.getMessage());
            }
            if (effect == null) {
                return "the cause %s was not found: it is not an event, was deleted, or is in a stream that you may not read"
                        .formatted(id);
            }
            causes.add(EventQueries.summary(effect, decoder.decode(effect)));
        }
    }

    /// {@return a [ScanStep] for the events that those with the given `ids` have caused, directly
    /// or not} It looks forward in the cluster order, where an effect follows the cause that its
    /// writer has read. For imported events, the page begins at the oldest one.
    static JsonFields effects(RidgelineClient client, Parameters parameters, EventDecoder decoder) {
        Set<UUID> known = new HashSet<>();
        for (String id : parameters.list("ids")) {
            known.add(
                    Ids.parse(id)
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "ids has '%s'; enter whole UUIDs".formatted(id))));
        }
        Read all = client.read(Source.all()).processStreams();
        return ScanStep.forward(
                parameters.text("after").isEmpty()
                        ? all
                        : all.afterOrdinal(parameters.ordinal("after")),
                event -> {
                    Optional<UUID> cause =
                            Causation.of(event.metadataText()).cause().filter(known::contains);
                    cause.ifPresent(_ -> known.add(event.id()));
                    return cause.map(id ->
                            EventQueries.summary(event, decoder.decode(event)).put("cause", id));
                });
    }

    private static String shortened(String text) {
        return EventQueries.beginning(text, TEXT_LENGTH_MAX);
    }
}
