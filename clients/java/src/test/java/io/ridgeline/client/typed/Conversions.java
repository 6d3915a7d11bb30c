package io.ridgeline.client.typed;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.StoredEvents;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/// Converts records as an application does, without a node.
record Conversions(JsonMapping json) {
    /// Nothing is sent.
    private static final RidgelineClient CLIENT = RidgelineClient.connect("localhost:1");

    static final Conversions JACKSON_2 = new Conversions(new Jackson2Mapping());
    static final Conversions JACKSON_3 = new Conversions(new Jackson3Mapping());

    static List<Conversions> defaults() {
        return List.of(JACKSON_2, JACKSON_3);
    }

    static List<Conversions> snakeCase() {
        return List.of(
                new Conversions(
                        new Jackson2Mapping(
                                new ObjectMapper()
                                        .disable(
                                                com.fasterxml.jackson.databind
                                                        .DeserializationFeature
                                                        .FAIL_ON_UNKNOWN_PROPERTIES)
                                        .setPropertyNamingStrategy(
                                                PropertyNamingStrategies.SNAKE_CASE))),
                new Conversions(
                        new Jackson3Mapping(
                                JsonMapper.builder()
                                        .propertyNamingStrategy(
                                                tools.jackson.databind.PropertyNamingStrategies
                                                        .SNAKE_CASE)
                                        .build())));
    }

    TypedClient client(EventTypes<?>... declared) {
        return TypedClient.of(CLIENT, json, List.of(declared));
    }

    <E> RecordedEvent write(Class<E> record, E event) {
        return StoredEvents.of(client().events(record).encode(event));
    }

    <E> E read(Class<E> record, RecordedEvent stored) {
        return client().events(record).decode(stored).orElseThrow();
    }

    <E> E read(Class<E> record, String data) {
        return read(record, 0, data);
    }

    <E> E read(Class<E> record, int schema, String data) {
        String type = EventTypes.of(record).names().iterator().next();
        return read(record, StoredEvents.of(EventData.json(type, data).withSchemaId(schema)));
    }

    <E> E copy(Class<E> record, E event) {
        return read(record, write(record, event));
    }

    @Override
    public String toString() {
        return json.getClass().getSimpleName();
    }
}
