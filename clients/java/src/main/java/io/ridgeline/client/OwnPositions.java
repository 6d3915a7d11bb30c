package io.ridgeline.client;

import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.RangePosition;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/// Translates between a member's messages and the positions in its database.
sealed interface OwnPositions {
    /// {@return the answer to an assignment that needs positions} Blocks on the database.
    ConsumeRequest.Resume take(UUID cluster, ConsumeResponse.Assigned assigned) throws Exception;

    default void onProgress(ConsumeResponse.Progress progress) {}

    /// The ordinal of an exclusive group.
    record Ordinal(GroupHandler.StoredPosition stored) implements OwnPositions {
        @Override
        public ConsumeRequest.Resume take(UUID cluster, ConsumeResponse.Assigned assigned)
                throws Exception {
            ConsumeRequest.Resume.Builder resume =
                    ConsumeRequest.Resume.newBuilder().setGeneration(assigned.getGeneration());
            stored.take(assigned.getGeneration()).ifPresent(resume::setAfterOrdinal);
            return resume.build();
        }
    }

    /// The positions of ranges.
    record Ranges(RangeHandler handler) implements OwnPositions {
        @Override
        public ConsumeRequest.Resume take(UUID cluster, ConsumeResponse.Assigned assigned)
                throws Exception {
            RangeHandler.Stored stored = handler.take(cluster, decode(assigned.getAwaitedList()));
            ConsumeRequest.Resume.Builder resume = ConsumeRequest.Resume.newBuilder();
            for (RangePosition range : assigned.getAwaitedList()) {
                long ordinal =
                        Objects.requireNonNull(
                                stored.ordinals().get(range.getRange()),
                                "the handler has left out a range");
                resume.addRanges(range.toBuilder().setOrdinal(ordinal));
            }
            stored.seen().forEach(position -> resume.addSeen(position.toMessage()));
            return resume.build();
        }

        @Override
        public void onProgress(ConsumeResponse.Progress progress) {
            handler.onProgress(decode(progress.getRangesList()));
        }

        private static List<RangeHandler.Range> decode(List<RangePosition> ranges) {
            return ranges.stream()
                    .map(range ->
                            new RangeHandler.Range(
                                    range.getRange(),
                                    range.getGeneration(),
                                    range.getOrdinal(),
                                    range.getCaughtUp(),
                                    range.getHasParked()))
                    .toList();
        }
    }
}
