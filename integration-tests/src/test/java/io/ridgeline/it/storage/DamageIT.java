package io.ridgeline.it.storage;

import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;
import static org.hamcrest.Matchers.equalTo;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.SegmentFiles;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A single node with damaged data still serves everything that is readable.
@Processes
class DamageIT {
    private static final int STREAMS = 20;
    private static final String MARK = "the event that is damaged";

    private final Path data = TestEnvironment.folder(DamageIT.class, "node").resolve("data");
    private final Node.Launcher launcher = Node.on(data);
    private final List<NewEvent> sent = new ArrayList<>();

    private void append(Node node, String stream, String text) {
        NewEvent event =
                Requests.event(stream, "Kept", "").toBuilder()
                        .setData(ByteString.copyFromUtf8(text))
                        .build();
        node.events().append(AppendRequest.newBuilder().addEvents(event).build());
        sent.add(event);
    }

    @Test
    void oneDamagedByteCostsOneEvent() throws IOException {
        try (Node node = launcher.start()) {
            for (int i = 0; i < STREAMS; i++) {
                append(node, "stream-" + i, i == 3 ? MARK : "intact");
                append(node, "stream-" + i, "intact");
            }
            node.kill();
        }
        assertThat(SegmentFiles.damage(data, MARK)).isEqualTo(1);

        Outcome wouldLose = launcher.repairStorage("--dry-run");
        assertThat(wouldLose.exit()).as("%s", wouldLose).isZero();
        assertThat(wouldLose.out()).contains("GAVE_UP").contains("\"eventsGivenUp\":1");
        assertThat(launcher.verifyStorage().exit()).as("a dry run repairs nothing").isNotZero();

        try (Node node = launcher.start()) {
            append(node, "stream-3", "later");
            append(node, "stream-4", "later");
            List<RecordedEvent> all = new ArrayList<>();
            node.events()
                    .readAll(ReadAllRequest.getDefaultInstance())
                    .forEachRemaining(response -> all.addAll(response.getEventsList()));
            assertThat(all).hasSize(sent.size());
            assertThat(all)
                    .extracting(RecordedEvent::getId)
                    .containsAll(
                            sent.stream()
                                    .filter(event -> !event.getData().toStringUtf8().equals(MARK))
                                    .map(NewEvent::getId)
                                    .toList());
            assertThat(all)
                    .as("event at the position of the damaged one")
                    .filteredOn(event -> event.getType().equals("$given-up"))
                    .hasSize(1);
            given().baseUri("http://127.0.0.1")
                    .port(node.managementPort())
                    .get("/q/health/well")
                    .then()
                    .body("status", equalTo("UP"));
            assertThat(node.terminate().exit()).isZero();
        }
        Outcome repaired = launcher.repairStorage();
        assertThat(repaired.exit()).as("%s", repaired).isZero();
        assertThat(repaired.out()).as("nothing is left to be repaired").isBlank();
    }
}
