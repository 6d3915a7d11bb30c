package io.ridgeline.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.client.internal.ClusterConnection;
import io.ridgeline.client.internal.OrdinalLayout;
import io.ridgeline.client.internal.Utf8;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The result of a successful append, which is on stable storage on a quorum of replicas. If it had
/// only timers, its sequences and ordinal are those of records that no read returns.
public final class AppendResult {
    private final ClusterConnection connection;
    private final SentEvents sent;
    private final byte[] message;
    private final int offset;
    private final int length;
    private @Nullable AppendResponse decoded;

    AppendResult(
            ClusterConnection connection, SentEvents sent, byte[] message, int offset, int length) {
        this.connection = connection;
        this.sent = sent;
        this.message = message;
        this.offset = offset;
        this.length = length;
    }

    /// {@return the result that a repeat of an append to one stream would get; empty without
    /// events}
    ///
    /// @param stored the events of that append
    static Optional<AppendResult> ofRepeat(
            ClusterConnection connection, List<RecordedEvent> stored) {
        if (stored.isEmpty()) {
            return Optional.empty();
        }
        RecordedEvent first = stored.get(0);
        RecordedEvent last = stored.get(stored.size() - 1);
        AppendResponse.Builder response =
                AppendResponse.newBuilder()
                        .setDuplicate(true)
                        .setFirstSequence(first.sequence())
                        .setLastOrdinal(last.commitTime().isEmpty() ? 0 : last.ordinal());
        response.getPositionBuilder()
                .setPartition(last.partition())
                .setHistory(last.history())
                .setSequence(last.sequence());
        response.addStreamsBuilder()
                .setStream(first.stream())
                .setFirstVersion(first.version())
                .setLastVersion(last.version());
        SentEvents sent =
                new SentEvents(
                        stored.stream()
                                .map(event -> EventData.json(event.type(), "").withId(event.id()))
                                .toList(),
                        Collections.nCopies(stored.size(), Utf8.encode(first.stream())),
                        first.partitionKey());
        byte[] message = response.build().toByteArray();
        return Optional.of(new AppendResult(connection, sent, message, 0, message.length));
    }

    SentEvents sent() {
        return sent;
    }

    /// Decodes the message on first use, since most callers only need to know that the append
    /// succeeded. Racing threads decode equal values.
    private AppendResponse response() {
        AppendResponse known = decoded;
        if (known == null) {
            try {
                known = AppendResponse.parseFrom(ByteString.copyFrom(message, offset, length));
            } catch (InvalidProtocolBufferException e) {
                throw RidgelineException.malformed(e, Outcome.UNKNOWN);
            }
            decoded = known;
        }
        return known;
    }

    /// {@return the partition that holds the events}
    public int partition() {
        return response().getPosition().getPartition();
    }

    int history() {
        return response().getPosition().getHistory();
    }

    /// {@return the sequence of the first event in the partition; the others follow without gaps}
    public long firstSequence() {
        return response().getFirstSequence();
    }

    /// {@return the sequence of the last event}
    public long lastSequence() {
        return response().getPosition().getSequence();
    }

    /// {@return the [ordinal][RecordedEvent#ordinal] of the last event, which other clients can
    /// pass to [Append#after]}
    public long lastOrdinal() {
        long ordinal = response().getLastOrdinal();
        return ordinal == 0 ? OrdinalLayout.untimed(partition(), lastSequence()) : ordinal;
    }

    /// {@return the [commit time][RecordedEvent#commitTime] of the last event}
    public Optional<Instant> commitTime() {
        return Micros.toOptional(OrdinalLayout.commitMicros(response().getLastOrdinal()));
    }

    /// {@return the versions of the events in each stream, in the order in which the streams first
    /// appear} It is empty if the append had only timers.
    public List<StreamVersions> streams() {
        return response().getStreamsList().stream()
                .map(it ->
                        new StreamVersions(
                                it.getStream(), it.getFirstVersion(), it.getLastVersion()))
                .toList();
    }

    /// {@return the version of the last event of the append, in that event's stream} If the append
    /// wrote to several streams, [#streams] has the versions of all.
    ///
    /// @throws IllegalStateException if the append had only timers
    public long lastVersion() {
        AppendResponse response = response();
        if (response.getStreamsCount() == 0) {
            throw new IllegalStateException("an append with only timers has no version");
        }
        String stream = sent.events().isEmpty() ? "" : sent.streamOf(sent.events().size() - 1);
        int last = response.getStreamsCount() - 1;
        while (last > 0 && !response.getStreams(last).getStream().equals(stream)) {
            last--;
        }
        return response.getStreams(last).getLastVersion();
    }

    /// {@return the ids of the events, in their order}
    public List<UUID> eventIds() {
        return sent.events().stream().map(EventData::id).toList();
    }

    /// {@return whether an earlier attempt of this append had already succeeded} The result then
    /// has the position and versions of that attempt.
    public boolean isDuplicate() {
        return response().getDuplicate();
    }

    /// {@return the position of the last event, which other clients can pass to [Read#atLeast]}
    public Position position() {
        PartitionPosition place = response().getPosition();
        TreeMap<Integer, Position.Place> places = new TreeMap<>();
        places.put(
                place.getPartition(), new Position.Place(place.getHistory(), place.getSequence()));
        return new Position(connection.clusterId(), places);
    }
}
