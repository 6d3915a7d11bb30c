package io.ridgeline.runtime.cluster;

import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The first message on each connection between two nodes, sent again after each change.
///
/// Layout, version 1, big-endian: u8 [PeerMessageType#HELLO]; u8 version; string node, u64
/// startedAt, string client address, varint length and founding facts, varint length and record, 0
/// without one; varint lowest and varint highest protocol version, missing from nodes that speak
/// only the first one; u64 latest start time of the receiver that the sender has heard of, 0 or
/// missing if there is none; varint length and [ClusterLayout], 0 or missing if there is none;
/// varint bits of the features that do not depend on the protocol version, missing if there are
/// none. Anything after that is skipped.
///
/// This layout, up to the versions, is the same in all protocol versions. So nodes that share no
/// version can find out and report it.
///
/// @param run the incarnation of the sender
/// @param clientAddress the address at which clients reach the sender, as host:port
/// @param versions the protocol versions that the sender speaks
/// @param founding the founding facts in the sender's record or, without one, in its configuration
/// @param record the sender's record of the cluster; null while it has none
/// @param layout the newest layout of the sender; null before the first change
public record Hello(
        Incarnation run,
        String clientAddress,
        ProtocolVersions versions,
        FoundingFacts founding,
        @Nullable ClusterRecord record,
        @Nullable ClusterLayout layout) {
    private static final int VERSION = 1;

    /// The features that all supported releases have. Release 0.5.0 still looks for them.
    private static final int USERS_AND_HEALTH = 3;

    /// The feature of nodes that know the message types from [PeerMessageType#STREAM_KEYS] on.
    private static final int STREAM_KEYS = 4;

    Hello withRun(Incarnation next) {
        return new Hello(next, clientAddress, versions, founding, record, layout);
    }

    /// {@return this hello with a record, and the founding facts in it}
    Hello withRecord(ClusterRecord next) {
        return new Hello(run, clientAddress, versions, next.founding(), next, layout);
    }

    Hello withLayout(ClusterLayout next) {
        return new Hello(run, clientAddress, versions, founding, record, next);
    }

    /// {@return the hello as bytes}
    public ByteBuffer encode() {
        return encode(0);
    }

    /// {@return the hello as bytes}
    ///
    /// @param receiverStart the latest start time of the receiver that this node has heard of; 0 if
    ///   none. A node whose disk was replaced does not know it.
    public ByteBuffer encode(long receiverStart) {
        ByteWriter out = PeerMessageType.HELLO.begin(1_024);
        out.u8(VERSION);
        out.string(run.node().name());
        out.u64(run.startedAt());
        out.string(clientAddress);
        out.sized(founding.encode());
        out.sized(record == null ? ByteBuffer.allocate(0) : record.encode());
        out.varint(versions.min());
        out.varint(versions.max());
        out.u64(receiverStart);
        out.sized(layout == null ? ByteBuffer.allocate(0) : layout.encode());
        out.varint(USERS_AND_HEALTH | STREAM_KEYS);
        return out.finish();
    }

    /// {@return the protocol versions of the sender}
    ///
    /// Works for hellos of all protocol versions.
    ///
    /// @throws MalformedDataException if the message is not a hello
    public static ProtocolVersions versions(ByteBuffer message) {
        return versions(readerAtVersions(message));
    }

    /// {@return the latest start time of the receiver that the sender has heard of; 0 if none}
    ///
    /// @throws MalformedDataException if the message is not a hello
    static long receiverStart(ByteBuffer message) {
        ByteReader in = readerAtVersions(message);
        versions(in);
        return in.remaining() < Long.BYTES ? 0 : in.u64();
    }

    /// {@return whether the sender knows the message types from [PeerMessageType#STREAM_KEYS] on}
    ///
    /// @throws MalformedDataException if the message is not a hello
    public static boolean knowsNewTypes(ByteBuffer message) {
        return hasFeature(message, STREAM_KEYS);
    }

    private static boolean hasFeature(ByteBuffer message, int feature) {
        ByteReader in = readerAtVersions(message);
        versions(in);
        if (in.remaining() <= Long.BYTES) {
            return false;
        }
        in.skip(Long.BYTES);
        in.skip(in.count(1));
        return in.remaining() > 0 && (in.varint() & feature) != 0;
    }

    private static ByteReader readerAtVersions(ByteBuffer message) {
        ByteReader in = reader(message);
        in.string();
        in.u64();
        in.string();
        in.raw(in.count(1));
        in.raw(in.count(1));
        return in;
    }

    private static ProtocolVersions versions(ByteReader in) {
        if (in.remaining() == 0) {
            return ProtocolVersions.FIRST;
        }
        int min = in.small();
        int max = in.small();
        try {
            return new ProtocolVersions(min, max);
        } catch (IllegalArgumentException e) {
            throw new MalformedDataException(String.valueOf(e.getMessage()));
        }
    }

    /// Decodes the result of [#encode].
    ///
    /// @throws MalformedDataException if the bytes are damaged or have another version
    public static Hello decode(ByteBuffer message) {
        ByteReader in = reader(message);
        NodeId node = FoundingFacts.node(in.string());
        Incarnation run = new Incarnation(node, in.u64());
        String clientAddress = in.string();
        FoundingFacts founding = FoundingFacts.decode(in.raw(in.count(1)));
        ByteBuffer record = in.raw(in.count(1));
        return new Hello(
                run,
                clientAddress,
                versions(in),
                founding,
                record.hasRemaining() ? ClusterRecord.decode(record) : null,
                layout(in));
    }

    private static @Nullable ClusterLayout layout(ByteReader in) {
        if (in.remaining() <= Long.BYTES) {
            return null;
        }
        in.skip(Long.BYTES);
        ByteBuffer layout = in.raw(in.count(1));
        return layout.hasRemaining() ? ClusterLayout.decode(layout) : null;
    }

    private static ByteReader reader(ByteBuffer message) {
        ByteReader in = new ByteReader(message.slice());
        int kind = in.u8();
        int version = in.u8();
        if (PeerMessageType.of(message) != PeerMessageType.HELLO || version != VERSION) {
            throw new MalformedDataException(
                    "hello has kind "
                            + kind
                            + " and version "
                            + version
                            + ", expected version "
                            + VERSION);
        }
        return in;
    }
}
