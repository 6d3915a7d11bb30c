package io.ridgeline.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.client.internal.Cursor;
import io.ridgeline.client.internal.FailureException;
import io.ridgeline.client.internal.Feed;
import io.ridgeline.client.internal.PositionCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/// A running subscription. After a lost connection, it resumes behind the last delivered event, at
/// the same or another server, without gaps or duplicates. It ends when it is closed, when the
/// handler throws an exception, when retrying cannot help, or when the partition of a
/// [Source#partition] ends: see [#done]. Other sources follow splits and merges.
public final class Subscription implements AutoCloseable {
    private final Feed feed;
    private final Cursor cursor;
    private final EventHandler handler;
    private final Consumer<Position> onHandled;
    private final IntConsumer onChild;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private volatile Position position;
    private volatile boolean closing;

    Subscription(Feed feed, Cursor cursor, EventHandler handler, Consumer<Position> onHandled, IntConsumer onChild) {
        this.onChild = onChild;
        this.onHandled = onHandled;
        this.feed = feed;
        this.cursor = cursor;
        this.handler = handler;
        this.position = cursor.position();
    }

    void run() {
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
            feed.close();
            done.completeExceptionally(RidgelineException.malformed(e, Outcome.NOTHING_HAPPENED));
        } catch (FailureException e) {
            feed.close();
            done.completeExceptionally(RidgelineException.of(e.failure()));
        } catch (Throwable e) {
            // The exception of the handler is the result of the subscription.
            feed.close();
            done.completeExceptionally(e);
        }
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
            onEvents(bytes, new ProtoReader(bytes, reader.position(), reader.position() + length));
            return true;
        }
        SubscribeFrame frame = SubscribeFrame.parseFrom(ByteString.copyFrom(bytes));
        if (frame.getCheckpoint().getAfterGap() || frame.getCaughtUp().getAfterGap()) {
            cursor.expectGap();
        }
        return switch (frame.getFrameCase()) {
            case CHECKPOINT -> {
                cursor.accept(PositionCodec.decode(frame.getCheckpoint().getPosition()));
                if (movesPosition()) {
                    handler.onCheckpoint(position);
                }
                yield true;
            }
            case CAUGHT_UP -> {
                cursor.accept(PositionCodec.decode(frame.getCaughtUp().getPosition()));
                boolean all = feed.caughtUp();
                if (movesPosition() && all) {
                    handler.onCaughtUp(position);
                }
                yield true;
            }
            case PARTITION_ENDED -> onEnded(frame.getPartitionEnded());
            case EVENTS, FRAME_NOT_SET ->
                    throw new MalformedProtoException("a frame of an unknown kind, field " + field);
        };
    }

    /// @return whether the subscription continues with the children
    private boolean onEnded(SubscribeFrame.PartitionEnded ended) {
        cursor.ends().add(ended);
        if (!(cursor.source instanceof Source.OnePartition)) {
            return true;
        }
        ended.getChildrenList().forEach(onChild::accept);
        handler.onPartitionEnded(ended.getPartition(), ended.getChildrenList());
        return false;
    }

    private void onEvents(byte[] bytes, ProtoReader reader) {
        List<RecordedEvent> events = new ArrayList<>();
        for (int field = reader.field(); field != 0; field = reader.field()) {
            if (field == SubscribeFrame.Events.EVENTS_FIELD_NUMBER) {
                int length = reader.size();
                RecordedEvent event = new RecordedEvent(bytes, reader.position(), length);
                reader.advance(length);
                if (event.advance(cursor)) {
                    events.add(event);
                }
            } else {
                reader.skip();
            }
        }
        if (!events.isEmpty() && !closing) {
            handler.onEvents(events);
            movesPosition();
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
        }
        return known;
    }

    /// {@return the position up to which events have been delivered, to resume from after a
    /// restart}
    public Position position() {
        return position;
    }

    /// {@return completes when the subscription has ended} If it was not closed, it fails with the
    /// exception of the handler or with a [RidgelineException]. No handler runs afterwards.
    public CompletableFuture<Void> done() {
        return done;
    }

    /// Ends the subscription. Does not interrupt a running handler: see [#done].
    @Override
    public void close() {
        closing = true;
        feed.close();
    }
}
