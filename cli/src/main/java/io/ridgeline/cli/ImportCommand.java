package io.ridgeline.cli;

import io.ridgeline.cli.json.JsonLines;
import io.ridgeline.cli.load.Importer;
import io.ridgeline.cli.load.Timestamps;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

@Command(
        name = "import",
        description = "Append events from JSON, such as the output of 'read --all --json'.",
        footer = {
            "",
            "An event is an object with stream, type and data, and optionally id, "
                    + "metadata, tags, timestamp, contentType, schemaId and partitionKey. Write one "
                    + "per line, or an array.",
            "An event without an id gets one from its content and the number of equal "
                    + "events before it. So importing the same input again adds only new events, "
                    + "even if it has grown.",
            "The events of a stream keep their order."
        })
final class ImportCommand implements Callable<Integer> {
    private static final String STANDARD_INPUT = "-";

    @ParentCommand Ridgeline ridgeline;
    @Spec CommandSpec spec;
    @Mixin CommonOptions common = new CommonOptions();
    @Mixin ServerOptions server = new ServerOptions();

    @Parameters(
            paramLabel = "FILE|-",
            arity = "0..1",
            defaultValue = STANDARD_INPUT,
            description = "The file with the events (default: standard input).")
    String file = STANDARD_INPUT;

    @Option(
            names = "--batch",
            paramLabel = "N",
            defaultValue = "500",
            description = "The maximum number of events per transaction (${DEFAULT-VALUE}).")
    int batch = 500;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "The time zone of timestamps without one: UTC, +02:00 or Europe/Berlin.")
    @Nullable String zone;

    @Option(
            names = "--time-unit",
            paramLabel = "s|ms|us|ns",
            description = "The unit of numeric timestamps since 1970 (default: detected by size).")
    @Nullable String timeUnit;

    @SuppressWarnings("NullAway.Init") // set by picocli
    ImportCommand() {}

    @Override
    public Integer call() throws IOException {
        if (batch < 1 || batch > Importer.BATCH_MAX) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--batch must be a number from 1 to " + Importer.BATCH_MAX + ": " + batch);
        }
        Timestamps timestamps = timestamps();
        boolean standardInput = file.equals(STANDARD_INPUT);
        Path path = standardInput ? null : Path.of(file);
        try (InputStream in =
                path == null ? ridgeline.terminal().in() : Files.newInputStream(path)) {
            run(in, path, timestamps);
        }
        return 0;
    }

    private Timestamps timestamps() {
        ZoneId region;
        try {
            region = zone == null ? null : ZoneId.of(zone);
        } catch (DateTimeException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--zone must be a time zone such as UTC, +02:00 or Europe/Berlin: '"
                            + zone
                            + "'",
                    e);
        }
        try {
            return new Timestamps(region, timeUnit == null ? null : Timestamps.unit(timeUnit));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--time-unit must be s, ms, us or ns: '" + timeUnit + "'",
                    e);
        }
    }

    private void run(InputStream in, @Nullable Path path, Timestamps timestamps)
            throws IOException {
        Terminal terminal = ridgeline.terminal();
        long size = path == null || !Files.isRegularFile(path) ? -1 : Files.size(path);
        Progress progress = new Progress(terminal, !common.json);
        long started = System.nanoTime();
        Importer.Result result;
        try (RidgelineClient client = server.connect(terminal)) {
            Importer[] self = new Importer[1];
            self[0] =
                    new Importer(
                            client,
                            path == null ? "standard input" : file,
                            batch,
                            timestamps,
                            () ->
                                    progress.show(
                                            size <= 0 ? -1 : (double) self[0].takenBytes() / size,
                                            self[0].events(),
                                            "events"));
            result = self[0].run(in);
        } finally {
            progress.end();
        }
        print(result, (System.nanoTime() - started) / 1e9, terminal);
    }

    private void print(Importer.Result result, double seconds, Terminal terminal) {
        if (common.json) {
            Map<String, Number> numbers = new LinkedHashMap<>();
            numbers.put("events", result.events());
            numbers.put("transactions", result.transactions());
            numbers.put("duplicates", result.duplicates());
            if (result.skipped() > 0) {
                numbers.put("skipped", result.skipped());
            }
            numbers.put("seconds", Math.round(seconds * 1_000) / 1_000.0);
            JsonLines lines = new JsonLines(terminal.out());
            lines.fields(numbers);
            lines.flush();
            return;
        }
        Style style = terminal.outStyle();
        terminal.line(
                style.good("imported: ")
                        + "%,d new events".formatted(result.events() - result.duplicates())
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
                                                result.events() / seconds)));
    }
}
