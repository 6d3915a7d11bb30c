package io.ridgeline.it.modelbased.expected;

/// An operator's rule of retention. Without limits, it keeps all events.
public record Rule(String prefix, boolean isWholeName, Limits limits, boolean ignoresGroups) {
    boolean covers(StreamId stream) {
        return isWholeName ? stream.name().equals(prefix) : stream.name().startsWith(prefix);
    }

    boolean replaces(Rule other) {
        return prefix.equals(other.prefix) && isWholeName == other.isWholeName;
    }
}
