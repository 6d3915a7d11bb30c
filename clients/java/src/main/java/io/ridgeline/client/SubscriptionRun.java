package io.ridgeline.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.client.internal.Cursor;
import io.ridgeline.client.internal.FailureException;
import io.ridgeline.client.internal.Feed;
import io.ridgeline.client.internal.OrderedPlace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Delivers the events of a [Subscription] from one cluster to its handler.
final class SubscriptionRun {
    private final Feed feed;
    private final Cursor cursor;
    private final boolean reportsTrimmed;
    private final EventHandler handler;

    /// Passes events to the handler.
    private final Consumer<List<RecordedEvent>> onBatch;

    private final Consumer<Position> onHandled;
    private final IntConsumer onChild;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Duration timeout;

    /// Completes once `position` is one to resume from, or the subscription has ended without one.
    private final CompletableFuture<Boolean> hasPosition = new CompletableFuture<>();

    /// Completes once `checkpoint` is one to resume from, or the subscription has ended without
    /// one.
    private final CompletableFuture<Boolean> hasCheckpoint = new CompletableFuture<>();

    private final StallReports stalls;
    private volatile String checkpoint = "";
    private volatile Position position;
    private volatile boolean closing;
    private volatile @Nullable Thread runner;

    /// Whether the handler needs no notice of a trim before the next event.
    private boolean knowsOfGap;

    /// The stream of the last notice of a trim, until an event is delivered.
    private String lastTrimmed = "";

    /// Whether events were withheld from the handler, because the subscription is closing.
    private boolean isUndelivered;

    /// The number of events after which the subscription ends.
    private long remaining;

    /// Where a subscription starts.
    enum Start {
        /// At a position, or at the first event.
        POSITION,
        /// At a place whose position only the server knows.
        NUMBER_OR_END,
        /// At the end of a stream without events. Those that were trimmed are older than the
        /// subscription.
        END_OF_EMPTY_STREAM
    }

    SubscriptionRun(
            Feed feed,
            Cursor cursor,
            Start start,
            boolean reportsTrimmed,
            long limit,
            Duration timeout,
            EventHandler handler,
            Consumer<List<RecordedEvent>> onBatch,
            Consumer<Position> onHandled,
            IntConsumer onChild) {
        this.reportsTrimmed = reportsTrimmed;
        this.onChild = onChild;
        this.onHandled = onHandled;
        this.feed = feed;
        this.cursor = cursor;
        this.handler = handler;
        this.onBatch = onBatch;
        this.stalls = new StallReports(feed, handler);
        this.timeout = timeout;
        this.remaining = limit;
        this.position = cursor.position();
        this.knowsOfGap = start == Start.END_OF_EMPTY_STREAM;
        if (start == Start.POSITION) {
            hasPosition.complete(true);
        }
    }

    void run() {
        runner = Thread.currentThread();
        try {
            while (!closing) {
                byte[] frame = feed.next();
                if (frame == null || !onFrame(frame)) {
                    break;
                }
                onHandled.accept(position);
            }
            feed.close();
            done.complete(null);
        } catch (MalformedProtoException | InvalidProtocolBufferException e) {
            fail(RidgelineException.malformed(e, Outcome.NOTHING_HAPPENED));
        } catch (FailureException e) {
            fail(RidgelineException.of(e.failure()));
        } catch (Throwable e) {
            // The exception of the handler is the result of the subscription.
            fail(e);
        } finally {
            hasPosition.complete(false);
            hasCheckpoint.complete(false);
        }
    }

    private void fail(Throwable failure) {
        feed.close();
        done.completeExceptionally(failure);
    }

    /// @return whether more can come
    private boolean onFrame(byte[] bytes) throws InvalidProtocolBufferException {
        ProtoReader reader = new ProtoReader(bytes, 0, bytes.length);
        int field = reader.field();
        if (field == 0) {
            throw new MalformedProtoException("an empty frame, or one of an unknown kind");
        }
        if (field == SubscribeFrame.EVENTS_FIELD_NUMBER) {
            int length = reader.size();
            stalls.onProgress();
            boolean isWhole =
                    onEvents(
                            bytes,
                            new ProtoReader(bytes, reader.position(), reader.position() + length));
            moveCheckpoint(
                    isWhole
                            ? OrderedPlace.checkpointOf(
                                    bytes, SubscribeFrame.OPAQUE_CHECKPOINT_FIELD_NUMBER)
                            : "");
            return remaining > 0;
        }
        SubscribeFrame frame = SubscribeFrame.parseFrom(ByteString.copyFrom(bytes));
        moveCheckpoint(frame.getOpaqueCheckpoint());
        if (frame.getCheckpoint().getAfterGap() || frame.getCaughtUp().getAfterGap()) {
            cursor.expectGap();
            onGap();
        }
        return switch (frame.getFrameCase()) {
            case CHECKPOINT -> {
                cursor.accept(Position.of(frame.getCheckpoint().getPosition()));
                if (movesPosition()) {
                    handler.onCheckpoint(position);
                }
                yield true;
            }
            case CAUGHT_UP -> {
                cursor.accept(Position.of(frame.getCaughtUp().getPosition()));
                if (movesPosition()) {
                    handler.onCaughtUp(position);
                }
                yield true;
            }
            case PARTITION_ENDED -> onEnded(frame.getPartitionEnded());
            case HEARTBEAT -> {
                stalls.onHeartbeat(
                        frame.getHeartbeat().getStalledPartitionsList(), System.nanoTime());
                yield true;
            }
            case EVENTS, FRAME_NOT_SET ->
                    throw new MalformedProtoException("a frame of an unknown kind, field " + field);
        };
    }

    /// Hands out the place of an ordered subscription after a frame.
    ///
    /// @param ofFrame the checkpoint of the frame; empty if the limit has cut off its events
    private void moveCheckpoint(String ofFrame) {
        OrderedPlace order = cursor.order();
        if (order == null || isUndelivered) {
            return;
        }
        if (!ofFrame.isEmpty()) {
            order.onMessageEnd(ofFrame);
        }
        String moved = order.checkpoint();
        if (!moved.equals(checkpoint)) {
            checkpoint = moved;
            hasCheckpoint.complete(true);
            stalls.onProgress();
            handler.onOpaqueCheckpoint(moved);
        }
    }

    /// @return whether the subscription continues with the children
    private boolean onEnded(SubscribeFrame.PartitionEnded ended) {

        if (!(cursor.source instanceof Source.OnePartition)) {
            return true;
        }
        ended.getChildrenList().forEach(onChild::accept);
        handler.onPartitionEnded(ended.getPartition(), ended.getChildrenList());
        return false;
    }

    /// @return false if the limit has cut off events
    private boolean onEvents(byte[] bytes, ProtoReader reader) {
        List<RecordedEvent> events = new ArrayList<>();
        int field = reader.field();
        for (; field != 0 && remaining > 0; field = reader.field()) {
            if (field == SubscribeFrame.Events.EVENTS_FIELD_NUMBER) {
                int length = reader.size();
                RecordedEvent event = new RecordedEvent(bytes, reader.position(), length);
                reader.advance(length);
                if (!event.advance(cursor)) {
                    continue;
                }
                if (event.isTrimmed() && !reportsTrimmed) {
                    deliver(events);
                    events = new ArrayList<>();
                    onTrimmed(event.stream());
                } else {
                    if (event.isAfterGap() && cursor.source instanceof Source.OneStream) {
                        // The notice belongs between the events.
                        deliver(events);
                        events = new ArrayList<>();
                        onGap();
                    }
                    knowsOfGap = false;
                    lastTrimmed = "";
                    remaining--;
                    events.add(event);
                }
            } else {
                reader.skip();
            }
        }
        if (deliver(events) || (!lastTrimmed.isEmpty() && !isUndelivered)) {
            movesPosition();
        }
        return field == 0;
    }

    /// {@return whether the handler got any events}
    private boolean deliver(List<RecordedEvent> events) {
        if (events.isEmpty()) {
            return false;
        } else if (closing) {
            isUndelivered = true;
            return false;
        }
        onBatch.accept(events);
        return true;
    }

    /// In a single stream, only a trim leaves a gap. The server repeats its flag until the next
    /// event.
    private void onGap() {
        if (cursor.source instanceof Source.OneStream one && !knowsOfGap && !closing) {
            knowsOfGap = true;
            handler.onTrimmed(one.stream());
        }
    }

    /// Tells the handler of a trimmed event of [Source#all], once for a run in one stream.
    private void onTrimmed(String stream) {
        if (closing) {
            isUndelivered = true;
        } else if (!stream.equals(lastTrimmed)) {
            lastTrimmed = stream;
            handler.onTrimmed(stream);
        }
    }

    /// Updates the position once all partitions are known. A missing partition would be read from
    /// its start.
    ///
    /// @return whether the position is complete
    private boolean movesPosition() {
        boolean known = cursor.isAnchored();
        if (known) {
            position = cursor.position();
            hasPosition.complete(true);
        }
        return known;
    }

    /// See [Subscription#position].
    Position position() {
        if (!Thread.currentThread().equals(runner) && !await(hasPosition)) {
            throw new IllegalStateException(
                    "the subscription has no position, since no server has told it where it starts");
        }
        return position;
    }

    /// See [Subscription#checkpoint].
    String checkpoint() {
        if (cursor.order() == null) {
            throw new IllegalStateException(
                    "only an ordered subscription to Source.all() has a checkpoint");
        } else if (!await(hasCheckpoint)) {
            throw new IllegalStateException(
                    "the subscription has no checkpoint, since no server has told it where it starts");
        }
        return checkpoint;
    }

    private boolean await(CompletableFuture<Boolean> known) {
        try {
            return known.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    /// {@return completes when it has ended, with the failure unless it was closed}
    CompletableFuture<Void> done() {
        return done;
    }

    void close() {
        closing = true;
        feed.close();
    }
}
