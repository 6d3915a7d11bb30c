package io.ridgeline.simulation.trace;

import io.ridgeline.engine.message.FrameReader;
import io.ridgeline.engine.message.Message;
import io.ridgeline.engine.message.NodeMessage;
import io.ridgeline.engine.message.PartitionMessage;
import io.ridgeline.spi.codec.MalformedDataException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Formats frames for the trace.
public final class MessageText {
    private static final int LENGTH_MAX = 400;

    private MessageText() {}

    /// {@return the messages in a frame, without storage ids}
    public static String of(ByteBuffer frame) {
        StringJoiner text = new StringJoiner("; ");
        try {
            FrameReader reader = new FrameReader(frame.duplicate());
            @Nullable Message message = reader.next();
            while (message != null) {
                text.add(shorten(message));
                message = reader.next();
            }
        } catch (MalformedDataException e) {
            text.add("malformed: " + e.getMessage());
        }
        return text.toString();
    }

    /// {@return whether a frame contains a message of some type}
    public static boolean holds(ByteBuffer frame, Class<? extends Message> type) {
        return !messages(frame, type).isEmpty();
    }

    /// {@return the messages of some type in a frame}
    public static <T extends Message> List<T> messages(ByteBuffer frame, Class<T> type) {
        List<T> found = new ArrayList<>();
        FrameReader reader = new FrameReader(frame.duplicate());
        for (Message message = reader.next(); message != null; message = reader.next()) {
            if (type.isInstance(message)) {
                found.add(type.cast(message));
            }
        }
        return found;
    }

    private static String shorten(Message message) {
        String text = message.toString();
        if (message instanceof PartitionMessage about) {
            text =
                    text.replace(
                            about.header().toString(),
                            "p%s e%d"
                                    .formatted(about.header().partition(), about.header().epoch()));
        } else if (message instanceof NodeMessage.Heartbeat beat) {
            text = "Heartbeat[" + beat.sequence() + ", echo=" + beat.echo() + beat.digest() + "]";
        }
        text = text.replace("partition=", "p").replace("LogPosition", "");
        return text.length() <= LENGTH_MAX ? text : text.substring(0, LENGTH_MAX) + "…";
    }
}
