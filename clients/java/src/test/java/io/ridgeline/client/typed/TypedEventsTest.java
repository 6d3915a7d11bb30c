package io.ridgeline.client.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.jsontype.impl.LaissezFaireSubTypeValidator;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.StoredEvents;
import io.ridgeline.client.Tag;
import io.ridgeline.client.Upcasters;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

class TypedEventsTest {
    /// No test sends anything.
    private static final RidgelineClient CLIENT = RidgelineClient.connect("localhost:1");

    private static final EventTypes<CartEvent> TYPES = EventTypes.of(CartEvent.class);

    sealed interface CartEvent {}

    sealed interface ItemEvent extends CartEvent {}

    @EventType("ItemAdded")
    record ArticleAdded(String item, int count) implements ItemEvent {}

    @EventType(schema = 2)
    record ItemRemoved(String item) implements ItemEvent {}

    record CheckedOut() implements CartEvent {}

    record CustomerId(long number) {}

    record Shared(
            @EventTag("customer") List<CustomerId> with,
            @EventTag("unit") TimeUnit unit,
            @EventTag("other") @Nullable Object other)
            implements CartEvent {}

    @AfterAll
    static void close() {
        CLIENT.close();
    }

    static List<JsonMapping> mappings() {
        return List.of(new Jackson2Mapping(), new Jackson3Mapping());
    }

    private static <E> TypedEvents<E> events(JsonMapping json, EventTypes<E> types) {
        return TypedClient.of(CLIENT, json, List.of(types)).events(types.root());
    }

    private static RecordedEvent stored(String type, String json) {
        return StoredEvents.of(EventData.json(type, json));
    }

    @ParameterizedTest
    @MethodSource("mappings")
    void aRecordIsStoredAsItsTypeAndPlainJson(JsonMapping json) {
        TypedEvents<CartEvent> events = events(json, TYPES);
        Map.<CartEvent, String>of(
                        new ArticleAdded("té", 2), "ItemAdded 0 {\"item\":\"té\",\"count\":2}",
                        new ItemRemoved("tea"), "ItemRemoved 2 {\"item\":\"tea\"}",
                        new CheckedOut(), "CheckedOut 0 {}")
                .forEach((event, expected) -> {
                    RecordedEvent read = StoredEvents.of(events.encode(event));

                    assertThat(read.type() + " " + read.schemaId() + " " + read.dataText())
                            .isEqualTo(expected);
                    assertThat(events.decode(read)).contains(event);
                });
    }

    @ParameterizedTest
    @MethodSource("mappings")
    void propertiesCanComeAndGo(JsonMapping json) {
        assertThat(events(json, TYPES).decode(stored("ItemAdded", "{\"item\":\"tea\"}")))
                .contains(new ArticleAdded("tea", 0));
        assertThat(
                        events(json, TYPES)
                                .decode(
                                        stored(
                                                "ItemAdded",
                                                "{\"item\":\"tea\",\"count\":2,\"old\":1}")))
                .contains(new ArticleAdded("tea", 2));
    }

    @ParameterizedTest
    @MethodSource("mappings")
    void dataThatDoesNotFitNamesTheEventAndTheRecord(JsonMapping json) {
        for (String data : List.of("", "null", "[1]", "{\"count\":\"many\"}", "{\"item\"")) {
            assertThatThrownBy(() -> events(json, TYPES).decode(stored("ItemAdded", data)))
                    .as(data)
                    .isInstanceOf(EventMappingException.class)
                    .hasMessageContainingAll("version 7 of stream s", "ArticleAdded");
        }
    }

    @Test
    void anUnknownTypeIsAnErrorUnlessItIsIgnored() {
        JsonMapping json = TypedClient.defaultMapping();

        assertThatThrownBy(() -> events(json, TYPES).decode(stored("Viewed", "{}")))
                .isInstanceOf(EventMappingException.class)
                .hasMessageContainingAll(
                        "version 7 of stream s has the type Viewed",
                        "[CheckedOut, ItemAdded, ItemRemoved, Shared]",
                        "@EventType(\"Viewed\")",
                        "EventTypes.ignoring");
        assertThat(events(json, TYPES.ignoring("Viewed")).decode(stored("Viewed", "?"))).isEmpty();
        assertThat(events(json, TYPES).decode(stored("$skipped", ""))).isEmpty();
    }

    @Test
    void oldEventsAreUpcastAndNewOnesAreNot() {
        RecordedEvent old = stored("ItemRemoved", "{\"name\":\"tea\"}");
        Upcasters steps =
                Upcasters.builder()
                        .target("ItemRemoved", 2)
                        .textStep("ItemRemoved", 1, text -> text.replace("name", "item"))
                        .build();
        TypedEvents<CartEvent> events = events(new Jackson3Mapping(), TYPES.upcasting(steps));

        assertThat(events.decode(old)).contains(new ItemRemoved("tea"));
        assertThat(events.decode(StoredEvents.of(events.encode(new ItemRemoved("name")))))
                .contains(new ItemRemoved("name"));
        assertThatThrownBy(() -> events(new Jackson3Mapping(), TYPES).decode(old))
                .hasMessageContaining("it has schema 1, and the record 2; add an upcaster");
        assertThatThrownBy(
                        () -> TYPES.upcasting(Upcasters.builder().target("CheckedOut", 3).build()))
                .hasMessageContaining("CheckedOut needs @EventType(schema = 3)");
    }

    @Test
    void componentsBecomeTagsWhoseTextCannotChange() {
        List<CustomerId> customers = List.of(new CustomerId(1), new CustomerId(2));

        assertThat(TYPES.tagsOf(new Shared(customers, TimeUnit.DAYS, null)))
                .containsExactly(
                        new Tag("customer", "1"),
                        new Tag("customer", "2"),
                        new Tag("unit", "DAYS"));
        assertThatThrownBy(() -> TYPES.tagsOf(new Shared(customers, TimeUnit.DAYS, 0.5)))
                .hasMessageContainingAll("the tag other", "java.lang.Double");
    }

    @Test
    void aQueryNamesTheStoredTypes() {
        assertThat(TYPES.query(ItemEvent.class))
                .isEqualTo(Query.ofTypes("ItemAdded", "ItemRemoved"));
        assertThat(TYPES.query().items().getFirst().types()).isEqualTo(TYPES.names());
    }

    sealed interface Twice {}

    record One() implements Twice {}

    @EventType("One")
    record Two() implements Twice {}

    @EventType("$own")
    record Reserved() {}

    @Test
    void wrongDeclarationsAreRefused() {
        assertThatThrownBy(() -> EventTypes.of(Twice.class))
                .hasMessageContaining("both have the type One");
        assertThatThrownBy(() -> EventTypes.of(Runnable.class))
                .hasMessageContaining("neither a record nor a sealed interface");
        assertThatThrownBy(() -> EventTypes.of(Reserved.class))
                .hasMessageContaining("begin with $");
        assertThatThrownBy(() -> TYPES.ignoring("ItemAdded"))
                .hasMessageContaining("one of its records");
    }

    sealed interface Naming {}

    record ById(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object value) implements Naming {}

    record ByValue(Class<?> value) implements Naming {}

    record ByKey(Map<Class<?>, Integer> value) implements Naming {}

    record Untyped(Object value) implements Naming {}

    static List<JsonMapping> permissiveMappings() {
        return List.of(
                new Jackson2Mapping(
                        new ObjectMapper()
                                .activateDefaultTyping(LaissezFaireSubTypeValidator.instance)),
                new Jackson3Mapping(
                        JsonMapper.builder()
                                .activateDefaultTyping(
                                        BasicPolymorphicTypeValidator.builder()
                                                .allowIfBaseType(Object.class)
                                                .build(),
                                        DefaultTyping.JAVA_LANG_OBJECT)
                                .build()));
    }

    @ParameterizedTest
    @MethodSource("permissiveMappings")
    void noClassIsLoadedByANameInAnEvent(JsonMapping json) {
        TypedEvents<Naming> events = events(json, EventTypes.of(Naming.class));
        Map.of(
                        "java.util.HashMap", "{}",
                        "ById", "{\"value\":{\"@class\":\"java.util.HashMap\"}}",
                        "ByValue", "{\"value\":\"java.util.HashMap\"}",
                        "ByKey", "{\"value\":{\"java.util.HashMap\":1}}")
                .forEach((type, data) ->
                        assertThatThrownBy(() -> events.decode(stored(type, data)))
                                .as(type)
                                .isInstanceOf(EventMappingException.class));
        assertThat(events.decode(stored("Untyped", "{\"value\":[\"java.util.HashMap\",{}]}")))
                .contains(new Untyped(List.of("java.util.HashMap", Map.of())));
    }

    @ParameterizedTest
    @MethodSource("mappings")
    void aRecordThatCouldNotBeReadIsNotWritten(JsonMapping json) {
        assertThatThrownBy(() ->
                        events(json, EventTypes.of(Naming.class)).encode(new ByValue(String.class)))
                .isInstanceOf(EventMappingException.class)
                .hasMessageContaining("ByValue to JSON and back");
    }
}
