package io.ridgeline.topology.gossip;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.config.ConfigurationException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// The file with the [SavedMembership] of a node. Saving replaces it atomically and is durable.
///
/// Layout, version 1, big-endian: `RLGOSSIP`; u8 version; strings cluster and node; u64
/// incarnation; u8 number of fingerprints, each u64; labels; u16 number of founders, each string
/// and labels; u16 number of states, each u16 length and bytes, u8 length and signature; CRC-32C of
/// everything before it, u32. Strings are encoded by [DataOutputStream#writeUTF]; labels are u8
/// number, each two strings.
final class SavedMembershipFile {
    private static final byte[] MAGIC = {'R', 'L', 'G', 'O', 'S', 'S', 'I', 'P'};
    private static final int VERSION = 1;
    private static final int FILE_BYTES_MAX = 1 << 20;

    private final Path folder;
    private final Path file;
    private final String cluster;
    private final NodeId self;

    /// @param folder created if it does not exist
    SavedMembershipFile(Path folder, String cluster, NodeId self) {
        this.folder = folder;
        this.file = folder.resolve("members");
        this.cluster = cluster;
        this.self = self;
    }

    /// {@return the saved membership; empty if there is no file}
    ///
    /// @throws ConfigurationException if the file is damaged, or belongs to another cluster or node
    Optional<SavedMembership> load() {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            if (Files.size(file) > FILE_BYTES_MAX) {
                throw new IOException("it is longer than " + FILE_BYTES_MAX + " bytes");
            }
            return Optional.of(decode(Files.readAllBytes(file)));
        } catch (IOException | DroppedGossipException | IllegalArgumentException e) {
            throw new ConfigurationException(
                    file
                            + " is unusable: "
                            + (e instanceof EOFException ? "it is truncated" : e.getMessage())
                            + "; if the cluster is already founded, delete the file and set"
                            + " ridgeline.topology.gossip.seeds to the address of a"
                            + " member",
                    e);
        }
    }

    private SavedMembership decode(byte[] bytes) throws IOException {
        int content = bytes.length - Integer.BYTES;
        if (content < MAGIC.length + 1) {
            throw new IOException("it is truncated");
        }
        if (!ByteBuffer.wrap(bytes, 0, MAGIC.length).equals(ByteBuffer.wrap(MAGIC))) {
            throw new IOException("it is not a file of gossip members");
        }
        int version = bytes[MAGIC.length] & 0xFF;
        if (version != VERSION) {
            throw new IOException("it has version " + version + ", expected version " + VERSION);
        }
        if (ByteBuffer.wrap(bytes).getInt(content) != crc(bytes, content)) {
            throw new IOException("its checksum does not match");
        }
        int start = MAGIC.length + 1;
        DataInputStream in =
                new DataInputStream(new ByteArrayInputStream(bytes, start, content - start));
        requireOwner(in.readUTF(), in.readUTF());
        long incarnation = in.readLong();
        List<Long> vote = new ArrayList<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            vote.add(in.readLong());
        }
        SortedMap<String, String> labels = readLabels(in);
        SortedMap<NodeId, SortedMap<String, String>> founders = new TreeMap<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            founders.put(new NodeId(in.readUTF()), readLabels(in));
        }
        List<SignedMemberState> others = new ArrayList<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            byte[] state = in.readNBytes(in.readUnsignedShort());
            others.add(new SignedMemberState(state, in.readNBytes(in.readUnsignedByte())));
        }
        return new SavedMembership(incarnation, vote, labels, founders, others);
    }

    private void requireOwner(String foundCluster, String foundNode) {
        if (!foundCluster.equals(cluster)) {
            throw new ConfigurationException(
                    "ridgeline.cluster", cluster, foundCluster + ", the cluster in " + file);
        }
        if (!foundNode.equals(self.name())) {
            throw new ConfigurationException(
                    "ridgeline.node", self.name(), foundNode + ", the node in " + file);
        }
    }

    private static SortedMap<String, String> readLabels(DataInputStream in) throws IOException {
        SortedMap<String, String> labels = new TreeMap<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            labels.put(in.readUTF(), in.readUTF());
        }
        return labels;
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /// Replaces the file, and returns once the new content is on disk.
    ///
    /// @throws UncheckedIOException if that failed; the old file is still there
    void save(SavedMembership membership) {
        try {
            byte[] bytes = encode(membership);
            Files.createDirectories(folder);
            Path temporary = folder.resolve("members.tmp");
            try (FileChannel channel =
                    FileChannel.open(
                            temporary,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.TRUNCATE_EXISTING,
                            StandardOpenOption.WRITE)) {
                ByteBuffer rest = ByteBuffer.wrap(bytes);
                while (rest.hasRemaining()) {
                    channel.write(rest);
                }
                channel.force(true);
            }
            Files.move(
                    temporary,
                    file,
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
            try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
                channel.force(true);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot save the members to " + file, e);
        }
    }

    private byte[] encode(SavedMembership membership) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(MAGIC);
        out.writeByte(VERSION);
        out.writeUTF(cluster);
        out.writeUTF(self.name());
        out.writeLong(membership.incarnation());
        out.writeByte(membership.vote().size());
        for (long each : membership.vote()) {
            out.writeLong(each);
        }
        writeLabels(membership.labels(), out);
        out.writeShort(membership.founders().size());
        for (var each : membership.founders().entrySet()) {
            out.writeUTF(each.getKey().name());
            writeLabels(each.getValue(), out);
        }
        out.writeShort(membership.others().size());
        for (SignedMemberState each : membership.others()) {
            byte[] state = each.bytes();
            byte[] signature = each.signature();
            out.writeShort(state.length);
            out.write(state);
            out.writeByte(signature.length);
            out.write(signature);
        }
        out.writeInt(crc(bytes.toByteArray(), bytes.size()));
        return bytes.toByteArray();
    }

    private static void writeLabels(SortedMap<String, String> labels, DataOutputStream out)
            throws IOException {
        out.writeByte(labels.size());
        for (var each : labels.entrySet()) {
            out.writeUTF(each.getKey());
            out.writeUTF(each.getValue());
        }
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
