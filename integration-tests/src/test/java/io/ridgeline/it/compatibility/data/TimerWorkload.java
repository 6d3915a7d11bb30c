package io.ridgeline.it.compatibility.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ridgeline.client.Append;
import io.ridgeline.client.Erase;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.TimerChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Stores timers in every state.
final class TimerWorkload {
    static final String TIMERS_FILE = "timers.txt";

    /// The stream of the timers that are due in a distant year.
    static final String WAITING = "waiting";

    /// The stream of a timer that is due, but paused.
    static final String PAUSED = "paused";

    static final String METADATA = "{\"reminder\":2}";

    /// The most that one request can set, and enough for the scheduler to store its progress.
    private static final int FIRED_TIMERS = 1_000;

    private static final Instant DISTANT = Instant.parse("2200-01-01T00:00:00Z");
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private TimerWorkload() {}

    /// Takes the server, and the folder for the results.
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (RidgelineClient client = RidgelineClient.connect(arguments[0])) {
            client.append("resumed").timer(due("import").paused()).send();
            client.timers().resume();
            storeDistantTimers(client);
            Append fired = client.append("fired");
            for (int i = 0; i < FIRED_TIMERS; i++) {
                fired.timer(due("timer-" + i));
            }
            fired.send();
            client.append("fired").timer(due("last")).send();
            awaitFirings(client);
            client.append(PAUSED).timer(due("import").paused()).send();
            Files.write(Path.of(arguments[1], TIMERS_FILE), pending(client));
        }
    }

    private static TimerChange due(String name) {
        return TimerChange.at(name, Instant.EPOCH, "Due");
    }

    /// Leaves only the timers `reminder` and `replaced` of [#WAITING] pending.
    private static void storeDistantTimers(RidgelineClient client) {
        client.append(WAITING)
                .event("Placed", "{}")
                .timer(
                        TimerChange.at("reminder", DISTANT, "Reminded")
                                .withTag("customer", "c3")
                                .withMetadata(METADATA.getBytes(UTF_8)))
                .timer("replaced", DISTANT, "Old")
                .timer("cancelled", DISTANT, "Never")
                .send();
        client.append(WAITING)
                .timer("replaced", Duration.ofDays(36_000), "New")
                .cancelTimer("cancelled")
                .send();
        client.append("erased").event("Told", "{}").timer("erased", DISTANT, "Never").send();
        client.erasures().erase(Erase.stream("erased"));
    }

    /// The class path of a release's client has no Awaitility.
    private static void awaitFirings(RidgelineClient client) throws InterruptedException {
        Instant deadline = Instant.now().plus(PATIENCE);
        while (client.timers().list().onlyDue().stream().findAny().isPresent()) {
            if (Instant.now().isAfter(deadline)) {
                throw new IllegalStateException("the release has not fired its due timers");
            }
            Thread.sleep(100);
        }
    }

    /// {@return the stored facts of all pending timers, one line each}
    static List<String> pending(RidgelineClient client) {
        return client.timers().list().stream().map(TimerWorkload::describe).sorted().toList();
    }

    private static String describe(PendingTimer timer) {
        return List.of(
                        timer.stream(),
                        timer.name(),
                        timer.partitionKey(),
                        timer.id(),
                        timer.type(),
                        timer.dueAt(),
                        timer.setAt(),
                        timer.tags(),
                        timer.schemaId(),
                        UTF_8.decode(timer.metadata()))
                .toString();
    }
}
