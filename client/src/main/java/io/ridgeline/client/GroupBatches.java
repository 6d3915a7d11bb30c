package io.ridgeline.client;

import com.google.protobuf.CodedInputStream;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.wire.ProtoReader;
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

    /// The rest of a batch that takes longer is given back.
    private static final long LONG_NANOS = 5 * WANTED_NANOS;

    private static final int GROWTH = 8;

    private final GroupHandler.WithDelivery single;
    private final GroupHandler.@Nullable Batches together;
    private final int sizeMax;
    private volatile int size;

    /// A `Batch` message.
    record Batch(
            long id, long generation, int attempt, long replayUntil, List<RecordedEvent> events) {
        /// Decodes the fields of the message, but not its events.
        static Batch parse(byte[] message, ProtoReader in) {
            List<RecordedEvent> events = new ArrayList<>();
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
                    default -> in.skip();
                }
            }
            return new Batch(id, generation, attempt, replayUntil, events);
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

    private GroupBatches(
            GroupHandler.WithDelivery single,
            GroupHandler.@Nullable Batches together,
            int sizeMax) {
        this.single = single;
        this.together = together;
        this.sizeMax = sizeMax;
        size = together == null ? 1 : sizeMax;
    }

    /// @param sizeMax 0 for the default
    static GroupBatches ofEvents(GroupHandler.WithDelivery handler, int sizeMax) {
        GroupHandler.WithDelivery asCause =
                (event, delivery) -> {
                    CurrentCause cause = CurrentCause.ofThread();
                    cause.event = event;
                    try {
                        handler.onEvent(event, delivery);
                    } finally {
                        cause.event = null;
                    }
                };
        return new GroupBatches(asCause, null, sizeMax == 0 ? EVENTS_MAX : sizeMax);
    }

    /// @param sizeMax 0 for the default
    static GroupBatches ofBatches(GroupHandler.Batches handler, int sizeMax) {
        return new GroupBatches(
                (event, delivery) -> handler.onEvents(List.of(event), delivery),
                handler,
                sizeMax == 0 ? DEFAULT_BATCH_EVENTS : sizeMax);
    }

    /// {@return the size that the next batches should have}
    int nextSize() {
        return size;
    }

    /// Handles a batch up to its first failure.
    ///
    /// @param goesOn asked before each call of the handler
    Result handle(Batch batch, BooleanSupplier goesOn) {
        long began = System.nanoTime();
        List<RecordedEvent> events = batch.events();
        int handled = together == null ? 0 : handleTogether(together, batch, goesOn);
        Delivery live = batch.delivery(false);
        Throwable failure = null;
        for (int first = handled;
                handled < events.size()
                        && failure == null
                        && goesOn.getAsBoolean()
                        && (handled == first || System.nanoTime() - began < LONG_NANOS); ) {
            try {
                single.onEvent(
                        events.get(handled), batch.isReplay(handled) ? batch.delivery(true) : live);
                handled++;
            } catch (Throwable e) {
                failure = e;
            }
        }
        if (together == null) {
            long fitting =
                    failure != null
                            ? size / 2
                            : handled * WANTED_NANOS / Math.max(1, System.nanoTime() - began);
            size =
                    (int)
                            Math.max(
                                    1,
                                    Math.min(
                                            Math.min(fitting, sizeMax),
                                            Math.max(size, (long) GROWTH * handled)));
        }
        return new Result(handled, failure);
    }

    /// {@return the number of events that were handled} Replayed events and others are passed
    /// separately.
    private static int handleTogether(
            GroupHandler.Batches handler, Batch batch, BooleanSupplier goesOn) {
        List<RecordedEvent> events = Collections.unmodifiableList(batch.events());
        int handled = 0;
        while (events.size() - handled > 1 && goesOn.getAsBoolean()) {
            boolean isReplay = batch.isReplay(handled);
            int end = handled + 1;
            while (end < events.size() && batch.isReplay(end) == isReplay) {
                end++;
            }
            try {
                handler.onEvents(events.subList(handled, end), batch.delivery(isReplay));
            } catch (Throwable e) {
                // The failure of a single event is reported.
                return handled;
            }
            handled = end;
        }
        return handled;
    }
}
