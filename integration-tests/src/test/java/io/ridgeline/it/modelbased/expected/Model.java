package io.ridgeline.it.modelbased.expected;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Everything that a cluster stores, and a backup saves.
public final class Model {
    private final Events events;
    private final SortedMap<String, GroupProgress> groups = new TreeMap<>();
    private final RetentionPolicy retention;
    private final Timers timers;

    /// Begins empty.
    public Model() {
        this(new Events());
    }

    private Model(Events events) {
        this.events = events;
        retention = new RetentionPolicy(events, groups.values());
        timers = new Timers(events);
    }

    public Model copy() {
        Model copy = new Model(events.copy());
        groups.forEach((name, group) -> copy.groups.put(name, group.copy(copy.events)));
        copy.retention.copyFrom(retention);
        copy.timers.copyFrom(timers);
        return copy;
    }

    public Events events() {
        return events;
    }

    public RetentionPolicy retention() {
        return retention;
    }

    public Timers timers() {
        return timers;
    }

    public List<GroupProgress> groups() {
        return List.copyOf(groups.values());
    }

    public GroupProgress createGroup(GroupDefinition definition) {
        return groups.computeIfAbsent(
                definition.name(), _ -> new GroupProgress(definition, events));
    }

    public void deleteGroup(String name) {
        groups.remove(name);
    }

    /// Erases events, whether or not they are trimmed or skipped.
    public void erase(Erasure erasure) {
        timers.erase(erasure);
        List<Event> before = events.erased();
        for (Event event : events.written()) {
            if (erasure.selects(event) && !before.contains(event)) {
                events.erase(event);
                groups.values().forEach(group -> group.onErased(event.stream()));
            }
        }
    }
}
