package io.ridgeline.client;

import static io.ridgeline.api.v1.ReadResponse.EVENTS_FIELD_NUMBER;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.RemovedEvent;
import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.client.internal.Cursor;
import io.ridgeline.client.internal.FailureException;
import io.ridgeline.client.internal.Feed;
import io.ridgeline.client.internal.OrderedPlace;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An iterator over the events of a [Read]. Fetches a limited number of events ahead, and resumes
/// by itself after a lost connection. For one thread. Close it, unless you read it to its end.
public final class EventIterator implements Iterator<RecordedEvent>, AutoCloseable {
    private final Feed feed;
    private final Cursor cursor;
    private final Set<RemovedEvent.Cause> refused;
    private final ClientObserver observer;
    private final long beganNanos = System.nanoTime();
    private boolean isReported;
    private long returned;
    private long remaining;
    private byte @Nullable [] message;
    private @Nullable ProtoReader reader;
    private @Nullable RecordedEvent next;
    private @Nullable RemovedEvent missing;
    private boolean ended;

    EventIterator(
            Feed feed,
            Cursor cursor,
            long limit,
            Set<RemovedEvent.Cause> refused,
            ClientObserver observer) {
        this.refused = refused;
        this.observer = observer;
        this.feed = feed;
        this.cursor = cursor;
        this.remaining = limit;
    }

    long remaining() {
        return remaining;
    }

    /// {@return whether there is another event} Waits for the server if necessary.
    ///
    /// @throws RidgelineException if the read failed
    @Override
    public boolean hasNext() {
        if (next == null && !ended) {
            try {
                next = advance();
            } catch (MalformedProtoException | InvalidProtocolBufferException e) {
                RidgelineException failure =
                        RidgelineException.malformed(e, Outcome.NOTHING_HAPPENED);
                report(failure.code());
                close();
                throw failure;
            } catch (FailureException e) {
                report(e.failure().code());
                throw RidgelineException.of(e.failure());
            }
            if (next == null) {
                close();
            }
        }
        if (next == null && missing != null) {
            throw MissingEventsException.inQuery(missing);
        }
        return next != null && !ended;
    }

    /// {@return the next event}
    ///
    /// @throws NoSuchElementException at the end
    /// @throws RidgelineException if the read failed
    @Override
    public RecordedEvent next() {
        RecordedEvent event = hasNext() ? next : null;
        if (event == null) {
            throw new NoSuchElementException();
        }
        next = null;
        returned++;
        return event;
    }

    private void onRemoved(RemovedEvent event) {
        boolean isTrimmed = event.getCause() == RemovedEvent.Cause.TRIMMED;
        if (refused.contains(isTrimmed ? RemovedEvent.Cause.TRIMMED : RemovedEvent.Cause.ERASED)) {
            missing = event;
        }
    }

    private void report(@Nullable ErrorCode failure) {
        if (!isReported) {
            isReported = true;
            observer.onRead(returned, System.nanoTime() - beganNanos, failure);
        }
    }

    private @Nullable RecordedEvent advance() throws InvalidProtocolBufferException {
        if (remaining == 0) {
            return null;
        }
        while (true) {
            ProtoReader current = reader;
            byte[] bytes = message;
            while (current != null && bytes != null) {
                int field = current.field();
                if (field == 0) {
                    break;
                }
                if (field == ReadResponse.POSITION_FIELD_NUMBER) {
                    cursor.acceptSearched(PartitionPosition.parseFrom(current.bytes()));
                    continue;
                }
                if (field == ReadResponse.REMOVED_FIELD_NUMBER) {
                    onRemoved(RemovedEvent.parseFrom(current.bytes()));
                    continue;
                }
                if (field != EVENTS_FIELD_NUMBER) {
                    current.skip();
                    continue;
                }
                int length = current.size();
                RecordedEvent event = new RecordedEvent(bytes, current.position(), length);
                current.advance(length);
                if (event.advance(cursor)) {
                    if (remaining > 0) {
                        remaining--;
                    }
                    return event;
                }
            }
            endMessage();
            if (cursor.isExhausted()) {
                return null;
            }
            bytes = feed.next();
            if (bytes == null) {
                return null;
            }
            message = bytes;
            reader = new ProtoReader(bytes, 0, bytes.length);
        }
    }

    /// Moves an ordered read to the end of the current message, unless it has more events.
    private void endMessage() {
        OrderedPlace order = cursor.order();
        ProtoReader current = reader;
        byte[] bytes = message;
        if (order == null || current == null || bytes == null) {
            return;
        }
        ProtoReader rest = new ProtoReader(bytes, current.position(), bytes.length);
        for (int field = rest.field(); field != 0; field = rest.field()) {
            if (field == EVENTS_FIELD_NUMBER) {
                return;
            }
            rest.skip();
        }
        order.onMessageEnd(
                OrderedPlace.checkpointOf(bytes, ReadResponse.OPAQUE_CHECKPOINT_FIELD_NUMBER));
    }

    /// {@return a checkpoint from which an [ordered][Read#ordered] read can continue after the last
    /// event that was returned} Pass it to [Read#fromCheckpoint] or
    /// [SubscriptionBuilder#fromCheckpoint]. It is short, and safe to use in URLs.
    ///
    /// @throws IllegalStateException if this is not an ordered read of [Source#all], if no server
    ///   has answered yet, or if [#hasNext] has found an event that [#next] has not returned yet
    public String checkpoint() {
        OrderedPlace order = cursor.order();
        if (order == null || !order.hasCheckpoint()) {
            throw new IllegalStateException(
                    "only an ordered read of Source.all() has a checkpoint, once it has begun");
        } else if (next != null) {
            throw new IllegalStateException("take the next event before asking for the checkpoint");
        }
        endMessage();
        return order.checkpoint();
    }

    /// {@return the position of the last event that was returned} At the end of a read of
    /// [Source#key], it is the end of the range that was searched, for [Append#expectNone].
    ///
    /// @throws IllegalStateException if [#hasNext] has found an event that [#next] has not returned
    ///   yet; or if a read of [Source#all] goes backward, or began at a checkpoint, an ordinal or a
    ///   time
    public Position position() {
        if (!cursor.isAnchored()) {
            throw new IllegalStateException(
                    "this read has no position in each partition: use checkpoint()");
        }
        if (next != null) {
            throw new IllegalStateException("take the next event before asking for the position");
        }
        return cursor.source instanceof Source.OneKey one
                ? cursor.position().ofKey(one.partitionKey())
                : cursor.position();
    }

    /// Ends the read.
    @Override
    public void close() {
        ended = true;
        feed.close();
        report(null);
    }
}
