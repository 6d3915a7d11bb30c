package io.ridgeline.engine.peer;

import io.ridgeline.engine.context.Ports;
import io.ridgeline.engine.message.FrameWriter;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.message.NodeMessage;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Batches the messages of a turn to one peer: one frame per lane, so that they share a system
/// call.
final class Outbox {
    private static final int SPARE_BYTES = 256;
    private static final int EXPECTED_BYTES_MAX = 64 << 10;
    private static final Lane[] LANES = Lane.values();

    private final NodeId to;
    private final ShardSettings settings;
    private final Ports ports;
    private final LongConsumer onForwardDropped;

    /// The ids of forwarded requests in the current frame.
    private final List<Long> forwards = new ArrayList<>();

    /// The length of the last frame for replication. The next one begins with that much room, so
    /// that its entries are not copied again each time that it grows.
    private int expectedBytes;

    private @Nullable FrameWriter control;
    private @Nullable FrameWriter replication;
    private @Nullable FrameWriter bulk;

    /// @param onForwardDropped gets the ids of forwarded requests that were certainly not sent
    Outbox(NodeId to, ShardSettings settings, Ports ports, LongConsumer onForwardDropped) {
        this.to = to;
        this.settings = settings;
        this.ports = ports;
        this.onForwardDropped = onForwardDropped;
    }

    void add(Lane lane, Message message) {
        FrameWriter frame = frame(lane);
        if (frame == null) {
            frame = newFrame(lane);
            setFrame(lane, frame);
        }
        frame.add(message);
        if (frame.lengthBytes() > settings.limits().messageBytesMax() && frame.messages() > 1) {
            FrameWriter next = newFrame(lane);
            frame.moveLastTo(next);
            flush(lane);
            setFrame(lane, next);
            frame = next;
        }
        if (message instanceof NodeMessage.Forward forward) {
            forwards.add(forward.requestId());
        }
        if (frame.lengthBytes() >= settings.limits().frameBytesMax()) {
            flush(lane);
        }
    }

    private FrameWriter newFrame(Lane lane) {
        return new FrameWriter(
                settings.clusterId(),
                settings.bucket(),
                settings.self().startedAt(),
                (lane == Lane.REPLICATION ? expectedBytes : 0) + SPARE_BYTES);
    }

    /// {@return whether messages wait to be sent on a lane}
    boolean holds(Lane lane) {
        return frame(lane) != null;
    }

    void flush() {
        for (Lane lane : LANES) {
            flush(lane);
        }
    }

    private void flush(Lane lane) {
        FrameWriter frame = frame(lane);
        if (frame == null) {
            return;
        }
        setFrame(lane, null);
        if (lane == Lane.REPLICATION) {
            expectedBytes = Math.min(frame.lengthBytes(), EXPECTED_BYTES_MAX);
        }
        boolean taken = ports.send(to, lane, frame.finish());
        if (lane == Lane.REPLICATION && !forwards.isEmpty()) {
            List<Long> sent = List.copyOf(forwards);
            forwards.clear();
            if (!taken) {
                sent.forEach(onForwardDropped::accept);
            }
        }
    }

    private @Nullable FrameWriter frame(Lane lane) {
        return switch (lane) {
            case CONTROL -> control;
            case REPLICATION -> replication;
            case BULK -> bulk;
        };
    }

    private void setFrame(Lane lane, @Nullable FrameWriter frame) {
        switch (lane) {
            case CONTROL -> control = frame;
            case REPLICATION -> replication = frame;
            case BULK -> bulk = frame;
        }
    }
}
