package io.ridgeline.cli.training;

import io.kurrent.dbclient.AppendToStreamOptions;
import io.kurrent.dbclient.EventData;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBClientSettings;
import io.kurrent.dbclient.ReadStreamOptions;
import io.kurrent.dbclient.StreamNotFoundException;
import io.kurrent.dbclient.StreamState;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;

/// Requests through KurrentDB's client.
final class KurrentDbCalls {

    private final KurrentDBClient client;
    private final ThreadStreams streams = new ThreadStreams("kurrentdb-");

    KurrentDbCalls(String server, Path authority, String token) {
        int colon = server.lastIndexOf(':');
        client =
                KurrentDBClient.create(
                        KurrentDBClientSettings.builder()
                                .addHost(
                                        server.substring(0, colon),
                                        Integer.parseInt(server.substring(colon + 1)))
                                .tls(true)
                                .tlsCaFile(authority.toString())
                                .defaultCredentials("admin", token)
                                .defaultDeadline(Training.TIMEOUT.toMillis())
                                .buildConnectionSettings());
    }

    void command() {
        String stream = streams.next();
        client.appendToStream(
                        stream,
                        AppendToStreamOptions.get().streamState(stateOf(stream)),
                        EventData.builderAsJson(
                                        "Trained",
                                        ThreadStreams.DATA.getBytes(StandardCharsets.UTF_8))
                                .build())
                .join();
    }

    private StreamState stateOf(String stream) {
        try {
            return StreamState.streamRevision(
                    client.readStream(stream, ReadStreamOptions.get()).join().getEvents().size()
                            - 1L);
        } catch (CompletionException e) {
            if (e.getCause() instanceof StreamNotFoundException) {
                return StreamState.noStream();
            }
            throw e;
        }
    }
}
