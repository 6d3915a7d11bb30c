package io.ridgeline.client.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.gson.Gson;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.StoredEvents;
import io.ridgeline.client.Upcasters;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/// Stored JSON is read as what it means, or is refused.
class ReadingTest {
    private static final String DEFAULTS = "io.ridgeline.client.typed.Conversions#defaults";

    record Price(long cents, @Nullable String currency) {}

    record Added(
            String item,
            int count,
            @Nullable List<Price> prices,
            @JsonIgnore @Nullable String note) {}

    @ParameterizedTest
    @MethodSource(DEFAULTS)
    void aNewerSchemaIsReadIfItHasEveryComponent(Conversions events) {
        assertThat(
                        events.read(
                                Added.class,
                                2,
                                json("{'item':'tea','count':0,'prices':null,'more':1}")))
                .isEqualTo(new Added("tea", 0, null, null));
        Map.of(
                        "{'article':'tea','count':1,'prices':[]}", "lacks [/item]",
                        "{'item':'tea','prices':[]}", "lacks [/count]",
                        "{'item':'tea','count':1,'prices':[{'cents':1,'currency':null},{'cents':1}]}",
                                "lacks [/prices/1/currency]")
                .forEach((data, message) ->
                        assertThatThrownBy(() -> events.read(Added.class, 2, json(data)))
                                .isInstanceOf(EventMappingException.class)
                                .hasMessageContainingAll(
                                        "the newer schema 2", message, "@ReadsUpTo(2)"));
    }

    record Aliased(@JsonAlias("article") String item) {}

    @ReadsUpTo(2)
    record Prepared(String item, int count) {}

    @EventType(schema = 3)
    @ReadsUpTo(2)
    record Backward() {}

    @ParameterizedTest
    @MethodSource(DEFAULTS)
    void aRecordCanDeclareThatItReadsANewerSchema(Conversions events) {
        assertThat(events.read(Aliased.class, 2, json("{'article':'tea'}")).item())
                .isEqualTo("tea");
        assertThat(events.read(Prepared.class, 2, json("{'item':'tea'}")))
                .isEqualTo(new Prepared("tea", 0));
        assertThatThrownBy(() -> events.read(Prepared.class, 3, json("{'item':'tea'}")))
                .hasMessageContaining("newer schema 3");
        assertThatThrownBy(() -> EventTypes.of(Backward.class))
                .hasMessageContaining("@ReadsUpTo(2), expected at least its schema 3");
    }

    record Customer(String firstName, String town) {}

    public static final class Card {
        public @Nullable String lastDigits;
    }

    record Placed(
            String id,
            @Nullable Long totalCents,
            @Nullable Customer customer,
            @Nullable Card card) {}

    @ParameterizedTest
    @MethodSource("io.ridgeline.client.typed.Conversions#snakeCase")
    void anotherNamingIsAnErrorInBothDirections(Conversions snake) {
        Card card = new Card();
        card.lastDigits = "1234";
        Map.of(
                        new Placed("1", 0L, null, null), "/total",
                        new Placed("1", null, new Customer("Ann", "Bern"), null), "/customer/first",
                        new Placed("1", null, null, card), "/card/last")
                .forEach((event, path) -> {
                    assertThatThrownBy(() ->
                                    snake.read(
                                            Placed.class,
                                            Conversions.JACKSON_2.write(Placed.class, event)))
                            .isInstanceOf(EventMappingException.class)
                            .hasMessageContainingAll(path, "naming");
                    assertThatThrownBy(() ->
                                    Conversions.JACKSON_3.read(
                                            Placed.class, snake.write(Placed.class, event)))
                            .isInstanceOf(EventMappingException.class)
                            .hasMessageContainingAll(path, "naming");
                });
    }

    @ParameterizedTest
    @MethodSource(DEFAULTS)
    void anObjectWithOnlyOtherPropertiesIsAnError(Conversions events) {
        assertThatThrownBy(() -> events.read(Added.class, json("{'article':'tea'}")))
                .isInstanceOf(EventMappingException.class)
                .hasMessageContainingAll(
                        "has [article], but not [item, count, prices]", "@JsonAlias(\"article\")");
        assertThatThrownBy(() ->
                        events.read(Added.class, json("{'item':'tea','prices':[{'amount':5}]}")))
                .hasMessageContaining("has [amount] in /prices/0");
        assertThatThrownBy(
                        () -> events.read(Placed.class, json("{'id':'1','card':{'number':'1'}}")))
                .hasMessageContaining("has [number] in /card");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    record Typed(@Nullable String added) {}

    @JsonIgnoreProperties("reason")
    record Closed(@Nullable String by) {}

    record Emptied() {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Noted(@Nullable String note) {}

    @ParameterizedTest
    @MethodSource(DEFAULTS)
    void componentsCanBeAddedAndRemoved(Conversions events) {
        assertThat(events.read(Added.class, "{}").count()).isZero();
        assertThat(
                        events.read(
                                Added.class,
                                json(
                                        "{'item':'tea','count':0,'gone':1,'prices':[{'cents':5,'currency':null,'gone':1}]}")))
                .isEqualTo(new Added("tea", 0, List.of(new Price(5, null)), null));
        assertThat(events.read(Typed.class, json("{'@type':'ReadingTest$Typed'}")))
                .isEqualTo(new Typed(null));
        assertThat(events.read(Closed.class, json("{'reason':'late'}")))
                .isEqualTo(new Closed(null));
        assertThat(events.read(Emptied.class, json("{'reason':'late'}"))).isEqualTo(new Emptied());
        // A mapper that leaves out nulls writes this for a record with a further component.
        assertThat(events.read(Noted.class, json("{'author':'Ann'}"))).isEqualTo(new Noted(null));
        assertThat(events.read(Added.class, json("{'item':'tea','note':'once stored'}")))
                .isEqualTo(new Added("tea", 0, null, null));
    }

    @ParameterizedTest
    @MethodSource(DEFAULTS)
    void anObjectThatLacksOnePropertyAndHasAnUnknownOneIsAnError(Conversions events) {
        assertThatThrownBy(() -> events.read(Price.class, json("{'amount':5,'currency':'EUR'}")))
                .hasMessageContaining("has [amount], but not [cents]");
        assertThatThrownBy(() ->
                        events.read(Added.class, json("{'prices':[{'cents':5,'unit':'EUR'}]}")))
                .hasMessageContaining("has [unit] in /prices/0, but not [currency]");
    }

    @JsonIgnoreProperties("gone")
    abstract static class PriceMixIn {
        @JsonAlias("amount")
        abstract long cents();
    }

    @Test
    void aMixInCanDeclareAliasesAndRemovedComponents() {
        for (JsonMapping mapping :
                List.of(
                        new Jackson2Mapping(
                                new ObjectMapper().addMixIn(Price.class, PriceMixIn.class)),
                        new Jackson3Mapping(
                                JsonMapper.builder()
                                        .addMixIn(Price.class, PriceMixIn.class)
                                        .build()))) {
            assertThat(new Conversions(mapping).read(Price.class, json("{'amount':5,'gone':1}")))
                    .isEqualTo(new Price(5, null));
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    record Primitives(
            int i,
            double d,
            boolean b,
            char c,
            long @Nullable [] longs,
            boolean @Nullable [] flags) {}

    @ParameterizedTest
    @MethodSource(DEFAULTS)
    void aPrimitiveMayBeMissingButNotNull(Conversions events) {
        for (String member :
                List.of(
                        "'i':null",
                        "'i':''",
                        "'d':null",
                        "'b':null",
                        "'b':2",
                        "'c':null",
                        "'longs':[1,null]",
                        "'flags':[null]")) {
            assertThatThrownBy(
                            () -> events.read(Primitives.class, json("{" + member + "}")), member)
                    .isInstanceOf(EventMappingException.class)
                    .hasMessageContaining("upcaster");
        }
        assertThat(events.read(Primitives.class, json("{'longs':null,'c':' '}")))
                .isEqualTo(new Primitives(0, 0, false, ' ', null, null));
    }

    @SuppressWarnings("ArrayRecordComponent")
    record Numbers(
            byte b,
            Short s,
            int i,
            Long l,
            BigInteger big,
            float f,
            double d,
            int[] ints,
            List<Long> longs,
            OptionalInt maybe,
            Optional<Integer> boxed,
            Map<String, Integer> map,
            float[] floats) {}

    @ParameterizedTest
    @MethodSource(DEFAULTS)
    void aNumberThatDoesNotFitIsAnError(Conversions events) {
        for (String member :
                List.of(
                        "'b':200",
                        "'b':1.5",
                        "'s':70000",
                        "'s':0.5",
                        "'i':9.99",
                        "'i':3000000000",
                        "'i':3e9",
                        "'l':1e-1",
                        "'l':1e30",
                        "'big':1.5",
                        "'f':1e300",
                        "'f':16777217",
                        "'f':1e-60",
                        "'d':1e400",
                        "'d':9007199254740993",
                        "'ints':[1,2.5]",
                        "'longs':[0.5]",
                        "'maybe':1.5",
                        "'boxed':1.5",
                        "'map':{'a':1.5}",
                        "'floats':[1e300]")) {
            assertThatThrownBy(() -> events.read(Numbers.class, json("{" + member + "}")), member)
                    .isInstanceOf(EventMappingException.class);
        }
        Numbers read =
                events.read(
                        Numbers.class,
                        json(
                                "{'b':-5,'i':9.0,'l':1e3,'f':0.123456789,'d':12345678901234567000,'ints':[1,2.0],'maybe':2}"));
        assertThat(
                        List.of(
                                read.b(),
                                read.i(),
                                read.l(),
                                read.f(),
                                read.d(),
                                read.ints()[1],
                                read.maybe()))
                .isEqualTo(
                        List.of(
                                (byte) -5,
                                9,
                                1_000L,
                                0.12345679f,
                                1.2345678901234567e19,
                                2,
                                OptionalInt.of(2)));
    }

    @Test
    void anotherLibraryGetsTheSameChecksOfTheRecordsOwnComponents() {
        Conversions gson =
                new Conversions(
                        new JsonMapping() {
                            @Override
                            public byte[] write(Object value) {
                                return new Gson().toJson(value).getBytes(StandardCharsets.UTF_8);
                            }

                            @Override
                            public <T> T read(byte[] json, Class<T> type) {
                                return new Gson()
                                        .fromJson(new String(json, StandardCharsets.UTF_8), type);
                            }
                        });

        assertThat(gson.copy(Price.class, new Price(0, null))).isEqualTo(new Price(0, null));
        assertThat(gson.read(Price.class, 2, json("{'cents':0,'currency':'EUR'}")))
                .isEqualTo(new Price(0, "EUR"));
        assertThatThrownBy(() -> gson.read(Price.class, 2, json("{'cents':1}")))
                .hasMessageContaining("lacks [/currency]");
        assertThatThrownBy(() -> gson.read(Price.class, json("{'amount':1}")))
                .hasMessageContaining("has [amount]");
    }

    sealed interface ShopEvent {}

    sealed interface CartEvent extends ShopEvent {}

    @EventType(schema = 2)
    record Put(String article) implements CartEvent {}

    @Test
    void declaredTypesServeTheInterfacesWithinAndAroundThem() {
        Upcasters steps =
                Upcasters.builder()
                        .target("Put", 2)
                        .textStep("Put", 1, data -> data.replace("item", "article"))
                        .build();
        RecordedEvent old = StoredEvents.of(EventData.json("Put", json("{'item':'tea'}")));
        TypedClient outer =
                Conversions.JACKSON_3.client(
                        EventTypes.of(ShopEvent.class).upcasting(steps).ignoring("Viewed"));
        TypedClient inner =
                Conversions.JACKSON_3.client(EventTypes.of(CartEvent.class).upcasting(steps));

        assertThat(outer.events(CartEvent.class).decode(old)).contains(new Put("tea"));
        assertThat(
                        outer.events(CartEvent.class)
                                .decode(StoredEvents.of(EventData.json("Viewed", "{}"))))
                .isEmpty();
        assertThat(inner.events(ShopEvent.class).decode(old)).contains(new Put("tea"));
    }

    private static String json(String withSingleQuotes) {
        return withSingleQuotes.replace('\'', '"');
    }
}
