package io.ridgeline.runtime.trace;

import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.UUID;

/// The trace context of a write. It travels to other nodes just ahead of the write, in a message of
/// its own, so that neither the engine nor the log has to carry it (decision 26).
///
/// Layout: u8 [PeerMessageType#TRACE], u32 partition, string partition key, event id, string
/// traceparent, string tracestate. Release 0.4 neither sends nor reads the last one.
///
/// @param eventId the id of the first event, by which a node recognises the write in its log
/// @param trace names the parent span
public record TracedWrite(
        PartitionId partition, String partitionKey, UUID eventId, TraceHeaders trace) {

    /// {@return the context of a client's transaction}
    public static TracedWrite of(
            PartitionId partition, Transaction transaction, TraceHeaders trace) {
        Events events = transaction.events();
        events.next();
        return new TracedWrite(partition, transaction.partitionKey(), events.id(), trace);
    }

    /// {@return the context in a message}
    public static TracedWrite decode(ByteBuffer message) {
        ByteReader in = PeerMessageType.body(message);
        return new TracedWrite(
                new PartitionId(in.u32()),
                in.string(),
                in.uuid(),
                new TraceHeaders(in.string(), in.remaining() > 0 ? in.string() : ""));
    }

    /// {@return the message for the next node}
    ///
    /// @param parent the span of this node
    public ByteBuffer encode(WriteSpan parent) {
        ByteWriter out = PeerMessageType.TRACE.begin(128);
        out.u32(partition.value());
        out.string(partitionKey);
        out.uuid(eventId);
        TraceHeaders next = parent.headers();
        out.string(next.parent());
        out.string(next.state());
        return out.finish();
    }
}
