package io.ridgeline.engine.transaction;

import io.ridgeline.engine.request.TransactionAttempt;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;

/// The attempts that a coordinator has declared aborted in its epoch (T7).
///
/// Of old ones, it keeps only the highest number of each driver, and all lower ones count as
/// aborted, too.
final class AbortedAttempts {
    private static final int RECENT_MAX = 1_000;

    private record Id(long driver, long number) {}

    private final SequencedSet<Id> recent = new LinkedHashSet<>();
    private final Map<Long, Long> highestOld = new HashMap<>();

    void add(TransactionAttempt attempt) {
        recent.add(new Id(attempt.driver(), attempt.number()));
        if (recent.size() > RECENT_MAX) {
            Id oldest = recent.removeFirst();
            highestOld.merge(oldest.driver, oldest.number, Math::max);
        }
    }

    boolean contains(TransactionAttempt attempt) {
        return recent.contains(new Id(attempt.driver(), attempt.number()))
                || attempt.number() <= highestOld.getOrDefault(attempt.driver(), -1L);
    }
}
