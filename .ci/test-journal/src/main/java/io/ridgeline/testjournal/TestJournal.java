package io.ridgeline.testjournal;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/// Appends a line for each test class and each failure to the file in the property `test.journal`,
/// which all JVMs of a build share. Nested classes count as part of their outermost class.
///
/// The fields are separated by tabs: `started`, class; `failed`, class, test; and `finished`,
/// class, wall time in ms, CPU time in ms, processes.
public final class TestJournal implements TestExecutionListener {
    /// A test that runs tests itself gets further listeners, and may expect failures.
    private static final AtomicBoolean HAS_RUNNING_PLAN = new AtomicBoolean();

    private final @Nullable Path file;
    private final AtomicBoolean hasRunningPlan;
    private boolean isRecording;
    private @Nullable RunningClass running;

    private record RunningClass(TestIdentifier id, String name, ResourceMeter meter) {}

    /// Called by JUnit. Records nothing without the property.
    public TestJournal() {
        String name = System.getProperty("test.journal");
        this.file = name == null ? null : Path.of(name);
        this.hasRunningPlan = HAS_RUNNING_PLAN;
    }

    TestJournal(Path file, AtomicBoolean hasRunningPlan) {
        this.file = file;
        this.hasRunningPlan = hasRunningPlan;
    }

    @Override
    public synchronized void testPlanExecutionStarted(TestPlan plan) {
        isRecording = file != null && hasRunningPlan.compareAndSet(false, true);
    }

    @Override
    public synchronized void testPlanExecutionFinished(TestPlan plan) {
        if (isRecording) {
            isRecording = false;
            hasRunningPlan.set(false);
        }
    }

    @Override
    public synchronized void executionStarted(TestIdentifier id) {
        if (isRecording
                && running == null
                && id.getSource().orElse(null) instanceof ClassSource source) {
            append("started", source.getClassName());
            running = new RunningClass(id, source.getClassName(), new ResourceMeter());
        }
    }

    @Override
    public synchronized void executionFinished(TestIdentifier id, TestExecutionResult result) {
        RunningClass current = running;
        if (isRecording && result.getStatus() == TestExecutionResult.Status.FAILED) {
            append("failed", current == null ? "-" : current.name(), id.getLegacyReportingName());
        }
        if (current != null && current.id().equals(id)) {
            running = null;
            ResourceMeter.Usage used = current.meter().stop();
            append(
                    "finished",
                    current.name(),
                    used.wallMillis(),
                    used.cpuMillis(),
                    used.processes());
        }
    }

    private void append(Object... fields) {
        String line =
                Stream.of(fields)
                        .map(field -> field.toString().replaceAll("\\s", " "))
                        .collect(joining("\t", "", "\n"));
        try {
            Files.writeString(Objects.requireNonNull(file), line, CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
