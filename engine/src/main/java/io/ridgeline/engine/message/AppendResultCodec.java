package io.ridgeline.engine.message;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Aborted;
import io.ridgeline.engine.request.AppendResult.Appended;
import io.ridgeline.engine.request.AppendResult.ConditionTooWide;
import io.ridgeline.engine.request.AppendResult.Discarded;
import io.ridgeline.engine.request.AppendResult.EventIdConflict;
import io.ridgeline.engine.request.AppendResult.Indeterminate;
import io.ridgeline.engine.request.AppendResult.Locked;
import io.ridgeline.engine.request.AppendResult.NotCoordinator;
import io.ridgeline.engine.request.AppendResult.Overloaded;
import io.ridgeline.engine.request.AppendResult.PositionInvalid;
import io.ridgeline.engine.request.AppendResult.Prepared;
import io.ridgeline.engine.request.AppendResult.QueryConflict;
import io.ridgeline.engine.request.AppendResult.QuorumUnavailable;
import io.ridgeline.engine.request.AppendResult.Released;
import io.ridgeline.engine.request.AppendResult.Stopped;
import io.ridgeline.engine.request.AppendResult.Stopping;
import io.ridgeline.engine.request.AppendResult.StorageFull;
import io.ridgeline.engine.request.AppendResult.TooLarge;
import io.ridgeline.engine.request.AppendResult.UnknownPartition;
import io.ridgeline.engine.request.AppendResult.UpgradeRequired;
import io.ridgeline.engine.request.AppendResult.VersionConflict;
import io.ridgeline.engine.request.StreamVersions;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import java.util.ArrayList;
import java.util.List;

/// Encodes the results of appends: u8 kind, u32 partition, then the fields in the order of their
/// records.
final class AppendResultCodec {
    private static final List<EventIdConflict.Reason> REASONS =
            List.of(
                    EventIdConflict.Reason.OTHER_CONTENT,
                    EventIdConflict.Reason.MIXED,
                    EventIdConflict.Reason.REPEATED_IN_TRANSACTION,
                    EventIdConflict.Reason.OTHER_ORDER);
    private static final List<Indeterminate.Cause> CAUSES =
            List.of(
                    Indeterminate.Cause.TIMEOUT,
                    Indeterminate.Cause.DEPOSED,
                    Indeterminate.Cause.STORAGE_FAILED,
                    Indeterminate.Cause.CONNECTION_LOST,
                    Indeterminate.Cause.STOPPING,
                    Indeterminate.Cause.PARTITION_STOPPED);

    private AppendResultCodec() {}

    static void encode(AppendResult result, ByteWriter out) {
        int start = out.position();
        out.u8(0);
        out.u32(result.partition().value());
        int kind =
                switch (result) {
                    case Appended appended -> {
                        out.varint(appended.history());
                        out.varint(appended.firstSequence());
                        out.varint(appended.lastSequence());
                        out.varint(appended.streams().size());
                        for (StreamVersions stream : appended.streams()) {
                            NodeMessageCodec.stream(stream.stream(), out);
                            out.varint(stream.firstVersion());
                            out.varint(stream.lastVersion());
                        }
                        out.u8(appended.duplicate() ? 1 : 0);
                        PartitionMessageCodec.lastTime(appended.lastTime(), out);
                        yield 1;
                    }
                    case VersionConflict conflict -> {
                        NodeMessageCodec.stream(conflict.stream(), out);
                        NodeMessageCodec.expectation(conflict.expected(), out);
                        out.u64(conflict.currentVersion());
                        yield 2;
                    }
                    case EventIdConflict conflict -> {
                        out.uuid(conflict.id());
                        out.u8(REASONS.indexOf(conflict.reason()));
                        yield 3;
                    }
                    case NotCoordinator not -> {
                        NodeMessageCodec.optionalNode(not.coordinator(), out);
                        out.varint(not.epoch());
                        NodeMessageCodec.nodes(not.tried(), out);
                        yield 4;
                    }
                    case QuorumUnavailable unavailable -> {
                        out.varint(unavailable.needed());
                        out.varint(unavailable.reachable());
                        yield 5;
                    }
                    case Overloaded overloaded -> {
                        out.string(overloaded.limit());
                        out.varint(overloaded.retryAfterNanos());
                        yield 6;
                    }
                    case StorageFull _ -> 7;
                    case TooLarge tooLarge -> {
                        out.varint(tooLarge.bytes());
                        out.varint(tooLarge.bytesMax());
                        yield 8;
                    }
                    case UnknownPartition _ -> 9;
                    case Stopping _ -> 10;
                    case Stopped stopped -> {
                        out.string(stopped.reason());
                        yield 11;
                    }
                    case Discarded _ -> 12;
                    case Indeterminate indeterminate -> {
                        out.u8(CAUSES.indexOf(indeterminate.cause()));
                        yield 13;
                    }
                    case QueryConflict conflict -> {
                        out.varint(conflict.history());
                        out.varint(conflict.sequence());
                        out.uuid(conflict.id());
                        out.string(conflict.stream());
                        out.varint(conflict.version());
                        out.string(conflict.type());
                        yield 14;
                    }
                    case ConditionTooWide tooWide -> {
                        out.zigzag(tooWide.searchedSequence());
                        yield 15;
                    }
                    case PositionInvalid _ -> 16;
                    case UpgradeRequired required -> {
                        out.varint(required.version());
                        yield 17;
                    }
                    case Locked locked -> {
                        out.string(locked.key());
                        yield 18;
                    }
                    case Prepared prepared -> {
                        PartitionMessageCodec.lastTime(prepared.time(), out);
                        yield 19;
                    }
                    case Released _ -> 20;
                    case Aborted aborted -> {
                        out.varint(aborted.history());
                        out.varint(aborted.epoch());
                        yield 21;
                    }
                    case AppendResult.StreamDeleted deleted -> {
                        NodeMessageCodec.stream(deleted.stream(), out);
                        yield 22;
                    }
                };
        out.u8At(start, kind);
    }

    static AppendResult decode(ByteReader in) {
        int kind = in.u8();
        PartitionId partition = new PartitionId(in.u32());
        return switch (kind) {
            case 1 -> {
                int history = in.small();
                long first = in.size();
                long last = in.size();
                int count = in.count(4);
                List<StreamVersions> streams = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    streams.add(
                            new StreamVersions(NodeMessageCodec.stream(in), in.size(), in.size()));
                }
                yield new Appended(
                        partition,
                        history,
                        first,
                        last,
                        streams,
                        in.flag(),
                        PartitionMessageCodec.lastTime(in));
            }
            case 2 ->
                    new VersionConflict(
                            partition,
                            NodeMessageCodec.stream(in),
                            NodeMessageCodec.expectation(in),
                            in.u64());
            case 3 -> new EventIdConflict(partition, in.uuid(), of(REASONS, in.u8()));
            case 4 ->
                    new NotCoordinator(
                            partition,
                            NodeMessageCodec.optionalNode(in),
                            in.size(),
                            NodeMessageCodec.nodes(in));
            case 5 -> new QuorumUnavailable(partition, in.small(), in.small());
            case 6 -> new Overloaded(partition, in.string(), in.size());
            case 7 -> new StorageFull(partition);
            case 8 -> new TooLarge(partition, in.size(), in.size());
            case 9 -> new UnknownPartition(partition);
            case 10 -> new Stopping(partition);
            case 11 -> new Stopped(partition, in.string());
            case 12 -> new Discarded(partition);
            case 13 -> new Indeterminate(partition, of(CAUSES, in.u8()));
            case 14 ->
                    new QueryConflict(
                            partition,
                            in.small(),
                            in.size(),
                            in.uuid(),
                            in.string(),
                            in.size(),
                            in.string());
            case 15 -> new ConditionTooWide(partition, in.zigzag());
            case 16 -> new PositionInvalid(partition);
            case 17 -> new UpgradeRequired(partition, in.small());
            case 18 -> new Locked(partition, in.string());
            case 19 -> new Prepared(partition, PartitionMessageCodec.lastTime(in));
            case 20 -> new Released(partition);
            case 21 -> new Aborted(partition, in.small(), in.size());
            case 22 -> new AppendResult.StreamDeleted(partition, NodeMessageCodec.stream(in));
            default -> throw new MalformedDataException("result of kind " + kind);
        };
    }

    private static <T> T of(List<T> values, int code) {
        if (code >= values.size()) {
            throw new MalformedDataException("code " + code + " of " + values);
        }
        return values.get(code);
    }
}
