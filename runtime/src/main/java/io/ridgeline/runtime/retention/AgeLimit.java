package io.ridgeline.runtime.retention;

import io.ridgeline.api.v1.RecordedEvent;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tells whether events are older than a limit, at one moment. For one thread.
final class AgeLimit {
    private final Supplier<Optional<Long>> firstCommitMicros;
    private final long latestMicros;
    private @Nullable Boolean areUntimedExpired;

    /// @param firstCommitMicros looks up the first commit time of the cluster
    /// @param nowMicros the wall clock
    AgeLimit(Supplier<Optional<Long>> firstCommitMicros, long maxAgeSeconds, long nowMicros) {
        this.firstCommitMicros = firstCommitMicros;
        latestMicros = nowMicros - TimeUnit.SECONDS.toMicros(maxAgeSeconds);
    }

    /// {@return whether an event is older than the limit} May block.
    boolean isExpired(RecordedEvent event) {
        if (event.getCommitMicros() != 0) {
            return event.getCommitMicros() <= latestMicros;
        }
        // It was written before the upgrade to commit times. The time that its writer has given
        // proves nothing.
        if (areUntimedExpired == null) {
            areUntimedExpired =
                    firstCommitMicros.get().filter(micros -> micros <= latestMicros).isPresent();
        }
        return areUntimedExpired;
    }
}
