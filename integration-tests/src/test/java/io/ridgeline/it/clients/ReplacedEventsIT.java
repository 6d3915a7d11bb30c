package io.ridgeline.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.Aggregates;
import io.ridgeline.client.ClientHooks;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.events.TextCodec;
import io.ridgeline.it.process.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Snapshots and cached states after a node has lost events, and has used their versions again.
class ReplacedEventsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir Path folder;

    private static Aggregates.Builder<String> texts(RidgelineClient client) {
        return client.aggregates("", (text, event) -> text + event.dataText());
    }

    private static Aggregates<String> withSnapshots(RidgelineClient client) {
        return texts(client).snapshotEvery(2).snapshots("1", new TextCodec()).build();
    }

    private static RidgelineClient connect(Node node) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + node.port())
                .timeout(PATIENCE)
                .build();
    }

    @Test
    void noStateWithALostEventIsUsed() throws IOException {
        Node.Launcher launcher = Node.on(folder.resolve("data")).with("ridgeline.partitions", "1");
        Node first = launcher.start();
        try (first;
                RidgelineClient client = connect(first)) {
            client.append("s").event("T", "1").send();
            client.append("s")
                    .event(EventData.json("T", "2").withMetadata("\"DAMAGE-HERE\""))
                    .send();
            List<Aggregates<String>> cached =
                    Stream.generate(() -> texts(client).build()).limit(4).toList();
            cached.forEach(each -> each.load("s"));
            withSnapshots(client).load("s");
            await().atMost(PATIENCE).until(() -> ClientHooks.of(client).appendsInFlight() == 0);
            client.append("other").event("T", "{}").send();
            first.terminate();
            damage("DAMAGE-HERE");

            try (Node second = launcher.port(first.port()).start();
                    RidgelineClient other = connect(second)) {
                assertThat(other.append("s").event("T", "3").send().lastVersion()).isOne();
                assertThat(
                                other.read(Source.stream("$snapshot/s"))
                                        .first()
                                        .orElseThrow()
                                        .dataText())
                        .isEqualTo("12");

                assertThat(withSnapshots(other).load("s").state()).isEqualTo("13");
                assertThat(cached.get(0).load("s").state()).isEqualTo("13");
                assertThat(cached.get(1).execute("s", _ -> List.of()).aggregate().state())
                        .isEqualTo("13");
                assertThat(
                                cached.get(2)
                                        .execute("s", text -> List.of(EventData.json("T", text)))
                                        .aggregate()
                                        .state())
                        .isEqualTo("1313");
                assertThat(cached.get(3).load("s").state()).isEqualTo("1313");
            }
        }
    }

    private void damage(String text) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("data"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                int place = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
                if (place >= 0) {
                    bytes[place]++;
                    Files.write(file, bytes);
                }
            }
        }
    }
}
