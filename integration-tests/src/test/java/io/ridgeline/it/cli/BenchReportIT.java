package io.ridgeline.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the mixed benchmark and a very short report on a cluster of `ridgeline dev`.
@Tag("slow")
@Processes
class BenchReportIT {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private final Path folder = TestEnvironment.folder(BenchReportIT.class, "dev");

    @Test
    @Tag("long")
    void aReportCoversAllLoadsAndANodeThatIsDown() throws IOException {
        try (Command.Running dev =
                Command.ridgeline(
                                folder,
                                "dev",
                                "--json",
                                "--base-port",
                                "0",
                                "-Dridgeline.partitions=4",
                                "-Dridgeline.monitoring.interval=100ms")
                        .start()) {
            dev.awaitOutput("\"ready\"");
            int port =
                    Outcome.parse(dev.out().lines().findFirst().orElseThrow()).get("port").asInt();
            Cli cli = new Cli(folder, port);
            assertThat(
                            cli.lines(
                                    "bench",
                                    "--yes",
                                    "mixed",
                                    "--rate=100",
                                    "--subscribers=2",
                                    "--seconds=0.5",
                                    "--warm-up=0",
                                    "--timeout=60s"))
                    .allMatch(each ->
                            each.get("errors").asInt() == 0
                                    && each.get("notSent").asInt() == 0
                                    && each.get("maxMicros").asLong() > 0)
                    .extracting(each -> each.get("operation").asText())
                    .containsExactly("append", "read", "delivery");

            Outcome outcome =
                    cli.command(
                                    "bench",
                                    "--yes",
                                    "--report=report.html",
                                    "--seconds=0.1",
                                    "--timeout=60s",
                                    "--json")
                            .run(PATIENCE);

            assertThat(outcome.exit()).as("%s", outcome).isZero();
            JsonNode report = outcome.json();
            assertThat(report.get("runs"))
                    .hasSize(16)
                    .anyMatch(run ->
                            run.at("/phaseMicros/order").asDouble() > 0
                                    && run.at("/heapBytes/n3").asLong() > 0);
            assertThat(report.at("/outage/caughtUp").asBoolean()).as("%s", report).isTrue();
            assertThat(dev.out()).contains("\"died\"");
            assertThat(Files.readString(folder.resolve("report.html")))
                    .contains(outcome.out(), "var uPlot")
                    .doesNotContain("{{uplot", " src=", "<link");
            dev.terminate();
            dev.await(PATIENCE);
        }
    }
}
