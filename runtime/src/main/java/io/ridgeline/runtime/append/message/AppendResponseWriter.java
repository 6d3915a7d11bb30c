package io.ridgeline.runtime.append.message;

import static io.ridgeline.api.v1.AppendResponse.COORDINATOR_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendResponse.DUPLICATE_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendResponse.FIRST_SEQUENCE_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendResponse.LAST_ORDINAL_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendResponse.POSITION_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendResponse.STREAMS_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendResult.APPENDED_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendResult.ERROR_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendStreamResponse.COORDINATORS_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendStreamResponse.RESULTS_FIELD_NUMBER;
import static io.ridgeline.api.v1.PartitionPosition.HISTORY_FIELD_NUMBER;
import static io.ridgeline.api.v1.PartitionPosition.PARTITION_FIELD_NUMBER;
import static io.ridgeline.api.v1.PartitionPosition.SEQUENCE_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamVersions.FIRST_VERSION_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamVersions.LAST_VERSION_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamVersions.STREAM_FIELD_NUMBER;

import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.AppendAcrossResponse;
import io.ridgeline.api.v1.PartitionCoordinator;
import io.ridgeline.api.v1.Position;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.StreamVersions;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/// Writes the responses to appends.
public final class AppendResponseWriter {
    /// Most results are shorter than this, so that their length fits in one byte.
    private static final int SHORT = 100;

    private AppendResponseWriter() {}

    /// Writes a successful result into an `AppendStreamResponse`.
    public static void writeResult(ProtoOutput out, AppendResult.Appended appended) {
        int result = out.begin(RESULTS_FIELD_NUMBER, SHORT);
        int response = out.begin(APPENDED_FIELD_NUMBER, SHORT);
        writeResponse(out, appended);
        out.end(response, SHORT);
        out.end(result, SHORT);
    }

    /// Writes an error as a result into an `AppendStreamResponse`.
    public static void writeResult(ProtoOutput out, Refusal refusal) {
        byte[] error = refusal.toError().toByteArray();
        int result = out.begin(RESULTS_FIELD_NUMBER, error.length + 4);
        out.sized(ERROR_FIELD_NUMBER, error);
        out.end(result, error.length + 4);
    }

    /// Writes the coordinator of a partition into an `AppendStreamResponse`.
    public static void writeCoordinator(ProtoOutput out, PartitionCoordinator coordinator) {
        out.sized(COORDINATORS_FIELD_NUMBER, coordinator.toByteArray());
    }

    /// Writes the coordinator of the partition into an `AppendResponse`.
    public static void writeResponseCoordinator(ProtoOutput out, PartitionCoordinator coordinator) {
        out.sized(COORDINATOR_FIELD_NUMBER, coordinator.toByteArray());
    }

    /// Writes the fields of an `AppendAcrossResponse`.
    ///
    /// @param parts empty for those without events
    public static void writeParts(
            ProtoOutput out, List<Optional<AppendResult.Appended>> parts, UUID cluster) {
        Map<PartitionId, AppendResult.Appended> last = new TreeMap<>();
        for (Optional<AppendResult.Appended> part : parts) {
            int begun = out.begin(AppendAcrossResponse.PARTS_FIELD_NUMBER, SHORT);
            part.map(AppendResponseWriter::withoutTimers)
                    .ifPresent(appended -> {
                        writeResponse(out, appended);
                        last.merge(
                                appended.partition(),
                                appended,
                                (one, other) ->
                                        one.lastSequence() > other.lastSequence() ? one : other);
                    });
            out.end(begun, SHORT);
        }
        Position.Builder position = Position.newBuilder().setClusterId(Ids.encode(cluster));
        last.forEach((partition, appended) ->
                position.addPartitionsBuilder()
                        .setPartition(partition.value())
                        .setHistory(appended.history())
                        .setSequence(appended.lastSequence()));
        out.sized(AppendAcrossResponse.POSITION_FIELD_NUMBER, position.build().toByteArray());
        out.number(
                AppendAcrossResponse.LAST_ORDINAL_FIELD_NUMBER,
                last.values().stream().mapToLong(AppendResult.Appended::lastTime).max().orElse(0));
    }

    /// Writes the fields of an `AppendResponse`.
    public static void writeResponse(ProtoOutput out, AppendResult.Appended stored) {
        AppendResult.Appended appended = withoutTimers(stored);
        int position = out.begin(POSITION_FIELD_NUMBER, SHORT);
        out.unsigned(PARTITION_FIELD_NUMBER, appended.partition().value());
        out.unsigned(HISTORY_FIELD_NUMBER, appended.history());
        out.zigzag(SEQUENCE_FIELD_NUMBER, appended.lastSequence());
        out.end(position, SHORT);
        out.number(FIRST_SEQUENCE_FIELD_NUMBER, appended.firstSequence());
        for (StreamVersions versions : appended.streams()) {
            int begun = out.begin(STREAMS_FIELD_NUMBER, SHORT);
            out.text(STREAM_FIELD_NUMBER, versions.stream().stream());
            out.number(FIRST_VERSION_FIELD_NUMBER, versions.firstVersion());
            out.number(LAST_VERSION_FIELD_NUMBER, versions.lastVersion());
            out.end(begun, SHORT);
        }
        out.flag(DUPLICATE_FIELD_NUMBER, appended.duplicate());
        out.number(LAST_ORDINAL_FIELD_NUMBER, appended.lastTime());
    }

    /// {@return the result of the events, which precede the one record of each timer} Without
    /// events, the position of the records stays.
    private static AppendResult.Appended withoutTimers(AppendResult.Appended all) {
        if (all.streams().isEmpty()
                || !TimerStreams.contains(all.streams().getLast().stream().stream())) {
            return all;
        }
        List<StreamVersions> streams =
                all.streams().stream()
                        .filter(each -> !TimerStreams.contains(each.stream().stream()))
                        .toList();
        int records = streams.isEmpty() ? 0 : all.streams().size() - streams.size();
        int lastPlace = (int) (all.lastSequence() - all.firstSequence());
        long commitTime = all.lastTime() - Ordinals.ofEvent(0, lastPlace);
        return new AppendResult.Appended(
                all.partition(),
                all.history(),
                all.firstSequence(),
                all.lastSequence() - records,
                streams,
                all.duplicate(),
                Ordinals.ofEvent(commitTime, lastPlace - records));
    }
}
