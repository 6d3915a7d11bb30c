package io.ridgeline.client.process;

import io.ridgeline.api.forms.ProcessNames;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Runs a [ProcessDefinition] as a member of three consumer groups. Start one in as many instances
/// of the application as you like, also of different releases. Thread-safe.
///
/// ```java
/// ProcessRunner<Checkout, CheckoutEvent> checkouts = ProcessRunner.builder(client, checkout).build().start();
/// ```
///
/// | group | mode | job |
/// | --- | --- | --- |
/// | `NAME.router` | exclusive | appends a reference to each input to the stream `NAME/inbox/KEY` |
/// | `NAME.decisions` | shared | decides on each input once, and appends to `NAME/events/KEY` |
/// | `NAME.handlers` | shared | passes these events to the handlers, at least once |
///
/// The client's user needs the role `writer`, for the inputs and for `NAME/`.
///
/// @param <S> the type of an instance's state
/// @param <E> the sealed interface of its own events
public final class ProcessRunner<S extends ProcessState<S, E>, E> implements AutoCloseable {
    /// The type of the event that ends each decision in `NAME/events/KEY`. Other readers of these
    /// streams [ignore][io.ridgeline.client.typed.EventTypes#ignoring] it.
    public static final String DECIDED_TYPE = DecisionRecord.TYPE;

    private final ProcessDefinition<S, E> process;
    private final Registration registration;
    private final GroupOptions options;
    private final Router router;
    private final Decider<S, E> decider;
    private final Handlers<E> handlers;
    private @Nullable RunningProcess running;

    private ProcessRunner(Builder<S, E> builder) {
        RidgelineClient client = builder.client;
        process = builder.process;
        UnaryOperator<Group> backoff = builder.backoff;
        options =
                new GroupOptions(
                        builder.concurrency,
                        builder.attempts,
                        builder.isEndless
                                ? group -> backoff.apply(group).retryWithoutEnd()
                                : backoff);
        TypedClient typed = builder.typed == null ? TypedClient.of(client) : builder.typed;
        TypedEvents<E> events = typed.events(process.events());
        InputTypes inputs = new InputTypes(typed, process);
        Release release = Release.of(process);
        ProcessStreams streams = new ProcessStreams(process.name());
        ProcessGroups groups = new ProcessGroups(client, process.name());
        ReleaseLog log = new ReleaseLog(client, streams);
        Supplier<OtherReleases> others = () -> new OtherReleases(release, log.read(), groups);
        ResumePoints history = new ResumePoints(client, streams, groups);
        registration =
                new Registration(client, release, inputs.knownTypes(), builder.from, log, history);
        router = new Router(client, release, inputs);
        handlers = new Handlers<>(process, events, release, others);
        decider =
                new Decider<>(
                        client,
                        process,
                        events,
                        inputs,
                        others,
                        builder.allowsTrimmed,
                        builder.allowsErased);
    }

    /// {@return a builder for a runner of the given process}
    ///
    /// @param <S> the type of an instance's state
    /// @param <E> the sealed interface of its own events
    public static <S extends ProcessState<S, E>, E> Builder<S, E> builder(
            RidgelineClient client, ProcessDefinition<S, E> process) {
        return new Builder<>(client, process);
    }

    /// Starts the process: registers the inputs of this release, and joins the consumer groups. The
    /// process gets all inputs that are appended after it returns. Blocks, unless the cluster is
    /// down: the runner then keeps trying. It does nothing if the runner is running, and can be
    /// called again after [#close].
    ///
    /// @return this runner
    /// @throws io.ridgeline.client.RidgelineException if the cluster refuses the runner, which has
    ///   then left its groups again
    /// @throws IllegalStateException if the record of an input seems to be renamed since the last
    ///   release
    public synchronized ProcessRunner<S, E> start() {
        if (running != null) {
            return this;
        }
        registration.log().clear();
        RunningProcess started =
                new RunningProcess(registration, options, router, decider, handlers);
        running = started;
        try {
            started.start();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        return this;
    }

    /// {@return the state of an instance after the inputs that it has decided on so far} For an
    /// unknown key, it is the initial state. Blocks, and works even if the runner is not started.
    ///
    /// @throws io.ridgeline.client.MissingEventsException if its stream is trimmed, deleted or
    ///   partly erased
    public S load(String key) {
        return decider.load(ProcessNames.usable(key));
    }

    /// {@return the name of the process}
    public String name() {
        return process.name();
    }

    /// Lets running decisions and handlers finish, and leaves the groups. Call it before the client
    /// is closed.
    @Override
    public synchronized void close() {
        if (running != null) {
            running.close();
            running = null;
        }
    }

    @Override
    public String toString() {
        return process.toString();
    }

    /// Builds a [ProcessRunner].
    ///
    /// @param <S> the type of an instance's state
    /// @param <E> the sealed interface of its own events
    public static final class Builder<S extends ProcessState<S, E>, E> {
        private final RidgelineClient client;
        private final ProcessDefinition<S, E> process;
        private @Nullable TypedClient typed;
        private GroupStart from = GroupStart.END;
        private int concurrency = 4;
        private int attempts;
        private UnaryOperator<Group> backoff = group -> group;
        private boolean isEndless;
        private boolean allowsTrimmed;
        private boolean allowsErased;

        private Builder(RidgelineClient client, ProcessDefinition<S, E> process) {
            this.client = client;
            this.process = process;
        }

        /// Sets the typed client whose JSON mapping and upcasters the process uses. The default is
        /// that of [TypedClient#of].
        public Builder<S, E> typed(TypedClient mapping) {
            typed = mapping;
            return this;
        }

        /// Sets where a new process begins to read its inputs. The default is the end of the log,
        /// so that old events cause no commands. A process with a history continues from that.
        public Builder<S, E> from(GroupStart start) {
            from = start;
            return this;
        }

        /// Sets the number of threads that run decisions. Handlers get the same number of threads
        /// of their own.
        ///
        /// @param threads 1 to 256, or the start fails; by default 4
        public Builder<S, E> concurrency(int threads) {
            concurrency = threads;
            return this;
        }

        /// Sets the number of failures after which an input or an event is parked.
        ///
        /// @param count 1 to 1,000,000, or the start fails. The default of 0 keeps the groups'
        ///   setting. That is 8 for inputs, and 3,000 for handlers, which last about a day
        public Builder<S, E> attempts(int count) {
            attempts = count;
            return this;
        }

        /// Sets the pauses after the failures of a handler, which double each time. Meanwhile, the
        /// other instances go on.
        ///
        /// @param first from 1 ms; by default 100 ms
        /// @param longest from `first` to one day; by default 30 s
        /// @throws IllegalArgumentException if one is out of range
        public Builder<S, E> backoff(Duration first, Duration longest) {
            Group unused = client.group(process.name()).backoff(first, longest);
            backoff = group -> group.backoff(first, longest);
            return this;
        }

        /// Retries a failed handler until it succeeds, whatever the [#attempts].
        public Builder<S, E> retryWithoutEnd() {
            isEndless = true;
            return this;
        }

        /// Skips an input that is trimmed between its routing and its decision. By default, such an
        /// input parks its instance.
        public Builder<S, E> allowTrimmed() {
            allowsTrimmed = true;
            return this;
        }

        /// Builds the state of an instance from its other events if some are erased or skipped. By
        /// default, its next input parks such an instance.
        public Builder<S, E> allowErased() {
            allowsErased = true;
            return this;
        }

        /// {@return the runner, which is not started yet}
        public ProcessRunner<S, E> build() {
            return new ProcessRunner<>(this);
        }
    }
}
