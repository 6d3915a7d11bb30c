package io.ridgeline.it.compatibility.data;

import static io.ridgeline.it.compatibility.data.TimerWorkload.PAUSED;
import static io.ridgeline.it.compatibility.data.TimerWorkload.WAITING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Tag;
import io.ridgeline.it.process.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the data and the backup of [TimerWorkload].
@org.junit.jupiter.api.Tag("ci")
class StoredTimersIT {
    static final String ARCHIVE = "timers.tar.gz";

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    static List<Path> archives() throws IOException {
        return StoredCluster.archives(file -> file.endsWith(ARCHIVE));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("archives")
    void pendingTimersFireAndEndedOnesDoNot(Path archive) throws IOException, SQLException {
        try (StoredCluster stored = new StoredCluster(getClass(), archive)) {
            stored.start();
            try (RidgelineClient client = stored.connect("no.token")) {
                checkTimers(stored, client);
            }
            try (Node target = stored.emptyNode("restored");
                    RidgelineClient client =
                            RidgelineClient.connect("127.0.0.1:" + target.port())) {
                stored.run(target, "restore", stored.path("backups"));
                checkTimers(stored, client);
            }
        }
    }

    private static void checkTimers(StoredCluster stored, RidgelineClient client) {
        List<String> recorded = stored.lines("events.txt");
        assertThat(EventLines.of(client)).containsExactlyElementsOf(recorded);
        assertThat(TimerWorkload.pending(client))
                .hasSize(3)
                .isEqualTo(stored.lines(TimerWorkload.TIMERS_FILE));
        assertThat(client.timers().pending(PAUSED)).singleElement().matches(PendingTimer::isPaused);

        client.timers().resume();
        await().atMost(PATIENCE).until(() -> client.timers().pending(PAUSED).isEmpty());
        assertThat(last(client, PAUSED).type()).isEqualTo("Due");

        PendingTimer reminder = client.timers().find(WAITING, "", "reminder").orElseThrow();
        assertThat(client.timers().fire(reminder)).isTrue();
        RecordedEvent reminded = last(client, WAITING);
        assertThat(reminded.type()).isEqualTo("Reminded");
        assertThat(reminded.tags()).containsExactly(new Tag("customer", "c3"));
        assertThat(UTF_8.decode(reminded.metadata()).toString()).isEqualTo(TimerWorkload.METADATA);

        assertThat(EventLines.of(client)).containsAll(recorded).hasSize(recorded.size() + 2);
    }

    private static RecordedEvent last(RidgelineClient client, String stream) {
        return client.read(Source.stream(stream)).backward().linearizable().first().orElseThrow();
    }
}
