package io.ridgeline.cli.load;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.ConsentOption;
import io.ridgeline.cli.command.InputFiles;
import io.ridgeline.cli.command.TimeOptions;
import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.cli.output.Style;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.output.TerminalText;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.input.CloudEventsSource;
import io.ridgeline.input.EventParser;
import io.ridgeline.input.EventSource;
import io.ridgeline.input.InputEvent;
import io.ridgeline.input.Timestamps;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = "Append events from JSON, or from another event store.",
        footer = {
            "",
            "Without --from, the input is like the output of 'read --all --json'.",
            "An event is an object with stream, type and data, and optionally id, "
                    + "metadata, tags, timestamp, contentType, schemaId and partitionKey. Write one "
                    + "per line, or an array.",
            "Importing the same file again adds only new events, even if it has grown. An event without an id is recognized by its content and time; without a time, also by its file.",
            "The events keep their order. A stream that was trimmed in its source keeps its versions, which needs the right to trim.",
            "The timers of an export are paused until 'ridgeline timer resume'.",
            "In an export of release 0.1, null means empty data or metadata. Import it with --from export-0.1.",
            "With --from, all events are read back and compared with the source. The password of a database can be in PGPASSWORD."
        })
public final class ImportCommand extends ClientCommand {
    private static final String STANDARD_INPUT = "-";

    @Parameters(
            paramLabel = "FILE|URL|-",
            arity = "0..1",
            defaultValue = STANDARD_INPUT,
            description = "The file (default: standard input), or the URL of the other store.")
    String file = STANDARD_INPUT;

    @Option(
            names = "--from",
            paramLabel = "KIND",
            description = "The kind of source: axon-jdbc, kurrentdb, cloudevents or export-0.1.")
    @Nullable String from;

    @Option(
            names = "--table",
            paramLabel = "NAME",
            description = "For axon-jdbc: the table of events (${DEFAULT-VALUE}).")
    String table = "domain_event_entry";

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "For axon-jdbc: the context of the application (${DEFAULT-VALUE}).")
    String context = "axon";

    @Option(
            names = "--batch",
            paramLabel = "N",
            defaultValue = "500",
            description = "The maximum number of events per transaction (${DEFAULT-VALUE}).")
    int batch = 500;

    @Option(
            names = "--stream-name",
            paramLabel = "TEMPLATE",
            description =
                    "For cloudevents: the stream, from attributes, such as '{source}/{subject}' (${DEFAULT-VALUE}).")
    String streamName = CloudEventsSource.SUBJECT;

    @Option(
            names = "--renumber",
            description = "Let trimmed streams begin at version 0, which needs no right to trim.")
    boolean renumbers;

    @Option(
            names = "--exact",
            description =
                    "For an export: keep all versions and the placeholders of erased and skipped events, or fail.")
    boolean isExact;

    @Option(
            names = "--id-secret-file",
            paramLabel = "FILE",
            description =
                    "Derive missing ids from the secret in this file, too, so that they confirm no guess of erased content. Use the same one for every run.")
    @Nullable Path idSecretFile;

    @Option(
            names = "--unordered",
            description = "Keep only the order within each partition key, which is faster.")
    boolean isUnordered;

    @Option(
            names = "--sequential",
            description =
                    "Wait for the disk whenever the partition key changes, so that even the crash of a coordinator cannot change the order. It is much slower.")
    boolean isSequential;

    @Option(
            names = "--new-input",
            paramLabel = "NAME",
            description =
                    "Store events without an id or time even if other inputs had equal ones. Repeat the import only with the same name.")
    @Nullable String newInput;

    @Option(
            names = "--same-input",
            description =
                    "Take the input for an earlier one that was renamed or changed, and leave out the events that they share.")
    boolean isSameInput;

    @Option(
            names = "--dry-run",
            description = "Change nothing; list all events that would be refused.")
    boolean dryRun;

    @Mixin TimeOptions times = new TimeOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (batch < 1 || batch > Importer.BATCH_MAX) {
            throw usage("--batch must be a number from 1 to " + Importer.BATCH_MAX + ": " + batch);
        }
        Timestamps timestamps = times.ofFiles();
        if (!streamName.equals(CloudEventsSource.SUBJECT) && !"cloudevents".equals(from)) {
            throw usage("--stream-name needs --from cloudevents");
        }
        if (isUnordered && (isSequential || isExact)) {
            throw usage("--unordered excludes --sequential and --exact");
        }
        if (newInput != null && (isSameInput || newInput.isBlank())) {
            throw usage("--new-input needs a name, and excludes --same-input");
        }
        if (from != null && (isExact || idSecretFile != null)) {
            throw usage("--exact and --id-secret-file cannot be combined with --from");
        }
        if (isExact && renumbers) {
            throw usage("give only one of --exact and --renumber");
        }
        String idSecret = idSecret();
        if (context.isEmpty()) {
            throw usage("--context must not be empty");
        }
        String fileName = file.equals(STANDARD_INPUT) ? "standard input" : file;
        // Messages do not name a URL, which may contain a password.
        switch (from) {
            case null ->
                    run(new EventParser(openFile(), timestamps, idSecret), fileName, fileSize());
            case "export-0.1" ->
                    run(EventParser.withNullAsEmpty(openFile(), timestamps), fileName, fileSize());
            case "cloudevents" ->
                    run(
                            new CloudEventsSource(openFile(), timestamps, streamName),
                            fileName,
                            fileSize());
            case "axon-jdbc" ->
                    run(
                            new AxonJdbcSource(
                                    file,
                                    terminal().environment("PGPASSWORD", ""),
                                    table,
                                    context,
                                    times.ofFiles()),
                            table,
                            -1);
            case "kurrentdb" -> run(new KurrentDbSource(file, !renumbers), "KurrentDB", -1);
            default ->
                    throw usage(
                            "--from must be axon-jdbc, kurrentdb, cloudevents or export-0.1: '"
                                    + from
                                    + "'");
        }
        return 0;
    }

    private String idSecret() throws IOException {
        if (idSecretFile == null) {
            return "";
        }
        String secret = InputFiles.text(idSecretFile).replaceAll("[\\s\\uFEFF]", "");
        // Any other character points to a damaged file, whose ids would import everything again.
        if (!secret.matches("[A-Za-z0-9_+/=-]{32,}")) {
            throw new UserError(
                    "INVALID_INPUT",
                    idSecretFile
                            + " must have at least 32 characters of Base64 or hexadecimal digits, as 'openssl rand -base64 32' prints them",
                    Map.of("file", idSecretFile.toString()));
        }
        return secret;
    }

    private InputStream openFile() throws IOException {
        return file.equals(STANDARD_INPUT) ? terminal().in() : InputFiles.open(Path.of(file));
    }

    /// {@return the size in bytes; -1 if it is not known}
    private long fileSize() throws IOException {
        return file.equals(STANDARD_INPUT) || !Files.isRegularFile(Path.of(file))
                ? -1
                : Files.size(Path.of(file));
    }

    private void run(EventSource source, String name, long size)
            throws IOException, InterruptedException {
        Terminal terminal = terminal();
        long started = System.nanoTime();
        Importer.Settings settings =
                new Importer.Settings(batch, server.timeout, dryRun, !renumbers, order(), isExact);
        Importer.Result result;
        ImportCheck check;
        KurrentDbSubscribers subscribers = null;
        try (source;
                RidgelineClient client = connect();
                Progress progress = Progress.start(terminal, !common.json, "events read")) {
            check = from == null || dryRun ? null : new ImportCheck(client);
            LongConsumer show =
                    events ->
                            progress.set(
                                    size <= 0 ? -1 : (double) source.takenBytes() / size, events);
            EventSource marked =
                    new MarkedSource(source, (head, isWhole) -> mark(client, name, head, isWhole));
            result = new Importer(client, name, settings, marked, check, show).run();
            if (source instanceof KurrentDbSource kurrent && !dryRun) {
                subscribers = kurrent.subscribers(lastOrdinal(client));
            }
        }
        result.warnings().forEach(warning -> terminal.warn("IMPORT_DIFFERS", warning));
        print(result, check, subscribers, (System.nanoTime() - started) / 1e9, terminal);
        CommandTally tally = result.tally();
        if (!tally.isComplete()) {
            terminal.flush();
            throw tally.toError(
                    ConsentOption.INCOMPLETE,
                    name + ": " + tally.summary() + "; correct or remove the others",
                    Map.of("file", name));
        }
    }

    private Importer.Order order() {
        if (isUnordered || dryRun) {
            return Importer.Order.PER_KEY;
        }
        return isSequential ? Importer.Order.SEQUENTIAL : Importer.Order.PIPELINED;
    }

    private InputMark mark(
            RidgelineClient client, String name, List<InputEvent> head, boolean isWholeInput) {
        if (newInput != null) {
            return InputMark.ofName(newInput);
        }
        InputMark own =
                InputMark.ofFile(
                        String.valueOf(Path.of(file).getFileName()), head.getFirst().event().id());
        try {
            return new EarlierInputs(client, head, isWholeInput, own).choose(isSameInput, name);
        } catch (AccessDeniedException e) {
            throw UserError.of(
                    e,
                    "%s: events without an id or time must be compared with the stored ones, but %s; add --new-input NAME if they are all new"
                            .formatted(name, e.getMessage()),
                    Map.of("file", name));
        }
    }

    private static @Nullable Long lastOrdinal(RidgelineClient client) {
        try (Stream<RecordedEvent> last =
                client.read(Source.all()).processStreams().backward().limit(1).stream()) {
            return last.findFirst().map(RecordedEvent::ordinal).orElse(null);
        }
    }

    private void print(
            Importer.Result result,
            @Nullable ImportCheck check,
            @Nullable KurrentDbSubscribers subscribers,
            double seconds,
            Terminal terminal) {
        if (common.json) {
            JsonFields fields = new JsonFields();
            fields.put("events", result.tally().done());
            fields.put("transactions", result.transactions());
            fields.put("duplicates", result.duplicates());
            if (result.skipped() > 0) {
                fields.put("skipped", result.skipped());
            }
            if (result.timers() + result.duplicateTimers() > 0) {
                fields.put("pausedTimers", result.timers());
                fields.put("duplicateTimers", result.duplicateTimers());
            }
            if (check != null) {
                fields.put("verified", check.events());
                fields.put("checksum", check.checksum());
            }
            if (subscribers != null) {
                fields.put("subscribers", subscribers.json());
            }
            fields.put("seconds", Math.round(seconds * 1_000) / 1_000.0);
            fields.putAll(result.tally().fields());
            terminal.json(fields);
            return;
        }
        Style style = terminal.outStyle();
        result.tally()
                .notDone()
                .forEach(each ->
                        terminal.line(
                                style.bad("refused: ") + TerminalText.escapeLine(each.reason())));
        terminal.line(
                style.good(dryRun ? "dry run: " : "imported: ")
                        + "%,d new events".formatted(result.tally().done() - result.duplicates())
                        + (result.duplicates() > 0
                                ? ", %,d already existed".formatted(result.duplicates())
                                : "")
                        + (result.skipped() > 0
                                ? ", %,d skipped ones left out".formatted(result.skipped())
                                : "")
                        + style.dim(
                                "  %,d transactions, %.1f s, %,.0f events/s"
                                        .formatted(
                                                result.transactions(),
                                                seconds,
                                                result.tally().done() / seconds)));
        if (result.timers() + result.duplicateTimers() > 0) {
            terminal.line(
                    style.good("timers: ")
                            + "%,d new, %,d already existed; imported timers are paused until you run 'ridgeline timer resume'"
                                    .formatted(result.timers(), result.duplicateTimers()));
        }
        if (check != null) {
            terminal.line(
                    style.good("verified: ")
                            + "%,d of %,d events are equal in the source and the cluster"
                                    .formatted(check.events(), result.tally().done())
                            + style.dim("  SHA-256 " + check.checksum()));
        }
        if (subscribers != null) {
            subscribers.print(terminal);
        }
    }
}
