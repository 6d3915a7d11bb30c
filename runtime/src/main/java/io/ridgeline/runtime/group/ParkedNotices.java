package io.ridgeline.runtime.group;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ParkedSelection;
import io.ridgeline.api.v1.ParkedStream;
import io.ridgeline.api.v1.SkipParkedEventsRequest;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/// Keeps operators from skipping the notice of an erasure in a projection. Its tables would keep
/// the erased data, and a wait for erasures would succeed.
final class ParkedNotices {
    private ParkedNotices() {}

    /// {@return a request that skips only the events of a dry run} Blocks.
    ///
    /// @throws RefusedException if one of them is a notice
    static SkipParkedEventsRequest requireNone(
            SkipParkedEventsRequest request, List<ParkedStream> selected, ReadService reads) {
        ReadSnapshot snapshot = new ReadSnapshot(reads);
        ParkedSelection.Builder checked = ParkedSelection.newBuilder();
        for (ParkedStream parked : selected) {
            String key =
                    parked.getPartitionKey().isEmpty()
                            ? parked.getStream()
                            : parked.getPartitionKey();
            if (isNotice(parked, key, snapshot)) {
                throw RefusedException.of(
                        ErrorCode.COMMAND_REFUSED,
                        "stream %s is parked at the notice of an erasure, which a projection cannot skip, since it would keep the erased data; fix the handler and run 'ridgeline group retry %s --all', or retire this version"
                                .formatted(parked.getStream(), request.getGroup()));
            }
            checked.addStreamsBuilder()
                    .setStream(parked.getStream())
                    .setPartitionKey(key)
                    .setVersion(parked.getVersion());
        }
        return request.toBuilder().setSelection(checked).build();
    }

    /// A parked notice has its version in the stream of notices.
    private static boolean isNotice(ParkedStream parked, String key, ReadSnapshot snapshot) {
        AtomicBoolean isNotice = new AtomicBoolean();
        snapshot.of(new StreamKey(key, NoticeStreams.of(parked.getStream())))
                .scan(
                        parked.getVersion(),
                        Direction.FORWARD,
                        notice -> {
                            isNotice.set(notice.ordinal() == parked.getOrdinal());
                            return false;
                        });
        return isNotice.get();
    }
}
