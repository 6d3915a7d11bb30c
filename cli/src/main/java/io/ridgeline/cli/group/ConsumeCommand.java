package io.ridgeline.cli.group;

import io.ridgeline.admin.GroupText;
import io.ridgeline.cli.events.EventPrinter;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.Delivery;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "consume",
        description = "Join an existing group, and print its events or run a command for each.",
        showEndOfOptionsDelimiterInUsageHelp = true,
        footer = {
            "",
            "An event is acknowledged once it is printed, or once COMMAND has exited with 0. After any other exit code, it is retried, and then its stream is parked, with the end of the standard error as the reason.",
            "",
            "COMMAND runs without a shell. It gets the event as a line of JSON on standard input, and these variables: RIDGELINE_GROUP, RIDGELINE_EVENT_ID, RIDGELINE_EVENT_STREAM, RIDGELINE_EVENT_VERSION, RIDGELINE_EVENT_TYPE, RIDGELINE_EVENT_ORDINAL, RIDGELINE_ATTEMPT, RIDGELINE_GENERATION and RIDGELINE_REPLAY.",
            "",
            "If the output is closed, or COMMAND cannot be started, the member ends, and its event goes to another one. After SIGINT or SIGTERM, running commands have 20 seconds to finish."
        })
final class ConsumeCommand extends GroupSubcommand {
    /// Shorter than the 30 seconds after which Kubernetes kills a process.
    private static final Duration STOP_TIME = Duration.ofSeconds(20);

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "After --: a program and its arguments, to run for each event.")
    List<String> command = new ArrayList<>();

    @Option(
            names = "--member",
            paramLabel = "NAME",
            description = "The name under which operators see this member (default: its address).")
    String member = "";

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description =
                    "The commands that run at the same time, for different streams of a shared group (1).")
    int concurrency = 1;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Leave once this many events are handled.")
    long count = Long.MAX_VALUE;

    private final CompletableFuture<GroupMember> started = new CompletableFuture<>();

    /// Completes when the process is told to end.
    private final CompletableFuture<Boolean> signalled = new CompletableFuture<>();

    /// The first failure that is the fault of this member, and not of an event.
    private final AtomicReference<@Nullable Exception> fault = new AtomicReference<>();

    private final AtomicLong handled = new AtomicLong();

    @Override
    public Integer call() throws Exception {
        checkOptions();
        try (RidgelineClient client = connect()) {
            // A member would wait for a node for ever, and hide a wrong address.
            GroupStatus status = client.groups().status(name);
            if (status.state() == GroupStatus.State.PAUSED
                    || status.state() == GroupStatus.State.STOPPED) {
                terminal()
                        .warn(
                                "GROUP_BLOCKED",
                                "group %1$s is %2$s, so no events arrive; see 'ridgeline group show %1$s'"
                                        .formatted(name, GroupText.state(status)));
            }
            if (count > 0) {
                consume(
                        client.group(name)
                                .existing()
                                .member(member)
                                .concurrency(concurrency)
                                .listener(new Warnings(terminal())));
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
        Exception failure = fault.get();
        if (failure != null) {
            throw failure;
        }
        return 0;
    }

    private void checkOptions() {
        if (!command.isEmpty()
                && !spec.root().commandLine().getParseResult().originalArgs().contains("--")) {
            throw usage("put -- before the command '" + command.getFirst() + "'");
        } else if (count < 0) {
            throw usage("--count must be a number from 0: " + count);
        } else if (within("--concurrency", concurrency, 256) > 1 && command.isEmpty()) {
            throw usage("--concurrency needs a command after --");
        }
    }

    private void consume(Group group) throws ExecutionException, InterruptedException {
        EventProgram program = new EventProgram(command, name, terminal(), signalled);
        CompletableFuture<Boolean> left = new CompletableFuture<>();
        Thread onSignal =
                new Thread(() -> {
                    // Closing blocks for the handlers, which may hang.
                    Thread.ofPlatform().daemon().start(() -> started.join().close());
                    signalled.complete(true);
                    if (!left.completeOnTimeout(false, STOP_TIME.toMillis(), TimeUnit.MILLISECONDS)
                            .join()) {
                        program.kill();
                    }
                });
        Runtime.getRuntime().addShutdownHook(onSignal);
        try (GroupMember running =
                command.isEmpty() ? startPrinting(group) : startRunning(group, program)) {
            started.complete(running);
            running.done().get();
        } finally {
            left.complete(true);
            try {
                Runtime.getRuntime().removeShutdownHook(onSignal);
            } catch (IllegalStateException _) {
                // The process is ending already.
            }
        }
    }

    private GroupMember startPrinting(Group group) {
        EventPrinter printer = new EventPrinter(terminal(), common.json);
        // A batch is acknowledged as a whole, so it could exceed the count.
        return count == Long.MAX_VALUE
                ? group.startBatches((events, _) -> print(printer, events))
                : group.start(event -> print(printer, List.of(event)));
    }

    private void print(EventPrinter printer, List<RecordedEvent> events) {
        try {
            events.forEach(printer::print);
            printer.flush();
        } catch (RuntimeException e) {
            giveUp(e);
            throw e;
        }
        onHandled(events.size());
    }

    private GroupMember startRunning(Group group, EventProgram program) {
        return group.start((event, delivery) -> {
            try {
                program.run(event, delivery);
            } catch (EventProgram.FailedException e) {
                if (signalled.isDone()) {
                    leave();
                }
                throw e;
            } catch (IOException | InterruptedException | RuntimeException e) {
                giveUp(e);
                throw e;
            }
            onHandled(1);
        });
    }

    private void onHandled(int events) {
        if (handled.addAndGet(events) >= count) {
            leave();
        }
    }

    private void giveUp(Exception reason) {
        fault.compareAndSet(null, reason);
        leave();
    }

    /// Called by a handler. If it then fails, its event goes back to the group, and no attempt is
    /// counted.
    private void leave() {
        started.join().close();
    }

    private record Warnings(Terminal terminal) implements GroupMember.Listener {
        @Override
        public void onFailed(RecordedEvent event, Delivery delivery, Throwable failure) {
            if (failure instanceof EventProgram.FailedException failed) {
                terminal.warn(
                        "COMMAND_FAILED",
                        "attempt %d for version %d of stream %s has ended with exit code %d"
                                .formatted(
                                        delivery.attempt(),
                                        event.version(),
                                        event.stream(),
                                        failed.exitCode()));
            }
        }

        @Override
        public void onDisconnected(RidgelineException reason) {
            terminal.warn("DISCONNECTED", "joining again: " + reason.getMessage());
        }
    }
}
