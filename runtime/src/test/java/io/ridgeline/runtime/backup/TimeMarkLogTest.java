package io.ridgeline.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.ListTimeMarksRequest;
import io.ridgeline.api.v1.TimeMark;
import io.ridgeline.api.v1.TimeMarkPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimeMarkLogTest {
    private static final UUID CLUSTER = new UUID(1, 2);
    private final Path folder;

    TimeMarkLogTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void theOldestFilesAreDeleted() throws IOException {
        for (int time = 1; time <= 9; time++) {
            open(CLUSTER).append(List.of(mark(time)));
        }
        assertThat(read(CLUSTER, 0)).containsExactly(mark(5), mark(6), mark(7), mark(8), mark(9));
        assertThat(read(CLUSTER, 8)).containsExactly(mark(8), mark(9));
    }

    @Test
    void damagedAndTornRecordsCostNoOthers() throws IOException {
        open(CLUSTER).append(List.of(mark(1), mark(2), mark(3)));
        byte[] bytes = Files.readAllBytes(folder.resolve("1"));
        bytes[20] ^= 1;
        Files.write(folder.resolve("1"), Arrays.copyOf(bytes, bytes.length - 5));
        open(CLUSTER).append(List.of(mark(4)));
        assertThat(read(CLUSTER, 0)).containsExactly(mark(2), mark(4));
    }

    @Test
    void marksOfAnotherClusterAreIgnored() throws IOException {
        open(CLUSTER).append(List.of(mark(1)));
        assertThat(read(new UUID(3, 4), 0)).isEmpty();
    }

    private TimeMarkLog open(UUID cluster) {
        return new TimeMarkLog(folder, cluster, 4 * TimeMarkLog.RECORD_BYTES, 2);
    }

    private List<TimeMark> read(UUID cluster, long fromMillis) throws IOException {
        List<TimeMark> marks = new ArrayList<>();
        var request = ListTimeMarksRequest.newBuilder().setFromMillis(fromMillis);
        do {
            TimeMarkPage page = open(cluster).read(request.build());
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
