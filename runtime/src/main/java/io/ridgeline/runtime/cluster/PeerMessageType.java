package io.ridgeline.runtime.cluster;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The messages between nodes that are not frames of the engine. Each begins with the byte of its
/// type, with which no frame begins. The bytes never change.
public enum PeerMessageType {
    /// A [Hello].
    HELLO(0x52),
    /// A request for the time of a node, or its answer.
    CLOCK(0x43),
    /// A request for the state of a node's replicas, or its answer.
    SURVEY(0x4C),
    /// A request for a page of the schema registry, or its answer.
    SCHEMAS(0x53),
    /// The trace context of a write.
    TRACE(0x54),
    /// The users of a node, or their digest.
    USERS(0x55),
    /// A request for a page or the state of a partition that a node lacks, or its answer.
    FETCH(0x46),
    /// Changed states of the partitions that a node fetches.
    VIEWS(0x56),
    /// A request to the leader of the consumer groups, or its answer.
    GROUP_REQUEST(0x47),
    /// The report of a member of a consumer group.
    GROUP_REPORT(0x48),
    /// The leader's answer to such reports.
    GROUP_DIRECTIVE(0x49),
    /// A request for a member that has joined over HTTP at another node, or its answer.
    HTTP_MEMBER(0x4D),

    /// A request for a node's progress with erasures, or its answer.
    ERASURES(0x45),
    /// A probe of a host's health, or its echo.
    HEALTH(0x50),

    /// A request for the image of a bucket or for a part of it, or its answer.
    BUCKET_COPY(0x42),
    /// A request for the partition keys of streams, or its answer.
    STREAM_KEYS(0x4B),
    /// A request for the time that a node trusts for timers, or its answer.
    TIMER_CLOCK(0x57),
    /// The same for retention.
    RETENTION_CLOCK(0x58);

    private static final @Nullable PeerMessageType[] BY_BYTE = new PeerMessageType[256];

    static {
        for (PeerMessageType type : values()) {
            BY_BYTE[type.firstByte] = type;
        }
    }

    private final int firstByte;

    PeerMessageType(int firstByte) {
        this.firstByte = firstByte;
    }

    /// {@return the type of a message; null for a frame of the engine}
    public static @Nullable PeerMessageType of(ByteBuffer message) {
        return message.hasRemaining() ? BY_BYTE[message.get(message.position()) & 0xFF] : null;
    }

    /// {@return a reader of a message, after its type}
    public static ByteReader body(ByteBuffer message) {
        ByteReader in = new ByteReader(message);
        in.skip(1);
        return in;
    }

    /// {@return a message that has only its type so far}
    public ByteWriter begin(int bytesEstimate) {
        ByteWriter out = new ByteWriter(bytesEstimate);
        out.u8(firstByte);
        return out;
    }
}
