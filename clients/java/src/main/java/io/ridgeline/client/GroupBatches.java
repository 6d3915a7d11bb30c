package io.ridgeline.client;

import com.google.protobuf.CodedInputStream;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.api.wire.ProtoReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Passes the batches of a member to its handler, and chooses their size. Thread-safe.
final class GroupBatches {
    static final int EVENTS_MAX = 4_096;

    private static final int DEFAULT_BATCH_EVENTS = 1_000;

    /// Handovers and callers of `await` wait for whole batches, so these should be short.
    private static final long WANTED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// The rest of a batch that takes longer is given back, unless the size is fixed: the next
    /// batch would then fail as slowly as this one.
    private static final long LONG_NANOS = 5 * WANTED_NANOS;

    private static final int GROWTH = 8;

    private final Handler handler;
    private final boolean takesSeveral;
    private final boolean adaptsSize;
    private final int sizeMax;
    private volatile int size;

    /// Handles the events of a batch from one place up to another, exclusive.
    private interface Handler {
        void handle(Batch batch, int first, int end, Delivery delivery) throws Exception;
    }

    /// A `Batch` message.
    ///
    /// @param ranges empty unless the member stores the positions of ranges, like `overtakes`
    record Batch(
            long id,
            long generation,
            int attempt,
            long replayUntil,
            List<RecordedEvent> events,
            List<Integer> ranges,
            List<Integer> overtakes) {
        /// Decodes the fields of the message, but not its events.
        static Batch parse(byte[] message, ProtoReader in) {
            List<RecordedEvent> events = new ArrayList<>();
            List<Integer> ranges = new ArrayList<>();
            List<Integer> overtakes = new ArrayList<>();
            long id = 0;
            long generation = 0;
            int attempt = 0;
            long replayUntil = 0;
            for (int field = in.field(); field != 0; field = in.field()) {
                switch (field) {
                    case ConsumeResponse.Batch.EVENTS_FIELD_NUMBER -> {
                        int length = in.size();
                        events.add(new RecordedEvent(message, in.position(), length));
                        in.advance(length);
                    }
                    case ConsumeResponse.Batch.ID_FIELD_NUMBER -> id = in.number();
                    case ConsumeResponse.Batch.GENERATION_FIELD_NUMBER -> generation = in.number();
                    case ConsumeResponse.Batch.ATTEMPT_FIELD_NUMBER -> attempt = (int) in.number();
                    case ConsumeResponse.Batch.REPLAY_UNTIL_ORDINAL_FIELD_NUMBER ->
                            replayUntil = CodedInputStream.decodeZigZag64(in.number());
                    case ConsumeResponse.Batch.RANGES_FIELD_NUMBER ->
                            readPacked(message, in, ranges);
                    case ConsumeResponse.Batch.OVERTAKES_FIELD_NUMBER ->
                            readPacked(message, in, overtakes);
                    default -> in.skip();
                }
            }
            return new Batch(id, generation, attempt, replayUntil, events, ranges, overtakes);
        }

        private static void readPacked(byte[] message, ProtoReader in, List<Integer> values) {
            int length = in.size();
            CodedInputStream packed = CodedInputStream.newInstance(message, in.position(), length);
            try {
                while (!packed.isAtEnd()) {
                    values.add(packed.readUInt32());
                }
            } catch (IOException e) {
                throw new MalformedProtoException(String.valueOf(e.getMessage()));
            }
            in.advance(length);
        }

        boolean isReplay(int place) {
            return events.get(place).ordinal() <= replayUntil;
        }

        Delivery delivery(boolean isReplay) {
            return new Delivery(generation, attempt, isReplay);
        }
    }

    /// The end of a batch.
    ///
    /// @param failure null unless the event after the handled ones has failed
    record Result(int handled, @Nullable Throwable failure) {}

    private GroupBatches(Handler handler, boolean takesSeveral, boolean adaptsSize, int sizeMax) {
        this.handler = handler;
        this.takesSeveral = takesSeveral;
        this.adaptsSize = adaptsSize;
        this.sizeMax = sizeMax;
        size = adaptsSize ? 1 : sizeMax;
    }

    /// @param sizeMax 0 for the default
    static GroupBatches ofEvents(GroupHandler.WithDelivery handler, int sizeMax) {
        Handler asCause =
                (batch, first, end, delivery) -> {
                    RecordedEvent event = batch.events().get(first);
                    CurrentCause cause = CurrentCause.ofThread();
                    cause.event = event;
                    try {
                        handler.onEvent(event, delivery);
                    } finally {
                        cause.event = null;
                    }
                };
        return new GroupBatches(asCause, false, true, sizeMax == 0 ? EVENTS_MAX : sizeMax);
    }

    /// @param sizeMax 0 for the default
    static GroupBatches ofBatches(GroupHandler.Batches handler, int sizeMax) {
        return new GroupBatches(
                (batch, first, end, delivery) ->
                        handler.onEvents(
                                Collections.unmodifiableList(batch.events().subList(first, end)),
                                delivery),
                true,
                false,
                sizeMax == 0 ? DEFAULT_BATCH_EVENTS : sizeMax);
    }

    /// @param sizeMax 0 for the default
    static GroupBatches ofRanges(RangeHandler handler, int sizeMax) {
        Handler withRanges =
                (batch, first, end, delivery) -> {
                    List<RangeHandler.Event> events = new ArrayList<>(end - first);
                    for (int place = first; place < end; place++) {
                        events.add(
                                new RangeHandler.Event(
                                        batch.events().get(place),
                                        batch.ranges().get(place),
                                        batch.overtakes().get(place) != 0));
                    }
                    handler.onEvents(events, delivery);
                };
        return new GroupBatches(withRanges, true, true, sizeMax == 0 ? EVENTS_MAX : sizeMax);
    }

    /// {@return the size that the next batches should have}
    int nextSize() {
        return size;
    }

    /// Handles a batch up to its first failure.
    ///
    /// @param goesOn asked before each call of the handler
    Result handle(Batch batch, BooleanSupplier goesOn) {
        CurrentCause cause = CurrentCause.ofThread();
        cause.isHandling = true;
        try {
            return handleAll(batch, goesOn);
        } finally {
            cause.isHandling = false;
        }
    }

    private Result handleAll(Batch batch, BooleanSupplier goesOn) {
        long began = System.nanoTime();
        List<RecordedEvent> events = batch.events();
        Result together = takesSeveral ? handleTogether(batch, goesOn) : new Result(0, null);
        int handled = together.handled();
        Delivery live = batch.delivery(false);
        Throwable failure = together.failure();
        for (int first = handled;
                handled < events.size()
                        && failure == null
                        && goesOn.getAsBoolean()
                        && (handled == first
                                || !adaptsSize
                                || System.nanoTime() - began < LONG_NANOS); ) {
            try {
                handler.handle(
                        batch,
                        handled,
                        handled + 1,
                        batch.isReplay(handled) ? batch.delivery(true) : live);
                handled++;
            } catch (Throwable e) {
                failure = e;
            }
        }
        if (adaptsSize) {
            // A commit has a fixed cost, which must not shrink the batches to single events.
            long wantedNanos = takesSeveral ? LONG_NANOS : WANTED_NANOS;
            long fitting =
                    failure != null
                            ? size / 2
                            : handled * wantedNanos / Math.max(1, System.nanoTime() - began);
            size =
                    (int)
                            Math.max(
                                    1,
                                    Math.min(
                                            Math.min(fitting, sizeMax),
                                            Math.max(size, (long) GROWTH * handled)));
        }
        return new Result(
                handled, failure instanceof GroupHandler.RequeueException ? null : failure);
    }

    /// {@return the number of events that were handled, with a failure only if the handler asks to
    /// wait} Replayed events and others are passed separately.
    private Result handleTogether(Batch batch, BooleanSupplier goesOn) {
        List<RecordedEvent> events = batch.events();
        int handled = 0;
        while (events.size() - handled > 1 && goesOn.getAsBoolean()) {
            boolean isReplay = batch.isReplay(handled);
            int end = handled + 1;
            while (end < events.size() && batch.isReplay(end) == isReplay) {
                end++;
            }
            try {
                handler.handle(batch, handled, end, batch.delivery(isReplay));
            } catch (GroupHandler.RequeueException | GroupHandler.RetryAfterException e) {
                return new Result(handled, e);
            } catch (Throwable e) {
                // The failure of a single event is reported.
                return new Result(handled, null);
            }
            handled = end;
        }
        return new Result(handled, null);
    }
}
