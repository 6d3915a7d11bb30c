package io.ridgeline.it.modelbased.expected;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The rules and the limits of streams, and the events that they delete.
public final class RetentionPolicy {
    /// The last metadata of a stream.
    ///
    /// @param inForce null if the stream follows the rules
    private record Own(Metadata written, @Nullable Limits inForce) {
        static final Own NONE = new Own(Metadata.NONE, null);
    }

    private final Events events;
    private final Collection<GroupProgress> groups;
    private final List<Rule> rules = new ArrayList<>();
    private final Map<StreamId, Own> ofStreams = new HashMap<>();
    private boolean isPaused;

    /// @param groups a live view
    RetentionPolicy(Events events, Collection<GroupProgress> groups) {
        this.events = events;
        this.groups = groups;
    }

    void copyFrom(RetentionPolicy other) {
        rules.addAll(other.rules);
        ofStreams.putAll(other.ofStreams);
        isPaused = other.isPaused;
    }

    public List<Rule> rules() {
        return List.copyOf(rules);
    }

    public void set(Rule rule) {
        remove(rule);
        rules.add(rule);
    }

    public void remove(Rule rule) {
        rules.removeIf(rule::replaces);
    }

    public boolean isPaused() {
        return isPaused;
    }

    public void setPaused(boolean paused) {
        isPaused = paused;
    }

    /// Applies new metadata, before that is appended. A looser limit always counts.
    public void onMetadata(StreamId stream, Metadata metadata, Metadata.Enforced enforced) {
        Own before = own(stream);
        Limits wanted = metadata.limits();
        Limits written = before.written().limits();
        Limits loosened =
                before.inForce() == null
                        ? protecting(wanted, ruleOf(stream))
                        : before.inForce().loosenedBy(wanted);
        Limits limits =
                new Limits(
                        (enforced.covers(written.maxCount(), wanted.maxCount()) ? wanted : loosened)
                                .maxCount(),
                        (enforced.covers(written.maxAgeSeconds(), wanted.maxAgeSeconds())
                                        ? wanted
                                        : loosened)
                                .maxAgeSeconds());
        // Going back to the rules could delete more, so a plain append does not.
        boolean isPlain =
                enforced == Metadata.Enforced.NOTHING
                        || (enforced == Metadata.Enforced.CHANGES
                                && wanted.equals(written)
                                && (before.inForce() != null
                                        || limits.equals(ruleOf(stream).limits())));
        boolean hasOwn = isPlain ? before.inForce() != null : !limits.equals(Limits.NONE);

        ofStreams.put(stream, new Own(metadata, hasOwn ? limits : null));
        if (enforced.covers(before.written().truncateBefore(), metadata.truncateBefore())) {
            events.trim(stream, metadata.truncateBefore());
        }
    }

    /// {@return those of some limits that are no tighter than the rule of a prefix}
    private static Limits protecting(Limits wanted, Rule rule) {
        Limits looser = rule.isWholeName() ? Limits.NONE : rule.limits().loosenedBy(wanted);
        return new Limits(
                looser.maxCount() == wanted.maxCount() ? wanted.maxCount() : 0,
                looser.maxAgeSeconds() == wanted.maxAgeSeconds() ? wanted.maxAgeSeconds() : 0);
    }

    public Metadata metadataOf(StreamId stream) {
        return own(stream).written();
    }

    private Own own(StreamId stream) {
        List<Event> metadata = events.present(stream.metadata());
        return metadata.isEmpty() || events.isPlaceholder(metadata.getLast())
                ? Own.NONE
                : ofStreams.getOrDefault(stream, Own.NONE);
    }

    public boolean hasLimits(StreamId stream) {
        return !ruleOf(stream).limits().equals(Limits.NONE);
    }

    /// A stream's own limits replace those of a prefix, but not an exemption or a rule for its
    /// name.
    private Rule ruleOf(StreamId stream) {
        Limits own = own(stream).inForce();
        return rules.stream()
                .filter(rule -> rule.covers(stream))
                .max(
                        Comparator.comparing(Rule::isWholeName)
                                .thenComparingInt(rule -> rule.prefix().length()))
                .filter(rule ->
                        own == null
                                || rule.isWholeName()
                                || own.equals(rule.limits())
                                || rule.limits().equals(Limits.NONE))
                .orElse(new Rule(stream.name(), true, own == null ? Limits.NONE : own, false));
    }

    /// {@return the version below which retention may delete the events of a stream}
    public long mayDeleteBelow(StreamId stream) {
        long firstHeld =
                groups.stream()
                        .flatMap(group -> group.waiting().stream())
                        .filter(event -> event.stream().equals(stream))
                        .mapToLong(Event::version)
                        .min()
                        .orElse(Long.MAX_VALUE);
        return firstKept(stream, firstHeld, true);
    }

    /// {@return the version below which it must delete them soon} It may wait while a group is
    /// behind in that stream.
    ///
    /// @param countsAge false if commit times may lie in the future
    public long mustDeleteBelow(StreamId stream, boolean countsAge) {
        return firstKept(
                stream,
                groups.stream().anyMatch(group -> group.isBehindIn(stream)) ? 0 : Long.MAX_VALUE,
                countsAge);
    }

    private long firstKept(StreamId stream, long firstHeld, boolean countsAge) {
        Rule rule = ruleOf(stream);
        long first = isPaused ? 0 : rule.limits().firstKept(events.nextVersion(stream), countsAge);
        return rule.ignoresGroups() ? first : Math.min(first, firstHeld);
    }
}
