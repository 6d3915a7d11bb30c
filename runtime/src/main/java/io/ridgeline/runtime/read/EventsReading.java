package io.ridgeline.runtime.read;

import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.RemovedEvent;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.runtime.read.position.PartitionEnds;
import io.ridgeline.runtime.read.scan.EventScan;
import io.ridgeline.runtime.read.scan.PendingScan;
import io.ridgeline.runtime.read.scan.ScanContext;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.read.scan.ScanSink;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A read of existing events. It ends at the last event that was confirmed when it began.
public final class EventsReading implements Reading<ReadResponse>, ScanSink {
    /// A search without results shows at this interval that it is still running.
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PendingScan pending;
    private final @Nullable Runnable onMetadata;
    private @Nullable EventScan scan;

    /// The output of the current step.
    private @Nullable ReadOutput<? super ReadResponse> output;

    private boolean hasDelivered;
    private long progressAtNanos = System.nanoTime();

    /// @throws io.ridgeline.runtime.refusal.RefusedException if the caller may not see the stream
    public EventsReading(ScanRequest request, ScanContext context) {
        this(request, context, null);
    }

    /// @param onMetadata runs instead of the read if its stream has metadata; null to read anyway
    public EventsReading(ScanRequest request, ScanContext context, @Nullable Runnable onMetadata) {
        pending = new PendingScan(request, context);
        this.onMetadata = onMetadata;
    }

    @Override
    public Step step(ReadOutput<? super ReadResponse> current) {
        output = current;
        EventScan begun = scan == null ? pending.tryBegin(this) : scan;
        if (begun == null) {
            return Step.WAIT;
        }
        boolean isFirstStep = scan == null;
        scan = begun;
        if (isFirstStep && onMetadata != null && pending.hasMetadata()) {
            onMetadata.run();
            return Step.DONE;
        }
        return switch (begun.step(current.pageBytes())) {
            case WAITING -> Step.WAIT;
            case YIELDED -> {
                showProgress();
                yield Step.MORE;
            }
            case DRAINED -> {
                PartitionPosition searched = begun.searchedPosition();
                if (searched != null) {
                    Optional<List<RemovedEvent>> removed = pending.searchRemoved();
                    if (removed.isEmpty()) {
                        showProgress();
                        yield Step.MORE;
                    }
                    send(
                            ReadResponse.newBuilder()
                                    .setPosition(searched)
                                    .addAllRemoved(removed.get()));
                } else if (!current.hasOpenPage() && !checkpoint().isEmpty()) {
                    send(ReadResponse.newBuilder());
                }
                yield Step.DONE;
            }
        };
    }

    private void showProgress() {
        long now = System.nanoTime();
        if (hasDelivered) {
            hasDelivered = false;
            progressAtNanos = now;
        } else if (now - progressAtNanos > PROGRESS_NANOS) {
            progressAtNanos = now;
            send(ReadResponse.newBuilder());
        }
    }

    @Override
    public boolean accept(StoredEvent event) {
        hasDelivered = true;
        return Objects.requireNonNull(output).accept(event);
    }

    @Override
    public void onOrdered() {
        send(ReadResponse.newBuilder());
    }

    @Override
    public void onEnded(PartitionId partition, PartitionEnd end) {
        send(ReadResponse.newBuilder().setEnded(PartitionEnds.toMessage(partition, end)));
    }

    private void send(ReadResponse.Builder notice) {
        Objects.requireNonNull(output).send(notice.setOpaqueCheckpoint(checkpoint()).build());
    }

    @Override
    public String checkpoint() {
        return scan == null ? "" : scan.checkpoint();
    }

    @Override
    public void release() {
        if (scan != null) {
            scan.close();
        }
    }
}
