package io.ridgeline.cli.bench;

import io.ridgeline.client.Aggregates;
import io.ridgeline.client.Append;
import io.ridgeline.client.Appender;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Expect;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.nio.ByteBuffer;
import java.util.List;

/// Commands as an application writes them by hand: a read of the whole stream, and an append.
final class RidgelineCommands implements CommandStore {
    private static final String TYPE = "Happened";
    private static final int TRANSACTION_EVENTS_MAX = 1_000;
    private static final int TRANSACTION_BYTES_MAX = 1 << 20;

    private final RidgelineClient client;
    private final byte[] data;

    /// Keeps the compiler from dropping the decoding.
    @SuppressWarnings("UnusedVariable")
    private int sink;

    RidgelineCommands(RidgelineClient client, byte[] data) {
        this.client = client;
        this.data = data;
    }

    /// Writes the first events of each stream, in as few transactions as the limits allow.
    void fill(List<String> streams, int events) {
        int batch =
                Math.clamp(TRANSACTION_BYTES_MAX / (data.length + 1), 1, TRANSACTION_EVENTS_MAX);
        try (Appender appender = client.appender()) {
            for (String stream : streams) {
                for (int left = events; left > 0; left -= batch) {
                    Append append = client.append(stream);
                    for (int i = Math.min(left, batch); i > 0; i--) {
                        append.event(event());
                    }
                    appender.add(append);
                }
            }
        }
    }

    private EventData event() {
        return EventData.of(TYPE, "", data);
    }

    @Override
    public long run(int caller, String stream) {
        long version = -1;
        int state = 0;
        try (EventIterator events =
                client.read(Source.stream(stream)).atLeast(Position.START).iterator()) {
            while (events.hasNext()) {
                RecordedEvent event = events.next();
                version = event.version();
                state = evolve(state, event);
            }
        }
        sink = state;
        client.append(stream).expect(Expect.version(version)).event(event()).send();
        return version + 1;
    }

    /// Decodes the same fields as [PostgresCommands].
    private static int evolve(int state, RecordedEvent event) {
        ByteBuffer content = event.data();
        byte[] copy = new byte[content.remaining()];
        content.get(copy);
        return state
                + event.id().hashCode()
                + event.type().length()
                + event.created().hashCode()
                + copy.length;
    }

    /// {@return the same commands through [Aggregates], with all streams in its cache}
    CommandStore cached(List<String> streams) {
        Aggregates<Integer> aggregates =
                client.aggregates(0, RidgelineCommands::evolve).cacheSize(streams.size()).build();
        CommandStore store =
                (_, stream) -> {
                    aggregates.execute(stream, _ -> List.of(event()));
                    return 0;
                };
        streams.parallelStream().forEach(aggregates::load);
        return store;
    }
}
