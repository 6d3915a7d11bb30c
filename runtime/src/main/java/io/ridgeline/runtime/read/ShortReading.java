package io.ridgeline.runtime.read;

import com.google.protobuf.MessageLite;
import io.ridgeline.api.v1.ShortRead;
import io.ridgeline.api.v1.ShortReadResult;
import io.ridgeline.runtime.call.ReadFailures;
import io.ridgeline.runtime.read.Reading.Step;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.runtime.wire.RecordedEventWriter;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.event.Events;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a [Reading] for a `ShortReads` call, and cuts it off once it turns out to be long.
final class ShortReading {
    /// The maximum size of the events of a result, apart from their names and tags.
    private static final int RESULT_BYTES_MAX = 64 << 10;

    /// The same for a first event. It has been loaded anyway, and often it is all that is wanted.
    private static final int FIRST_EVENT_BYTES_MAX = 1 << 20;

    /// A stream takes two steps. Each further one reads another page of the storage.
    private static final int STEPS_MAX = 6;

    private final long id;
    private final int resultField;
    private final Supplier<Reading<?>> create;
    private @Nullable Reading<?> reading;

    /// @param create may throw `RefusedException`
    ShortReading(ShortRead request, Supplier<Reading<?>> create) {
        this.id = request.getId();
        this.create = create;
        this.resultField =
                switch (request.getRequestCase()) {
                    case STREAM, QUERY, REQUEST_NOT_SET -> ShortReadResult.EVENTS_FIELD_NUMBER;
                    case EVENT -> ShortReadResult.EVENT_FIELD_NUMBER;
                    case BOUNDS -> ShortReadResult.BOUNDS_FIELD_NUMBER;
                };
    }

    /// Adds the result to a response.
    ///
    /// @return false if the read must wait, and nothing was added
    boolean writeResult(ProtoOutput response) {
        ShortReadWriter result = new ShortReadWriter(response, id, resultField);
        LimitedOutput output = new LimitedOutput(response, result);
        try {
            Reading<?> current = reading == null ? create.get() : reading;
            reading = current;
            Step step = Step.MORE;
            for (int steps = 0; step == Step.MORE && steps < STEPS_MAX && !output.isFull; steps++) {
                step = current.step(output);
            }
            if (step == Step.WAIT) {
                result.discard();
                return false;
            }
            result.end(step == Step.MORE || output.isFull);
        } catch (RuntimeException | Error e) {
            if (output.writtenBytes > 0 && output.writtenBytes == result.responseBytes()) {
                // The caller gets the events before the failure, and meets it when it reads on.
                result.end(true);
            } else {
                result.fail(ReadFailures.report(e));
            }
        }
        return true;
    }

    private static final class LimitedOutput implements ReadOutput<MessageLite> {
        /// The field for events in `ReadResponse` and `GetEventResponse`.
        private static final int EVENTS_FIELD = 1;

        private final ProtoOutput response;
        private final ShortReadWriter result;
        private boolean isFull;

        /// The size of the complete events.
        private int writtenBytes;

        LimitedOutput(ProtoOutput response, ShortReadWriter result) {
            this.response = response;
            this.result = result;
        }

        @Override
        public int pageBytes() {
            return RESULT_BYTES_MAX;
        }

        @Override
        public boolean accept(StoredEvent event) {
            Events content = event.content();
            isFull |=
                    writtenBytes + content.dataLength() + content.metadataLength()
                            > (writtenBytes == 0 ? FIRST_EVENT_BYTES_MAX : RESULT_BYTES_MAX);
            if (!isFull) {
                RecordedEventWriter.write(response, EVENTS_FIELD, event);
                writtenBytes = result.responseBytes();
            }
            return !isFull;
        }

        @Override
        public boolean hasOpenPage() {
            return writtenBytes > 0;
        }

        @Override
        public void send(MessageLite fields) {
            // A position after an event that was cut off would make the caller skip that event.
            if (!isFull) {
                result.merge(fields);
            }
        }
    }
}
