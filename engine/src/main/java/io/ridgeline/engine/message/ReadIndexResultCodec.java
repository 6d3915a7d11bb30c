package io.ridgeline.engine.message;

import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.request.ReadIndexResult.Locked;
import io.ridgeline.engine.request.ReadIndexResult.NotCoordinator;
import io.ridgeline.engine.request.ReadIndexResult.OtherHistory;
import io.ridgeline.engine.request.ReadIndexResult.Overloaded;
import io.ridgeline.engine.request.ReadIndexResult.QuorumUnavailable;
import io.ridgeline.engine.request.ReadIndexResult.Ready;
import io.ridgeline.engine.request.ReadIndexResult.Stopped;
import io.ridgeline.engine.request.ReadIndexResult.TimedOut;
import io.ridgeline.engine.request.ReadIndexResult.UnknownPartition;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;

/// Encodes answers about reads: u8 kind, u32 partition, then the fields in the order of their
/// records. Sequences are one higher, so that none is negative.
final class ReadIndexResultCodec {
    private ReadIndexResultCodec() {}

    static void encode(ReadIndexResult result, ByteWriter out) {
        int start = out.position();
        out.u8(0);
        out.u32(result.partition().value());
        int kind =
                switch (result) {
                    case Ready ready -> {
                        out.varint(ready.history());
                        PartitionMessageCodec.position(ready.watermark(), out);
                        out.varint(ready.lastSequence() + 1);
                        yield 1;
                    }
                    case NotCoordinator not -> {
                        NodeMessageCodec.optionalNode(not.coordinator(), out);
                        out.varint(not.epoch());
                        yield 2;
                    }
                    case QuorumUnavailable unavailable -> {
                        out.varint(unavailable.needed());
                        out.varint(unavailable.reachable());
                        yield 3;
                    }
                    case Overloaded overloaded -> {
                        out.string(overloaded.limit());
                        out.varint(overloaded.retryAfterNanos());
                        yield 4;
                    }
                    case TimedOut timedOut -> {
                        out.varint(timedOut.lastSequence() + 1);
                        NodeMessageCodec.optionalNode(timedOut.coordinator(), out);
                        yield 5;
                    }
                    case OtherHistory other -> {
                        out.varint(other.history());
                        yield 6;
                    }
                    case UnknownPartition _ -> 7;
                    case Stopped _ -> 8;
                    case Locked _ -> 9;
                };
        out.u8At(start, kind);
    }

    static ReadIndexResult decode(ByteReader in) {
        int kind = in.u8();
        PartitionId partition = new PartitionId(in.u32());
        return switch (kind) {
            case 1 ->
                    new Ready(
                            partition,
                            in.small(),
                            PartitionMessageCodec.position(in),
                            in.size() - 1);
            case 2 -> new NotCoordinator(partition, NodeMessageCodec.optionalNode(in), in.size());
            case 3 -> new QuorumUnavailable(partition, in.small(), in.small());
            case 4 -> new Overloaded(partition, in.string(), in.size());
            case 5 -> new TimedOut(partition, in.size() - 1, NodeMessageCodec.optionalNode(in));
            case 6 -> new OtherHistory(partition, in.small());
            case 7 -> new UnknownPartition(partition);
            case 8 -> new Stopped(partition);
            case 9 -> new Locked(partition);
            default -> throw new MalformedDataException("answer to a read of kind " + kind);
        };
    }
}
