package io.ridgeline.console;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Sends new events to a browser, as lines of JSON. Nobody can read thousands of events a second,
/// so a line has only as many as the page keeps, and the number of those left out. Lines are also
/// heartbeats, and have the `position` after which a later request can resume.
final class LiveTail implements EventHandler {
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final int EVENTS_PER_LINE_MAX = 200;

    /// Ends a forgotten tail, which costs the cluster as much as any subscriber.
    private static final Duration LIFETIME = Duration.ofMinutes(30);

    /// The time after which the tail sees new schemas, and asks a registry that has failed again.
    private static final Duration DECODER_PERIOD = Duration.ofSeconds(1);

    private static final Duration DECODER_BUDGET = DECODER_PERIOD.dividedBy(2);

    private final EventDecoder decoder;
    private final @Nullable TextSearch search;
    private final List<JsonFields> unsent = new ArrayList<>();
    private final Predicate<RecordedEvent> criteria;
    private List<Integer> stalled = List.of();
    private long omitted;
    private boolean isLive;
    private volatile boolean hasEnded;

    /// Used only by the thread of the subscription, like the decoder.
    private long renewedNanos = System.nanoTime();

    /// @param text the text that the events must contain; empty for all
    private LiveTail(EventDecoder decoder, String text, Predicate<RecordedEvent> criteria) {
        this.decoder = decoder;
        this.criteria = criteria;
        search = text.isEmpty() ? null : new TextSearch(text, decoder);
    }

    /// Blocks until the browser has left or the subscription has ended.
    ///
    /// @return the last line
    static JsonFields run(
            RidgelineClient client,
            Parameters parameters,
            EventDecoder decoder,
            HttpServerResponse response) {
        if (!parameters.text("until").isBlank()) {
            throw new IllegalArgumentException(
                    "a live tail shows only new events; clear \"Committed until\"");
        }
        LiveTail tail =
                new LiveTail(decoder, parameters.text("text"), EventCriteria.of(parameters));
        SubscriptionBuilder events =
                EventSelection.of(parameters).subscribe(client).name("console-tail");
        String after = parameters.text("after");
        long endNanos = System.nanoTime() + LIFETIME.toNanos();
        try (Subscription subscription =
                (after.isEmpty() ? events.fromEnd() : events.after(Position.parse(after)))
                        .start(tail)) {
            response.setChunked(true)
                    .putHeader(HttpHeaders.CONTENT_TYPE, "application/x-ndjson")
                    .putHeader("X-Accel-Buffering", "no");
            CompletableFuture<Void> done = subscription.done();
            while (!done.isDone() && !response.closed() && System.nanoTime() - endNanos < 0) {
                if (!response.writeQueueFull()) {
                    response.write(tail.nextLine(subscription) + "\n");
                }
                Thread.sleep(INTERVAL);
            }
            if (done.isCompletedExceptionally()) {
                throw ConsoleError.of(done.exceptionNow());
            }
            // After any other end, the page resumes.
            return tail.nextLine(subscription)
                    .put("isOver", System.nanoTime() - endNanos >= 0 || tail.hasEnded);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConsoleError(ErrorCode.NOT_READY, "this node is stopping");
        }
    }

    @Override
    public void onEvent(RecordedEvent event) {
        if (!criteria.test(event)) {
            return;
        }
        boolean renews = System.nanoTime() - renewedNanos >= DECODER_PERIOD.toNanos();
        if (renews) {
            decoder.renew(DECODER_BUDGET);
        }
        // Decoding can wait for the registry, so it must not hold the lock that the lines need.
        if (search != null) {
            search.find(event).ifPresent(this::add);
        } else if (!omitIfFull()) {
            add(EventQueries.summary(event, decoder.decode(event)));
        }
        if (renews) {
            // Counts from here, so that a slow registry does not hold up every event.
            renewedNanos = System.nanoTime();
        }
    }

    private synchronized void add(JsonFields row) {
        if (!omitIfFull()) {
            unsent.add(row);
        }
    }

    /// {@return whether the line is full} If so, it counts one more event as left out.
    private synchronized boolean omitIfFull() {
        boolean isFull = unsent.size() >= EVENTS_PER_LINE_MAX;
        if (isFull) {
            omitted++;
        }
        return isFull;
    }

    @Override
    public synchronized void onCaughtUp(Position position) {
        isLive = true;
    }

    @Override
    public synchronized void onStalled(List<Integer> partitions) {
        stalled = partitions;
    }

    @Override
    public void onPartitionEnded(int partition, List<Integer> children) {
        hasEnded = true;
    }

    /// The position moves after the events are taken, so a resumed tail can repeat some, but misses
    /// none.
    private synchronized JsonFields nextLine(Subscription subscription) {
        JsonFields line =
                new JsonFields()
                        .put("position", isLive ? subscription.position().toString() : null)
                        .put("stalled", stalled)
                        .put("items", List.copyOf(unsent))
                        .put("omitted", omitted)
                        .put("undecoded", search == null ? 0 : search.undecoded())
                        .put("live", isLive);
        unsent.clear();
        return line;
    }
}
