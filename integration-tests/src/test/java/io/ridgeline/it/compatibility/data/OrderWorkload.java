package io.ridgeline.it.compatibility.data;

import io.ridgeline.client.EventIterator;
import io.ridgeline.client.GroupHandler;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Records opaque checkpoints, each with the events that follow it, a consumer group, and a rule of
/// retention.
final class OrderWorkload {
    static final String FILE = "opaque-checkpoints.txt";

    static final String GROUPS_FILE = "groups.txt";
    static final String RETENTION_FILE = "retention.txt";

    private OrderWorkload() {}

    /// Takes the servers, and the folder for the results.
    public static void main(String[] arguments) throws IOException {
        try (RidgelineClient client = RidgelineClient.connect(arguments[0]);
                EventIterator events = client.read(Source.all()).ordered().iterator()) {
            List<String> checkpoints = new ArrayList<>();
            for (int i = 0; events.hasNext(); i++) {
                events.next();
                if (i % 100 == 0) {
                    checkpoints.add(events.checkpoint());
                }
            }
            // Only this one is certain to lie between two messages.
            checkpoints.add(events.checkpoint());
            Files.write(
                    Path.of(arguments[1], FILE),
                    checkpoints.stream().map(each -> line(client, each)).toList());
            parkAStream(client);
            // It covers no stream, so the other results hold.
            client.retention()
                    .set(
                            RetentionRule.ofPrefix("expiring-")
                                    .withMaxAge(Duration.ofDays(90))
                                    .withMaxCount(7));
            Files.writeString(
                    Path.of(arguments[1], RETENTION_FILE), client.retention().list() + "\n");
            Files.write(Path.of(arguments[1], GROUPS_FILE), groups(client));
        }
    }

    private static void parkAStream(RidgelineClient client) {
        RecordedEvent last =
                client.read(Source.all()).backward().limit(1).stream().findFirst().orElseThrow();
        GroupHandler handler =
                event -> {
                    if (event.stream().equals("imported")) {
                        throw new IOException("recorded");
                    }
                };
        try (GroupMember _ =
                client.group("recorded")
                        .shared()
                        .attempts(1)
                        .listener(new GroupMember.Listener() {})
                        .start(handler)) {
            client.group("recorded")
                    .await(client.end(Source.partition(last.partition())), Duration.ofMinutes(1));
        }
        client.groups().pause("recorded");
    }

    /// {@return the stored facts of each group}
    static List<String> groups(RidgelineClient client) {
        return client.groups().list().stream()
                .map(group ->
                        List.of(
                                        group.name(),
                                        group.isShared(),
                                        group.state(),
                                        group.attempts(),
                                        client.groups().parked(group.name(), "", 0).streams(),
                                        group.checkpoint() >= 0)
                                .toString())
                .toList();
    }

    /// {@return a checkpoint, a tab, and the ordinals of the events that follow it}
    static String line(RidgelineClient client, String checkpoint) {
        try (Stream<RecordedEvent> events =
                client.read(Source.all()).fromCheckpoint(checkpoint).stream()) {
            return checkpoint + "\t" + events.map(RecordedEvent::ordinal).toList();
        }
    }
}
