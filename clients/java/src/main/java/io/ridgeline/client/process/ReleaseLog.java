package io.ridgeline.client.process;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The stream in which the releases of a process register, and announce new groups of its router.
/// Thread-safe.
final class ReleaseLog {
    private static final String ROUTER_TYPE = "ProcessRouterCreated";

    private final RidgelineClient client;
    private final ProcessStreams streams;
    private Content content = Content.EMPTY;
    private long nextVersion;

    /// @param ordinal that of its first registration
    /// @param lastOrdinal that of its last one
    record Registered(Release release, long ordinal, long lastOrdinal) {}

    /// The announcement of a group of the router.
    ///
    /// @param replaysUntil the group may get events up to this ordinal that an earlier one has had
    record RouterCreated(int generation, long replaysUntil, long ordinal) {}

    /// @param releases in the order of their first registration
    /// @param router the last announcement of the highest generation
    record Content(List<Registered> releases, RouterCreated router) {
        static final Content EMPTY = new Content(List.of(), new RouterCreated(1, -1, -1));

        Optional<Registered> find(Release release) {
            return releases.stream().filter(it -> it.release.equals(release)).findFirst();
        }

        Optional<Release> newest() {
            return releases.stream().reduce((older, newer) -> newer).map(Registered::release);
        }

        /// {@return the release for which an event waits if none that runs takes it} That is the
        /// newest one, or an older one that was deployed again after it, and after the event's
        /// withdrawal. A withdrawal ends the claims of the releases that have registered before it.
        Optional<Release> awaitedFor(RecordedEvent event) {
            long withdrawn =
                    releases.stream()
                            .filter(it -> it.release.withdraws(event))
                            .mapToLong(Registered::lastOrdinal)
                            .max()
                            .orElse(-1);
            if (withdrawn < 0) {
                return newest().filter(it -> it.takes(event));
            }
            long since = Math.max(withdrawn, releases.get(releases.size() - 1).ordinal);
            return releases.stream()
                    .filter(it -> it.lastOrdinal >= since && it.release.takes(event))
                    .map(Registered::release)
                    .findFirst();
        }

        /// {@return whether the start of a known release can change which withdrawals count}
        boolean needsRenewal(Registered known) {
            return releases.stream().anyMatch(it -> it.release.hasWithdrawals())
                    && releases.stream().anyMatch(it -> it.lastOrdinal > known.lastOrdinal);
        }

        /// {@return whether an event is older than all releases that take it, and reaches the
        /// router only because that has a new group} The first release stands for all before it.
        boolean predatesItsReleases(RecordedEvent event) {
            return event.ordinal() <= router.replaysUntil
                    && releases.stream()
                            .filter(it ->
                                    it.ordinal < event.ordinal() || it.equals(releases.get(0)))
                            .noneMatch(it -> it.release.takes(event));
        }
    }

    ReleaseLog(RidgelineClient client, ProcessStreams streams) {
        this.client = client;
        this.streams = streams;
    }

    /// {@return the content, with all that was acknowledged before the call}
    synchronized Content read() {
        Source source = Source.stream(streams.releases(), streams.eventsPrefix());
        try (EventIterator added =
                client.read(source).from(nextVersion).linearizable().iterator()) {
            added.forEachRemaining(this::apply);
        }
        return content;
    }

    private void apply(RecordedEvent event) {
        if (event.type().equals(Release.TYPE)) {
            Release release = Release.decode(streams.process(), event);
            List<Registered> all = new ArrayList<>(content.releases);
            Registered known = content.find(release).orElse(null);
            if (known == null) {
                all.add(new Registered(release, event.ordinal(), event.ordinal()));
            } else {
                all.set(
                        all.indexOf(known),
                        new Registered(release, known.ordinal, event.ordinal()));
            }
            content = new Content(List.copyOf(all), content.router);
        } else if (event.type().equals(ROUTER_TYPE)) {
            JsonObject json = JsonParser.parseString(event.dataText()).getAsJsonObject();
            int generation = json.get("generation").getAsInt();
            long until = Math.min(json.get("replaysUntil").getAsLong(), event.ordinal());
            if (generation >= content.router.generation) {
                content =
                        new Content(
                                content.releases,
                                new RouterCreated(generation, until, event.ordinal()));
            }
        }
        nextVersion = event.version() + 1;
    }

    /// Forgets the content, for a new cluster.
    synchronized void clear() {
        content = Content.EMPTY;
        nextVersion = 0;
    }

    AppendResult register(Release release) {
        return append(release.encode());
    }

    /// @param replaysUntil [Long#MAX_VALUE] for the present
    void announceRouter(int generation, long replaysUntil) {
        JsonObject json = new JsonObject();
        json.addProperty("generation", generation);
        json.addProperty("replaysUntil", replaysUntil);
        append(EventData.json(ROUTER_TYPE, json.toString()));
    }

    private AppendResult append(EventData event) {
        return client.append(streams.releases())
                .partitionKey(streams.eventsPrefix())
                .event(event)
                .send();
    }
}
