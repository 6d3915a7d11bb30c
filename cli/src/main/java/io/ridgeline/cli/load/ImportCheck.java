package io.ridgeline.cli.load;

import io.ridgeline.client.ClusterCalls;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.input.EventHasher;
import io.ridgeline.input.InputEvent;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Reads imported events back, and compares them with those of the source.
///
/// It reads the part of the cluster order that should have them, and looks up the missing ones by
/// id. So it needs little memory, and other events in the cluster do not matter.
public final class ImportCheck {
    private static final int LOOKUPS_IN_FLIGHT = 64;
    private static final int SCANNED_EVENTS_MIN = 1_000;

    /// A scan reads at most this many events for each one that it looks for.
    private static final long SCAN_FACTOR = 2;

    private record KeyedId(String partitionKey, UUID id) {}

    private final RidgelineClient client;
    private final EventHasher hasher = new EventHasher();
    private final MessageDigest totalDigest = EventHasher.sha256();
    private CompletableFuture<Optional<InputEvent>> running =
            CompletableFuture.completedFuture(Optional.empty());
    private boolean hasScanFailed;
    private long events;

    /// @param client the one that has appended the events, so that it sees them
    public ImportCheck(RidgelineClient client) {
        this.client = client;
    }

    /// {@return the number of events that are equal in the source and the cluster}
    public long events() {
        return events;
    }

    /// {@return the SHA-256 over the checksums of these events, in hexadecimal} Call it once.
    public String checksum() {
        return HexFormat.of().formatHex(totalDigest.digest());
    }

    /// Checks stored events on another thread. Call [#awaitMismatch] before any other method.
    ///
    /// @param resent the events that were found to be copies with other metadata
    void begin(List<InputEvent> imported, Set<InputEvent> resent) {
        running =
                CompletableFuture.supplyAsync(
                        () -> firstMismatch(imported, resent), Thread::startVirtualThread);
    }

    /// {@return the first event of the last check that is missing or different; null if all are
    /// equal}
    @Nullable InputEvent awaitMismatch() {
        return await(running).orElse(null);
    }

    private Optional<InputEvent> firstMismatch(List<InputEvent> imported, Set<InputEvent> resent) {
        IdentityHashMap<InputEvent, Boolean> copies = new IdentityHashMap<>();
        if (!hasScanFailed && imported.size() >= SCANNED_EVENTS_MIN) {
            scan(imported, copies);
        }
        lookUp(imported.stream().filter(each -> !copies.containsKey(each)).toList(), copies);
        for (InputEvent source : imported) {
            Boolean isEqual = copies.get(source);
            if (isEqual == null || !(isEqual || resent.contains(source))) {
                return Optional.of(source);
            }
            totalDigest.update(checksum(source.stream(), source.event()));
            events++;
        }
        return Optional.empty();
    }

    /// Finds the events that closely follow the first one in the cluster order.
    private void scan(List<InputEvent> imported, IdentityHashMap<InputEvent, Boolean> copies) {
        InputEvent first = imported.getFirst();
        long start =
                client.get(first.event().id(), first.partitionKey())
                        .map(ImportCheck::timedOrdinal)
                        .orElse(0L);
        if (start == 0) {
            return;
        }
        Map<KeyedId, InputEvent> wanted = new HashMap<>();
        imported.forEach(
                each -> wanted.put(new KeyedId(each.partitionKey(), each.event().id()), each));
        try (EventIterator stored =
                client.read(Source.all())
                        .processStreams()
                        .afterOrdinal(start - 1)
                        .limit(SCAN_FACTOR * imported.size())
                        .iterator()) {
            while (!wanted.isEmpty() && stored.hasNext()) {
                RecordedEvent event = stored.next();
                InputEvent source = wanted.remove(new KeyedId(event.partitionKey(), event.id()));
                if (source != null) {
                    copies.put(source, isEqual(source, event));
                }
            }
        } catch (RidgelineException _) {
            // Unlike this read, the lookups need no other partitions than those of their events.
            hasScanFailed = true;
        }
    }

    private void lookUp(List<InputEvent> wanted, IdentityHashMap<InputEvent, Boolean> copies) {
        Deque<CompletableFuture<Optional<RecordedEvent>>> lookups = new ArrayDeque<>();
        Iterator<InputEvent> ahead = wanted.iterator();
        for (InputEvent source : wanted) {
            while (lookups.size() < LOOKUPS_IN_FLIGHT && ahead.hasNext()) {
                InputEvent later = ahead.next();
                lookups.add(
                        ClusterCalls.of(client).getAsync(later.event().id(), later.partitionKey()));
            }
            await(lookups.remove())
                    .ifPresent(stored -> copies.put(source, isEqual(source, stored)));
        }
    }

    private static boolean isEqual(InputEvent source, RecordedEvent stored) {
        return DuplicateCheck.isSame(source, stored)
                && stored.metadata().equals(ByteBuffer.wrap(source.event().metadata()))
                && source.event().created().map(stored.created()::equals).orElse(true);
    }

    /// {@return the ordinal; 0 for an event without a commit time}
    private static long timedOrdinal(RecordedEvent stored) {
        return stored.commitTime().isPresent() ? stored.ordinal() : 0;
    }

    private static <T> T await(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RidgelineException known ? known : e;
        }
    }

    private byte[] checksum(String stream, EventData event) {
        return hasher.hash(event.id().toString(), stream, event, event.created().orElse(null));
    }
}
