package io.ridgeline.cli.load;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.InvalidRequestException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.StreamRange;
import io.ridgeline.client.VersionConflictException;
import io.ridgeline.input.InputEvent;
import io.ridgeline.input.InputException;
import io.ridgeline.input.RepeatedLineCounter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// Keeps the versions of streams that were trimmed before their export, and notices all others
/// whose versions become lower.
///
/// An append cannot choose its version. So the stream first gets a placeholder for each missing
/// one, and these are trimmed. Their ids follow from their versions, so an interrupted import
/// resumes.
final class VersionKeeper implements AutoCloseable {
    private static final long PLACEHOLDERS_MAX = 10_000_000;
    private static final int STREAMS_AT_ONCE = 32;
    private static final String WAY_OUT =
            "; use backup and restore for an exact copy, or add --renumber to accept lower versions";

    private final RidgelineClient client;
    private final Importer.Settings settings;
    private final RepeatedLineCounter eventsOfStream = RepeatedLineCounter.withinHeap();

    /// The number of versions that the input lacks so far, for the streams that lack any.
    private final Map<Name, Long> missing = new HashMap<>();

    private final Set<Name> renumbered = ConcurrentHashMap.newKeySet();
    private final Queue<Future<?>> running = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Consumer<InputException> onRefusal;
    private volatile boolean mayTrim;

    private record Name(String partitionKey, String stream) {}

    /// @param onRefusal is told of a stream whose versions cannot be kept, by the importing thread
    VersionKeeper(
            RidgelineClient client,
            Importer.Settings settings,
            Consumer<InputException> onRefusal) {
        this.client = client;
        this.settings = settings;
        this.onRefusal = onRefusal;
    }

    /// Notes the next event. It must not be sent before [#await] has returned.
    void add(InputEvent line) throws InterruptedException {
        if (line.version() < 0) {
            return;
        }
        Name name = new Name(line.partitionKey(), line.stream());
        long before = eventsOfStream.countAndAdd(name.partitionKey(), name.stream());
        long expected = before + missing.getOrDefault(name, 0L);
        if (settings.isExact() && before > 0 && line.version() != expected) {
            onRefusal.accept(
                    new InputException(
                            line.number(),
                            "stream '%s' continues at version %d instead of %d; export all of its events, or omit --exact"
                                    .formatted(line.stream(), line.version(), expected)));
        }
        if (settings.isExact() && settings.dryRun() && before == 0) {
            start(() -> requireFree(name, line));
        }
        if (line.version() <= expected) {
            return;
        }
        missing.put(name, line.version() - before);
        if (before > 0 || !settings.keepsVersions()) {
            // A trim deletes only the oldest events, so it cannot make a gap after others.
            renumbered.add(name);
            return;
        }
        start(() -> keep(name, line));
    }

    /// The appends of a dry run always conflict, so they cannot show that a version is taken.
    private void requireFree(Name name, InputEvent first) {
        StreamRange range = client.range(name.stream(), name.partitionKey());
        if (range.firstVersion() <= first.version()
                && first.version() <= range.lastVersion()
                && client.get(first.event().id(), name.partitionKey()).isEmpty()) {
            throw new InputException(
                    first.number(),
                    "stream '%s' has another event at version %d here; import into a new cluster, or omit --exact"
                            .formatted(first.stream(), first.version()));
        }
    }

    /// Takes the line for a stream without events. The earlier events must be stored.
    void addEnd(InputEvent end) throws InterruptedException {
        Name name = new Name(end.partitionKey(), end.stream());
        missing.put(name, end.version() + 1);
        start(() -> {
            if (client.isDeleted(name.stream(), name.partitionKey())) {
                return;
            }
            if (settings.keepsVersions()) {
                keep(
                        name,
                        new InputEvent(
                                end.number(),
                                end.partitionKey(),
                                end.stream(),
                                end.event(),
                                end.version() + 1));
            }
            if (end.event().type().equals(InputEvent.TOMBSTONE)) {
                addTombstone(end);
            }
        });
    }

    private void addTombstone(InputEvent end) {
        StreamRange range = client.range(end.stream(), end.partitionKey());
        if (range.count() > 0) {
            throw new InputException(
                    end.number(),
                    "stream '%s' has a tombstone in the input, but events here; delete them with 'ridgeline trim --tombstone', or remove this line"
                            .formatted(end.stream()));
        } else if (!settings.dryRun()) {
            client.trim(end.stream())
                    .partitionKey(end.partitionKey())
                    .tombstone()
                    .expect(Expect.version(range.lastVersion()))
                    .send();
        }
    }

    private void start(Runnable task) throws InterruptedException {
        if (running.size() == STREAMS_AT_ONCE) {
            awaitOldest();
        }
        running.add(threads.submit(task));
    }

    /// Waits until all streams so far are ready for their events.
    void await() throws InterruptedException {
        while (!running.isEmpty()) {
            awaitOldest();
        }
    }

    private void awaitOldest() throws InterruptedException {
        try {
            running.remove().get();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof InputException refusal)) {
                throw e.getCause() instanceof RuntimeException cause
                        ? cause
                        : new IllegalStateException(e);
            }
            onRefusal.accept(refusal);
        }
    }

    List<String> warnings() {
        return renumbered.stream()
                .map(Name::stream)
                .min(Comparator.naturalOrder())
                .map(example ->
                        "%,d streams, such as '%s', get lower versions than in the source, since the input lacks some of their events; --exact keeps the places of erased and skipped ones"
                                .formatted(renumbered.size(), example))
                .stream()
                .toList();
    }

    private void keep(Name name, InputEvent first) {
        try {
            StreamRange range = client.range(name.stream(), name.partitionKey());
            long next = range.lastVersion() + 1;
            if (next >= first.version()) {
                if (range.firstVersion() < first.version()
                        && isPlaceholder(name, first.version() - 1)) {
                    fill(name, first.version(), first.version());
                } else if (client.get(first.event().id(), name.partitionKey())
                        .filter(stored -> stored.version() < first.version())
                        .isPresent()) {
                    // An earlier import has not kept the versions.
                    renumbered.add(name);
                }
            } else if (range.count() > 0 && !isPlaceholder(name, next - 1)) {
                if (client.get(first.event().id(), name.partitionKey()).isEmpty()) {
                    throw refusal(
                            first,
                            "it has other events here, up to version %d; if the source has deleted them since an earlier import, trim them here, too, and import again"
                                    .formatted(next - 1));
                }
                renumbered.add(name);
            } else if (first.version() - next > PLACEHOLDERS_MAX) {
                throw refusal(
                        first,
                        "an import fills in at most %,d versions".formatted(PLACEHOLDERS_MAX));
            } else {
                fill(name, next, first.version());
            }
        } catch (AccessDeniedException | InvalidRequestException | VersionConflictException e) {
            throw refusal(first, "keeping that needs a trim, which has failed: " + e.getMessage());
        }
    }

    /// Appends placeholders from a version on, and trims all that are before another one.
    private void fill(Name name, long from, long end) {
        if (settings.dryRun()) {
            return;
        }
        if (!mayTrim) {
            // Deletes nothing, but fails before there are placeholders that could not be removed.
            client.trim(name.stream())
                    .partitionKey(name.partitionKey())
                    .keepLast(Long.MAX_VALUE)
                    .send();
            mayTrim = true;
        }
        for (long version = from; version < end; ) {
            // The condition ensures that the trim hits no event of another writer.
            Append append =
                    client.append(name.stream())
                            .partitionKey(name.partitionKey())
                            .expect(Expect.version(version - 1));
            for (long batchEnd = Math.min(end, version + settings.batchEvents());
                    version < batchEnd;
                    version++) {
                append.event(
                        EventData.json(
                                        typeIn(
                                                name.stream(),
                                                ReservedNames.TRIMMED_BEFORE_IMPORT_TYPE),
                                        "{}")
                                .withId(placeholderId(name, version)));
            }
            append.send();
        }
        client.trim(name.stream()).partitionKey(name.partitionKey()).upTo(end - 1).send();
    }

    /// {@return a type, unless the stream is one of metadata, which allows only its own}
    static String typeIn(String stream, String type) {
        return stream.startsWith(ReservedNames.METADATA_PREFIX)
                ? ReservedNames.METADATA_TYPE
                : type;
    }

    private boolean isPlaceholder(Name name, long version) {
        return client.get(placeholderId(name, version), name.partitionKey()).isPresent();
    }

    private static UUID placeholderId(Name name, long version) {
        return UUID.nameUUIDFromBytes(
                (ReservedNames.TRIMMED_BEFORE_IMPORT_TYPE + " " + version + " " + name.stream())
                        .getBytes(StandardCharsets.UTF_8));
    }

    private static InputException refusal(InputEvent first, String obstacle) {
        return new InputException(
                first.number(),
                "stream '%s' begins at version %d in the input, but %s%s"
                        .formatted(first.stream(), first.version(), obstacle, WAY_OUT));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
