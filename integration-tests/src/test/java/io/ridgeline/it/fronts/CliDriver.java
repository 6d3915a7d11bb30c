package io.ridgeline.it.fronts;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.Outcome;
import java.util.List;
import java.util.stream.Stream;

/// The `ridgeline` command, which runs in this JVM.
///
/// @param connection the options for the server and the login
record CliDriver(List<String> connection) implements Driver {
    private List<JsonNode> run(String... arguments) {
        Outcome outcome =
                CommandTree.start(
                                Stream.of(List.of(arguments), connection, List.of("--json"))
                                        .flatMap(List::stream)
                                        .toList())
                        .await();
        if (outcome.exit() != 0) {
            String code = outcome.error().path("error").asText();
            throw new Failed(code.equals("USAGE") ? "INVALID_REQUEST" : code, outcome.err());
        }
        return outcome.lines();
    }

    private List<Seen> events(String... arguments) {
        return run(arguments).stream().map(HttpDriver::seen).toList();
    }

    @Override
    public long append(Proposal event) {
        return run(
                        "append",
                        event.stream(),
                        "--type",
                        event.type(),
                        "--id",
                        event.id(),
                        "--data",
                        event.json(),
                        "--expect",
                        event.expected())
                .getFirst()
                .findValue("lastVersion")
                .asLong();
    }

    @Override
    public void delete(String stream, boolean isForGood) {
        var _ = run("trim", stream, isForGood ? "--tombstone" : "--keep-last=0", "--yes");
    }

    @Override
    public List<Seen> read(String stream, long fromVersion) {
        return events("read", "--stream", stream, "--from=" + fromVersion);
    }

    @Override
    public List<Seen> readAll(Option option, String value) {
        return events(
                "read",
                "--all",
                switch (option) {
                    case NONE -> "--limit=" + Long.MAX_VALUE;
                    case PREFIX ->
                            throw new UnsupportedOperationException("the table must give a reason");
                    case TIME -> "--from-time=" + value;
                    case ORDINAL -> "--after-ordinal=" + value;
                    case CHECKPOINT -> "--from-checkpoint=" + value;
                    case NOTICES -> "--erasure-notices";
                });
    }

    @Override
    public Seen follow(String stream) {
        return events("subscribe", "--stream", stream, "--count=1").getFirst();
    }

    @Override
    public List<Seen> readKey(String key, String afterPosition) {
        return events("read", "--partition-key", key, "--from=" + afterPosition);
    }

    @Override
    public Seen get(String id) {
        return events("get", id).getFirst();
    }

    @Override
    public List<String> list(String prefix) {
        return run("streams", "--prefix", prefix).stream()
                .map(line -> line.get("stream").asText())
                .toList();
    }
}
