package io.ridgeline.client.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.ridgeline.client.RecordedEvent;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/// A record comes back as it was written, or is refused before the append.
class WritingTest {
    private static final String DEFAULTS = "io.ridgeline.client.typed.Conversions#defaults";

    record Booked(
            OffsetDateTime paid,
            ZonedDateTime arrival,
            OffsetTime breakfast,
            Map<ZonedDateTime, Integer> slots) {}

    static Stream<Conversions> applicationMappers() {
        TimeZone zone = TimeZone.getTimeZone("America/Lima");
        return Stream.of(
                Conversions.JACKSON_2,
                Conversions.JACKSON_3,
                new Conversions(
                        new Jackson2Mapping(
                                new ObjectMapper().findAndRegisterModules().setTimeZone(zone))),
                new Conversions(
                        new Jackson3Mapping(
                                JsonMapper.builder()
                                        .defaultTimeZone(zone)
                                        .enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                                        .build())));
    }

    @ParameterizedTest
    @MethodSource("applicationMappers")
    void timesKeepTheirOffsetAndZone(Conversions events) {
        for (String time :
                List.of(
                        "2027-03-01T00:30+09:00[Asia/Tokyo]",
                        "2027-03-01T00:30Z",
                        "2027-03-01T00:30Z[UTC]",
                        "2027-03-01T00:30-03:30",
                        "2027-10-31T02:30+02:00[Europe/Paris]",
                        "2027-10-31T02:30+01:00[Europe/Paris]")) {
            ZonedDateTime zoned = ZonedDateTime.parse(time);
            Booked booked =
                    new Booked(
                            zoned.toOffsetDateTime(),
                            zoned,
                            zoned.toOffsetDateTime().toOffsetTime(),
                            Map.of(zoned, 1));

            assertThat(events.copy(Booked.class, booked)).isEqualTo(booked);
        }
    }

    @Test
    void theApplicationsMapperIsNotChanged() throws IOException {
        OffsetDateTime time = OffsetDateTime.parse("2027-03-01T00:30+01:00");
        ObjectMapper two = new ObjectMapper().findAndRegisterModules();
        JsonMapper three =
                JsonMapper.builder().enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS).build();
        List.of(new Jackson2Mapping(two), new Jackson3Mapping(three))
                .forEach(mapping -> mapping.write(time));

        assertThat(
                        List.of(
                                two.writeValueAsString(time),
                                three.rebuild().build().writeValueAsString(time)))
                .containsOnly("1803857400.000000000");
    }

    enum Method {
        CARD("Credit card"),
        FIRST("2"),
        SECOND("1"),
        CASH("CASH"),
        VISA("Card"),
        AMEX("Card");

        private final String label;

        Method(String label) {
            this.label = label;
        }

        @Override
        public String toString() {
            return label;
        }
    }

    record Paid(Method method, Map<Method, Integer> shares, EnumSet<Method> offered) {}

    @Test
    void eitherJacksonReadsTheEnumsOfTheOther() {
        for (Method method : EnumSet.range(Method.CARD, Method.CASH)) {
            Paid paid = new Paid(method, Map.of(method, 1), EnumSet.of(method));
            for (Conversions writer : Conversions.defaults()) {
                for (Conversions reader : Conversions.defaults()) {
                    assertThat(reader.read(Paid.class, writer.write(Paid.class, paid)))
                            .isEqualTo(paid);
                }
            }
        }
    }

    @Test
    void aTextOfSeveralConstantsIsRefused() {
        assertThatThrownBy(() -> Conversions.JACKSON_2.read(Paid.class, "{\"method\":\"Card\"}"))
                .hasMessageContaining("could be any of [VISA, AMEX]");
        assertThatThrownBy(() ->
                        Conversions.JACKSON_3.write(
                                Paid.class,
                                new Paid(Method.AMEX, Map.of(), EnumSet.of(Method.CASH))))
                .hasMessageContaining("method comes back with another value");
    }

    record Due(Month month, DayOfWeek day) {}

    record DueByIndex(@JsonFormat(shape = JsonFormat.Shape.NUMBER) Month month) {}

    @Test
    void aMonthIsNeverTakenForAnother() {
        Conversions byIndex =
                new Conversions(
                        new Jackson2Mapping(
                                new ObjectMapper()
                                        .findAndRegisterModules()
                                        .enable(SerializationFeature.WRITE_ENUMS_USING_INDEX)));
        for (Month month : Month.values()) {
            Due due = new Due(month, DayOfWeek.MONDAY);
            RecordedEvent ofThree = Conversions.JACKSON_3.write(Due.class, due);

            assertThat(
                            Conversions.JACKSON_3.read(
                                    Due.class, Conversions.JACKSON_2.write(Due.class, due)))
                    .isEqualTo(due);
            assertThatThrownBy(() -> Conversions.JACKSON_2.read(Due.class, ofThree))
                    .isInstanceOf(EventMappingException.class);
            assertThat(byIndex.copy(Due.class, due)).isEqualTo(due);
            assertThat(Conversions.JACKSON_2.copy(DueByIndex.class, new DueByIndex(month)).month())
                    .isEqualTo(month);
        }
    }

    record Address(String town) {}

    record Changed<T>(@Nullable T value) {}

    public static class Payment {
        public int cents;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Payment payment && payment.cents == cents;
        }

        @Override
        public int hashCode() {
            return cents;
        }
    }

    public static final class CardPayment extends Payment {
        public String card = "c1";
    }

    public static final class Secretive {
        public int shown;
        int hidden;
    }

    record Lossy(
            @Nullable Payment payment,
            @Nullable Secretive secretive,
            @Nullable Set<Payment> payments,
            @JsonFormat(pattern = "yyyy-MM-dd HH:mm") @Nullable LocalDateTime time) {}

    @ParameterizedTest
    @MethodSource(DEFAULTS)
    void aRecordThatWouldLoseDataIsRefused(Conversions events) {
        Secretive secretive = new Secretive();
        secretive.hidden = 1;
        Map.of(
                        new Lossy(new CardPayment(), null, null, null),
                                "payment is a " + CardPayment.class.getName(),
                        new Lossy(null, null, Set.of(new CardPayment()), null), "payments[] is a",
                        new Lossy(null, secretive, null, null),
                                "secretive.hidden comes back as another number",
                        new Lossy(null, null, null, LocalDateTime.parse("2027-03-01T00:30:15")),
                                "time comes back with another value")
                .forEach((event, message) ->
                        assertThatThrownBy(() -> events.write(Lossy.class, event))
                                .isInstanceOf(EventMappingException.class)
                                .hasMessageContaining(message));
        Map.<Object, String>of(
                        new Address("Bern"),
                        "value is a " + Address.class.getName(),
                        Map.of("amount", new BigDecimal("1.123456789012345678")),
                        "value[] comes back as another number",
                        List.of(1, UUID.randomUUID()),
                        "value[1] is a java.util.UUID",
                        Map.of(7, "seven"),
                        "value comes back with other keys")
                .forEach((value, message) ->
                        assertThatThrownBy(() -> events.write(Changed.class, new Changed<>(value)))
                                .isInstanceOf(EventMappingException.class)
                                .hasMessageContaining(message));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({@JsonSubTypes.Type(Parcel.class), @JsonSubTypes.Type(Pickup.class)})
    sealed interface Shipping {}

    record Parcel(int grams) implements Shipping {}

    record Pickup() implements Shipping {}

    @SuppressWarnings("ArrayRecordComponent")
    record Harmless(
            byte[] bytes,
            int[][] grid,
            List<Address> addresses,
            Set<Secretive> beans,
            Set<List<BigDecimal>> nested,
            Optional<String> note,
            Map<Integer, double[]> series,
            List<Shipping> shipping,
            Date date,
            StringBuilder text,
            @JsonIgnore String leftOut) {}

    @ParameterizedTest
    @MethodSource(DEFAULTS)
    void harmlessDifferencesPass(Conversions events) {
        Harmless event =
                new Harmless(
                        new byte[] {1, -1},
                        new int[][] {{1}, {}},
                        new CopyOnWriteArrayList<>(List.of(new Address("Bern"))),
                        Stream.generate(Secretive::new).limit(2).collect(Collectors.toSet()),
                        Set.of(List.of(new BigDecimal("1.50")), List.of()),
                        Optional.empty(),
                        new TreeMap<>(Map.of(1, new double[] {Double.NaN, -0.0})),
                        List.of(new Parcel(5), new Pickup()),
                        new java.sql.Timestamp(1_000),
                        new StringBuilder("a"),
                        "not stored");

        assertThat(events.copy(Harmless.class, event).shipping()).isEqualTo(event.shipping());
        for (Object value :
                List.of(
                        1L,
                        0.1f,
                        new BigDecimal("1.50"),
                        new int[] {1},
                        Set.of("a", "b"),
                        Map.of("a", List.of(2L)))) {
            assertThat(events.copy(Changed.class, new Changed<>(value)).value()).isNotNull();
        }
    }

    record Credentials(String user, String password) {}

    record Hidden(String shown, String mixedIn) {}

    interface HiddenMixIn {
        @JsonIgnore
        String mixedIn();
    }

    record OnPurpose(
            @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String secret,
            @JsonIgnoreProperties("password") Credentials credentials,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> notes,
            @JsonSetter(nulls = Nulls.AS_EMPTY) @Nullable String text,
            @JsonUnwrapped @Nullable Address address,
            @JsonFormat(pattern = "yyyy-MM-dd'T'HH:mmXXX") ZonedDateTime time) {}

    @ParameterizedTest
    @MethodSource(DEFAULTS)
    void whatTheApplicationLeavesOutOnPurposeIsNoLoss(Conversions events) {
        OnPurpose event =
                new OnPurpose(
                        "s",
                        new Credentials("ann", "p"),
                        List.of(),
                        null,
                        null,
                        ZonedDateTime.parse("2027-03-01T00:30Z[UTC]"));

        assertThat(events.write(OnPurpose.class, event).dataText())
                .contains("ann")
                .doesNotContain("secret", "password", "notes");
    }

    @Test
    void aMixInCanLeaveOutAComponent() {
        for (JsonMapping json :
                List.of(
                        new Jackson2Mapping(
                                new ObjectMapper().addMixIn(Hidden.class, HiddenMixIn.class)),
                        new Jackson3Mapping(
                                JsonMapper.builder()
                                        .addMixIn(Hidden.class, HiddenMixIn.class)
                                        .build()))) {
            assertThat(new Conversions(json).write(Hidden.class, new Hidden("a", "b")).dataText())
                    .isEqualTo("{\"shown\":\"a\"}");
        }
    }

    record Tree(com.fasterxml.jackson.databind.@Nullable JsonNode json) {}

    @Test
    void aJsonTreeIsComparedAsJson() {
        Tree tree =
                new Tree(
                        new ObjectMapper()
                                .createObjectNode()
                                .put("a", 1L)
                                .put("b", new BigDecimal("1.50")));

        assertThat(Conversions.JACKSON_2.copy(Tree.class, tree).json())
                .hasToString("{\"a\":1,\"b\":1.5}");
        assertThat(Conversions.JACKSON_2.write(Tree.class, new Tree(null)).dataText())
                .isEqualTo("{\"json\":null}");
    }
}
