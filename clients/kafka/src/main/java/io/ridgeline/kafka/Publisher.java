package io.ridgeline.kafka;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/// Decides which events become records, and gives each record its offset. For one thread.
final class Publisher {
    private final RecordConverter records;
    private final long heartbeatNanos;

    /// The ordinal of the last event that was sent, or passed by an operator.
    private long ordinal;

    /// The checkpoint after all events so far, and the one in the last heartbeat.
    private String checkpoint = "";

    private String beatCheckpoint = "";

    private long beatAtNanos;

    /// Thrown once the records before its event are with Connect.
    private @Nullable ConnectException failure;

    /// @param start Connect's offset; null before the first record
    Publisher(Settings settings, @Nullable Offset start, long nowNanos) {
        records = new RecordConverter(settings);
        heartbeatNanos = settings.heartbeatInterval().toNanos();
        ordinal = start == null ? -1 : start.ordinal();
        beatAtNanos = nowNanos;
    }

    /// @throws ConnectException if the next event cannot be sent
    List<SourceRecord> recordsOf(List<BatchQueue.Batch> batches, long nowNanos) {
        List<SourceRecord> result = new ArrayList<>();
        for (int i = 0; i < batches.size() && failure == null; i++) {
            try {
                add(batches.get(i), result);
            } catch (ConnectException e) {
                failure = e;
            }
        }
        if (result.isEmpty() && failure != null) {
            throw failure;
        }
        // Also between other records: Connect stores no offset for those that a transformation
        // drops.
        if (failure == null && isHeartbeatDue(nowNanos)) {
            result.add(records.heartbeat(new Offset(checkpoint, ordinal)));
            beatCheckpoint = checkpoint;
            beatAtNanos = nowNanos;
        }
        return result;
    }

    private boolean isHeartbeatDue(long nowNanos) {
        return records.sendsHeartbeats()
                && nowNanos - beatAtNanos >= heartbeatNanos
                && !checkpoint.equals(beatCheckpoint);
    }

    /// {@return the failure of the task after its subscription has ended, with a remedy}
    ConnectException explain(ConnectException end) {
        if (failure != null) {
            return failure;
        }
        if (!(end.getCause() instanceof RidgelineException e
                && e.code() == ErrorCode.HISTORY_MISMATCH)) {
            return end;
        }
        String remedy =
                ordinal < 0
                        ? "delete its offsets and its group, and set a time in " + Settings.START
                        : "and PATCH its offsets with " + new Offset("", ordinal).toRequest();
        return new ConnectException(
                "the offset is not in the history of this cluster (%s). If %s is right, a restore or a recovery may have lost events that are in Kafka. To go on with the events that Kafka lacks, stop the connector, %s"
                        .formatted(e.getMessage(), Settings.SERVERS, remedy),
                e);
    }

    private void add(BatchQueue.Batch batch, List<SourceRecord> result) {
        List<RecordedEvent> events = batch.events().stream().filter(this::isWanted).toList();
        for (int i = 0; i < events.size(); i++) {
            RecordedEvent event = events.get(i);
            String place = i == events.size() - 1 ? batch.after() : batch.before();
            result.add(recordOf(event, new Offset(place, event.ordinal())));
            ordinal = event.ordinal();
        }
        checkpoint = batch.after();
    }

    /// Like a group, it leaves out the records of the system, and erased and skipped events.
    private boolean isWanted(RecordedEvent event) {
        String type = event.type();
        return event.ordinal() > ordinal
                && (event.isErasureNotice()
                        || event.isTrimmed()
                        || !(type.startsWith(ReservedNames.PREFIX)
                                || event.stream().startsWith(ReservedNames.PREFIX)));
    }

    private SourceRecord recordOf(RecordedEvent event, Offset offset) {
        if (event.isTrimmed()) {
            throw refusal(
                    event,
                    offset,
                    "it was trimmed before it reached Kafka; to go on without any trimmed events, set %s=skip"
                            .formatted(Settings.ON_TRIMMED));
        }
        try {
            return records.of(event, offset);
        } catch (IllegalArgumentException e) {
            throw refusal(event, offset, String.valueOf(e.getMessage()));
        }
    }

    private static ConnectException refusal(RecordedEvent event, Offset after, String cause) {
        return new ConnectException(
                "cannot send version %s of stream %s: %s. To leave out only this event, stop the connector, and PATCH its offsets with %s"
                        .formatted(
                                event.version(),
                                event.stream().replaceAll("\\p{Cc}", "?"),
                                cause,
                                after.toRequest()));
    }
}
