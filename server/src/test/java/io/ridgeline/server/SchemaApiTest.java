package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.stub.BlockingClientCall;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendStreamRequest;
import io.ridgeline.api.v1.AppendStreamResponse;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendAcross;
import io.ridgeline.client.Compatibility;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Expect;
import io.ridgeline.client.InvalidRequestException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.client.Schemas;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.spi.event.Slots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
@TestProfile(SchemaApiTest.Enforcing.class)
class SchemaApiTest {
    private static final SchemaDefinition INTEGER = ofTypes("integer");

    private final String type = "T" + UUID.randomUUID();
    private final RidgelineClient client =
            RidgelineClient.builder()
                    .servers("localhost:" + TestNode.port())
                    .timeout(Duration.ofMinutes(1))
                    .build();
    private final Schemas schemas = client.schemas();

    /// A node of its own, which enforces schemas and accepts large requests.
    public static final class Enforcing implements QuarkusTestProfile {
        @Override
        public boolean disableGlobalTestResources() {
            return true;
        }

        @Override
        public List<TestResourceEntry> testResources() {
            return List.of(
                    new TestResourceEntry(
                            TestNode.class,
                            Map.of(
                                    "ridgeline.schema.validation",
                                    "enforce",
                                    "ridgeline.limits.transaction-bytes",
                                    "1M",
                                    "quarkus.grpc.server.max-inbound-message-size",
                                    "1048576")));
        }
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private static SchemaDefinition ofTypes(String types) {
        return SchemaDefinition.jsonSchema(
                "{\"type\": [\"" + types.replace(" ", "\", \"") + "\"]}");
    }

    private Append append(String stream, int schemaId, String json) {
        return client.append(type + stream)
                .event(EventData.json(type, json).withSchemaId(schemaId));
    }

    private List<String> data(Source source) {
        List<String> data = new ArrayList<>();
        try (EventIterator events = client.read(source).iterator()) {
            events.forEachRemaining(event -> data.add(event.dataText()));
        }
        return data;
    }

    @Test
    void aSchemaWithOtherLineEndsIsAlreadyRegistered() {
        String definition = "{\n\"type\": \"object\"\n}\n";
        SchemaDefinition unix = SchemaDefinition.jsonSchema(definition);
        SchemaDefinition windows = SchemaDefinition.jsonSchema(definition.replace("\n", "\r\n"));
        assertThat(schemas.register(type, unix).schemaId()).isEqualTo(1);
        assertThat(schemas.register(type, windows).schemaId()).isEqualTo(1);

        // A registry that has both can be copied, and each keeps its id.
        assertThat(schemas.register(type, 2, windows).schemaId()).isEqualTo(2);
        assertThat(schemas.register(type, unix).schemaId()).isEqualTo(1);
    }

    private static String outcome(Runnable call) {
        try {
            call.run();
            return "ok";
        } catch (RidgelineException e) {
            return e.code().name();
        }
    }

    @Test
    void idsCountPerTypeAndARepeatChangesNothing() {
        assertThat(schemas.check(type, 0, INTEGER)).isEqualTo(new Schemas.Registration(1, false));
        assertThat(schemas.list(type)).isEmpty();
        assertThat(schemas.register(type + "-other", INTEGER))
                .isEqualTo(new Schemas.Registration(1, false));
        assertThat(schemas.register(type, INTEGER)).isEqualTo(new Schemas.Registration(1, false));
        assertThat(schemas.register(type, 2, ofTypes("number")))
                .isEqualTo(new Schemas.Registration(2, false));
        assertThat(schemas.register(type, INTEGER)).isEqualTo(new Schemas.Registration(1, true));
        assertThat(outcome(() -> schemas.register(type, 2, INTEGER))).isEqualTo("VERSION_CONFLICT");
        assertThat(outcome(() -> schemas.register(type, 4, INTEGER))).isEqualTo("VERSION_CONFLICT");
        assertThat(schemas.list(type)).extracting(Schemas.Summary::schemaId).containsExactly(1, 2);
        assertThat(schemas.get(type, 1)).isEqualTo(INTEGER);
        assertThat(outcome(() -> schemas.get(type, 3))).isEqualTo("NOT_FOUND");
    }

    @Test
    void oneOfSeveralConcurrentSchemasGetsAnId() {
        List<CompletableFuture<String>> outcomes =
                Stream.of("null", "string", "array")
                        .map(each ->
                                CompletableFuture.supplyAsync(
                                        () ->
                                                outcome(() ->
                                                        schemas.register(type, 1, ofTypes(each))),
                                        Thread::startVirtualThread))
                        .toList();
        assertThat(outcomes.stream().map(CompletableFuture::join))
                .containsExactlyInAnyOrder("ok", "VERSION_CONFLICT", "VERSION_CONFLICT");
    }

    /// Schema 1 allows null and strings, and schema 2 arrays and strings.
    @ParameterizedTest
    @CsvSource({
        "NONE, object|string|array|array string|array string object|array string null",
        "BACKWARD, array string|array string object|array string null",
        "BACKWARD_TRANSITIVE, array string null",
        "FORWARD, string|array|array string",
        "FORWARD_TRANSITIVE, string",
        "FULL, array string",
        "FULL_TRANSITIVE, ''"
    })
    void eachRuleAllowsItsChanges(Compatibility rule, String allowed) {
        schemas.setCompatibility(type, Compatibility.NONE);
        schemas.register(type, ofTypes("null string"));
        schemas.register(type, ofTypes("string array"));
        schemas.setCompatibility(type, rule);
        assertThat(
                        Stream.of(
                                        "object",
                                        "string",
                                        "array",
                                        "array string",
                                        "array string object",
                                        "array string null")
                                .filter(types ->
                                        outcome(() -> schemas.check(type, 0, ofTypes(types)))
                                                .equals("ok"))
                                .collect(Collectors.joining("|")))
                .isEqualTo(allowed);
    }

    @Test
    void theMostSpecificRuleApplies() {
        schemas.register(type, INTEGER);
        Runnable change = () -> schemas.check(type, 0, SchemaDefinition.avro("\"int\""));
        assertThatThrownBy(change::run)
                .hasMessageContaining(
                        "needs backward-transitive compatibility, but schema 1 has the format json-schema");
        schemas.setCompatibility(type.substring(0, 20) + "*", Compatibility.NONE);
        assertThat(outcome(change)).isEqualTo("ok");
        schemas.setCompatibility(type + "*", Compatibility.FULL);
        assertThat(outcome(change)).isEqualTo("SCHEMA_INCOMPATIBLE");
        schemas.setCompatibility(type, Compatibility.NONE);
        assertThat(outcome(change)).isEqualTo("ok");
        schemas.removeCompatibility(type);
        assertThat(outcome(change)).isEqualTo("SCHEMA_INCOMPATIBLE");
        assertThat(schemas.rules())
                .containsEntry("*", Compatibility.BACKWARD_TRANSITIVE)
                .containsEntry(type + "*", Compatibility.FULL)
                .doesNotContainKey(type);
    }

    @Test
    void invalidRegistrationsNameTheirField() {
        Map<String, Runnable> calls =
                Map.of(
                        "type: begins with $", () -> schemas.register("$trim", INTEGER),
                        "type: must not end with *", () -> schemas.register("Order*", INTEGER),
                        "expected one of avro, json-schema, protobuf",
                                () ->
                                        schemas.register(
                                                type, SchemaDefinition.of("xml", new byte[1], "")),
                        "definition: is not valid protobuf",
                                () ->
                                        schemas.register(
                                                type, SchemaDefinition.protobuf(new byte[1], "")),
                        "definition: 262145 bytes",
                                () ->
                                        schemas.register(
                                                type, SchemaDefinition.avro(" ".repeat(262_145))));
        calls.forEach((message, call) ->
                assertThatThrownBy(call::run)
                        .isInstanceOf(InvalidRequestException.class)
                        .hasMessageContaining(message));
    }

    @Test
    void aMismatchRefusesItsWholeTransaction() {
        schemas.register(type, INTEGER);
        EventData wrong = EventData.json(type, "true").withSchemaId(1);
        assertThatThrownBy(() -> append("a", 1, "1").event(wrong).send())
                .hasMessageContaining(
                        "does not match schema 1: $: boolean found, [integer] expected")
                .isInstanceOfSatisfying(
                        InvalidRequestException.class,
                        failure ->
                                assertThat(failure.details())
                                        .isEqualTo(
                                                Map.of(
                                                        "id",
                                                        wrong.id().toString(),
                                                        "type",
                                                        type,
                                                        "schema_id",
                                                        "1")));
        assertThat(outcome(append("a", 0, "true")::send)).isEqualTo("SCHEMA_MISMATCH");
        assertThat(outcome(append("a", 2, "2")::send)).isEqualTo("SCHEMA_MISMATCH");
        assertThat(outcome(append("a", 1, "3").expect(Expect.version(5))::send))
                .isEqualTo("VERSION_CONFLICT");
        assertThat(outcome(client.appendAcross(append("a", 1, "4"), append("b", 1, "true"))::send))
                .isEqualTo("SCHEMA_MISMATCH");
        assertThat(outcome(client.appendAcross(append("a", 1, "true"), append("b", 1, "5"))::send))
                .isEqualTo("SCHEMA_MISMATCH");

        client.appendAcross(
                        append("a", 1, "6"),
                        append("b", 0, "7"),
                        client.append(type + "c").expect(Expect.noStream()))
                .send();
        assertThat(data(Source.stream(type + "a"))).containsExactly("6");
        assertThat(data(Source.stream(type + "b"))).containsExactly("7");
    }

    @Test
    void aRetryOfStoredEventsSucceedsAlthoughTheyDoNotMatch() {
        Append single = append("a", 0, "true").expect(Expect.noStream());
        AppendAcross across = client.appendAcross(append("b", 0, "true"), append("c", 0, "true"));
        single.send();
        across.send();
        schemas.register(type, INTEGER);
        assertThat(single.send().isDuplicate()).isTrue();
        assertThat(across.send().parts()).hasSize(2).allMatch(part -> part.isDuplicate());
    }

    /// Checked, unchecked and unknown events alternate, and the call ends before the answers.
    @Test
    void pipelinedAppendsKeepTheirOrder() throws Exception {
        schemas.register(type, INTEGER);
        ManagedChannel channel = TestNode.channel();
        try {
            BlockingClientCall<AppendStreamRequest, AppendStreamResponse> call =
                    EventStoreGrpc.newBlockingV2Stub(channel)
                            .withDeadlineAfter(1, TimeUnit.MINUTES)
                            .appendStream();
            List<String> stored = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                NewEvent.Builder event =
                        Requests.event(type, UUID.randomUUID(), Integer.toString(i));
                event.setType(i % 3 == 0 ? "Unchecked" : type).setSchemaId(i % 3);
                call.write(
                        AppendStreamRequest.newBuilder()
                                .addAppends(Requests.append(event))
                                .build());
                if (i % 3 < 2) {
                    stored.add(Integer.toString(i));
                }
            }
            call.halfClose();
            List<Boolean> refused = new ArrayList<>();
            while (call.hasNext()) {
                call.read().getResultsList().forEach(result -> refused.add(result.hasError()));
            }
            assertThat(refused)
                    .isEqualTo(IntStream.range(0, 300).mapToObj(i -> i % 3 == 2).toList());
            assertThat(data(Source.stream(type))).isEqualTo(stored);

            AppendRequest unary =
                    Requests.append(Requests.event(type, UUID.randomUUID(), "true").setType(type));
            assertThatThrownBy(() -> EventStoreGrpc.newBlockingStub(channel).append(unary))
                    .hasMessageStartingWith("INVALID_ARGUMENT")
                    .hasMessageContaining("does not match schema 1");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void readersDoNotSeeTheRegistry() {
        int partition =
                Slots.slotOf("$schemas") * client.lineage().partitions().size() / Slots.COUNT;
        String key =
                IntStream.range(0, 1_000)
                        .mapToObj(i -> type + i)
                        .filter(each ->
                                client.append(each).event("Before", "0").send().partition()
                                        == partition)
                        .findFirst()
                        .orElseThrow();
        CompletableFuture<String> live = new CompletableFuture<>();
        try (Subscription subscription =
                client.subscribe(Source.partition(partition))
                        .after(client.end(Source.partition(partition)))
                        .start(event -> live.complete(event.type()))) {
            schemas.register(type, INTEGER);
            client.append(key).event("After", "1").send();
            assertThat(CompletableFuture.anyOf(live, subscription.done()))
                    .succeedsWithin(Duration.ofMinutes(1))
                    .isEqualTo("After");
        }
        schemas.register(type, ofTypes("number"));
        assertThat(data(Source.partition(partition))).endsWith("0", "1");
        assertThat(data(Source.all())).noneMatch(data -> data.contains("json-schema"));
        assertThat(data(Source.stream("$schemas"))).isEmpty();
        assertThat(client.streams("$", "", 10).streams()).isEmpty();
    }
}
