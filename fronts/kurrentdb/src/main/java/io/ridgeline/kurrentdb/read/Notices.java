package io.ridgeline.kurrentdb.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp;
import io.ridgeline.kurrentdb.event.EventIds;
import io.ridgeline.kurrentdb.event.Events;
import io.ridgeline.kurrentdb.event.StreamName;
import java.time.Instant;
import java.util.UUID;

/// The messages of a read or subscription besides its events.
final class Notices {
    private static final UUID EMPTY_STORE_ID = new UUID(0, 1);

    private Notices() {}

    static ReadResp confirmation() {
        return ReadResp.newBuilder()
                .setConfirmation(
                        ReadResp.SubscriptionConfirmation.newBuilder()
                                .setSubscriptionId(UUID.randomUUID().toString()))
                .build();
    }

    static ReadResp streamNotFound(String stream) {
        return ReadResp.newBuilder()
                .setStreamNotFound(
                        ReadResp.StreamNotFound.newBuilder()
                                .setStreamIdentifier(StreamName.identifierOf(stream)))
                .build();
    }

    /// {@return a system event at position 0, which stands for `$all` while it has no other one}
    /// KurrentDB's is never empty. Programs that poll it would take the end for their position, and
    /// never get an event.
    static ReadResp emptyStore(boolean idAsText) {
        var event =
                ReadResp.ReadEvent.RecordedEvent.newBuilder()
                        .setId(EventIds.of(EMPTY_STORE_ID, idAsText))
                        .setStreamIdentifier(StreamName.identifierOf("$ridgeline"))
                        .setData(ByteString.copyFromUtf8("{}"));
        Events.forEachSystemMetadata("$empty", Events.JSON, 0, event::putMetadata);
        return ReadResp.newBuilder()
                .setEvent(ReadResp.ReadEvent.newBuilder().setEvent(event).setCommitPosition(0))
                .build();
    }

    static ReadResp lastRevision(long revision) {
        return ReadResp.newBuilder().setLastStreamPosition(revision).build();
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
