package io.ridgeline.kurrentdb.write;

import io.kurrent.dbclient.proto.streams.StreamsOuterClass.DeleteReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.DeleteResp;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.TombstoneReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.TombstoneResp;
import io.ridgeline.api.v1.Trim;
import io.ridgeline.kurrentdb.call.ClientErrors;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.event.ExpectedRevision;
import io.ridgeline.kurrentdb.event.StreamName;

/// Serves `Delete` and `Tombstone`, which are trims of the whole stream.
public final class DeleteCall {
    private DeleteCall() {}

    /// Deletes the events of a stream. Its revisions continue with the next append.
    public static void delete(FrontCall call) {
        DeleteReq.Options options = call.request(DeleteReq.parser()).getOptions();
        long position =
                trim(
                        call,
                        StreamName.of(options.getStreamIdentifier()),
                        ExpectedRevision.ofField(
                                options.getExpectedStreamRevisionCase().getNumber(),
                                options.getRevision()),
                        Trim.newBuilder().setKeepLast(0));
        call.send(
                DeleteResp.newBuilder()
                        .setPosition(
                                DeleteResp.Position.newBuilder()
                                        .setCommitPosition(position)
                                        .setPreparePosition(position))
                        .build());
    }

    /// Deletes a stream for good.
    public static void tombstone(FrontCall call) {
        TombstoneReq.Options options = call.request(TombstoneReq.parser()).getOptions();
        long position =
                trim(
                        call,
                        StreamName.of(options.getStreamIdentifier()),
                        ExpectedRevision.ofField(
                                options.getExpectedStreamRevisionCase().getNumber(),
                                options.getRevision()),
                        Trim.newBuilder().setTombstone(Trim.Tombstone.getDefaultInstance()));
        call.send(
                TombstoneResp.newBuilder()
                        .setPosition(
                                TombstoneResp.Position.newBuilder()
                                        .setCommitPosition(position)
                                        .setPreparePosition(position))
                        .build());
    }

    /// {@return the position of the trim in `$all`}
    private static long trim(
            FrontCall call, StreamName stream, ExpectedRevision expected, Trim.Builder extent) {
        return switch (new Writer(call.store(), call.deadline()).trim(stream, expected, extent)) {
            case WriteResult.Written written -> written.position();
            case WriteResult.Conflict conflict ->
                    throw ClientErrors.wrongExpectedVersion(stream, expected, conflict.current());
        };
    }
}
