package io.ridgeline.topology.gossip;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The description that a member signs and spreads by gossip.
///
/// Layout, version 1, big-endian; a string is u8 length and UTF-8: u8 version; strings node,
/// identity, address, gossip host; u16 gossip port; u8 number of labels, each two strings; u64
/// startedAt; u64 incarnation; u8 number of fingerprints, each u64; u16 lowest and u16 highest
/// protocol version, missing if the member speaks the first version only. Further bytes are
/// reserved for later versions and skipped.
///
/// @param node the member's name
/// @param identity the identity that the transport authenticates
/// @param address the address of its transport
/// @param gossip its address for datagrams
/// @param labels for placement, sorted
/// @param startedAt start of its process in milliseconds since 1970, which is its first incarnation
/// @param incarnation a counter that the member raises with every exchange, also across restarts.
///   The state with the greatest incarnation is the newest; a member whose incarnation stops rising
///   is silent
/// @param vote sorted fingerprints of the members with which it wants to found the cluster; empty
///   until it votes, then never changed
/// @param versions the versions of the protocol between nodes that it speaks
record MemberState(
        NodeId node,
        String identity,
        String address,
        HostPort gossip,
        SortedMap<String, String> labels,
        long startedAt,
        long incarnation,
        List<Long> vote,
        ProtocolVersions versions) {
    private static final int VERSION = 1;
    private static final int STRING_BYTES_MAX = 255;

    MemberState {
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
        vote = List.copyOf(vote);
    }

    MemberState withIncarnation(long raised) {
        return new MemberState(
                node, identity, address, gossip, labels, startedAt, raised, vote, versions);
    }

    MemberState withVote(List<Long> decided) {
        return new MemberState(
                node, identity, address, gossip, labels, startedAt, incarnation, decided, versions);
    }

    /// {@return this state without its counters, which change all the time}
    MemberState withoutCounters() {
        return new MemberState(node, identity, address, gossip, labels, 0, 0, vote, versions);
    }

    /// {@return the hash that represents this member in a vote. It covers name and labels, which
    /// are fixed when the cluster is founded; not the identity, which may have to be replaced}
    long fingerprint() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        writeString(node.name(), out);
        writeLabels(labels, out);
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(out.toByteArray()))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /// {@return the bytes to sign}
    ///
    /// @throws IllegalArgumentException if a string is too long
    byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(VERSION);
        writeString(node.name(), out);
        writeString(identity, out);
        writeString(address, out);
        writeString(gossip.host(), out);
        out.writeBytes(ByteBuffer.allocate(2).putShort(0, (short) gossip.port()).array());
        writeLabels(labels, out);
        out.writeBytes(ByteBuffer.allocate(16).putLong(startedAt).putLong(incarnation).array());
        out.write(vote.size());
        vote.forEach(each -> out.writeBytes(ByteBuffer.allocate(8).putLong(0, each).array()));
        out.writeBytes(
                ByteBuffer.allocate(4)
                        .putShort((short) versions.min())
                        .putShort((short) versions.max())
                        .array());
        return out.toByteArray();
    }

    private static void writeLabels(Map<String, String> labels, ByteArrayOutputStream out) {
        out.write(labels.size());
        labels.forEach((key, value) -> {
            writeString(key, out);
            writeString(value, out);
        });
    }

    static void writeString(String value, ByteArrayOutputStream out) {
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        if (utf8.length > STRING_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "\"" + value + "\" is longer than " + STRING_BYTES_MAX + " bytes");
        }
        out.write(utf8.length);
        out.writeBytes(utf8);
    }

    /// Decodes the result of [#encode].
    ///
    /// @throws DroppedGossipException if the bytes are malformed or of an unknown version
    static MemberState decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            int version = in.get() & 0xFF;
            if (version != VERSION) {
                throw new DroppedGossipException(
                        DroppedGossipException.Reason.VERSION,
                        "a member state of version " + version + ", expected version " + VERSION);
            }
            NodeId node = new NodeId(readString(in));
            String identity = readString(in);
            String address = readString(in);
            HostPort gossip = new HostPort(readString(in), in.getShort() & 0xFFFF);
            SortedMap<String, String> labels = new TreeMap<>();
            int count = in.get() & 0xFF;
            for (int i = 0; i < count; i++) {
                labels.put(readString(in), readString(in));
            }
            long startedAt = in.getLong();
            long incarnation = in.getLong();
            List<Long> vote = new ArrayList<>();
            int votes = in.get() & 0xFF;
            for (int i = 0; i < votes; i++) {
                vote.add(in.getLong());
            }
            return new MemberState(
                    node,
                    identity,
                    address,
                    gossip,
                    labels,
                    startedAt,
                    incarnation,
                    vote,
                    versions(in));
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            throw new DroppedGossipException(
                    DroppedGossipException.Reason.MALFORMED, "a malformed member state");
        }
    }

    private static ProtocolVersions versions(ByteBuffer in) {
        return in.hasRemaining()
                ? new ProtocolVersions(in.getShort() & 0xFFFF, in.getShort() & 0xFFFF)
                : ProtocolVersions.FIRST;
    }

    static String readString(ByteBuffer in) {
        byte[] utf8 = new byte[in.get() & 0xFF];
        in.get(utf8);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8)).toString();
        } catch (CharacterCodingException _) {
            // Replacement characters could make the string too long to be written again.
            throw new DroppedGossipException(
                    DroppedGossipException.Reason.MALFORMED, "a string that is not UTF-8");
        }
    }
}
