package io.ridgeline.cli.load;

import io.ridgeline.admin.input.EventHasher;
import io.ridgeline.admin.input.InputEvent;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Tag;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads imported events back, and compares their number and checksums with those of the source.
///
/// It looks events up by id, so it needs little memory, and other events in the cluster do not
/// matter.
public final class ImportCheck {
    private static final int LOOKUPS_IN_FLIGHT = 64;

    private final RidgelineClient client;
    private final EventHasher hasher = new EventHasher();
    private final MessageDigest totalDigest = EventHasher.sha256();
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

    /// {@return the first event that is missing or different; null if all are equal}
    ///
    /// @param isResent whether an event was found to be a copy with other metadata
    @Nullable InputEvent firstMismatch(List<InputEvent> imported, Predicate<InputEvent> isResent) {
        Deque<CompletableFuture<Optional<RecordedEvent>>> lookups = new ArrayDeque<>();
        Iterator<InputEvent> ahead = imported.iterator();
        for (InputEvent source : imported) {
            while (lookups.size() < LOOKUPS_IN_FLIGHT && ahead.hasNext()) {
                InputEvent later = ahead.next();
                lookups.add(client.getAsync(later.event().id(), later.partitionKey()));
            }
            byte[] expected = checksum(source.stream(), source.event());
            if (await(lookups.remove())
                    .filter(stored ->
                            isResent.test(source)
                                    || Arrays.equals(
                                            expected,
                                            checksum(
                                                    stored.stream(),
                                                    content(
                                                            stored,
                                                            source.event().created().isPresent()))))
                    .isEmpty()) {
                return source;
            }
            totalDigest.update(expected);
            events++;
        }
        return null;
    }

    private static Optional<RecordedEvent> await(
            CompletableFuture<Optional<RecordedEvent>> lookup) {
        try {
            return lookup.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RidgelineException known ? known : e;
        }
    }

    private static EventData content(RecordedEvent stored, boolean withTime) {
        EventData event =
                EventData.of(stored.type(), stored.contentType(), bytes(stored.data()))
                        .withId(stored.id())
                        .withMetadata(bytes(stored.metadata()))
                        .withSchemaId(stored.schemaId());
        for (Tag tag : stored.tags()) {
            event = event.withTag(tag.key(), tag.value());
        }
        return withTime ? event.withCreated(stored.created()) : event;
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    private byte[] checksum(String stream, EventData event) {
        return hasher.hash(event.id().toString(), stream, event, event.created().orElse(null));
    }
}
