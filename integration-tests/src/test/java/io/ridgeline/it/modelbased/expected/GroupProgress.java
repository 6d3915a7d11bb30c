package io.ridgeline.it.modelbased.expected;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// The events that a consumer group has dealt with.
public final class GroupProgress {
    private final GroupDefinition definition;
    private final Events events;

    /// The events that are not delivered any more, until a reset.
    private final Set<Event> passed = new HashSet<>();

    private final Set<Event> everHandled = new HashSet<>();

    /// The events that an operator has ever made the group leave out.
    private final Set<Event> everLeftOut = new HashSet<>();

    private final Set<Event> parked = new LinkedHashSet<>();
    private final Set<StreamId> dueNotices = new HashSet<>();
    private final Set<Event> trimmedBeforeCreation = new HashSet<>();
    private boolean isPaused;

    GroupProgress(GroupDefinition definition, Events events) {
        this.definition = definition;
        this.events = events;
        events.written().stream().filter(events::isTrimmed).forEach(trimmedBeforeCreation::add);
    }

    GroupProgress copy(Events copiedEvents) {
        GroupProgress copy = new GroupProgress(definition, copiedEvents);
        copy.passed.addAll(passed);
        copy.trimmedBeforeCreation.retainAll(trimmedBeforeCreation);
        copy.everHandled.addAll(everHandled);
        copy.everLeftOut.addAll(everLeftOut);
        copy.parked.addAll(parked);
        copy.dueNotices.addAll(dueNotices);
        copy.isPaused = isPaused;
        return copy;
    }

    public GroupDefinition definition() {
        return definition;
    }

    public String name() {
        return definition.name();
    }

    public boolean isPaused() {
        return isPaused;
    }

    public void setPaused(boolean paused) {
        isPaused = paused;
    }

    /// {@return whether members get events} An exclusive group stops at its first parked stream.
    public boolean isRunning() {
        return !isPaused
                && (definition.mode() != GroupDefinition.Mode.EXCLUSIVE || parked.isEmpty());
    }

    /// {@return the parked events, or the failed event of each parked stream}
    public List<Event> parked() {
        return List.copyOf(parked);
    }

    private boolean hasParkedIn(StreamId stream) {
        return parked.stream().anyMatch(event -> event.stream().equals(stream));
    }

    /// {@return whether later events of a stream wait for a parked one}
    private boolean isParked(StreamId stream) {
        return !definition.isByEvent() && hasParkedIn(stream);
    }

    /// {@return its lag, without notices} A parked event counts in a group by event even after it
    /// is deleted.
    public long lag() {
        Set<Event> counted = new HashSet<>(waiting());
        if (definition.isByEvent()) {
            counted.addAll(parked);
        }
        return counted.size();
    }

    /// {@return the events that it has yet to handle, also in parked streams}
    public List<Event> waiting() {
        return available().stream()
                .filter(event -> gets(event) && !passed.contains(event))
                .toList();
    }

    /// {@return the events that no trim has taken from it}
    private List<Event> available() {
        return events.written().stream()
                .filter(event -> !trimmedBeforeCreation.contains(event) && !events.isForced(event))
                .toList();
    }

    private boolean gets(Event event) {
        return definition.selects(event) && !events.isPlaceholder(event);
    }

    /// {@return whether a replay would meet trimmed events that may or may not be freed yet}
    public boolean hasPassedTrimmedEvents() {
        return available().stream()
                .anyMatch(
                        event -> gets(event) && events.isTrimmed(event) && passed.contains(event));
    }

    /// {@return whether it has yet to pass an event of a stream that it selects, or a placeholder}
    boolean isBehindIn(StreamId stream) {
        return hasParkedIn(stream)
                || (definition.covers(stream)
                        && events.present(stream).stream()
                                .anyMatch(event ->
                                        !passed.contains(event)
                                                && (definition.selects(event)
                                                        || events.isPlaceholder(event))));
    }

    /// {@return the replay flags of the waiting events} Either value is right for one that was left
    /// out.
    public Map<Event, Boolean> replayFlags() {
        Map<Event, Boolean> flags = new LinkedHashMap<>();
        waiting().stream()
                .filter(event -> everHandled.contains(event) || !everLeftOut.contains(event))
                .forEach(event -> flags.put(event, everHandled.contains(event)));
        return flags;
    }

    /// Lets a member work until nothing is left for it.
    ///
    /// @return the events that it gets, including those that fail
    public List<Event> deliver(Predicate<Event> fails) {
        List<Event> delivered = new ArrayList<>();
        List<Event> waiting = waiting();
        for (Event event : available()) {
            if (!isRunning() || isParked(event.stream()) || parked.contains(event)) {
                continue;
            }
            if (waiting.contains(event)) {
                delivered.add(event);
                if (fails.test(event)) {
                    parked.add(event);
                    continue;
                }
                everHandled.add(event);
            }
            passed.add(event);
        }
        return delivered;
    }

    /// {@return the streams for which the member of [#deliver] must have got a notice} Forgets all
    /// others, too, since their notices may have come before a failure.
    public List<StreamId> takeDueNotices() {
        List<StreamId> due =
                dueNotices.stream().filter(stream -> isRunning() && !isParked(stream)).toList();
        dueNotices.clear();
        return due;
    }

    void onErased(StreamId stream) {
        if (definition.hasNotices() && definition.covers(stream)) {
            dueNotices.add(stream);
        }
    }

    /// Lets all parked streams go on, with or after their failed events.
    public void unpark(boolean skips) {
        if (skips) {
            leaveOut(parked);
        }
        parked.clear();
    }

    /// Moves to the start or to the end.
    public void reset(boolean toEnd) {
        parked.clear();
        passed.clear();
        if (toEnd) {
            leaveOut(events.written());
            dueNotices.clear();
        }
    }

    private void leaveOut(Collection<Event> some) {
        passed.addAll(some);
        everLeftOut.addAll(some);
    }

    @Override
    public String toString() {
        return name();
    }
}
