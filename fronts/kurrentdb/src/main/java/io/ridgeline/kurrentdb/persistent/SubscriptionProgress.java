package io.ridgeline.kurrentdb.persistent;

import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.SubscriptionInfo;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.link.LinkRevisions;
import io.ridgeline.kurrentdb.link.LinkStream;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.StoredEvent;
import java.util.Optional;

/// Looks up events for a subscription, whose group knows only ordinals.
record SubscriptionProgress(FrontCall call) {
    /// The place of an event in its stream and in `$all`.
    record Place(String stream, long revision, long ordinal) {
        Place(StoredEvent event) {
            this(event.content().stream(), event.content().version(), event.ordinal());
        }
    }

    /// {@return the last event of a stream up to a revision}
    Optional<Place> lastUpTo(String stream, long revision) {
        return first(
                ScanRequest.of(
                        ReadStreamRequest.newBuilder()
                                .setStream(stream)
                                .setFromVersion(revision)
                                .setDirection(Direction.BACKWARD)
                                .setLimit(1)
                                .setConsistency(Consistency.LINEARIZABLE)
                                .build()));
    }

    private Optional<Place> first(ScanRequest request) {
        return call.store().retried(store -> store.first(request, Place::new));
    }

    /// Adds the last event and the checkpoint, from which monitoring computes the lag. A user who
    /// may not read gets neither.
    void describe(SubscriptionName name, GroupStatus group, SubscriptionInfo.Builder info) {
        try {
            LinkStream links = name.links().orElse(null);
            if (links != null) {
                LinkRevisions revisions = new LinkRevisions(call, links);
                info.setLastKnownEventPosition(text(revisions.lastUpTo(Long.MAX_VALUE)));
                info.setLastCheckpointedEventPosition(
                        text(revisions.lastUpTo(group.getCheckpointOrdinal())));
            } else if (name.isToAll()) {
                first(
                                ScanRequest.of(
                                        ReadAllRequest.newBuilder()
                                                .setConsistency(Consistency.LOCAL)
                                                .setDirection(Direction.BACKWARD)
                                                .setLimit(1)
                                                .build()))
                        .ifPresent(last ->
                                info.setLastKnownEventPosition(
                                        SubscriptionSettings.position(last.ordinal())));
            } else {
                lastUpTo(name.stream(), Long.MAX_VALUE)
                        .ifPresent(last -> {
                            info.setLastKnownEventPosition(Long.toString(last.revision()));
                            long handled = lastRevisionUpTo(group.getCheckpointOrdinal(), last);
                            info.setLastCheckpointedEventPosition(text(handled));
                        });
            }
        } catch (RefusedException e) {
            if (e.refusal().code() != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
        }
    }

    private static String text(long revision) {
        return revision < 0 ? "" : Long.toString(revision);
    }

    /// {@return the last revision that is trimmed, or not after an ordinal; −1 if there is none}
    private long lastRevisionUpTo(long ordinal, Place last) {
        long low = last.ordinal() <= ordinal ? last.revision() : -1;
        for (long high = last.revision(); high - low > 1; ) {
            long middle = low + (high - low) / 2;
            if (lastUpTo(last.stream(), middle)
                    .filter(event -> event.ordinal() > ordinal)
                    .isPresent()) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return low;
    }
}
