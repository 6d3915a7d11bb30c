package io.ridgeline.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.input.EventParser;
import io.ridgeline.input.InputEvent;
import io.ridgeline.input.Timestamps;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `import` tells a repeated file from another one with equal events, or refuses to guess.
@Tag("ci")
class ImportIdentityIT {
    private static Path folder;
    private static Node node;
    private static Cli cli;
    private static RidgelineClient client;

    private final String stream = "account-" + UUID.randomUUID();

    @BeforeAll
    static void start() {
        folder = TestEnvironment.folder(ImportIdentityIT.class, "node");
        node = Node.on(folder.resolve("data")).start();
        cli = Cli.inThisJvm(folder, node.port());
        client = RidgelineClient.connect("localhost:" + node.port());
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    /// @param types the types of the events, separated by spaces; each may end with `@TIME`
    private Path file(String name, String types) throws IOException {
        return Files.writeString(
                folder.resolve(name),
                Arrays.stream(types.split(" ", -1))
                        .map(type -> type.replace("@", "\",\"timestamp\":\""))
                        .map(type ->
                                "{\"stream\":\"%s\",\"type\":\"%s\"}\n".formatted(stream, type))
                        .collect(Collectors.joining()));
    }

    private Outcome load(String name, String types, String... options) throws IOException {
        return cli.run(
                Stream.concat(
                                Stream.of("import", file(name, types).toString(), "--zone=UTC"),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private void good(String name, String types, String... options) throws IOException {
        Outcome outcome = load(name, types, options);
        assertThat(outcome.exit()).as("%s", outcome).isZero();
    }

    private void refused(String name, String types, String... options) throws IOException {
        String before = stored();
        Outcome outcome = load(name, types, options);
        assertThat(outcome.exit()).as("%s", outcome).isOne();
        assertThat(outcome.err()).contains("IMPORT_AMBIGUOUS", "--new-input", "--same-input");
        assertThat(stored()).isEqualTo(before);
    }

    private String stored() {
        return client.read(Source.stream(stream)).stream()
                .map(RecordedEvent::type)
                .collect(Collectors.joining(" "));
    }

    private static String numbered(int count) {
        return IntStream.range(0, count).mapToObj(i -> "T" + i).collect(Collectors.joining(" "));
    }

    /// Stores the events with the ids that release 0.5 gave them, which are those of the parser.
    private void importLikeRelease05(String types) throws IOException {
        try (EventParser parser =
                new EventParser(
                        Files.newInputStream(file("old", types)), new Timestamps(null, null))) {
            for (InputEvent line = parser.next(); line != null; line = parser.next()) {
                client.append(stream).event(line.event()).send();
            }
        }
    }

    @Test
    void anEqualEventInAnotherFileIsStored() throws IOException {
        for (int run = 0; run < 2; run++) {
            good("monday", "Opened Deposited Renamed");
            good("tuesday", "Withdrawn Deposited Closed");
        }

        assertThat(stored()).isEqualTo("Opened Deposited Renamed Withdrawn Deposited Closed");
    }

    @Test
    void aFileThatMayBeAnEarlierOneNeedsAnOption() throws IOException {
        good("monday", "Opened Deposited");

        refused("tuesday", "Deposited Withdrawn");
        refused("tuesday", "Deposited Withdrawn", "--dry-run");
        refused("tuesday", "Deposited");
        refused("tuesday", "Opened Deposited");
        refused("monday", "Deposited Withdrawn");
        refused("monday", "Opened Withdrawn Closed");

        good("tuesday", "Deposited Withdrawn", "--new-input=tuesday");
        good("renamed", "Deposited Withdrawn", "--new-input=tuesday");
        assertThat(stored()).isEqualTo("Opened Deposited Deposited Withdrawn");
    }

    @Test
    void aFileThatWasImportedWithANameIsNotStoredAgainWithoutIt() throws IOException {
        good("monday", "Opened Deposited", "--new-input=day-1");

        refused("monday", "Opened Deposited");
    }

    @Test
    void aRenamedOrChangedFileContinuesTheEarlierOne() throws IOException {
        good("other", "Founded Deposited Sold Bought");
        good("events", "Opened Renamed Deposited");

        good("fixed", "Applied Opened Renamed Deposited Closed", "--same-input");
        good("fixed", "Applied Opened Renamed Deposited Closed", "--same-input");

        assertThat(stored())
                .isEqualTo("Founded Deposited Sold Bought Opened Renamed Deposited Applied Closed");
    }

    @Test
    void aCorrectedAndAnExtendedFileNeedNoOption() throws IOException {
        assertThat(load("events", "Opened  Deposited").exit()).isOne();
        good("events", "Opened Renamed Deposited");
        good("events", "Opened Renamed Deposited Deposited " + numbered(20));
        String corrected = "Opened Named Deposited Deposited " + numbered(20);

        assertThat(load("events", corrected).err()).contains("warning", "line 2 ");
        assertThat(stored())
                .isEqualTo("Opened Renamed Deposited Deposited " + numbered(20) + " Named");
    }

    @Test
    void aFileThatIsLongerThanTheComparedPartIsRecognized() throws IOException {
        good("events", numbered(25_000));

        assertThat(load("events", numbered(25_001)).out()).contains("1 new events");
        refused("renamed", numbered(25_001));
    }

    @Test
    void aFileThatRelease05HasImportedIsRecognized() throws IOException {
        importLikeRelease05("Opened Deposited Deposited");

        refused("tuesday", "Deposited Withdrawn");
        refused("tuesday", "Deposited");
        good("events", "Opened Deposited Deposited");
        good("events", "Opened Deposited Deposited Closed");

        assertThat(stored()).isEqualTo("Opened Deposited Deposited Closed");
    }

    @Test
    void aSharedFirstLineIsNotEnough() throws IOException {
        String first = Files.readString(file("daily", "Deposited"));
        String line = "{\"stream\":\"%s-%s\",\"type\":\"Opened\"}\n";
        Path daily = folder.resolve("daily");
        Files.writeString(daily, first + line.formatted(stream, "a") + line.formatted(stream, "b"));
        assertThat(cli.run("import", daily.toString()).exit()).isZero();
        Files.writeString(daily, first + line.formatted(stream, "c") + line.formatted(stream, "d"));

        assertThat(cli.run("import", daily.toString()).err()).contains("IMPORT_AMBIGUOUS");
    }

    @Test
    void aFileIsRecognizedAfterItsEventsAreTrimmed() throws IOException {
        importLikeRelease05("Opened Deposited Closed");
        client.trim(stream).keepLast(0).send();

        good("events", "Opened Deposited Closed");

        assertThat(stored()).isEmpty();
    }

    @Test
    void aTimeIdentifiesAnEventButADateDoesNot() throws IOException {
        good("first", "Opened@2026-01-05T08:00:00Z Deposited@2026-01-05");

        good("overlap", "Opened@2026-01-05T08:00:00Z Renamed@2026-01-05T09:00:00Z");
        refused("second", "Deposited@2026-01-05");

        assertThat(stored()).isEqualTo("Opened Deposited Renamed");
    }
}
