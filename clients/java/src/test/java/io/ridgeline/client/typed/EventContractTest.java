package io.ridgeline.client.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import io.ridgeline.client.Upcasters;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each nested record stands for one release of the event `Sold`.
class EventContractTest {
    @TempDir Path folder;

    enum Method {
        CARD,
        CASH
    }

    record Price(long cents, BigDecimal rate) {}

    record Sold(
            @EventTag("seat") String seat,
            String buyer,
            Price price,
            List<Method> methods,
            LocalDate day) {}

    private Path file() {
        return folder.resolve("new/events.json");
    }

    private void record(EventContract<?> contract) {
        assertThatThrownBy(() -> contract.verify(file()))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("commit the file");
        contract.verify(file());
    }

    private void assertRefused(EventContract<?> contract, String... message) throws IOException {
        String before = Files.readString(file());
        assertThatThrownBy(() -> contract.verify(file()))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("would misread or overlook")
                .hasMessageContainingAll(message);
        assertThat(file()).content().isEqualTo(before);
    }

    @Test
    void theFileNamesTypeSchemaTagsAndASample() throws IOException {
        record(EventContract.of(Sold.class));

        assertThat(Files.readString(file()).replaceAll("\\n *", ""))
                .isEqualTo(
                        """
                        {"format": 1,"events": [{"type": "Sold","schema": 1,\
                        "components": "{buyer: String, day: LocalDate, methods: List<[CARD, CASH]>, price: {cents: long, rate: BigDecimal}, seat: String}",\
                        "tags": ["seat=seat"],\
                        "sample": {"seat": "seat","buyer": "buyer","price": {"cents": 10000000000000047,"rate": 23.123456789012345678},"methods": ["CASH","CASH"],"day": "2025-03-04"},\
                        "values": {"buyer": "buyer","day": "2025-03-04","methods.size()": "2","price.cents": "10000000000000047","price.rate": "23.123456789012345678","seat": "seat"},\
                        "constants": {"methods[]": {"CARD": "CARD","CASH": "CASH"}}}]}\
                        """);
    }

    record Purchased(
            @EventTag("seat") String seat,
            String buyer,
            Price price,
            List<Method> methods,
            LocalDate day) {}

    @EventType("Sold")
    record Pinned(
            @EventTag("seat") String seat,
            String buyer,
            Price price,
            List<Method> methods,
            LocalDate day) {}

    @Test
    void aRenamedRecordNeedsItsOldType() throws IOException {
        record(EventContract.of(Sold.class));

        assertRefused(
                EventContract.of(Purchased.class), "renamed to Purchased", "@EventType(\"Sold\")");
        EventContract.of(Pinned.class).verify(file());
        record(EventContract.of(EventTypes.of(Purchased.class).ignoring("Sold")));
    }

    @EventType("Sold")
    record RenamedComponent(@EventTag("seat") String seat, String customer) {}

    @EventType("Sold")
    record Swapped(@JsonProperty("seat") String buyer, @JsonProperty("buyer") String seat) {}

    @EventType("Sold")
    record RenamedTag(@EventTag("place") String seat) {}

    @EventType("Sold")
    record AddedTag(@EventTag("seat") String seat, @EventTag("buyer") String buyer) {}

    record IntPrice(int cents) {}

    @EventType("Sold")
    record Narrowed(IntPrice price) {}

    record DoublePrice(double rate) {}

    @EventType("Sold")
    record Rounded(DoublePrice price) {}

    enum FewerMethods {
        CASH
    }

    @EventType("Sold")
    record LostConstant(List<FewerMethods> methods) {}

    @EventType("Sold")
    record OtherDates(@JsonFormat(pattern = "yyyy-dd-MM") LocalDate day) {}

    @EventType(value = "Sold", schema = 2)
    record Second(@EventTag("seat") String seat, String customer) {}

    @ParameterizedTest
    @MethodSource("io.ridgeline.client.typed.Conversions#defaults")
    void eachChangeThatMisreadsStoredEventsFailsWithItsRemedy(Conversions mapper)
            throws IOException {
        record(EventContract.of(Sold.class).withMapping(mapper.json()));

        for (var change :
                Map.<Class<?>, String>of(
                                RenamedComponent.class,
                                        "but not [customer]. If a component was renamed",
                                Swapped.class, "buyer was stored as buyer, but is read as seat",
                                RenamedTag.class, "now has the tag place=seat",
                                AddedTag.class, "now has the tag buyer=buyer",
                                Narrowed.class, "its sample cannot be read",
                                Rounded.class, "price.rate was stored as",
                                LostConstant.class, "the constant CARD of methods[]",
                                OtherDates.class,
                                        "day was stored as 2025-03-04, but is read as 2025-04-03",
                                Second.class, "has schema 2, but no upcaster")
                        .entrySet()) {
            assertRefused(
                    EventContract.of(change.getKey()).withMapping(mapper.json()),
                    "Sold, schema 1",
                    change.getValue());
        }
    }

    private static EventContract<Second> second(UnaryOperator<String> step) {
        return EventContract.of(
                EventTypes.of(Second.class)
                        .upcasting(
                                Upcasters.builder()
                                        .target("Sold", 2)
                                        .textStep("Sold", 1, step)
                                        .build()));
    }

    @Test
    void anUpcasterIsTriedOnTheOldSampleInEveryLaterRelease() throws IOException {
        record(EventContract.of(Sold.class));

        assertRefused(second(UnaryOperator.identity()), "but not [customer]");
        record(second(json -> json.replace("\"buyer\":", "\"customer\":")));
        assertRefused(EventContract.of(Second.class), "no upcaster");
        assertRefused(second(UnaryOperator.identity()), "but not [customer]");
        assertRefused(EventContract.of(Sold.class), "the lower schema 1");
    }

    @EventType("Sold")
    record Shorter(@EventTag("seat") String seat) {}

    @EventType("Sold")
    record Longer(@EventTag("seat") String seat, @EventTag("row") @Nullable Integer row) {}

    @EventType("Sold")
    @JsonIgnoreProperties({"buyer", "price", "methods", "day"})
    record Declared(@EventTag("seat") String seat, @EventTag("row") @Nullable Integer row) {}

    @EventType("Sold")
    record WithAlias(@EventTag("seat") @JsonAlias("seat") String place) {}

    @Test
    void componentsCanBeRemovedAddedAndGivenAnAlias() throws IOException {
        Stream.of(Sold.class, Shorter.class).forEach(release -> record(EventContract.of(release)));

        // The oldest events would look renamed, and fail to load.
        assertRefused(EventContract.of(Longer.class), "but not [row]", "@JsonIgnoreProperties");
        Stream.of(Declared.class, WithAlias.class)
                .forEach(release -> record(EventContract.of(release)));
    }

    record Vote(Boolean isPublic) {}

    record Rated(Integer starCount, List<Vote> votes) {}

    @EventType("Rated")
    record Unboxed(int starCount) {}

    record UnboxedVote(boolean isPublic) {}

    @EventType("Rated")
    record UnboxedInside(List<UnboxedVote> votes) {}

    @EventType("Rated")
    record NullIsZero(@JsonSetter(nulls = Nulls.AS_EMPTY) int starCount) {}

    static Stream<Conversions> mappers() {
        return Stream.concat(Conversions.defaults().stream(), Conversions.snakeCase().stream());
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void aComponentThatBecomesPrimitiveMustSayWhatNullMeans(Conversions mapper) throws IOException {
        record(EventContract.of(Rated.class).withMapping(mapper.json()));

        for (Class<?> release : List.of(Unboxed.class, UnboxedInside.class)) {
            assertRefused(
                    EventContract.of(release).withMapping(mapper.json()),
                    "may be stored as null",
                    "Nulls.AS_EMPTY");
        }
        record(EventContract.of(NullIsZero.class).withMapping(mapper.json()));
    }

    enum Tier {
        GOLD,
        SILVER
    }

    enum RenamedTier {
        @JsonAlias("GOLD")
        PREMIUM,
        SILVER
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    @JsonSubTypes({@JsonSubTypes.Type(Amex.class), @JsonSubTypes.Type(Visa.class)})
    sealed interface Network {}

    record Amex(int fee) implements Network {}

    record Visa(int fee) implements Network {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    @JsonSubTypes({@JsonSubTypes.Type(ByCard.class), @JsonSubTypes.Type(InCash.class)})
    sealed interface Payment {}

    record ByCard(Network network) implements Payment {}

    record InCash() implements Payment {}

    record Ranked(
            @EventTag("tier") Tier tier,
            List<String> notes,
            Instant at,
            long points,
            Payment payment) {}

    @EventType("Ranked")
    record OtherTier(@EventTag("tier") RenamedTier tier) {}

    @EventType("Ranked")
    record DistinctNotes(Set<String> notes) {}

    @EventType("Ranked")
    record Millis(Date at) {}

    @EventType("Ranked")
    record Fractional(double points) {}

    enum FewerTiers {
        SILVER
    }

    @EventType(value = "Ranked", schema = 2)
    record Upcast(FewerTiers tier) {}

    @Test
    void changesThatAffectOnlySomeValuesFail() throws IOException {
        record(EventContract.of(Ranked.class));

        assertThat(file())
                .content()
                .contains("\"@type\": \"Amex\"", "\"@type\": \"Visa\"", "\"@type\": \"InCash\"");
        assertRefused(EventContract.of(OtherTier.class), "the tag tier with the values [GOLD]");
        assertRefused(EventContract.of(DistinctNotes.class), "notes.size() was stored as 2");
        assertRefused(EventContract.of(Millis.class), "Ranked, schema 1");
        assertRefused(EventContract.of(Fractional.class), "would be read as");
        assertRefused(
                EventContract.of(
                        EventTypes.of(Upcast.class)
                                .upcasting(
                                        Upcasters.builder()
                                                .target("Ranked", 2)
                                                .step("Ranked", 1, UnaryOperator.identity())
                                                .build())),
                "GOLD");
    }

    record Named(String firstName, int age) {}

    @ParameterizedTest
    @MethodSource("io.ridgeline.client.typed.Conversions#snakeCase")
    void itUsesTheApplicationsMapper(Conversions snake) throws IOException {
        record(EventContract.of(Named.class));

        assertRefused(
                EventContract.of(snake.client().events(Named.class)), "/firstName", "first_name");
    }

    record Validated(String email) {
        Validated {
            if (!email.contains("@")) {
                throw new IllegalArgumentException("no address");
            }
        }
    }

    @Test
    void aRecordThatRefusesGeneratedValuesNeedsASample() {
        assertThatThrownBy(() -> EventContract.of(Validated.class).verify(file()))
                .hasMessageContainingAll("no address", "withSample");
        record(EventContract.of(Validated.class).withSample(new Validated("a@example.org")));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    @JsonSubTypes({@JsonSubTypes.Type(Leaf.class), @JsonSubTypes.Type(Branch.class)})
    sealed interface Node {}

    record Leaf(Instant at) implements Node {}

    record Branch(List<Node> children) implements Node {}

    record Box<T>(T content) {}

    @SuppressWarnings("ArrayRecordComponent")
    record Everything(
            Node node,
            Box<UUID> box,
            Optional<ZonedDateTime> time,
            Map<Method, Set<Duration>> map,
            byte[] bytes,
            Object any,
            BigInteger big,
            float f,
            boolean b,
            char c,
            Month month,
            Date date,
            Locale locale,
            YearMonth expiry,
            OffsetDateTime offset) {}

    @ParameterizedTest
    @MethodSource("io.ridgeline.client.typed.Conversions#defaults")
    void samplesCoverTheUsualTypesAndEachSubtype(Conversions mapper) {
        record(EventContract.of(Everything.class).withMapping(mapper.json()));

        assertThat(file()).content().contains("\"@type\": \"Leaf\"", "\"@type\": \"Branch\"");
    }

    @Test
    void theFileMayBeSavedByAnyEditorButNotBeDamaged() throws IOException {
        EventContract<Sold> contract = EventContract.of(Sold.class);
        record(contract);
        String text = Files.readString(file());

        for (Charset charset :
                List.of(
                        StandardCharsets.UTF_8,
                        StandardCharsets.UTF_16LE,
                        StandardCharsets.UTF_16BE)) {
            Files.writeString(file(), "\uFEFF" + text.replace("\n", "\r\n"), charset);
            contract.verify(file());
        }
        for (String damaged :
                List.of(
                        "",
                        "[]",
                        text.substring(0, 90),
                        "<<<<<<< HEAD\n" + text,
                        text.replace("\"tags\"", "\"x\""))) {
            Files.writeString(file(), damaged);
            assertThatThrownBy(() -> contract.verify(file()))
                    .hasMessageContaining("is not a contract of events");
        }
    }
}
