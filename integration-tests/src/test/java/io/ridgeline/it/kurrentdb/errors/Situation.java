package io.ridgeline.it.kurrentdb.errors;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/// A row of the table, whose first lines explain its keys.
record Situation(JsonNode row) {
    private static final Path TABLE =
            TestEnvironment.root()
                    .resolve("integration-tests/src/test/resources/kurrentdb-errors.yaml");
    private static final long ANY_REVISION = -2;

    static List<Situation> all() throws IOException {
        return new YAMLMapper().readTree(TABLE.toFile()).valueStream().map(Situation::new).toList();
    }

    /// {@return a row whose call succeeds, over the connection that this one needs} The client for
    /// Node.js has a second one for reads.
    Situation harmless() {
        ObjectNode other = JsonNodeFactory.instance.objectNode();
        if (row.at("/call/operation").asText().equals("read")) {
            other.putObject("call").put("operation", "read");
        } else {
            other.putObject("call").put("operation", "append").put("stream", "other");
        }
        return new Situation(other);
    }

    /// {@return whether the client must connect while all nodes run}
    boolean connectsEarly() {
        return failsOver() || stage() == Stage.SICK || stage().compareTo(Stage.NO_QUORUM) >= 0;
    }

    String name() {
        return row.required("situation").asText();
    }

    Stage stage() {
        return Stage.valueOf(row.path("stage").asText(Stage.HEALTHY.name()));
    }

    String user() {
        return row.path("user").asText(FailingCluster.ADMIN);
    }

    /// {@return whether the call is a subscription that has had an event before the stage begins}
    boolean isOpenBefore() {
        return row.path("open").asBoolean();
    }

    /// {@return whether the client knows all nodes, and must succeed at another one}
    boolean failsOver() {
        return row.path("failover").asBoolean();
    }

    boolean appliesTo(Language language) {
        return !expected(language).contains("not applicable");
    }

    /// {@return the possible outcomes}
    List<String> expected(Language language) {
        return List.of(row.required(language.key()).asText().split(" or ", -1));
    }

    /// {@return an answer in the form of [#expected]}
    String describe(Answer answer) {
        boolean hasMessage = answer.message().contains(row.path("says").asText());
        return answer.outcome() + (hasMessage ? "" : ", without the message");
    }

    ClientCall toCall(int number, String url, Language language) {
        JsonNode call = row.required("call");
        return new ClientCall(
                number,
                url,
                call.required("operation").asText(),
                call.has("streams")
                        ? call.get("streams").valueStream().map(JsonNode::asText).toList()
                        : List.of(call.path("stream").asText("kept")),
                call.path("expected").asLong(ANY_REVISION),
                call.has("id")
                        ? List.of(UUID.fromString(call.get("id").asText()))
                        : IntStream.range(0, call.path("events").asInt(1))
                                .mapToObj(_ -> UUID.randomUUID())
                                .toList(),
                call.path("type").asText("Happened"),
                call.has("bytes")
                        ? '"' + "x".repeat(call.get("bytes").asInt() - 2) + '"'
                        : call.path("data").asText("{}"),
                call.path("after").asLong(),
                call.path("regex").asText(),
                call.path("group").asText().replace("LANGUAGE", language.key()),
                call.path("deadlineMillis").asLong(FailingCluster.PATIENCE.toMillis()));
    }
}
