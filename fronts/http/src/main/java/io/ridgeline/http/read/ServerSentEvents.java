package io.ridgeline.http.read;

import com.fasterxml.jackson.core.JsonGenerator;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.http.exchange.Reply;
import io.ridgeline.http.exchange.StreamedResponse;
import io.ridgeline.http.selection.Places;
import io.ridgeline.runtime.wire.StoredEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The body of a subscription. The id of each message is the place after it, so a client that
/// reconnects with `Last-Event-ID` gets no event twice, and misses none.
///
/// Events are messages without a name. The others have data, too, because some clients take an id
/// only from those.
final class ServerSentEvents implements StreamedResponse.Format<SubscribeFrame> {
    private final Places places;
    private final Predicate<StoredEvent> isWanted;
    private boolean hasBegun;

    /// The place after the last frame.
    private String lastId = "";

    /// Whether the places are checkpoints. Such a subscription begins with a notice.
    private boolean isOrdered;

    /// The latest event of an ordered subscription, which gets the checkpoint as its id if the page
    /// ends with it.
    private @Nullable Message pending;

    private record Message(String id, String json) {}

    /// @param isWanted applies only to a stream or key
    ServerSentEvents(Places places, Predicate<StoredEvent> isWanted) {
        this.places = places;
        this.isWanted = isWanted;
    }

    @Override
    public boolean isLive() {
        return true;
    }

    @Override
    public void writeNotice(SubscribeFrame frame, JsonGenerator out) throws IOException {
        isOrdered = !frame.getOpaqueCheckpoint().isEmpty();
        beginOnce(out);
        switch (frame.getFrameCase()) {
            case CAUGHT_UP ->
                    writeMessage(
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
                    writeMessage(
                            "checkpoint",
                            id,
                            new JsonFields().putIfAny("stalledPartitions", stalled),
                            out);
                }
            }
            case EVENTS, FRAME_NOT_SET -> throw new IllegalStateException("not a notice: " + frame);
        }
    }

    private void beginOnce(JsonGenerator out) throws IOException {
        if (!hasBegun) {
            hasBegun = true;
            out.writeRaw(Reply.RECONNECT);
        }
    }

    @Override
    public void writeEvent(StoredEvent event, JsonGenerator out) throws IOException {
        beginOnce(out);
        if (isOrdered) {
            if (pending != null) {
                write(pending, out);
            }
            pending = new Message(Places.checkpoint(lastId, event.ordinal()), jsonOf(event));
            return;
        }
        lastId =
                places.text(
                        List.of(
                                PartitionPosition.newBuilder()
                                        .setPartition(event.partition().value())
                                        .setHistory(event.history())
                                        .setSequence(event.content().sequence())
                                        .build()));
        if (isWanted.test(event)) {
            out.writeRaw("id: " + lastId + "\ndata: ");
            StoredEventJson.of(event).write(out);
            out.writeRaw("\n\n");
        }
    }

    @Override
    public void endPage(String checkpoint, JsonGenerator out) throws IOException {
        if (pending != null) {
            lastId = checkpoint;
            write(new Message(checkpoint, pending.json()), out);
            pending = null;
        }
    }

    private static String jsonOf(StoredEvent event) {
        return new String(
                StreamedResponse.Text.bytes(StoredEventJson.of(event)::write),
                StandardCharsets.UTF_8);
    }

    private static void write(Message event, JsonGenerator out) throws IOException {
        out.writeRaw("id: " + event.id() + "\ndata: " + event.json() + "\n\n");
    }

    private String idOf(SubscribeFrame frame, Position position) {
        if (!frame.getOpaqueCheckpoint().isEmpty()) {
            return frame.getOpaqueCheckpoint();
        }
        return position.getPartitionsCount() == 0
                ? lastId
                : places.text(position.getPartitionsList());
    }

    private void writeMessage(String name, String id, JsonFields data, JsonGenerator out)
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
