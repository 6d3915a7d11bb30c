package io.ridgeline.cli.load;

import io.grpc.Metadata;
import io.grpc.Status;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.Position;
import io.kurrent.dbclient.ReadAllOptions;
import io.kurrent.dbclient.ReadResult;
import io.kurrent.dbclient.ReadStreamOptions;
import io.kurrent.dbclient.RecordedEvent;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.StreamNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads KurrentDB's `$all` up to the event that is its last at the start, and asks where each
/// stream begins. A thread of its own reads ahead while the caller stores the earlier events.
final class KurrentDbReader implements AutoCloseable {
    private static final int PAGE_EVENTS = 128;
    private static final int AHEAD_BYTES_MAX = 8 << 20;

    /// The heap that an event takes besides its data and metadata.
    private static final int EVENT_BYTES = 512;

    private static final int CACHED_STREAMS_MAX = 100_000;
    private static final long TIMEOUT_SECONDS = 60;
    private static final Metadata.Key<String> EXCEPTION =
            Metadata.Key.of("exception", Metadata.ASCII_STRING_MARSHALLER);

    /// @param firstRevision that of the first event that readers of the stream see; the highest
    ///   number if there is none
    record Found(RecordedEvent event, long firstRevision) {}

    /// @param bytes its share of [#room]
    /// @param isLast whether the reading thread has ended, perhaps with a failure
    private record Page(List<Found> events, int bytes, boolean isLast) {}

    private final KurrentDBClient client;
    private final Predicate<RecordedEvent> isWanted;
    private final BlockingQueue<Page> pages = new LinkedBlockingQueue<>();
    private final Semaphore room = new Semaphore(AHEAD_BYTES_MAX);
    private final FutureTask<Boolean> reading = new FutureTask<>(this::readAll);

    /// Only the reading thread uses it.
    private final Map<String, CompletableFuture<Long>> firstRevisions = new HashMap<>();

    private Iterator<Found> current = Collections.emptyIterator();
    private boolean hasEnded;

    private KurrentDbReader(KurrentDBClient client, Predicate<RecordedEvent> isWanted) {
        this.client = client;
        this.isWanted = isWanted;
    }

    /// Begins to read.
    ///
    /// @param isWanted called on the reading thread
    static KurrentDbReader start(KurrentDBClient client, Predicate<RecordedEvent> isWanted) {
        KurrentDbReader reader = new KurrentDbReader(client, isWanted);
        Thread.startVirtualThread(reader.reading);
        return reader;
    }

    /// {@return the next wanted event; null at the end}
    ///
    /// @throws IOException after the last event that could be read
    @Nullable Found next() throws IOException {
        try {
            while (!current.hasNext() && !hasEnded) {
                Page page = pages.take();
                room.release(page.bytes());
                current = page.events().iterator();
                hasEnded = page.isLast();
            }
            if (current.hasNext()) {
                return current.next();
            }
            reading.get();
            return null;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading from KurrentDB");
        } catch (ExecutionException e) {
            throw switch (e.getCause()) {
                case IOException cause -> cause;
                case Error cause -> throw cause;
                case null, default -> throw new IllegalStateException(e);
            };
        }
    }

    private boolean readAll() throws IOException, InterruptedException {
        try {
            List<RecordedEvent> last =
                    events(client.readAll(ReadAllOptions.get().backwards().fromEnd().maxCount(1)));
            if (!last.isEmpty()) {
                readUpTo(last.getFirst().getPosition());
            }
            return true;
        } finally {
            pages.add(new Page(List.of(), 0, true));
        }
    }

    /// Each read has one event more than a page, at whose position the next read begins.
    private void readUpTo(Position end) throws IOException, InterruptedException {
        CompletableFuture<ReadResult> next = read(ReadAllOptions.get().fromStart());
        while (next != null) {
            List<RecordedEvent> found = events(next);
            boolean hasMore =
                    found.size() > PAGE_EVENTS && found.getLast().getPosition().compareTo(end) <= 0;
            boolean isLarge = bytesOf(found) > AHEAD_BYTES_MAX / 2;
            next = hasMore && !isLarge ? readFrom(found.getLast()) : null;
            Page page =
                    lookUp(
                            found.stream()
                                    .limit(PAGE_EVENTS)
                                    .filter(event -> event.getPosition().compareTo(end) <= 0)
                                    .filter(isWanted)
                                    .toList());
            if (!page.events().isEmpty()) {
                room.acquire(page.bytes());
                pages.add(page);
            }
            if (hasMore && isLarge) {
                // Waits until the caller has taken all pages, since the next may be as large.
                room.acquire(AHEAD_BYTES_MAX);
                room.release(AHEAD_BYTES_MAX);
                next = readFrom(found.getLast());
            }
        }
    }

    private static long bytesOf(List<RecordedEvent> events) {
        return events.stream()
                .mapToLong(event ->
                        (long) EVENT_BYTES
                                + event.getEventData().length
                                + event.getUserMetadata().length)
                .sum();
    }

    private CompletableFuture<ReadResult> readFrom(RecordedEvent first) {
        return read(ReadAllOptions.get().fromPosition(first.getPosition()));
    }

    private CompletableFuture<ReadResult> read(ReadAllOptions start) {
        return client.readAll(start.maxCount(PAGE_EVENTS + 1));
    }

    private static List<RecordedEvent> events(CompletableFuture<ReadResult> read)
            throws IOException {
        return await(read).getEvents().stream().map(ResolvedEvent::getOriginalEvent).toList();
    }

    private Page lookUp(List<RecordedEvent> events) throws IOException {
        if (firstRevisions.size() > CACHED_STREAMS_MAX) {
            firstRevisions.clear();
        }
        // The lookups of a page run at the same time.
        List<CompletableFuture<Long>> lookups =
                events.stream()
                        .map(event ->
                                firstRevisions.computeIfAbsent(
                                        event.getStreamId(), this::firstRevision))
                        .toList();
        List<Found> found = new ArrayList<>(events.size());
        for (RecordedEvent event : events) {
            found.add(new Found(event, await(lookups.get(found.size()))));
        }
        return new Page(found, (int) Math.min(bytesOf(events), AHEAD_BYTES_MAX), false);
    }

    private CompletableFuture<Long> firstRevision(String stream) {
        return client.readStream(stream, ReadStreamOptions.get().fromStart().maxCount(1))
                .handle((found, failure) -> {
                    if (failure != null && !isDeleted(failure)) {
                        throw new CompletionException(failure);
                    }
                    return failure != null || found.getEvents().isEmpty()
                            ? Long.MAX_VALUE
                            : found.getEvents().getFirst().getOriginalEvent().getRevision();
                });
    }

    private static boolean isDeleted(Throwable failure) {
        Metadata trailers = Status.trailersFromThrowable(failure);
        return failure instanceof StreamNotFoundException
                || (trailers != null && "stream-deleted".equals(trailers.get(EXCEPTION)));
    }

    /// {@return the answer to a call of KurrentDB}
    static <T> T await(CompletableFuture<T> result) throws IOException {
        try {
            return result.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw new IOException(
                    "cannot read from KurrentDB; check its address, the option tls, and that the user may read $all: "
                            + Objects.requireNonNullElse(
                                    Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                                    "no answer in time"),
                    e);
        }
    }

    /// Stops reading ahead.
    @Override
    public void close() {
        reading.cancel(true);
    }
}
