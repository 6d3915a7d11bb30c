package io.ridgeline.testjournal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// The listener and `.ci/report` together decide whether CI fails.
class ReportIT {
    @TempDir Path folder;

    private record Report(int exit, String text) {}

    @Disabled("runs only within the tests of the report")
    static class Sample {
        @Test
        void startsTwoProcesses() throws IOException, InterruptedException {
            for (int i = 0; i < 2; i++) {
                assertThat(new ProcessBuilder("true").start().waitFor()).isZero();
            }
        }

        @Nested
        class Inner {
            @Test
            void fails() {
                throw new AssertionError("expected");
            }
        }
    }

    @Test
    void aFailedTestIsListedAndFailsTheRun() throws Exception {
        Report report = report(runSample(new AtomicBoolean()), "");

        assertThat(report.exit()).isOne();
        assertThat(report.text())
                .containsPattern("(?m)^ +[\\d.]+ +[\\d.]+ +2  \\S+ReportIT\\$Sample$")
                .endsWith("have failed:\n  " + Sample.class.getName() + " > fails()\n");
    }

    @Test
    void testsWithinATestAreNotRecorded() throws IOException {
        assertThat(runSample(new AtomicBoolean(true))).isEmpty();
    }

    @Test
    void aClassThatNeverFinishesFailsTheRun() throws Exception {
        Report report = report("started\tHangIT\n", "");

        assertThat(report.exit()).isOne();
        assertThat(report.text()).contains("HangIT did not finish");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[ERROR] Tests run: 3, Failures: 0, Errors: 1, Skipped: 0",
                "[ERROR] There was a timeout in the fork",
                "[ERROR] Failed to execute goal compile"
            })
    void aFailureThatOnlyMavenHasSeenFailsTheRun(String line) throws Exception {
        Report report = report("", line + "\n");

        assertThat(report.exit()).isOne();
        assertThat(report.text()).contains(line);
    }

    @Test
    void theTwentyClassesWithTheMostCpuTimeAreListed() throws Exception {
        String journal =
                IntStream.rangeClosed(1, 24)
                        .mapToObj(i ->
                                "started\tC" + i + "\nfinished\tC" + i + "\t500\t" + i + "000\t1\n")
                        .collect(Collectors.joining());

        Report report =
                report(journal, "[INFO] Tests run: 3, Failures: 0, Errors: 0, Skipped: 0\n");

        assertThat(report.exit()).isZero();
        assertThat(report.text().lines().filter(line -> line.matches(".* C\\d+")))
                .hasSize(20)
                .startsWith("     24.0       0.5         1  C24")
                .endsWith("      5.0       0.5         1  C5");
        assertThat(report.text())
                .endsWith("12.0 CPU minutes, 5.0 of them in tests, which started 24 processes.\n");
    }

    private String runSample(AtomicBoolean hasRunningPlan) throws IOException {
        Path journal = Files.createFile(folder.resolve("sample"));
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(Sample.class))
                                .configurationParameter(
                                        "junit.jupiter.conditions.deactivate", "*DisabledCondition")
                                .build(),
                        new TestJournal(journal, hasRunningPlan));
        return Files.readString(journal);
    }

    private Report report(String journal, String log) throws IOException, InterruptedException {
        Process script =
                new ProcessBuilder(
                                "../report",
                                write("journal", journal),
                                write("log", log),
                                write("times", "0m0.000s 0m0.000s\n10m30.000s 1m30.000s\n"))
                        .redirectErrorStream(true)
                        .start();
        String text = new String(script.getInputStream().readAllBytes(), UTF_8);
        return new Report(script.waitFor(), text);
    }

    private String write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text).toString();
    }
}
