package io.ridgeline.it.modelbased.expected;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The rules and the limits of streams, and the events that they delete.
public final class RetentionPolicy {
    /// The last metadata of a stream.
    ///
    /// @param inForce null if the stream follows the rules
    /// @param onlyProtects whether these limits were merely copied, and can only loosen a rule
    private record Own(Metadata written, @Nullable Limits inForce, boolean onlyProtects) {
        static final Own NONE = new Own(Metadata.NONE, null, false);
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
        ofStreams.put(stream, next(before, metadata, enforced, ruleOf(stream).limits()));
        if (enforced.covers(before.written().truncateBefore(), metadata.truncateBefore())) {
            events.trim(stream, metadata.truncateBefore());
        }
    }

    private static Own next(
            Own before, Metadata metadata, Metadata.Enforced enforced, Limits present) {
        Limits wanted = metadata.limits();
        Limits written = before.written().limits();
        Limits loosened = before.inForce() == null ? null : before.inForce().loosenedBy(wanted);
        Own plain = new Own(metadata, loosened, before.onlyProtects());
        if (enforced == Metadata.Enforced.NOTHING) {
            return plain;
        }
        if (wanted.equals(Limits.NONE)) {
            boolean isCopy = enforced == Metadata.Enforced.CHANGES && wanted.equals(written);
            return isCopy ? plain : new Own(metadata, null, false);
        }
        Limits kept = loosened == null || before.onlyProtects() ? Limits.NONE : loosened;
        Limits limits =
                new Limits(
                        (enforced.covers(written.maxCount(), wanted.maxCount()) ? wanted : kept)
                                .maxCount(),
                        (enforced.covers(written.maxAgeSeconds(), wanted.maxAgeSeconds())
                                        ? wanted
                                        : kept)
                                .maxAgeSeconds());
        if (!limits.equals(Limits.NONE)) {
            return new Own(metadata, limits, false);
        }
        boolean protects = loosened == null && !present.loosenedBy(wanted).equals(present);
        return protects ? new Own(metadata, wanted, true) : plain;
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

    public boolean ignoresGroups(StreamId stream) {
        return ruleOf(stream).ignoresGroups();
    }

    public boolean hasLimits(StreamId stream) {
        return !ruleOf(stream).limits().equals(Limits.NONE);
    }

    /// A stream's own limits replace those of a prefix, but not an exemption or a rule for its
    /// name.
    private Rule ruleOf(StreamId stream) {
        Optional<Rule> ofOperator =
                rules.stream()
                        .filter(rule -> rule.covers(stream))
                        .max(
                                Comparator.comparing(Rule::isWholeName)
                                        .thenComparingInt(rule -> rule.prefix().length()));
        Limits inForce = own(stream).inForce();
        Limits own =
                inForce != null && own(stream).onlyProtects()
                        ? inForce.loosenedBy(ofOperator.map(Rule::limits).orElse(Limits.NONE))
                        : inForce;
        return ofOperator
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
                        .filter(event -> event.stream().equals(stream) && !events.isTrimmed(event))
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

    /// {@return the version below which KurrentDB's reads may hide the events of a stream}
    public long mayHideBelow(StreamId stream) {
        return limitsOfReads(stream).firstKept(events.nextVersion(stream), true);
    }

    /// {@return the version below which they must hide them, however young they are} A pause may be
    /// due to damaged rules, with which they hide nothing.
    public long mustHideBelow(StreamId stream) {
        return isPaused ? 0 : limitsOfReads(stream).firstKept(events.nextVersion(stream), false);
    }

    private Limits limitsOfReads(StreamId stream) {
        Limits inForce = own(stream).inForce();
        return inForce == null || own(stream).onlyProtects()
                ? Limits.NONE
                : inForce.loosenedBy(ruleOf(stream).limits());
    }

    private long firstKept(StreamId stream, long firstHeld, boolean countsAge) {
        Rule rule = ruleOf(stream);
        long first = isPaused ? 0 : rule.limits().firstKept(events.nextVersion(stream), countsAge);
        return rule.ignoresGroups() ? first : Math.min(first, firstHeld);
    }
}
