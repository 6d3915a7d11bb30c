package io.ridgeline.it.compatibility.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.ReadStreamOptions;
import io.kurrent.dbclient.ResolvedEvent;
import io.ridgeline.client.Aggregates;
import io.ridgeline.client.Append;
import io.ridgeline.client.ClientHooks;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.GroupAffinity;
import io.ridgeline.client.GroupHandler;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SnapshotCodec;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/// Stores the formats that came with log version 7: snapshots, a group by event, the marks of link
/// streams, and the id of an erasure.
final class Version7Workload {
    static final String LINKS_FILE = "links.txt";
    static final String QUEUE_FILE = "queue.txt";

    /// The stream of an aggregate, which has two events after its newest snapshot.
    static final String LEDGER = "ledger";

    /// The group by event, and the stream that it reads.
    static final String QUEUE = "jobs";

    /// The number of links between two marks.
    static final int MARK_LINKS = 256;

    /// The number of events in the category `order`, which all have the type `Ordered`.
    static final int ORDERS = 600;

    static final Erase ERASURE = Erase.stream("person-1").withId("recorded");

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private Version7Workload() {}

    /// Takes the server, the folder for the results, and the step.
    public static void main(String[] arguments) throws IOException, InterruptedException {
        KurrentDBClient kurrent = connectAsKurrentDb(arguments[0]);
        try (RidgelineClient client = RidgelineClient.connect(arguments[0])) {
            switch (arguments[2]) {
                case "store" -> {
                    client.append("person-1").event("Told", "\"first secret\"").send();
                    client.append("person-2").event("Told", "\"second secret\"").send();
                    storeSnapshots(client);
                    storeMarks(client, kurrent);
                    parkEvents(client);
                }
                case "erase" -> {
                    client.erasures().erase(ERASURE);
                    client.append("person-1").event("Told", "\"after the erasure\"").send();
                }
                case "describe" -> {
                    Files.write(Path.of(arguments[1], LINKS_FILE), links(kurrent));
                    Files.write(Path.of(arguments[1], QUEUE_FILE), queue(client));
                }
                default -> throw new IllegalArgumentException("unknown step: " + arguments[2]);
            }
        }
        // The client of KurrentDB leaves threads behind.
        System.exit(0);
    }

    static KurrentDBClient connectAsKurrentDb(String server) {
        return KurrentDBClient.create(
                KurrentDBConnectionString.parseOrThrow(
                        "kurrentdb://"
                                + server
                                + "?tls=false&defaultDeadline=60000&gossipTimeout=60000"));
    }

    private static void storeSnapshots(RidgelineClient client) throws InterruptedException {
        Aggregates<String> ledgers = ledgers(client, (text, event) -> text + event.dataText());
        for (int i = 0; i < 10; i++) {
            EventData event = EventData.json("Booked", Integer.toString(i));
            ledgers.execute(LEDGER, _ -> List.of(event));
            until(() -> ClientHooks.of(client).appendsInFlight() == 0);
        }
    }

    /// {@return aggregates with a snapshot after every fourth event}
    static Aggregates<String> ledgers(
            RidgelineClient client, BiFunction<String, RecordedEvent, String> apply) {
        SnapshotCodec<String> codec =
                new SnapshotCodec<>() {
                    @Override
                    public byte[] encode(String state) {
                        return state.getBytes(UTF_8);
                    }

                    @Override
                    public String decode(byte[] bytes) {
                        return new String(bytes, UTF_8);
                    }
                };
        return client.aggregates("", apply).snapshots("digits", codec).snapshotEvery(4).build();
    }

    private static void storeMarks(RidgelineClient client, KurrentDBClient kurrent)
            throws InterruptedException {
        for (int i = 0; i < ORDERS / 20; i++) {
            appendOrders(client, "order-" + i % 5, 20);
        }
        // Trimmed events keep their place among the links.
        client.trim("order-1").keepLast(3).send();
        long expected = storedEvents(client) + 2 * (ORDERS / MARK_LINKS);
        links(kurrent);
        until(() -> storedEvents(client) == expected);
    }

    static void appendOrders(RidgelineClient client, String stream, int count) {
        Append append = client.append(stream);
        for (int i = 0; i < count; i++) {
            append.event("Ordered", "{\"item\":" + i + "}");
        }
        append.send();
    }

    /// {@return the number of events that the cluster has ever stored, including hidden ones}
    static long storedEvents(RidgelineClient client) {
        return client.end(Source.all()).partitions().values().stream()
                .mapToLong(place -> place.sequence() + 1)
                .sum();
    }

    /// {@return the links of a category and of a type, read from revisions around their marks}
    static List<String> links(KurrentDBClient kurrent) {
        List<String> lines = new ArrayList<>();
        for (String stream : List.of("$ce-order", "$et-Ordered")) {
            for (int from : List.of(0, MARK_LINKS - 1, MARK_LINKS, 2 * MARK_LINKS, ORDERS - 3)) {
                lines.add(stream + " " + links(kurrent, stream, from));
            }
        }
        return lines;
    }

    /// {@return three links from a revision on, each as `REVISION VERSION@STREAM`}
    static List<String> links(KurrentDBClient kurrent, String stream, long from) {
        return kurrent
                .readStream(stream, ReadStreamOptions.get().fromRevision(from).maxCount(3))
                .join()
                .getEvents()
                .stream()
                .map(ResolvedEvent::getOriginalEvent)
                .map(link -> link.getRevision() + " " + new String(link.getEventData(), UTF_8))
                .toList();
    }

    /// Leaves the versions 2 and 7 parked, 5 skipped, and 10 and 11 waiting in a paused group.
    private static void parkEvents(RidgelineClient client) {
        Position last = Position.START;
        for (int i = 0; i < 10; i++) {
            last = client.append(QUEUE).event("Queued", "{}").send().position();
        }
        GroupHandler handler =
                event -> {
                    if (Set.of(2L, 5L, 7L).contains(event.version())) {
                        throw new IOException("job " + event.version());
                    }
                };
        try (GroupMember _ =
                client.group(QUEUE)
                        .source(Source.stream(QUEUE))
                        .byEvent(GroupAffinity.STREAM)
                        .attempts(2)
                        .listener(new GroupMember.Listener() {})
                        .start(handler)) {
            client.group(QUEUE).await(last, PATIENCE);
        }
        client.groups().skip(QUEUE, ParkedSelection.event(QUEUE, QUEUE, 5), false);
        client.groups().pause(QUEUE);
        client.append(QUEUE).event("Queued", "{}").event("Queued", "{}").send();
    }

    /// {@return the stored facts of the group by event, and of each of its parked events}
    static List<String> queue(RidgelineClient client) {
        GroupStatus group = client.groups().status(QUEUE);
        List<String> lines = new ArrayList<>();
        lines.add(
                List.of(group.isByEvent(), group.affinity(), group.state(), group.attempts())
                        .toString());
        for (ParkedStream parked : client.groups().parked(QUEUE, "", 0).streams()) {
            lines.add(
                    List.of(
                                    parked.stream(),
                                    parked.version(),
                                    parked.ordinal(),
                                    parked.attempts(),
                                    parked.parkedAt(),
                                    parked.error())
                            .toString());
        }
        return lines;
    }

    /// The class path of a release's client has no Awaitility.
    private static void until(BooleanSupplier condition) throws InterruptedException {
        Instant deadline = Instant.now().plus(PATIENCE);
        while (!condition.getAsBoolean()) {
            if (Instant.now().isAfter(deadline)) {
                throw new IllegalStateException("the release has not stored all that it should");
            }
            Thread.sleep(20);
        }
    }
}
