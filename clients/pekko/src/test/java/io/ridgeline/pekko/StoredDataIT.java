package io.ridgeline.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.adapter.testing.StoredData;
import io.ridgeline.adapter.testing.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Continues an application whose events and offsets the adapter of a release has stored.
@Timeout(120)
class StoredDataIT {
    /// The first event was deleted.
    private static final List<Object> EVENTS = List.of("b", "c", "d", "e", "f", "g");

    @TempDir Path folder;

    @ParameterizedTest
    @MethodSource(StoredData.ARCHIVES)
    void eventsSnapshotsAndOffsetsOfAReleaseStillWork(Path archive) throws IOException {
        try (TestNode node = StoredData.open(archive, folder);
                StoredDataWriter application = new StoredDataWriter(node.servers())) {
            // The brackets enclose the snapshot. A rejected event has used up number 4.
            assertThat(application.ask(StoredDataWriter.Command.GET)).isEqualTo("[ab]cdef@7");
            assertThat(application.ask("g")).isEqualTo("[ab]cdefg@8");

            List<String> offsets = Files.readAllLines(folder.resolve("pekko.offsets"));
            assertThat(offsets).hasSize(EVENTS.size() - 1);
            for (String line : offsets) {
                String[] stored = line.split(" ", -1);
                assertThat(application.taggedAfter(Offset.sequence(Long.parseLong(stored[1]))))
                        .extracting(EventEnvelope::event)
                        .isEqualTo(EVENTS.subList(EVENTS.indexOf(stored[0]) + 1, EVENTS.size()));
            }
        }
    }
}
