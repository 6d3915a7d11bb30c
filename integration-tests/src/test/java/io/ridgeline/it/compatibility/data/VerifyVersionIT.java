package io.ridgeline.it.compatibility.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `storage verify` passes only data that this release can open.
@Tag("ci")
class VerifyVersionIT {
    private static final int FILE_HEADER_BYTES = 16;

    /// The record follows the header of the file and a generation number.
    private static final int RECORD_OFFSET = FILE_HEADER_BYTES + Long.BYTES;

    @Test
    void aClusterRecordOfAnEarlierReleasePassesAndOneOfALaterReleaseDoesNot() throws IOException {
        Path folder = TestEnvironment.folder(VerifyVersionIT.class, "node");
        Path archive = StoredCluster.archives().resolve("96c591a/one-node.tar.gz");
        TestEnvironment.unpack(archive, folder);
        Node.Launcher launcher = Node.on(folder.resolve("n1/data"));
        Outcome earlier = launcher.verifyStorage();
        assertThat(earlier.exit()).as("%s", earlier).isZero();
        assertThat(earlier.out()).doesNotContain("not checked");

        for (String name : List.of("cluster", "cluster.copy")) {
            setRecordVersion(folder.resolve("n1/data/storage-file/values").resolve(name), 99);
        }
        Outcome later = launcher.verifyStorage();
        assertThat(later.exit()).as("%s", later).isEqualTo(1);
        assertThat(later.error().get("message").asText())
                .contains("the record of the cluster has version 99");
    }

    /// Changes the version, and corrects the checksums of the record and of its file.
    private static void setRecordVersion(Path file, int version) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        int end = FILE_HEADER_BYTES + bytes.getInt(8);
        int checked = RECORD_OFFSET + 8;
        bytes.putShort(checked, (short) version);
        bytes.putInt(RECORD_OFFSET + 4, checksum(bytes.slice(checked, end - checked)));
        ByteBuffer content = bytes.slice(FILE_HEADER_BYTES, end - FILE_HEADER_BYTES);
        bytes.putInt(12, checksum(bytes.slice(0, 12), content));
        Files.write(file, bytes.array());
    }

    private static int checksum(ByteBuffer... parts) {
        CRC32C crc = new CRC32C();
        List.of(parts).forEach(crc::update);
        return (int) crc.getValue();
    }
}
