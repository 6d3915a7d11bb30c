package io.ridgeline.runtime.read;

import com.google.protobuf.MessageLite;
import io.grpc.ServerCall;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.StreamingCall;
import io.ridgeline.runtime.call.ThreadLocalOutput;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.storage.StorageException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A call for one [Reading] of any length. It sends a response for each page.
final class ReadCall<Q> extends StreamingCall<Q> implements ReadOutput {
    /// A search without results shows at this interval that it is still running.
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BiFunction<Q, ReadContext, Reading> readings;
    private final ReadContext context;
    private final int pageBytes;
    private final boolean showsProgress;
    private volatile @Nullable Reading reading;
    private long sentNanos = System.nanoTime();

    /// The output buffer of the thread that runs the current step.
    private ProtoOutput out = new ProtoOutput(0);

    ReadCall(
            ServerCall<Q, EncodedMessage> call,
            ReadScope scope,
            UnreadResponses unreadResponses,
            int pageBytes,
            BiFunction<Q, ReadContext, Reading> readings,
            long deadlineNanos) {
        super(call, scope.executor(), unreadResponses);
        this.readings = readings;
        this.context = new ReadContext(scope, CallAccess.current(), deadlineNanos, this::wake);
        this.pageBytes = pageBytes;
        this.showsProgress = !call.getMethodDescriptor().getType().serverSendsOneMessage();
        // A second message, which the method does not allow, must be noticed.
        call.request(2);
    }

    @Override
    public void onMessage(Q request) {
        reading = readings.apply(request, context);
    }

    @Override
    protected Step step() {
        Reading current = reading;
        if (current == null) {
            throw new RefusedException(Refusal.missingRequest());
        }
        out = ThreadLocalOutput.take();
        Step next;
        try {
            next = current.step(this);
        } catch (RefusedException | StorageException e) {
            // The caller gets the events before the one that cannot be read.
            flushEvents();
            throw e;
        }
        if (out.length() > 0
                || (next == Step.MORE
                        && showsProgress
                        && System.nanoTime() - sentNanos > PROGRESS_NANOS)) {
            flush();
        }
        return next;
    }

    @Override
    protected void release() {
        Reading current = reading;
        if (current != null) {
            current.release();
        }
    }

    private void flushEvents() {
        if (out.length() > 0) {
            flush();
        }
    }

    private String checkpoint() {
        return Objects.requireNonNull(reading).checkpoint();
    }

    private void flush() {
        sentNanos = System.nanoTime();
        out.text(ReadResponse.OPAQUE_CHECKPOINT_FIELD_NUMBER, checkpoint());
        responses.send(out.toMessage());
        out.clear();
    }

    @Override
    public int pageBytes() {
        return pageBytes;
    }

    @Override
    public boolean reserve(Events event) {
        return true;
    }

    @Override
    public ProtoOutput response() {
        return out;
    }

    @Override
    public boolean onWritten() {
        if (out.length() >= pageBytes) {
            flush();
        }
        return !responses.isStepFull();
    }

    @Override
    public void send(MessageLite response) {
        flushEvents();
        String checkpoint = checkpoint();
        MessageLite whole =
                response instanceof ReadResponse read && !checkpoint.isEmpty()
                        ? read.toBuilder().setOpaqueCheckpoint(checkpoint).build()
                        : response;
        responses.send(EncodedMessage.of(whole.toByteArray()));
    }
}
