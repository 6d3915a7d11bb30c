package io.ridgeline.it.modelbased.expected;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// All events that were ever written, in the cluster order, and what has happened to them.
public final class Events {
    private final List<Event> written = new ArrayList<>();
    private final Map<StreamId, Long> firstVersions = new HashMap<>();
    private final Set<StreamId> tombstones = new HashSet<>();
    private final Map<StreamId, Long> forcedEnds = new HashMap<>();
    private final Set<Event> skipped = new HashSet<>();
    private final Set<Event> erased = new HashSet<>();

    Events copy() {
        Events copy = new Events();
        copy.written.addAll(written);
        copy.firstVersions.putAll(firstVersions);
        copy.tombstones.addAll(tombstones);
        copy.forcedEnds.putAll(forcedEnds);
        copy.hideLike(this);
        return copy;
    }

    /// Applies the skips and erasures of a later state, as a restore does.
    public void hideLike(Events later) {
        skipped.addAll(later.skipped);
        erased.addAll(later.erased);
    }

    public void append(List<Event> events) {
        written.addAll(events);
    }

    /// Deletes the events of a stream below a version.
    public void trim(StreamId stream, long firstVersion) {
        firstVersions.merge(stream, Math.min(firstVersion, nextVersion(stream)), Math::max);
    }

    /// Takes the trimmed events of a stream from the groups, too.
    public void force(StreamId stream) {
        forcedEnds.put(stream, firstVersion(stream));
    }

    boolean isForced(Event event) {
        return event.version() < forcedEnds.getOrDefault(event.stream(), 0L);
    }

    public void tombstone(StreamId stream) {
        trim(stream, Long.MAX_VALUE);
        tombstones.add(stream);
    }

    public void skip(Event event) {
        skipped.add(event);
    }

    void erase(Event event) {
        erased.add(event);
    }

    /// {@return all events, including trimmed ones}
    public List<Event> written() {
        return List.copyOf(written);
    }

    /// {@return the events that are not trimmed, including placeholders}
    public List<Event> present() {
        return written.stream().filter(event -> !isTrimmed(event)).toList();
    }

    public List<Event> present(StreamId stream) {
        return present().stream().filter(event -> event.stream().equals(stream)).toList();
    }

    /// {@return the events whose content can be read, without stream metadata}
    public List<Event> readable() {
        return present().stream()
                .filter(event -> !isPlaceholder(event) && !event.stream().isMetadata())
                .toList();
    }

    /// {@return the readable events that a search for their secrets finds}
    public List<Event> withSecrets() {
        return readable().stream().filter(Event::hasSecret).toList();
    }

    public List<Event> erased() {
        return written.stream().filter(erased::contains).toList();
    }

    /// {@return the streams that have had events, without those of metadata}
    public List<StreamId> streams() {
        return written.stream()
                .map(Event::stream)
                .filter(stream -> !stream.isMetadata())
                .distinct()
                .toList();
    }

    public long firstVersion(StreamId stream) {
        return firstVersions.getOrDefault(stream, 0L);
    }

    public long nextVersion(StreamId stream) {
        return written.stream().filter(event -> event.stream().equals(stream)).count();
    }

    public boolean hasTombstone(StreamId stream) {
        return tombstones.contains(stream.subject());
    }

    public boolean isTrimmed(Event event) {
        return event.version() < firstVersion(event.stream());
    }

    public boolean isPlaceholder(Event event) {
        return skipped.contains(event) || erased.contains(event);
    }

    /// {@return the event or its placeholder}
    public ShownEvent show(Event event) {
        if (erased.contains(event)) {
            return event.placeholder("{\"erased\":true}");
        }
        return skipped.contains(event) ? event.placeholder("") : event.shown();
    }
}
