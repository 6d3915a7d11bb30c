package io.ridgeline.runtime.retention;

import io.ridgeline.engine.retention.EventsBeyondLimits;
import io.ridgeline.runtime.context.AgreedTime;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.StorageException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Applies the limits in a stream's metadata to a read. Thread-safe; its methods block, and throw
/// [RefusedException].
record ReadLimits(ReadService reads, RuleStore rules, AgreedTime time) {
    /// {@return the versions to show, with every write that was acknowledged before}
    ShownVersions of(StreamKey stream) {
        ReadSnapshot snapshot = new ReadSnapshot(reads);
        InternalStreamReader events = snapshot.of(stream);
        InternalStreamReader metadata = snapshot.of(MetadataHistory.streamOf(stream));
        MetadataHistory history = new MetadataHistory(metadata, metadata.nextVersion());
        long next = events.nextVersion();
        long first = Math.min(events.firstVersion(), next);
        if (history.newestFirst().limit(1).allMatch(last -> last.settings().limits().keepsAll())) {
            return new ShownVersions(first, next, false);
        }
        RuleStore.Stored stored = intactRules();
        if (stored == null) {
            return new ShownVersions(first, next, false);
        }
        long shown =
                EventsBeyondLimits.of(stream, history.limits(), stored.rules().forEngine())
                        .firstShown(
                                first,
                                next,
                                time.read(stored.stamp().acceptedMicros()),
                                version -> commitMicros(events, version));
        return new ShownVersions(shown, next, shown > first);
    }

    /// {@return the rules as this node knows them; null if one that exempts the stream may be
    /// missing} A read thus does not depend on the partition of the rules.
    private RuleStore.@Nullable Stored intactRules() {
        try {
            RuleStore.Stored stored =
                    rules.read(
                            InternalStreamReader.published(
                                    reads.scope().partitions(), RuleStore.KEY));
            return stored.stamp().isDamaged() ? null : stored;
        } catch (RefusedException | StorageException _) {
            return null;
        }
    }

    /// An event without a commit time does not expire here. Retention finds out its age.
    private static long commitMicros(InternalStreamReader events, long version) {
        AtomicLong micros = new AtomicLong();
        events.scan(
                version,
                Direction.FORWARD,
                event -> {
                    micros.set(event.commitMicros());
                    return false;
                });
        return micros.get() == 0 ? Long.MAX_VALUE : micros.get();
    }
}
