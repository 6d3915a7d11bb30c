package io.ridgeline.adapter;

import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.adapter.process.ProcessManager;
import io.ridgeline.adapter.process.Processes;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.typed.TypedClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/// Builds, starts and stops the processes of an application. Thread-safe.
public final class ApplicationProcesses implements Processes {
    private final Supplier<RidgelineClient> client;
    private final Supplier<TypedClient> typed;
    private final Map<String, Added> byName = new ConcurrentSkipListMap<>();

    private record Added(Class<?> state, ProcessRunner<?, ?> runner) {}

    /// The suppliers are called only if the application has a process.
    public ApplicationProcesses(Supplier<RidgelineClient> client, Supplier<TypedClient> typed) {
        this.client = client;
        this.typed = typed;
    }

    /// Adds a bean with `@ProcessManager`, before the start.
    ///
    /// @throws IllegalArgumentException if another one has its name
    public void addBean(ProcessClass declared, ProcessClass.Calls calls) {
        ProcessManager manager = declared.manager();
        ProcessRunner.Builder<?, ?> builder =
                ProcessRunner.builder(client.get(), declared.define(calls))
                        .typed(typed.get())
                        .from(
                                manager.start() == ConsumerGroup.Start.END
                                        ? GroupStart.END
                                        : GroupStart.START)
                        .concurrency(manager.concurrency())
                        .attempts(manager.attempts());
        if (manager.backoffMillis() > 0) {
            builder.backoff(
                    Duration.ofMillis(manager.backoffMillis()),
                    Duration.ofMillis(manager.backoffMaxMillis()));
        }
        if (manager.retryWithoutEnd()) {
            builder.retryWithoutEnd();
        }
        if (manager.allowErased()) {
            builder.allowErased();
        }
        if (manager.allowTrimmed()) {
            builder.allowTrimmed();
        }
        if (byName.putIfAbsent(manager.name(), new Added(manager.state(), builder.build()))
                != null) {
            throw new IllegalArgumentException(
                    "two beans declare process "
                            + manager.name()
                            + "; give each a name of its own");
        }
    }

    /// Starts all processes.
    ///
    /// @throws IllegalStateException if one cannot start. The others have then stopped again
    public void start() {
        for (Added each : byName.values()) {
            try {
                each.runner.start();
            } catch (RuntimeException e) {
                stop();
                throw new IllegalStateException(
                        each.runner + " cannot start: " + e.getMessage(), e);
            }
        }
    }

    /// Lets running decisions and handlers finish, and leaves all groups.
    public void stop() {
        byName.values().forEach(each -> each.runner.close());
    }

    @Override
    public <S extends ProcessState<S, ?>> S load(Class<S> state, String key) {
        List<Added> found = byName.values().stream().filter(each -> each.state == state).toList();
        if (found.size() != 1) {
            throw new IllegalArgumentException(
                    "%d of the processes %s have the state %s, expected one"
                            .formatted(found.size(), byName.keySet(), state.getName()));
        }
        return state.cast(found.get(0).runner.load(key));
    }
}
