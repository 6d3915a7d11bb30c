package io.ridgeline.it.deletion;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventKey;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.TimerChange;
import io.ridgeline.it.events.TextCodec;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Each kind of selection against each place that holds a copy. Every pair has a secret of its own,
/// which is searched for in the node's files and in a scrubbed backup.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CopyPlacesIT {
    private static final String TAG = "person";

    private final Path folder = TestEnvironment.folder(CopyPlacesIT.class, "node");
    private final Path backups = folder.resolve("backups");
    private final Node node =
            Node.on(folder.resolve("data")).with("ridgeline.partitions", "2").start();
    private final RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port());
    private final Cli cli = Cli.inThisJvm(folder, node.port());

    /// The names of one pair.
    private record Pair(String key) {
        String stream() {
            return key + "/1";
        }

        String secret() {
            return "<" + new StringBuilder(key).reverse() + ">";
        }

        EventData event() {
            return EventData.json("Told", '"' + secret() + '"').withTag(TAG, key);
        }

        TimerChange timer(Duration delay) {
            return TimerChange.after("t", delay, "Due")
                    .withTag(TAG, key)
                    .withMetadata(secret().getBytes(StandardCharsets.UTF_8));
        }
    }

    private enum Selection {
        STREAM,
        KEY,
        TAG,
        ID,
        LIST;

        Erase of(Pair pair, UUID id) {
            return switch (this) {
                case STREAM -> Erase.stream(pair.stream()).underKey(pair.key);
                case KEY -> Erase.key(pair.key);
                case TAG -> Erase.tag(CopyPlacesIT.TAG, pair.key);
                case ID -> Erase.event(id);
                case LIST -> Erase.events(List.of(new EventKey(pair.key, id)));
            };
        }
    }

    /// Each stores an original and its copy, and returns the id of the original.
    private final Map<String, Function<Pair, UUID>> places =
            Map.of(
                    "PENDING_TIMER", this::setTimer,
                    "PREPARED_PART", this::appendAcross,
                    "TIMER_EVENT", this::fireTimer,
                    "TIMER_RECORD",
                            pair -> {
                                UUID _ = fireTimer(pair);
                                return firstId(pair);
                            },
                    "PARKED_ERROR", this::park,
                    "ADAPTER_SNAPSHOT", this::saveAdapterSnapshot,
                    "CLIENT_SNAPSHOT", this::saveClientSnapshot);

    @AfterAll
    void stop() {
        client.close();
        node.close();
    }

    @Test
    void everyPlaceOfTheNodeIsTested() throws IOException {
        String source =
                Files.readString(
                        TestEnvironment.root()
                                .resolve(
                                        "runtime/src/main/java/io/ridgeline/runtime/erasure/CopyPlace.java"));

        assertThat(
                        Pattern.compile("(?m)^    ([A-Z_]+)\\b")
                                .matcher(source)
                                .results()
                                .map(constant -> constant.group(1)))
                .containsExactlyInAnyOrderElementsOf(places.keySet());
    }

    @Test
    void everySelectionClearsEveryPlace() {
        List<String> secrets = new ArrayList<>();
        List<Erase> erasures = new ArrayList<>();
        places.forEach((place, store) -> {
            for (Selection selection : Selection.values()) {
                Pair pair = new Pair(place + "." + selection);
                secrets.add(pair.secret());
                erasures.add(selection.of(pair, store.apply(pair)));
            }
        });
        Pair kept = new Pair("kept");
        UUID _ = fireTimer(kept);
        secrets.add(kept.secret());
        cli.json("backup", "create", backups.toString());
        assertThat(secrets).noneMatch(secret -> ByteSearch.inBackups(backups, secret).isEmpty());

        erasures.forEach(client.erasures()::erase);
        await(() -> client.erasures().receipt().isFinished());
        cli.json("backup", "scrub", backups.toString());

        assertThat(secrets)
                .filteredOn(secret -> !ByteSearch.inFiles(node.data(), secret).isEmpty())
                .containsExactly(kept.secret());
        assertThat(secrets)
                .filteredOn(secret -> !ByteSearch.inBackups(backups, secret).isEmpty())
                .containsExactly(kept.secret());
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }

    private Source source(Pair pair) {
        return Source.stream(pair.stream(), pair.key);
    }

    private UUID firstId(Pair pair) {
        return client.read(source(pair)).first().orElseThrow().id();
    }

    private UUID append(Pair pair) {
        client.append(pair.stream()).partitionKey(pair.key).event(pair.event()).send();
        return firstId(pair);
    }

    private UUID setTimer(Pair pair) {
        client.append(pair.stream())
                .partitionKey(pair.key)
                .timer(pair.timer(Duration.ofDays(1)))
                .send();
        return client.timers().pending(pair.stream(), pair.key).getFirst().id();
    }

    /// {@return the id of the timer}
    private UUID fireTimer(Pair pair) {
        UUID id = setTimer(pair);
        cli.json("timer", "fire", pair.stream(), "t", "--partition-key", pair.key, "--yes");
        return id;
    }

    /// One of the two keys is prepared, whichever comes first.
    private UUID appendAcross(Pair pair) {
        client.appendAcross(
                        client.append(pair.stream()).partitionKey(pair.key).event(pair.event()),
                        client.append("!" + pair.key).event("Other", "{}"),
                        client.append("~" + pair.key).event("Other", "{}"))
                .send();
        return firstId(pair);
    }

    private UUID park(Pair pair) {
        UUID id = append(pair);
        try (GroupMember _ =
                client.group(pair.key)
                        .streamPrefix(pair.stream())
                        .shared()
                        .attempts(1)
                        .listener(new GroupMember.Listener() {})
                        .start(event -> {
                            throw new IllegalStateException(event.dataText());
                        })) {
            await(() ->
                    client.groups().parked(pair.key, "", 1).streams().stream()
                            .anyMatch(parked -> parked.error().contains(pair.secret())));
        }
        return id;
    }

    private UUID saveAdapterSnapshot(Pair pair) {
        client.append(pair.key + "-snapshots/1")
                .event(
                        EventData.json("State", '"' + pair.secret() + '"')
                                .withTag("axon-sequence", "0"))
                .send();
        return append(pair);
    }

    private UUID saveClientSnapshot(Pair pair) {
        UUID id = append(pair);
        client.aggregates("", (text, event) -> text + event.dataText())
                .snapshots("text", new TextCodec())
                .snapshotEvery(1)
                .build()
                .load(pair.stream(), pair.key);
        await(() ->
                client.read(Source.stream("$snapshot/" + pair.stream(), pair.key))
                        .first()
                        .isPresent());
        return id;
    }
}
