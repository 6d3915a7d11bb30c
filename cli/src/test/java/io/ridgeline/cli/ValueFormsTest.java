package io.ridgeline.cli;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.cli.command.DurationConverter;
import io.ridgeline.cli.command.Prefix;
import io.ridgeline.cli.command.ServerList;
import io.ridgeline.cli.command.StartValue;
import io.ridgeline.cli.command.TimeOptions;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.Position;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Gives every option of every command, and every importer, all forms of its kind of value. The
/// label of an option names its kind.
class ValueFormsTest {
    private static final String ID = "0192f0c4-9aaa-7bbb-8ccc-0123456789ab";
    private static final String POSITION = ID + "/7:0:12";

    private static final Map<String, String> TIMES =
            Map.ofEntries(
                    entry("2026-12-24T10:00:00Z", "2026-12-24T10:00:00Z"),
                    entry("2026-12-24T11:00+01:00", "2026-12-24T10:00:00Z"),
                    entry("2026-12-24t10:00:00.5z", "2026-12-24T10:00:00.500Z"),
                    // PostgreSQL, Git, Go, 'date -Ins' and Java
                    entry("2026-12-24 10:00:00+00", "2026-12-24T10:00:00Z"),
                    entry("2026-12-24 11:00:00 +0100", "2026-12-24T10:00:00Z"),
                    entry("2026-12-24 11:00:00.25 +0100 CET", "2026-12-24T10:00:00.250Z"),
                    entry("2026-12-24T11:00:00,123456000+01:00", "2026-12-24T10:00:00.123456Z"),
                    entry("2026-12-24T11:00+01:00[Europe/Berlin]", "2026-12-24T10:00:00Z"),
                    entry(" 2026-12-24 10:00:00 UTC ", "2026-12-24T10:00:00Z"),
                    // In the zone of --zone
                    entry("2026-12-24 11:00", "2026-12-24T10:00:00Z"),
                    entry("2026-12-24", "2026-12-23T23:00:00Z"),
                    // The leap seconds of RFC 3339, section 5.8
                    entry("1990-12-31T23:59:60Z", "1990-12-31T23:59:59.999999Z"),
                    entry("1990-12-31T15:59:60-08:00", "1990-12-31T23:59:59.999999Z"),
                    entry("1798106400", "2026-12-24T10:00:00Z"),
                    entry("1798106400250", "2026-12-24T10:00:00.250Z"));

    private static final Map<String, String> IDS =
            meaning(
                    ID,
                    ID,
                    ID.toUpperCase(Locale.ROOT),
                    "{" + ID + "}",
                    "urn:uuid:" + ID,
                    ID.replace("-", ""),
                    " " + ID + " ");
    private static final Map<String, String> POSITIONS =
            meaning(
                    POSITION,
                    POSITION,
                    '"' + POSITION + '"',
                    POSITION + "\r\n",
                    ID + "/\n  7:0:12");
    private static final Map<String, String> PREFIXES = meaning("orders-", "orders-", "orders-*");

    private static final Map<String, Map<String, String>> FORMS =
            Map.ofEntries(
                    entry("TIME", TIMES),
                    entry("UUID", IDS),
                    entry(
                            "ORDINAL",
                            meaning(
                                    "901234567890123457",
                                    "901234567890123457",
                                    "\"901234567890123457\"\n")),
                    entry(
                            "CHECKPOINT",
                            meaning(
                                    "AQ_x-7.a12",
                                    "AQ_x-7.a12",
                                    "\"AQ_x-7.a12\"",
                                    "AQ_x\n  -7.a12\r\n")),
                    entry("POSITION", POSITIONS),
                    entry("N|POSITION", POSITIONS),
                    entry("N|POSITION|start|end", POSITIONS),
                    entry("PARTITION:HISTORY:SEQUENCE", POSITIONS),
                    entry(
                            StartValue.LABEL,
                            Stream.of(POSITIONS, TIMES, meaning("end", "end", " end "))
                                    .flatMap(forms -> forms.entrySet().stream())
                                    .collect(
                                            Collectors.toMap(
                                                    Map.Entry::getKey, Map.Entry::getValue))),
                    entry("PREFIX", PREFIXES),
                    entry("TYPES", PREFIXES),
                    entry(
                            "AGE",
                            Map.of(
                                    "1.5d", "PT36H", "36 h\r", "PT36H", "30", "refused", "6m",
                                    "refused")),
                    entry(
                            "DURATION",
                            meaning(
                                    "PT1M30S",
                                    "90",
                                    "90s",
                                    "90 s",
                                    "90000ms",
                                    "1.5m",
                                    "1.5 min",
                                    "1m30s",
                                    "PT1M30S",
                                    "90\r",
                                    "90 seconds",
                                    "1 min 30 sec")),
                    entry(
                            "HOST:PORT[,…]",
                            meaning(
                                    "a_1:1,[::1]:2",
                                    "a_1:1,[::1]:2",
                                    "a_1:1, [::1]:2,",
                                    "a_1:1\n[::1]:2\n",
                                    "http://a_1:1/,grpc://[::1]:2",
                                    "dns:///a_1:1,[::1]:2")));

    /// The labels of names, numbers, words and files, which have one form each.
    private static final Set<String> PLAIN =
            Set.of(
                    "ADDRESS",
                    "KEY=VALUE",
                    "LIST|all",
                    "NAME=HOST",
                    "B",
                    "COMMAND",
                    "D|@FILE|-",
                    "DIR",
                    "E",
                    "F",
                    "FILE",
                    "FILE|URL|-",
                    "FIRST",
                    "FOLDER",
                    "ID",
                    "J",
                    "K",
                    "KEY",
                    "PROCESS",
                    "K=V",
                    "KIND",
                    "M",
                    "N",
                    "NAME",
                    "NODE",
                    "P",
                    "PARTITION",
                    "ROLE",
                    "RULE",
                    "SUBJECT",
                    "S",
                    "SECOND",
                    "STREAM",
                    "T",
                    "TEMPLATE",
                    "TEXT",
                    "TOKEN",
                    "TYPE",
                    "USER",
                    "VERSION",
                    "ZONE",
                    "URL",
                    "append|bulk|read|streams|mixed|commands",
                    "shared|exclusive|by-event",
                    "none|stream|all",
                    "s|ms|us|ns|ticks|filetime");

    private static final String NATIVE =
            "{\"stream\":\"%s\",\"type\":\"T\",\"data\":\"ü\",\"timestamp\":\"%s\"}";

    /// An event with a stream and a time, for each importer of text; empty for the default one.
    private static final Map<String, String> IMPORTERS =
            Map.of(
                    "",
                    NATIVE,
                    "export-0.1",
                    NATIVE,
                    "cloudevents",
                    "{\"specversion\":\"1.0\",\"source\":\"%s\",\"id\":\"1\",\"type\":\"T\",\"data\":\"ü\",\"time\":\"%s\"}");

    /// The importers whose values a program has written, in one form.
    private static final Set<String> DATABASES = Set.of("axon-jdbc", "kurrentdb");

    private static final List<Function<String, byte[]>> TEXT_FILES =
            List.of(
                    text -> text.getBytes(StandardCharsets.UTF_8),
                    text -> ("\uFEFF" + text + "\r\n").getBytes(StandardCharsets.UTF_8),
                    text -> ("\uFEFF" + text + "\r\n").getBytes(StandardCharsets.UTF_16LE),
                    text -> (text + "\n\n").getBytes(StandardCharsets.UTF_16BE));

    private final Terminal terminal =
            new Terminal(
                    InputStream.nullInputStream(),
                    OutputStream.nullOutputStream(),
                    OutputStream.nullOutputStream(),
                    Map.of(),
                    Set.of());
    private final CommandLine root = Ridgeline.commandLine(terminal);
    private final InMemoryEventStore store = new InMemoryEventStore();
    private final FakeServer server = new FakeServer(store, "n1");

    @TempDir Path folder;

    @AfterEach
    void close() {
        server.close();
    }

    private static Map<String, String> meaning(String value, String... forms) {
        return Stream.of(forms).collect(Collectors.toMap(form -> form, _ -> value));
    }

    private static Stream<CommandLine> tree(CommandLine command) {
        return Stream.concat(
                Stream.of(command),
                command.getSubcommands().values().stream().flatMap(ValueFormsTest::tree));
    }

    @Test
    void aDurationBeyondItsLimitIsRefusedAndNotCut() {
        assertThat(new DurationConverter().convert("36525d")).isEqualTo(Duration.ofDays(36_525));
        assertThatThrownBy(() -> new DurationConverter().convert("73000d"))
                .hasMessageContaining("more than 100 years");
    }

    private CommandRun good(String... arguments) {
        CommandRun run = CommandRun.of(server.address(), "", Set.of(), arguments);
        assertThat(run.exit()).as("%s: %s", List.of(arguments), run).isZero();
        return run;
    }

    @Test
    void everyOptionTakesAllFormsOfItsKind() {
        SoftAssertions all = new SoftAssertions();
        for (CommandLine command : tree(root).toList()) {
            // Required options are left out.
            command.getCommandSpec().parser().collectErrors(true);
            for (ArgSpec argument : command.getCommandSpec().args()) {
                String name = command.getCommandSpec().qualifiedName() + " " + argument;
                Map<String, String> forms = FORMS.get(argument.paramLabel());
                if (forms != null) {
                    forms.forEach((form, value) ->
                            all.assertThat(read(command, argument, form))
                                    .as(
                                            "%s with '%s'; give it the converter that other options with its label have",
                                            name, form)
                                    .isEqualTo(value));
                } else if (argument.arity().max() > 0) {
                    all.assertThat(PLAIN)
                            .as(
                                    "%s: use a label of FORMS and its converter, or add the label to PLAIN if the value has one form only",
                                    name)
                            .contains(argument.paramLabel());
                    all.assertThat(argument.auxiliaryTypes()[0])
                            .as("%s: use the label of FORMS for this type, and its converter", name)
                            .isNotIn(
                                    Instant.class,
                                    Duration.class,
                                    UUID.class,
                                    Position.class,
                                    URI.class);
                }
            }
        }
        all.assertAll();
    }

    /// {@return the value that a command gets, as text}
    private String read(CommandLine command, ArgSpec argument, String form) {
        List<String> line =
                new ArrayList<>(
                        Stream.of(command.getCommandSpec().qualifiedName().split(" ", -1))
                                .skip(1)
                                .toList());
        if (command.getCommandSpec().findOption("--zone") != null) {
            line.add("--zone=Europe/Berlin");
        }
        if (argument instanceof OptionSpec option) {
            line.add(option.longestName());
        } else {
            line.addAll(Collections.nCopies(((PositionalParamSpec) argument).index().min(), "0"));
        }
        line.add(form);
        root.parseArgs(line.toArray(String[]::new));
        // A refused value leaves the default in place.
        boolean isRefused =
                command.getParseResult().errors().stream()
                        .anyMatch(error ->
                                error instanceof CommandLine.ParameterException wrong
                                        && argument.equals(wrong.getArgSpec()));
        Object value = isRefused ? null : argument.getValue();
        if (value instanceof StartValue start) {
            value = start.isTime() ? new TimeOptions.Value(start.text()) : start.text();
        }
        return switch (value instanceof List<?> list && !list.isEmpty() ? list.getFirst() : value) {
            case TimeOptions.Value time ->
                    command.getCommandSpec().mixins().values().stream()
                            .map(CommandSpec::userObject)
                            .flatMap(mixin ->
                                    mixin instanceof TimeOptions times
                                            ? Stream.of(
                                                    times.resolve("", time, terminal).toString())
                                            : Stream.empty())
                            .findFirst()
                            .orElse("the command lacks the mixin TimeOptions");
            case Prefix prefix -> prefix.withoutStar();
            case ServerList servers -> servers.addresses();
            case null -> "refused";
            case Object other -> other.toString();
        };
    }

    @Test
    void everyImporterHasASample() {
        String help =
                Objects.requireNonNull(root.getSubcommands().get("import"))
                        .getCommandSpec()
                        .findOption("--from")
                        .description()[0];
        assertThat(help.replaceAll(".*: |\\.$", "").split(", | or "))
                .allSatisfy(kind ->
                        assertThat(IMPORTERS.containsKey(kind) || DATABASES.contains(kind))
                                .as("add %s to IMPORTERS", kind)
                                .isTrue());
    }

    private void load(String kind, byte[] content) throws IOException {
        String file = Files.write(folder.resolve("events"), content).toString();
        if (kind.isEmpty()) {
            good("import", file, "--zone=Europe/Berlin");
        } else {
            good("import", file, "--zone=Europe/Berlin", "--from", kind);
        }
    }

    @Test
    void everyImporterTakesAllTimes() throws IOException {
        for (Map.Entry<String, String> importer : IMPORTERS.entrySet()) {
            String kind = importer.getKey();
            load(
                    kind,
                    TIMES.keySet().stream()
                            .map(form -> importer.getValue().formatted(kind + form, form))
                            .collect(Collectors.joining("\n"))
                            .getBytes(StandardCharsets.UTF_8));
            TIMES.forEach((form, time) ->
                    assertThat(
                                    Instant.EPOCH.plusNanos(
                                            1_000
                                                    * store.stream("", kind + form)
                                                            .getFirst()
                                                            .getCreatedMicros()))
                            .as("%s in %s", form, kind)
                            .isEqualTo(time));
        }
    }

    @Test
    void everyImporterTakesAllTextFiles() throws IOException {
        for (Map.Entry<String, String> importer : IMPORTERS.entrySet()) {
            for (Function<String, byte[]> encoding : TEXT_FILES) {
                String stream = "s" + store.size();
                load(importer.getKey(), encoding.apply(importer.getValue().formatted(stream, "0")));
                assertThat(store.stream("", stream).getFirst().getData().toStringUtf8())
                        .isEqualTo("\"ü\"");
            }
        }
    }

    @Test
    void anImportTakesAllIds() throws IOException {
        load(
                "",
                IDS.keySet().stream()
                        .map(form ->
                                "{\"stream\":\"%s\",\"type\":\"T\",\"id\":\"%s\"}"
                                        .formatted(form, form))
                        .collect(Collectors.joining())
                        .getBytes(StandardCharsets.UTF_8));
        IDS.keySet()
                .forEach(form ->
                        assertThat(
                                        HexFormat.of()
                                                .formatHex(
                                                        store.stream("", form)
                                                                .getFirst()
                                                                .getId()
                                                                .toByteArray()))
                                .isEqualTo(ID.replace("-", "")));
    }

    @Test
    void dataAndCheckpointsMayBeInAllTextFiles() throws IOException {
        for (Function<String, byte[]> encoding : TEXT_FILES) {
            Path file = Files.write(folder.resolve("file"), encoding.apply("{\"a\":\"ü\"}"));
            good("append", "a", "--type", "T", "--data", "@" + file);
            RecordedEvent stored = store.stream("", "a").getLast();
            assertThat(stored.getContentType()).isEmpty();
            assertThat(stored.getData().toStringUtf8().strip()).isEqualTo("{\"a\":\"ü\"}");

            Files.write(
                    file,
                    encoding.apply(stored.getPartition() + ":0:" + (stored.getSequence() - 1)));
            assertThat(
                            good(
                                            "subscribe",
                                            "--all",
                                            "--until-live",
                                            "--json",
                                            "--checkpoint-file",
                                            file.toString())
                                    .out()
                                    .lines())
                    .singleElement()
                    .asString()
                    .contains("\"version\":" + stored.getVersion());
        }
    }

    @Test
    void aTimeWithoutAZoneIsLocalAndSaysSo() {
        Instant midnight =
                java.time.LocalDate.of(2026, 12, 24)
                        .atStartOfDay(ZoneId.systemDefault())
                        .toInstant();
        assertThat(good("read", "--all", "--since", "2026-12-24").err())
                .contains("is taken as " + midnight);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--since=2026 | write a date as",
                "--since=2026-12-24T10:00:60Z | a leap second is at",
                "--since=24.12.2026 | write it as",
                "--since=+999999-01-01Z | beyond what can be stored",
                "--timeout=1m30 | is not a time",
                "--from=7:x:1 | is not a position"
            })
    void anUnclearValueIsRefusedWithItsForm(String option, String advice) {
        CommandRun run = CommandRun.of(server.address(), "", Set.of(), "read", "--all", option);
        assertThat(run.exit()).isEqualTo(2);
        assertThat(run.err()).contains(advice).doesNotContain("java.");
    }

    @Test
    void aSubscriptionContinuesFromWhatItPrints() {
        List.of("a", "b", "c").forEach(stream -> store.append(stream, "T", 4));
        String all = good("subscribe", "--all", "--until-live").out();

        // It ends in the middle of a message.
        CommandRun first = good("subscribe", "--all", "--no-ordered", "--count", "5");
        String position = first.err().strip().replace("continue with --from ", "");
        for (CommandRun rest :
                List.of(
                        good("subscribe", "--all", "--until-live", "--from", position),
                        good("read", "--all", "--from", position))) {
            assertThat((first.out() + rest.out()).lines())
                    .hasSize(12)
                    .containsExactlyInAnyOrderElementsOf(all.lines().toList());
        }

        String file = "--checkpoint-file=" + folder.resolve("checkpoint");
        String inParts =
                good("subscribe", "--all", "--count", "5", file).out()
                        + good("subscribe", "--all", "--until-live", file).out()
                        + good("subscribe", "--all", "--until-live", file).out();
        assertThat(inParts.lines()).containsExactlyInAnyOrderElementsOf(all.lines().toList());
    }
}
