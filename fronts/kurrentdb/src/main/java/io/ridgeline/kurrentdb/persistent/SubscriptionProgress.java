package io.ridgeline.kurrentdb.persistent;

import io.grpc.MethodDescriptor;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.SubscriptionInfo;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Looks up events for a subscription, whose group knows only ordinals.
record SubscriptionProgress(FrontCall call) {
    /// {@return the last event of a stream up to a revision}
    Optional<RecordedEvent> lastUpTo(String stream, long revision) {
        return first(
                EventStoreGrpc.getReadStreamMethod(),
                ReadStreamRequest.newBuilder()
                        .setStream(stream)
                        .setFromVersion(revision)
                        .setDirection(Direction.BACKWARD)
                        .setLimit(1)
                        .setConsistency(Consistency.LINEARIZABLE)
                        .build());
    }

    private <Q> Optional<RecordedEvent> first(MethodDescriptor<Q, ReadResponse> method, Q request) {
        List<RecordedEvent> found = new ArrayList<>();
        call.store()
                .relay(
                        method,
                        () -> found.isEmpty() ? request : null,
                        page -> found.addAll(page.getEventsList()));
        return found.stream().findFirst();
    }

    /// Adds the last event and the checkpoint, from which monitoring computes the lag. A user who
    /// may not read gets neither.
    void describe(SubscriptionName name, GroupStatus group, SubscriptionInfo.Builder info) {
        try {
            if (name.isToAll()) {
                first(
                                EventStoreGrpc.getReadAllMethod(),
                                ReadAllRequest.newBuilder()
                                        .setDirection(Direction.BACKWARD)
                                        .setLimit(1)
                                        .build())
                        .ifPresent(last ->
                                info.setLastKnownEventPosition(
                                        SubscriptionSettings.position(last.getOrdinal())));
            } else {
                lastUpTo(name.stream(), Long.MAX_VALUE)
                        .ifPresent(last -> {
                            info.setLastKnownEventPosition(Long.toString(last.getVersion()));
                            long handled = lastRevisionUpTo(group.getCheckpointOrdinal(), last);
                            info.setLastCheckpointedEventPosition(
                                    handled < 0 ? "" : Long.toString(handled));
                        });
            }
        } catch (RefusedException e) {
            if (e.refusal().code() != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
        }
    }

    /// {@return the last revision that is trimmed, or not after an ordinal; −1 if there is none}
    private long lastRevisionUpTo(long ordinal, RecordedEvent last) {
        long low = last.getOrdinal() <= ordinal ? last.getVersion() : -1;
        for (long high = last.getVersion(); high - low > 1; ) {
            long middle = low + (high - low) / 2;
            if (lastUpTo(last.getStream(), middle)
                    .filter(event -> event.getOrdinal() > ordinal)
                    .isPresent()) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return low;
    }
}
