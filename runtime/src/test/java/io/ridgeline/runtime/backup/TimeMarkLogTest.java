package io.ridgeline.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.ListTimeMarksRequest;
import io.ridgeline.api.v1.TimeMark;
import io.ridgeline.api.v1.TimeMarkPage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimeMarkLogTest {
    private static final UUID CLUSTER = new UUID(1, 2);
    private final Path folder;

    TimeMarkLogTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void marksAreReadFromATimeOnAcrossFiles() throws IOException {
        Files.write(folder.resolve("2"), records(5, 6, 7, 8));
        Files.write(folder.resolve("10"), records(9));

        assertThat(read(CLUSTER, 0)).containsExactly(mark(5), mark(6), mark(7), mark(8), mark(9));
        assertThat(read(CLUSTER, 8)).containsExactly(mark(8), mark(9));
    }

    @Test
    void damagedAndTornRecordsCostNoOthers() throws IOException {
        byte[] bytes = records(1, 2, 3);
        bytes[20] ^= 1;
        Files.write(folder.resolve("1"), Arrays.copyOf(bytes, bytes.length - 5));

        assertThat(read(CLUSTER, 0)).containsExactly(mark(2));
    }

    @Test
    void marksOfAnotherClusterAreIgnored() throws IOException {
        Files.write(folder.resolve("1"), records(1));

        assertThat(read(new UUID(3, 4), 0)).isEmpty();
    }

    private static byte[] records(long... times) {
        ByteBuffer out = ByteBuffer.allocate(times.length * TimeMarkLog.RECORD_BYTES);
        for (long time : times) {
            int start = out.position();
            out.putLong(time).putInt(3).putInt(16).putLong(10 * time).putLong(-1);
            CRC32C crc = new CRC32C();
            crc.update(CLUSTER.toString().getBytes(StandardCharsets.UTF_8));
            crc.update(out.array(), start, out.position() - start);
            out.putInt((int) crc.getValue());
        }
        return out.array();
    }

    private List<TimeMark> read(UUID cluster, long fromMillis) throws IOException {
        List<TimeMark> marks = new ArrayList<>();
        var request = ListTimeMarksRequest.newBuilder().setFromMillis(fromMillis);
        do {
            TimeMarkPage page = new TimeMarkLog(folder, cluster).read(request.build());
            marks.addAll(page.getMarksList());
            request.setPageToken(page.getNextPageToken());
        } while (request.getPageToken() != 0);
        return marks;
    }

    private static TimeMark mark(long time) {
        return TimeMark.newBuilder()
                .setTimeMillis(time)
                .setPartition(3)
                .setHistory(16)
                .setLastSequence(10 * time)
                .setPreviousSequence(-1)
                .build();
    }
}
