package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.Attempts;
import io.ridgeline.spi.event.StreamKey;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Counts the unsuccessful deliveries in a range, beginning with those of earlier members (G12).
///
/// A member that dies does not say on which event. So the events that it had come in small batches
/// next, and after another death one at a time. Only then does a death count as a failure.
final class RangeAttempts {
    /// Only this many of the oldest failures are reported, which bounds the size of a checkpoint.
    private static final int REPORTED_MAX = 8;

    private static final int SMALL_BATCH_EVENTS = 10;
    private static final int LOSSES_MAX = 2;

    private final NavigableMap<Long, Attempts.Failure> failures = new TreeMap<>();
    private int losses;
    private long lostUpTo;

    RangeAttempts(Attempts earlier) {
        earlier.failures().forEach(each -> failures.put(each.ordinal(), each));
        losses = earlier.losses();
        lostUpTo = earlier.lostUpTo();
    }

    int failuresOf(long ordinal) {
        Attempts.Failure failure = failures.isEmpty() ? null : failures.get(ordinal);
        return failure == null ? 0 : failure.count();
    }

    /// {@return the number of failures of an event, after one more}
    int onFailed(StreamKey stream, long ordinal) {
        int count = failuresOf(ordinal) + 1;
        failures.put(ordinal, new Attempts.Failure(stream, ordinal, count));
        return count;
    }

    /// Forgets an event that is handled or parked.
    void forget(long ordinal) {
        if (!failures.isEmpty()) {
            failures.remove(ordinal);
        }
    }

    /// Forgets the events that no member will get again, such as trimmed ones.
    void forgetUpTo(long ordinal) {
        failures.headMap(ordinal, true).clear();
        if (lostUpTo <= ordinal) {
            losses = 0;
            lostUpTo = -1;
        }
    }

    /// Notes that the member has died with the events between two ordinals.
    void onLost(long first, long last) {
        losses = first <= lostUpTo ? Math.min(losses + 1, LOSSES_MAX) : 1;
        lostUpTo = last;
    }

    /// {@return whether an event must be the only one that the member has}
    boolean isolates(long ordinal) {
        return ordinal <= lostUpTo && losses == LOSSES_MAX;
    }

    /// {@return the largest batch that an event may be in}
    int batchEventsMax(long ordinal) {
        if (isolates(ordinal) || failuresOf(ordinal) > 0) {
            return 1;
        }
        return ordinal <= lostUpTo ? SMALL_BATCH_EVENTS : Integer.MAX_VALUE;
    }

    /// {@return whether a stream has a reported failure}
    boolean isFailing(StreamKey stream) {
        return !failures.isEmpty() && reported().anyMatch(each -> each.stream().equals(stream));
    }

    private Stream<Attempts.Failure> reported() {
        return failures.values().stream().limit(REPORTED_MAX);
    }

    Attempts report(long clearUpTo) {
        return failures.isEmpty() && losses == 0
                ? Attempts.NONE
                : new Attempts(
                        reported().toList(), failures.isEmpty() ? -1 : clearUpTo, losses, lostUpTo);
    }
}
