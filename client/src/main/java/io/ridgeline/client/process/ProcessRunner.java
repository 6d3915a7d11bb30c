package io.ridgeline.client.process;

import io.ridgeline.client.Correlation;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Runs a [ProcessDefinition] as a member of three consumer groups. Start one in as many instances
/// of the application as you like. Thread-safe.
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

    /// Bounds the router's appends in flight.
    private static final int ROUTED_EVENTS_MAX = 256;

    private final RidgelineClient client;
    private final ProcessDefinition<S, E> process;
    private final ProcessStreams streams;
    private final GroupStart from;
    private final int concurrency;
    private final int attempts;
    private final TypedEvents<E> events;
    private final Router router;
    private final Decider<S, E> decider;
    private final List<GroupMember> members = new ArrayList<>();
    private @Nullable OutageRetries retries;

    private ProcessRunner(Builder<S, E> builder) {
        client = builder.client;
        process = builder.process;
        streams = new ProcessStreams(process.name());
        from = builder.from;
        concurrency = builder.concurrency;
        attempts = builder.attempts;
        TypedClient typed = builder.typed == null ? TypedClient.of(client) : builder.typed;
        events = typed.events(process.events());
        InputTypes inputs = new InputTypes(typed, process);
        router = new Router(client, process, inputs);
        decider =
                new Decider<>(
                        client,
                        process,
                        events,
                        inputs,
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

    /// Starts the process: joins its consumer groups, and creates them if the process is new.
    /// Blocks for the first attempt to join each group; see [Group#start]. It does nothing if the
    /// runner is running, and can be called again after [#close].
    ///
    /// @return this runner
    /// @throws io.ridgeline.client.RidgelineException if a group refuses the runner, as after a
    ///   change of the stream prefixes. The runner has then left the other groups again
    public synchronized ProcessRunner<S, E> start() {
        if (retries != null) {
            return this;
        }
        OutageRetries patiently = new OutageRetries(process.toString());
        retries = patiently;
        AtomicBoolean areGroupsKnown = new AtomicBoolean();
        try {
            members.add(handlersGroup().start(this::handle));
            members.add(
                    decisionsGroup().start(routed -> patiently.run(() -> decider.decide(routed))));
            members.add(
                    routerGroup()
                            .startBatches((batch, delivery) ->
                                    patiently.run(() -> route(batch, areGroupsKnown))));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        return this;
    }

    /// After a start without a cluster, the members create their groups in any order. One that
    /// begins at the end would miss what was routed before.
    private void route(List<RecordedEvent> batch, AtomicBoolean areGroupsKnown) {
        if (!areGroupsKnown.get()) {
            handlersGroup().create();
            decisionsGroup().create();
            areGroupsKnown.set(true);
        }
        router.route(batch);
    }

    private void handle(RecordedEvent recorded) throws Exception {
        Optional<E> event = Instance.decidedEvent(events, recorded);
        if (event.isEmpty()) {
            return;
        }
        Correlation.Scope scope = Correlation.causedBy(recorded);
        try {
            for (ProcessHandler<E> handler : process.handlers()) {
                handler.onEvent(event.get(), streams.keyOf(recorded.stream()), recorded);
            }
        } finally {
            scope.close();
        }
    }

    /// It selects no types, since a filter never changes, and a later release may add an input.
    private Group routerGroup() {
        Group group = group("router").exclusive().batchEvents(ROUTED_EVENTS_MAX);
        if (!process.streamPrefixes().isEmpty()) {
            process.streamPrefixes().stream().sorted().distinct().forEach(group::streamPrefix);
            group.streamPrefix(streams.eventsPrefix());
        }
        return group;
    }

    private Group decisionsGroup() {
        return sharedGroup("decisions", streams.inboxPrefix());
    }

    /// It exists even without handlers, so that the first one does not get the old events.
    private Group handlersGroup() {
        return sharedGroup("handlers", streams.eventsPrefix());
    }

    private Group sharedGroup(String job, String prefix) {
        return group(job).shared().streamPrefix(prefix).concurrency(concurrency);
    }

    private Group group(String job) {
        Group group = client.group(process.name() + "." + job).from(from);
        return attempts == 0 ? group : group.attempts(attempts);
    }

    /// {@return the state of an instance after the inputs that it has decided on so far} For an
    /// unknown key, it is the initial state. Blocks, and works even if the runner is not started.
    ///
    /// @throws io.ridgeline.client.MissingEventsException if its stream is trimmed, deleted or
    ///   partly erased
    public S load(String key) {
        return decider.load(ProcessStreams.usable(key));
    }

    /// {@return the name of the process}
    public String name() {
        return process.name();
    }

    /// Lets running decisions and handlers finish, and leaves the groups. Call it before the client
    /// is closed.
    @Override
    public synchronized void close() {
        if (retries != null) {
            retries.stop();
            retries = null;
        }
        while (!members.isEmpty()) {
            members.remove(members.size() - 1).close();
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
        /// so that old events cause no commands.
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
        ///   setting, which is 8 for new groups
        public Builder<S, E> attempts(int count) {
            attempts = count;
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
