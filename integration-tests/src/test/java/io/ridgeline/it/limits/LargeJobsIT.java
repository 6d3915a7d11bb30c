package io.ridgeline.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.Append;
import io.ridgeline.client.Erase;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.TimerChange;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the background jobs and the long calls of a node with the default heap: over events of the
/// largest size, which together exceed that heap, and over very many small ones.
@Tag("slow")
@Processes
class LargeJobsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /// @param each the number of timers in a request
    @ParameterizedTest
    @CsvSource({"75, 4, 1000000", "20, 1000, 10"})
    void everyJobEndsAndTheNodeStaysAlive(int streams, int each, int bytes) {
        Path folder = TestEnvironment.folder(LargeJobsIT.class, "bytes-" + bytes);
        int count = streams * each;
        try (Node node = Node.on(folder.resolve("data")).start();
                RidgelineClient client =
                        RidgelineClient.builder()
                                .servers("127.0.0.1:" + node.port())
                                .timeout(PATIENCE)
                                .readTimeout(PATIENCE)
                                .build()) {
            Cli cli = Cli.inThisJvm(folder, node.port());
            for (int stream = 0; stream < streams; stream++) {
                Append append = client.append("doc-" + stream);
                for (int i = 0; i < each; i++) {
                    append.timer(
                            TimerChange.at("t" + i, Instant.parse("2020-01-01T00:00:00Z"), "Due")
                                    .withTag("kind", "large")
                                    .withMetadata(new byte[bytes])
                                    .paused());
                }
                append.send();
            }
            try (var timers = client.timers().list().stream()) {
                assertThat(timers.count()).isEqualTo(count);
            }

            AtomicInteger handled = new AtomicInteger();
            try (GroupMember _ =
                    client.group("all")
                            .streamPrefix("doc-")
                            .start(_ -> handled.incrementAndGet())) {
                var _ = client.timers().resume();
                await(() -> handled.get() == count);
            }
            client.groups().delete("all", false);

            cli.lines("partition", "split", "0", "--wait", "--timeout", "3m");
            cli.lines("partition", "verify", "--all", "--timeout", "3m");
            cli.json("backup", "create", folder.resolve("backups").toString(), "--timeout", "3m");
            cli.lines("retention", "set", "doc-", "--max-count", "2", "--yes");
            await(() -> client.read(Source.stream("doc-0")).stream().count() == 2);
            for (int stream = 0; stream < streams; stream += streams / 5) {
                client.erasures().erase(Erase.stream("doc-" + stream));
            }
            Erase all = Erase.tag("kind", "large");
            client.erasures().erase(all);
            await(() -> client.erasures().isFinished(all));

            assertThat(node.log()).doesNotContain("OutOfMemoryError", "Cannot reserve");
        }
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(PATIENCE).until(condition);
    }
}
