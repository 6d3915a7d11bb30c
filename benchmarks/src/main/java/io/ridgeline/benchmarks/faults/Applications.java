package io.ridgeline.benchmarks.faults;

import io.kurrent.dbclient.AppendToStreamOptions;
import io.kurrent.dbclient.EventData;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.ReadStreamOptions;
import io.kurrent.dbclient.StreamNotFoundException;
import io.kurrent.dbclient.StreamState;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Expect;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionException;

/// The applications under test. Each command loads a stream, and appends to it at its version.
final class Applications {
    private static final int STREAMS = 10_000;

    private Applications() {}

    /// Starts commands with the Java client, and a group that handles their events.
    static SteadyLoad startJava(RidgelineClient client, int perSecond) {
        SteadyLoad load = new SteadyLoad(perSecond);
        var _ =
                client.group("projection")
                        .streamPrefix("java-")
                        .start(event -> load.onDelivered(Integer.parseInt(event.dataText())));
        load.start(number -> {
            try {
                command(client, "java-" + number % STREAMS, Integer.toString(number));
                return true;
            } catch (RidgelineException e) {
                System.err.println("command " + number + " has failed: " + e.getMessage());
                return false;
            }
        });
        return load;
    }

    private static void command(RidgelineClient client, String stream, String data) {
        long version = -1;
        try (EventIterator events =
                client.read(Source.stream(stream)).atLeast(Position.START).iterator()) {
            while (events.hasNext()) {
                version = events.next().version();
            }
        }
        client.append(stream)
                .expect(version < 0 ? Expect.noStream() : Expect.version(version))
                .event("Commanded", data)
                .send();
    }

    /// Starts commands with KurrentDB's client, which repeats nothing by itself.
    static SteadyLoad startKurrentDb(Hosts hosts, int perSecond) {
        KurrentDBClient client =
                KurrentDBClient.create(
                        KurrentDBConnectionString.parseOrThrow(
                                "kurrentdb://admin:%s@%s?tlsCaFile=%s&maxDiscoverAttempts=1000"
                                        .formatted(
                                                hosts.token(),
                                                hosts.servers(),
                                                hosts.authority())));
        SteadyLoad load = new SteadyLoad(perSecond);
        load.start(number -> {
            String stream = "kurrentdb-" + number % STREAMS;
            byte[] data = Integer.toString(number).getBytes(StandardCharsets.UTF_8);
            try {
                client.appendToStream(
                                stream,
                                AppendToStreamOptions.get().streamState(stateOf(client, stream)),
                                EventData.builderAsJson("Commanded", data).build())
                        .join();
                return true;
            } catch (CompletionException e) {
                System.err.println(
                        "KurrentDB's command " + number + " has failed: " + e.getCause());
                return false;
            }
        });
        return load;
    }

    private static StreamState stateOf(KurrentDBClient client, String stream) {
        try {
            int events =
                    client.readStream(stream, ReadStreamOptions.get()).join().getEvents().size();
            return StreamState.streamRevision(events - 1L);
        } catch (CompletionException e) {
            if (e.getCause() instanceof StreamNotFoundException) {
                return StreamState.noStream();
            }
            throw e;
        }
    }
}
