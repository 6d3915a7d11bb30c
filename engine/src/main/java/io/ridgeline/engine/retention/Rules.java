package io.ridgeline.engine.retention;

import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.spi.event.StreamKey;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the rule of a stream. Immutable.
public final class Rules {
    private final List<Rule> all;
    private final Map<String, Rule> byName = new HashMap<>();
    private final Map<String, Rule> byPrefix = new HashMap<>();
    private final Map<StreamKey, RetentionLimits> fromMetadata = new LinkedHashMap<>();
    private final NavigableSet<Integer> prefixLengths = new TreeSet<>();

    public Rules(List<Rule> all) {
        this.all = List.copyOf(all);
        for (Rule rule : all) {
            if (rule.isFromMetadata()) {
                fromMetadata.put(new StreamKey(rule.prefix(), rule.prefix()), rule.limits());
            } else if (rule.isWholeName()) {
                byName.put(rule.prefix(), rule);
            } else {
                byPrefix.put(rule.prefix(), rule);
                prefixLengths.add(rule.prefix().length());
            }
        }
    }

    public List<Rule> all() {
        return all;
    }

    /// {@return the operator's rule with the whole name, or else with the longest prefix; null if
    /// there is none}
    public @Nullable Rule of(String stream) {
        if (SystemNames.isReserved(stream)) {
            return null;
        }
        Rule found = byName.get(stream);
        for (Integer length = prefixLengths.floor(stream.length());
                found == null && length != null;
                length = prefixLengths.lower(length)) {
            found = byPrefix.get(stream.substring(0, length));
        }
        return found;
    }

    /// {@return the limits of the rule [#of] a stream}
    public RetentionLimits limitsOf(String stream) {
        Rule rule = of(stream);
        return rule == null ? RetentionLimits.NONE : rule.limits();
    }

    /// {@return the limits of the rules that stand for metadata}
    public Map<StreamKey, RetentionLimits> fromMetadata() {
        return Collections.unmodifiableMap(fromMetadata);
    }
}
