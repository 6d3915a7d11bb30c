package io.ridgeline.cli.group;

import io.ridgeline.admin.GroupText;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.Delivery;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupHandler;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// A command that runs a member of a group, until a signal, a count or a fault ends it.
@Command
abstract class MemberCommand extends GroupSubcommand {
    /// Shorter than the 30 seconds after which Kubernetes kills a process.
    private static final Duration STOP_TIME = Duration.ofSeconds(20);

    @Option(
            names = "--member",
            paramLabel = "NAME",
            description = "The name under which operators see this member (default: its address).")
    String member = "";

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description =
                    "The commands or requests that run at the same time, for different streams of a shared group (1).")
    int concurrency = 1;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Leave once this many events are handled.")
    long count = Long.MAX_VALUE;

    private final CompletableFuture<GroupMember> started = new CompletableFuture<>();

    /// Completes when the process is told to end.
    final CompletableFuture<Boolean> signalled = new CompletableFuture<>();

    /// The first failure that is the fault of this member, and not of an event.
    private final AtomicReference<@Nullable Exception> fault = new AtomicReference<>();

    private final AtomicLong handled = new AtomicLong();

    /// Handles some events.
    interface Work {
        void run() throws Exception;
    }

    /// Checks the options and reads files, before the command connects.
    abstract void prepare() throws IOException;

    /// Joins the group, with a handler that calls [#handle].
    abstract GroupMember start(Group group, GroupStatus status);

    /// Ends the work that is still running when the time after a signal is over.
    void abort() {}

    /// Called once the member has left without a fault or a signal.
    void onLeft(long handledEvents) {}

    @Override
    public final Integer call() throws Exception {
        if (count < 0) {
            throw usage("--count must be a number from 0: " + count);
        }
        within("--concurrency", concurrency, 256);
        prepare();
        try (RidgelineClient client = connect()) {
            // Report a wrong address here, since a member retries its connection without end.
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
                run(
                        client.group(name)
                                .existing()
                                .member(member)
                                .concurrency(concurrency)
                                .listener(new Warnings(terminal())),
                        status);
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
        Exception failure = fault.get();
        if (failure != null) {
            throw failure;
        } else if (!signalled.isDone()) {
            onLeft(handled.get());
        }
        return 0;
    }

    private void run(Group group, GroupStatus status)
            throws ExecutionException, InterruptedException {
        CompletableFuture<Boolean> left = new CompletableFuture<>();
        Thread onSignal =
                new Thread(() -> {
                    // Closing blocks for the handlers, which may hang.
                    Thread.ofPlatform().daemon().start(() -> started.join().close());
                    signalled.complete(true);
                    if (!left.completeOnTimeout(false, STOP_TIME.toMillis(), TimeUnit.MILLISECONDS)
                            .join()) {
                        abort();
                    }
                });
        Runtime.getRuntime().addShutdownHook(onSignal);
        try (GroupMember running = start(group, status)) {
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

    /// Counts the events if the work succeeds. Any exception other than an [EventFailedException]
    /// or a request to wait ends the member.
    final void handle(int events, Work work) throws Exception {
        try {
            work.run();
        } catch (EventFailedException
                | GroupHandler.RequeueException
                | GroupHandler.RetryAfterException e) {
            if (signalled.isDone()) {
                leave();
            }
            throw e;
        } catch (Exception e) {
            fault.compareAndSet(null, e);
            leave();
            throw e;
        }
        if (handled.addAndGet(events) >= count) {
            leave();
        }
    }

    /// Called by a handler. If it then fails, its event goes back to the group, and no attempt is
    /// counted.
    private void leave() {
        started.join().close();
    }

    private record Warnings(Terminal terminal) implements GroupMember.Listener {
        @Override
        public void onFailed(RecordedEvent event, Delivery delivery, Throwable failure) {
            if (failure instanceof EventFailedException failed) {
                terminal.warn(
                        failed.code(),
                        "attempt %d for version %d of stream %s %s"
                                .formatted(
                                        delivery.attempt(),
                                        event.version(),
                                        event.stream(),
                                        failed.summary()));
            }
        }

        @Override
        public void onDisconnected(RidgelineException reason) {
            terminal.warn("DISCONNECTED", "joining again: " + reason.getMessage());
        }
    }
}
