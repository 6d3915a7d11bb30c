package io.ridgeline.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The processes are shells. `read` keeps them waiting, since nothing is written to their input.
class ChildProcessIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int KILLED = 128 + 9;
    private static final String WITH_CHILD = "sleep 600 & echo started; wait";

    @TempDir Path folder;

    @Test
    void theReadyLineGivesThePorts() throws IOException {
        String line = "{\"ready\":true,\"node\":\"n1\",\"port\":41,\"managementPort\":42}";
        try (ChildProcess child = shell("echo note >&2; echo '" + line + "'", Duration.ZERO)) {
            assertThat(child.awaitReady(PATIENCE))
                    .containsExactly(new ReadyNode("n1", 41, 42, line));
            assertThat(child.log()).isEqualTo("note\n");
        }
    }

    @Test
    void aFailedStartReportsTheExitCodeAndTheLog() throws IOException {
        try (ChildProcess child = shell("echo unknown key >&2; exit 2", Duration.ZERO)) {
            assertThatThrownBy(() -> child.awaitReady(PATIENCE))
                    .hasMessage("sh ended during its start, with exit code 2: unknown key\n");
        }
    }

    @Test
    void aProcessThatIsNotReadyInTimeIsKilled() throws IOException {
        try (ChildProcess child = shell("read line", PATIENCE)) {
            assertThatThrownBy(() -> child.awaitReady(Duration.ZERO))
                    .hasMessageContaining("did not start");
            assertThat(child.process().exitValue()).isEqualTo(KILLED);
        }
    }

    @Test
    void anInterruptedWaitKillsTheProcess() throws IOException {
        try (ChildProcess child = shell("read line", PATIENCE)) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> child.awaitReady(PATIENCE))
                    .isInstanceOf(InterruptedIOException.class);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(child.process().exitValue()).isEqualTo(KILLED);
        }
    }

    @Test
    void closingLetsTheProcessStopAndKillsTheDescendantsThatItLeaves() throws IOException {
        assertClosed(shell("trap 'exit 7' TERM; " + WITH_CHILD, PATIENCE), 7);
    }

    @Test
    void closingKillsAProcessThatIgnoresTheSignal() throws IOException {
        assertClosed(
                shell("trap '' TERM; " + WITH_CHILD + "; sleep 600", Duration.ofMillis(1)), KILLED);
    }

    @Test
    void closingWithoutAGracePeriodKillsAtOnce() throws IOException {
        assertClosed(shell("trap 'exit 7' TERM; " + WITH_CHILD, Duration.ZERO), KILLED);
    }

    @Test
    void aProcessEndsWithTheJvmThatStartedIt() throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder builder = inFolder(folder, "jvm", java, Parent.class.getName());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        try (ChildProcess jvm = ChildProcess.start(builder, Duration.ZERO)) {
            jvm.awaitOutput("\n", PATIENCE);
            ProcessHandle child =
                    ProcessHandle.of(Long.parseLong(jvm.output().strip())).orElseThrow();

            jvm.process().getOutputStream().close();

            assertThat(child.onExit()).succeedsWithin(PATIENCE);
        }
    }

    /// Starts a process and prints its pid. Ends at the end of its input, without closing it.
    static final class Parent {
        private Parent() {}

        public static void main(String[] arguments) throws IOException {
            ProcessBuilder builder = inFolder(Path.of("."), "child", "sleep", "600");
            System.out.println(ChildProcess.start(builder, PATIENCE).process().pid());
            System.in.readAllBytes();
        }
    }

    private static void assertClosed(ChildProcess child, int exitCode) throws IOException {
        child.awaitOutput("started", PATIENCE);
        ProcessHandle descendant = child.process().children().findFirst().orElseThrow();

        child.close();

        assertThat(child.process().exitValue()).isEqualTo(exitCode);
        assertThat(descendant.onExit()).succeedsWithin(PATIENCE);
    }

    private ChildProcess shell(String commands, Duration grace) throws IOException {
        return ChildProcess.start(inFolder(folder, "shell", "sh", "-c", commands), grace);
    }

    private static ProcessBuilder inFolder(Path folder, String name, String... command) {
        return new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(folder.resolve(name + ".out").toFile())
                .redirectError(folder.resolve(name + ".err").toFile());
    }
}
