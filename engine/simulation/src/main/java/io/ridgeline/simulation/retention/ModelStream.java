package io.ridgeline.simulation.retention;

import io.ridgeline.engine.retention.GroupHold;
import io.ridgeline.engine.retention.MetadataEdit;
import io.ridgeline.engine.retention.MetadataLimits;
import io.ridgeline.engine.retention.RetentionLimits;
import io.ridgeline.engine.retention.RetentionStore.Event;
import io.ridgeline.engine.retention.RetentionStore.StreamView;
import io.ridgeline.engine.retention.Rule;
import io.ridgeline.spi.event.StreamKey;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.LongBinaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A stream, and the truth about its limits.
final class ModelStream {
    /// @param trueMicros the real time of the append, which no node knows
    /// @param isSpecial whether the groups with a filter on types select it
    record Stored(Event event, long trueMicros, boolean isSpecial) {}

    final StreamKey key;
    final List<Stored> events = new ArrayList<>();
    final List<MetadataLimits> metadata = new ArrayList<>();
    int firstVersion;

    /// Kept up to date with each write, independently of the engine's search.
    private @Nullable RetentionLimits own;

    private boolean onlyProtects;

    ModelStream(StreamKey key) {
        this.key = key;
    }

    void setMetadata(RetentionLimits limits, boolean isEnforced) {
        metadata.add(new MetadataLimits(limits, isEnforced ? limits : null));
        if (isEnforced) {
            own = limits.keepsAll() ? null : limits;
            onlyProtects = false;
        } else if (own != null) {
            own = looser(own, limits);
        }
    }

    /// Lets a trimmer store the last metadata again, as a client of KurrentDB does when it edits
    /// another field.
    ///
    /// @return whether the engine has marked the new version as enforced
    boolean copyMetadata(@Nullable Rule rule) {
        RetentionLimits last =
                metadata.isEmpty() ? RetentionLimits.NONE : metadata.getLast().declared();
        MetadataEdit edit =
                new MetadataEdit(
                        last,
                        last,
                        MetadataLimits.inForce(metadata.reversed().iterator(), null),
                        rule);
        boolean isEnforced = edit.needsEnforcing(true);
        metadata.add(new MetadataLimits(last, isEnforced ? edit.wanted() : null));
        if (own == null
                && rule != null
                && !last.keepsAll()
                && !looser(rule.limits(), last).equals(rule.limits())) {
            own = last;
            onlyProtects = true;
        }
        return isEnforced;
    }

    /// {@return its true limits}
    RetentionLimits limitsUnder(@Nullable Rule rule) {
        RetentionLimits ofRule = rule == null ? RetentionLimits.NONE : rule.limits();
        if (own == null || (rule != null && (rule.isWholeName() || ofRule.keepsAll()))) {
            return ofRule;
        }
        return onlyProtects ? looser(own, ofRule) : own;
    }

    private static RetentionLimits looser(RetentionLimits one, RetentionLimits other) {
        LongBinaryOperator looser = (a, b) -> Math.min(a, b) == 0 ? 0 : Math.max(a, b);
        return new RetentionLimits(
                looser.applyAsLong(one.maxAgeSeconds(), other.maxAgeSeconds()),
                looser.applyAsLong(one.maxCount(), other.maxCount()));
    }

    /// {@return its present state, which later changes leave alone}
    StreamView view(Map<String, Predicate<Stored>> selections) {
        return new View(firstVersion, events.size(), List.copyOf(metadata), events, selections);
    }

    private record View(
            long firstVersion,
            long nextVersion,
            List<MetadataLimits> versions,
            List<Stored> events,
            Map<String, Predicate<Stored>> selections)
            implements StreamView {
        @Override
        public long nextMetadataVersion() {
            return versions.size();
        }

        @Override
        public Iterator<MetadataLimits> metadata() {
            return versions.reversed().iterator();
        }

        @Override
        public void read(BiPredicate<Event, Predicate<GroupHold>> reader) {
            for (Stored each : events.subList((int) firstVersion, (int) nextVersion)) {
                if (!reader.test(
                        each.event,
                        hold -> Objects.requireNonNull(selections.get(hold.group())).test(each))) {
                    return;
                }
            }
        }
    }
}
