package io.ridgeline.http.read;

import com.fasterxml.jackson.core.JsonGenerator;
import io.ridgeline.admin.json.EventJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.http.exchange.Reply;
import io.ridgeline.http.exchange.StreamedResponse;
import io.ridgeline.http.selection.Places;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/// The body of a subscription. The id of each message is the place after it, so a client that
/// reconnects with `Last-Event-ID` gets no event twice, and misses none.
///
/// Events are messages without a name. The others have data, too, because some clients take an id
/// only from those.
final class ServerSentEvents implements StreamedResponse.Format<SubscribeFrame> {
    private final Places places;
    private final Predicate<RecordedEvent> isWanted;
    private boolean hasBegun;

    /// The place after the last frame.
    private String lastId = "";

    ServerSentEvents(Places places, Predicate<RecordedEvent> isWanted) {
        this.places = places;
        this.isWanted = isWanted;
    }

    @Override
    public boolean isLive() {
        return true;
    }

    @Override
    public void write(SubscribeFrame frame, JsonGenerator out) throws IOException {
        if (!hasBegun) {
            hasBegun = true;
            out.writeRaw(Reply.RECONNECT);
        }
        switch (frame.getFrameCase()) {
            case EVENTS -> writeEvents(frame, out);
            case CAUGHT_UP ->
                    writeNotice(
                            "caught-up",
                            idOf(frame, frame.getCaughtUp().getPosition()),
                            new JsonFields(),
                            out);
            case CHECKPOINT, HEARTBEAT, PARTITION_ENDED -> {
                String id = idOf(frame, frame.getCheckpoint().getPosition());
                List<Integer> stalled = frame.getHeartbeat().getStalledPartitionsList();
                if (id.equals(lastId) && stalled.isEmpty()) {
                    // Keeps proxies from closing the connection, and finds clients that have
                    // vanished.
                    out.writeRaw(":\n\n");
                } else {
                    writeNotice(
                            "checkpoint",
                            id,
                            new JsonFields().putIfAny("stalledPartitions", stalled),
                            out);
                }
            }
            case FRAME_NOT_SET -> throw new IllegalStateException("a frame of an unknown kind");
        }
    }

    private void writeEvents(SubscribeFrame frame, JsonGenerator out) throws IOException {
        List<RecordedEvent> events = frame.getEvents().getEventsList();
        String checkpoint = frame.getOpaqueCheckpoint();
        String id = lastId;
        for (int i = 0; i < events.size(); i++) {
            RecordedEvent event = events.get(i);
            if (checkpoint.isEmpty()) {
                id =
                        places.text(
                                List.of(
                                        PartitionPosition.newBuilder()
                                                .setPartition(event.getPartition())
                                                .setHistory(event.getHistory())
                                                .setSequence(event.getSequence())
                                                .build()));
            } else {
                id = i == events.size() - 1 ? checkpoint : Places.checkpoint(lastId, event);
            }
            if (isWanted.test(event)) {
                out.writeRaw("id: " + id + "\ndata: ");
                EventJson.of(event).write(out);
                out.writeRaw("\n\n");
            }
        }
        lastId = id;
    }

    private String idOf(SubscribeFrame frame, Position position) {
        if (!frame.getOpaqueCheckpoint().isEmpty()) {
            return frame.getOpaqueCheckpoint();
        }
        return position.getPartitionsCount() == 0
                ? lastId
                : places.text(position.getPartitionsList());
    }

    private void writeNotice(String name, String id, JsonFields data, JsonGenerator out)
            throws IOException {
        lastId = id;
        out.writeRaw(
                "event: "
                        + name
                        + (id.isEmpty() ? "" : "\nid: " + id)
                        + "\ndata: "
                        + data
                        + "\n\n");
    }

    @Override
    public void finish(JsonGenerator out) {
        // The client reconnects.
    }
}
