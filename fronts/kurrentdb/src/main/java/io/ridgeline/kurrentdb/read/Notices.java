package io.ridgeline.kurrentdb.read;

import com.google.protobuf.Timestamp;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp;
import java.time.Instant;
import java.util.UUID;

/// The messages of a subscription besides its events.
final class Notices {
    private Notices() {}

    static ReadResp confirmation() {
        return ReadResp.newBuilder()
                .setConfirmation(
                        ReadResp.SubscriptionConfirmation.newBuilder()
                                .setSubscriptionId(UUID.randomUUID().toString()))
                .build();
    }

    static ReadResp checkpoint(long position) {
        return ReadResp.newBuilder()
                .setCheckpoint(
                        ReadResp.Checkpoint.newBuilder()
                                .setCommitPosition(position)
                                .setPreparePosition(position)
                                .setTimestamp(now()))
                .build();
    }

    /// @param revision of the last event that was passed; -1 for none
    static ReadResp caughtUpInStream(long revision) {
        ReadResp.CaughtUp.Builder notice = ReadResp.CaughtUp.newBuilder().setTimestamp(now());
        return ReadResp.newBuilder()
                .setCaughtUp(revision < 0 ? notice : notice.setStreamRevision(revision))
                .build();
    }

    /// @param position up to which all events were passed; -1 at the start
    static ReadResp caughtUpInAll(long position) {
        ReadResp.CaughtUp.Builder notice = ReadResp.CaughtUp.newBuilder().setTimestamp(now());
        if (position >= 0) {
            notice.setPosition(
                    ReadResp.Position.newBuilder()
                            .setCommitPosition(position)
                            .setPreparePosition(position));
        }
        return ReadResp.newBuilder().setCaughtUp(notice).build();
    }

    private static Timestamp now() {
        Instant now = Instant.now();
        return Timestamp.newBuilder()
                .setSeconds(now.getEpochSecond())
                .setNanos(now.getNano())
                .build();
    }
}
