package io.ridgeline.kafka;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.RecordedEvent;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides which events become records, and gives each record its offset. For one thread.
final class Publisher {
    private static final Logger LOG = LoggerFactory.getLogger(Publisher.class);

    private final Records records;
    private final long heartbeatNanos;

    /// The ordinal of the last event that was sent, or passed by an operator.
    private long ordinal;

    /// The checkpoint after all events so far, and the one in the last record.
    private String checkpoint = "";

    private String sentCheckpoint = "";

    private long sentAtNanos;

    /// Thrown once the records before its event are with Connect.
    private @Nullable ConnectException failure;

    /// @param start Connect's offset; null before the first record
    Publisher(Settings settings, @Nullable Offset start, long nowNanos) {
        records = new Records(settings);
        heartbeatNanos = settings.heartbeatInterval().toNanos();
        ordinal = start == null ? -1 : start.ordinal();
        sentAtNanos = nowNanos;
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
        if (result.isEmpty() && isHeartbeatDue(nowNanos)) {
            result.add(records.heartbeat(new Offset(checkpoint, ordinal)));
            sentCheckpoint = checkpoint;
        }
        if (!result.isEmpty()) {
            sentAtNanos = nowNanos;
        }
        return result;
    }

    private boolean isHeartbeatDue(long nowNanos) {
        return records.sendsHeartbeats()
                && nowNanos - sentAtNanos >= heartbeatNanos
                && !checkpoint.equals(sentCheckpoint);
    }

    private void add(BatchQueue.Batch batch, List<SourceRecord> result) {
        List<RecordedEvent> events = batch.events().stream().filter(this::isWanted).toList();
        for (int i = 0; i < events.size(); i++) {
            RecordedEvent event = events.get(i);
            String place = i == events.size() - 1 ? batch.after() : batch.before();
            result.add(recordOf(event, new Offset(place, event.ordinal())));
            ordinal = event.ordinal();
            sentCheckpoint = place;
        }
        checkpoint = batch.after();
    }

    /// Like a group, it leaves out the records of the system, and erased and skipped events.
    private boolean isWanted(RecordedEvent event) {
        String type = event.type();
        if (type.equals(ReservedNames.GIVEN_UP_TYPE)) {
            LOG.warn(
                    "a recovery of Ridgeline has lost event {} of partition {}",
                    event.sequence(),
                    event.partition());
        }
        return event.ordinal() > ordinal
                && (event.isErasureNotice()
                        || event.isTrimmed()
                        || !(type.startsWith("$") || event.stream().startsWith("$")));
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
                "cannot send version %s of stream %s: %s. To leave out only this event, check that the events before it are in Kafka, stop the connector, and PATCH its offsets with %s"
                        .formatted(
                                event.version(),
                                event.stream().replaceAll("\\p{Cc}", "?"),
                                cause,
                                after.toRequest()));
    }
}
