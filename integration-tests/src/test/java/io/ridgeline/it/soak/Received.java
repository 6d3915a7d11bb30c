package io.ridgeline.it.soak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kurrent.dbclient.ResolvedEvent;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// The events of the [Ledger] that one reader has received. Thread-safe.
final class Received {
    private final String reader;
    private final Guarantee guarantee;
    private final Activities activities;
    private final Map<String, BitSet> versions = new HashMap<>();
    private long count;

    /// What a kind of reader is promised, for the events of each stream.
    enum Guarantee {
        ONCE_IN_ORDER,
        AT_LEAST_ONCE_IN_ORDER,
        AT_LEAST_ONCE
    }

    Received(String reader, Guarantee guarantee, Activities activities) {
        this.reader = reader;
        this.guarantee = guarantee;
        this.activities = activities;
    }

    /// Reads all events of the ledger that a cluster has.
    void replay(RidgelineClient client) {
        client.read(Source.all()).ordered().linearizable().stream()
                .filter(event -> event.stream().startsWith(Ledger.PREFIX))
                .forEach(this::add);
    }

    void add(RecordedEvent event) {
        add(event.stream(), event.version(), event.id(), event.dataText());
    }

    void add(ResolvedEvent resolved) {
        var event = resolved.getEvent();
        add(
                event.getStreamId(),
                event.getRevision(),
                event.getEventId(),
                new String(event.getEventData(), UTF_8));
    }

    /// Records an event. A broken promise is reported rather than thrown, since a group would take
    /// an exception for a failure of its handler.
    synchronized void add(String stream, long version, UUID id, String data) {
        Ledger.Line line = new Ledger.Line(stream, version);
        BitSet seen = versions.computeIfAbsent(stream, _ -> new BitSet());
        boolean isInOrder =
                switch (guarantee) {
                    case ONCE_IN_ORDER -> version == seen.length();
                    case AT_LEAST_ONCE_IN_ORDER -> version <= seen.length();
                    case AT_LEAST_ONCE -> true;
                };
        if (!isInOrder || !id.equals(line.id()) || !data.equals(line.data())) {
            activities.fail(
                    reader,
                    new AssertionError(
                            "%s came after the versions %s, with %s and %s"
                                    .formatted(line, seen, id, data)));
        }
        if (!seen.get((int) version)) {
            seen.set((int) version);
            count++;
        }
    }

    synchronized long count() {
        return count;
    }

    /// Requires exactly the events of a ledger that no longer grows.
    synchronized void requireAll(Ledger ledger) {
        activities.requireNoFailure();
        List<String> incomplete =
                ledger.counts().entrySet().stream()
                        .filter(each -> of(each.getKey()).nextClearBit(0) != each.getValue())
                        .map(each -> each + " events, but got " + of(each.getKey()))
                        .limit(10)
                        .toList();
        assertThat(incomplete).as("streams that differ for %s", reader).isEmpty();
        assertThat(count).as("events of %s", reader).isEqualTo(ledger.size());
    }

    private BitSet of(String stream) {
        return versions.getOrDefault(stream, new BitSet());
    }
}
