package io.ridgeline.client.process;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.Aggregate;
import io.ridgeline.client.Aggregates;
import io.ridgeline.client.Correlation;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventsAndTimers;
import io.ridgeline.client.MissingEventsException;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.TimerChange;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventMappingException;
import io.ridgeline.client.typed.TypedEvents;
import io.ridgeline.client.typed.TypedTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Runs each input of an inbox as a command on its instance. Thread-safe.
final class Decider<S extends ProcessState<S, E>, E> {
    private final RidgelineClient client;
    private final ProcessDefinition<S, E> process;
    private final ProcessStreams streams;
    private final TypedEvents<E> events;
    private final InputTypes inputs;
    private final Release release;
    private final Supplier<OtherReleases> others;
    private final boolean allowsTrimmed;
    private final Aggregates<Instance<S, E>> instances;

    Decider(
            RidgelineClient client,
            ProcessDefinition<S, E> process,
            TypedEvents<E> events,
            InputTypes inputs,
            Supplier<OtherReleases> others,
            boolean allowsTrimmed,
            boolean allowsErased) {
        this.client = client;
        this.process = process;
        this.streams = new ProcessStreams(process.name());
        this.events = events;
        this.inputs = inputs;
        this.release = Release.of(process);
        this.others = others;
        this.allowsTrimmed = allowsTrimmed;
        Aggregates.Builder<Instance<S, E>> states =
                client.aggregates(
                                Instance.<S, E>before(process.initial()),
                                (instance, event) -> instance.after(events::decode, event))
                        .partitionKey(stream -> stream);
        instances = (allowsErased ? states.allowErased() : states).build();
    }

    S load(String key) {
        return instances.load(streams.events(key)).state().state();
    }

    /// Decides on an input, unless that was done before, or its instance has ended.
    ///
    /// @param routed the event of the inbox
    void decide(RecordedEvent routed) {
        String stream = streams.events(streams.keyOf(routed.stream()));
        try {
            decide(stream, routed);
        } catch (MissingEventsException | RidgelineException e) {
            // A tombstone ends an instance.
            if (!client.isDeleted(stream, stream)) {
                throw e;
            }
        } catch (DecisionException | OtherReleaseException e) {
            throw e;
        } catch (RuntimeException e) {
            if (e instanceof EventMappingException) {
                leaveUnknownEvents(stream);
            }
            throw withoutContent(InputReference.decode(routed), e);
        }
    }

    /// Leaves an instance alone if its state has an event that only another release knows.
    private void leaveUnknownEvents(String stream) {
        client.read(Source.stream(stream, stream)).stream()
                .filter(it -> Instance.isDecided(it) && !release.events().contains(it.type()))
                .toList()
                .forEach(others.get()::leaveIfKnown);
    }

    /// The group stores the messages of a failure and of its cause with the inbox, which no erasure
    /// of the input reaches. A suppressed exception appears only in the application's log.
    private DecisionException withoutContent(InputReference input, RuntimeException failure) {
        DecisionException reported =
                new DecisionException(
                        "%s has failed with %s on its input, version %d of stream %s; see the application's log"
                                .formatted(
                                        process,
                                        failure.getClass().getName(),
                                        input.version(),
                                        input.stream()));
        reported.addSuppressed(failure);
        return reported;
    }

    private void decide(String stream, RecordedEvent routed) {
        Aggregate<Instance<S, E>> loaded = instances.load(stream);
        boolean hasBegun = loaded.version() >= 0;
        if (!isOpen(loaded.state(), hasBegun, routed)) {
            return;
        }
        Optional<RecordedEvent> input = read(InputReference.decode(routed));
        Correlation.Scope scope = Correlation.causedBy(input.orElse(routed));
        try {
            instances
                    .withCommandId(routed.id().toString())
                    .executeWithTimers(
                            stream,
                            instance ->
                                    isOpen(instance, hasBegun, routed)
                                            ? decide(instance, stream, routed.version(), input)
                                            : EventsAndTimers.NONE);
        } finally {
            scope.close();
        }
    }

    /// A stream that has events but no record of a decision was erased. That ends the instance, or
    /// a late input would start it again.
    private boolean isOpen(Instance<S, E> instance, boolean hasBegun, RecordedEvent routed) {
        return instance.takes(routed.version()) && !(hasBegun && instance.lastInput() < 0);
    }

    /// {@return the input; empty if it was erased or skipped, or is trimmed and may be}
    private Optional<RecordedEvent> read(InputReference reference) {
        Optional<RecordedEvent> input = reference.read(client);
        if (input.isEmpty() && !allowsTrimmed) {
            throw new DecisionException(
                    "%s cannot read its input, version %d of stream %s: a trim has deleted it, or a restore has lost it. Skip it in this group, or allow trimmed inputs"
                            .formatted(process, reference.version(), reference.stream()));
        }
        return input.filter(event -> !event.isSkipped());
    }

    private EventsAndTimers decide(
            Instance<S, E> instance, String stream, long place, Optional<RecordedEvent> input) {
        if (input.isEmpty()) {
            return encode(instance, place, Changes.none(), List.of());
        }
        RecordedEvent event = input.get();
        List<String> fired =
                event.stream().equals(stream)
                        ? List.of(Instance.timerOf(event).orElse(""))
                        : List.of();
        if (!fired.stream().allMatch(timer -> instance.awaits(timer, event.version()))) {
            return encode(instance, place, Changes.none(), List.of());
        }
        if (release.withdraws(event)) {
            others.get().leaveIfTaken(event);
            return encode(instance, place, Changes.none(), fired);
        }
        String type = event.type();
        if (fired.isEmpty()
                ? release.inputs().containsKey(type)
                : release.timers().contains(type)) {
            Object record =
                    (fired.isEmpty() ? inputs.decode(event) : events.decode(event)).orElseThrow();
            return encode(instance, place, process.decide(instance.state(), record), fired);
        }
        others.get().leaveIfTaken(event);
        throw new DecisionException(
                "%s has no decision for the type %s of its input, version %d of stream %s, which an earlier release has accepted. Add a decision, or ignore such inputs with withdraw(\"%2$s\") or withdrawn = \"%2$s\""
                        .formatted(process, type, event.version(), event.stream()));
    }

    /// {@return the transaction of a decision} It applies the events first, so nothing is stored if
    /// that throws.
    ///
    /// @param fired the timer whose event is the input, if any
    private EventsAndTimers encode(
            Instance<S, E> instance, long place, Changes<E> decided, List<String> fired) {
        S state = instance.state();
        for (E event : decided.events()) {
            state = state.apply(event);
        }
        List<TypedTimer<? extends E>> timers = decided.timers();
        if (state.hasEnded()) {
            timers =
                    new TreeSet<>(instance.timers().keySet())
                            .stream().<TypedTimer<? extends E>>map(TypedTimer::cancel).toList();
        }
        List<String> set = new ArrayList<>();
        SortedSet<String> ended = new TreeSet<>(fired);
        timers.forEach(timer -> (timer.event().isPresent() ? set : ended).add(timer.name()));
        requireRoom(instance, set, ended);
        EventsAndTimers encoded = events.encodeChanges(new Changes<>(decided.events(), timers));
        List<EventData> all = new ArrayList<>(encoded.events());
        all.add(new DecisionRecord(place, set, List.copyOf(ended), state.hasEnded()).encode());
        return new EventsAndTimers(all, encoded.timers().stream().map(this::tagged).toList());
    }

    /// By this tag, the nodes keep the event of a timer from readers that have not asked for it.
    private TimerChange tagged(TimerChange timer) {
        return timer.isCancellation()
                ? timer
                : timer.withTag(ReservedNames.PROCESS_TIMER_TAG, process.name());
    }

    private void requireRoom(Instance<S, E> instance, List<String> set, SortedSet<String> ended) {
        SortedSet<String> pending = new TreeSet<>(instance.timers().keySet());
        pending.removeAll(ended);
        pending.addAll(set);
        process.requireRoom(pending.size());
    }
}
