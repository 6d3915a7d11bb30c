package io.ridgeline.it.modelbased.step;

import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.Metadata;
import io.ridgeline.it.modelbased.expected.ShownEvent;
import io.ridgeline.it.modelbased.expected.StreamId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The events of the next transaction. They come from few names, keys, tags and ids, so that these
/// collide.
final class Draft {
    static final List<String> TYPES = List.of("Added", "Paid");
    static final List<String> PEOPLE = List.of("p1", "p2");
    static final List<StreamId> STREAMS =
            List.of(
                    StreamId.of("cart"),
                    StreamId.of("cart-1"),
                    StreamId.of("order-1"),
                    StreamId.of("order-2"),
                    new StreamId("ann", "cart"),
                    new StreamId("bob", "cart"),
                    new StreamId("ann", "order-1"),
                    new StreamId("cart", "order-2"));

    /// Large events fill segments, so that the space of trimmed ones is freed.
    static final int LARGE_BYTES = 12_000;

    private final List<Event> drafted = new ArrayList<>();
    private final Run run;
    private final Choices choices;

    Draft(Run run) {
        this.run = run;
        choices = run.choices();
    }

    /// {@return the streams without a tombstone, in a random order}
    static List<StreamId> openStreams(Run run) {
        return run.choices().shuffled(STREAMS).stream()
                .filter(stream -> !run.events().hasTombstone(stream))
                .toList();
    }

    /// {@return a text in an event's data whose damage leaves the secret intact}
    static String spotOf(Event event) {
        return event.secret().toUpperCase(Locale.ROOT);
    }

    Draft add(StreamId stream) {
        return add(stream, choices.oneIn(4) ? LARGE_BYTES : 0);
    }

    Draft add(StreamId stream, int paddingBytes) {
        String secret = choices.word();
        String data =
                "{\"secret\":\"%s\",\"spot\":\"%s\",\"padding\":\"%s\"}"
                        .formatted(
                                secret, secret.toUpperCase(Locale.ROOT), "~".repeat(paddingBytes));
        drafted.add(
                new Event(
                        stream,
                        nextVersion(stream),
                        idUnder(stream.key()),
                        choices.of(TYPES),
                        choices.oneIn(4) ? choices.of(PEOPLE) : "",
                        secret,
                        data));
        return this;
    }

    Draft addMetadata(StreamId stream, Metadata metadata) {
        String secret = choices.word();
        drafted.add(
                new Event(
                        stream.metadata(),
                        nextVersion(stream.metadata()),
                        choices.id(),
                        "$metadata",
                        "",
                        secret,
                        metadata.json(secret)));
        return this;
    }

    private long nextVersion(StreamId stream) {
        return run.events().nextVersion(stream)
                + drafted.stream().filter(event -> event.stream().equals(stream)).count();
    }

    /// {@return a new id, or one that exists under another key}
    private UUID idUnder(String key) {
        UUID fresh = choices.id();
        Set<UUID> taken =
                Stream.concat(
                                run.events().written().stream()
                                        .filter(event -> event.stream().key().equals(key)),
                                drafted.stream())
                        .map(Event::id)
                        .collect(Collectors.toSet());
        return choices.oneIn(4)
                ? choices.shuffled(run.events().readable()).stream()
                        .map(Event::id)
                        .filter(id -> !taken.contains(id))
                        .findFirst()
                        .orElse(fresh)
                : fresh;
    }

    List<Event> events() {
        return List.copyOf(drafted);
    }

    /// Appends the events to the cluster and the model.
    ///
    /// @return the last one
    Event commit() {
        boolean expectsVersion = choices.oneIn(2);
        run.send("append " + drafted, front -> front.append(drafted, expectsVersion));
        if (drafted.stream().map(event -> event.stream().key()).distinct().count() > 1) {
            // The store chooses the order of the keys.
            List<ShownEvent> own = drafted.stream().map(Event::shown).toList();
            List<String> keys =
                    run.cluster().java().readAll().stream()
                            .filter(own::contains)
                            .map(event -> event.stream().key())
                            .toList();
            drafted.sort(Comparator.comparingInt(event -> keys.indexOf(event.stream().key())));
        } else if (run.shape().isReplicated()) {
            // The next writer may be another client at another node. An ordered read closes the
            // present time everywhere.
            run.cluster().java().readAll();
        }
        run.events().append(drafted);
        return drafted.getLast();
    }
}
