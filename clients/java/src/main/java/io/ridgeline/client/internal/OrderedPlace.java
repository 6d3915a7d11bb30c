package io.ridgeline.client.internal;

import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.client.Source;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The place of a reader in the cluster order: the opaque checkpoint of the last complete message,
/// and the ordinal of the last event. For one thread.
///
/// Servers send checkpoints only between messages. The text of a place within a message is
/// therefore the checkpoint before it, followed by `.a` or `.b`, for *after* or *before*, and an
/// ordinal.
public final class OrderedPlace {
    private static final Pattern WITHIN_MESSAGE = Pattern.compile("(.*)\\.([ab])([0-9]{1,19})");

    final boolean backward;
    private final OrderStart start;
    private final boolean isGuaranteed;
    private String checkpoint = "";
    private long lastOrdinal = -1;
    private boolean isWithinMessage;

    /// @param start where the first call begins
    /// @param isGuaranteed false for a backward read that does not wait for the coordinators, and
    ///   so gets no checkpoints
    public OrderedPlace(OrderStart start, boolean backward, boolean isGuaranteed) {
        this.isGuaranteed = isGuaranteed;
        this.start = start;
        this.backward = backward;
    }

    /// {@return the start at a text of [#checkpoint()], which may be from a reader in the other
    /// direction}
    public static OrderStart atCheckpoint(String text, boolean backward) {
        OrderStart.Builder start =
                OrderStart.newBuilder().setOpaqueCheckpoint(Utf8.checked(text.strip()));
        Matcher parts = WITHIN_MESSAGE.matcher(text.strip());
        if (!parts.matches()) {
            return start.build();
        }
        long ordinal = Long.parseUnsignedLong(parts.group(3));
        if (ordinal < 0 || ordinal == Long.MAX_VALUE) {
            // No event has this ordinal. The server refuses the text like any other wrong one.
            return start.build();
        } else if (backward == parts.group(2).equals("b")) {
            return start.setOpaqueCheckpoint(parts.group(1)).setOrdinal(ordinal).build();
        }
        // The checkpoint lies further on in this direction, so the server would begin there.
        start.clear();
        return backward || ordinal != 0
                ? start.setOrdinal(backward ? ordinal + 1 : ordinal - 1).build()
                : start.build();
    }

    /// {@return the opaque checkpoint of a message; empty if it has none}
    public static String checkpointOf(byte[] message, int checkpointField) {
        ProtoReader reader = new ProtoReader(message, 0, message.length);
        for (int field = reader.field(); field != 0; field = reader.field()) {
            if (field == checkpointField) {
                int size = reader.size();
                return new String(message, reader.position(), size, StandardCharsets.UTF_8);
            }
            reader.skip();
        }
        return "";
    }

    /// Throws [IllegalStateException] unless the source can start at a place in the cluster order.
    public static void requireAll(Source source) {
        if (!(source instanceof Source.Everything)) {
            throw new IllegalStateException(
                    "only Source.all() starts at a checkpoint, an ordinal or a time: use from() or after()");
        }
    }

    public static OrderStart atOrdinal(long ordinal) {
        return OrderStart.newBuilder().setOrdinal(OrdinalLayout.checked(ordinal)).build();
    }

    public static OrderStart atTime(Instant time) {
        return OrderStart.newBuilder().setCommitMicros(Micros.of(time)).build();
    }

    public boolean isGuaranteed() {
        return isGuaranteed;
    }

    /// {@return whether a server has named a checkpoint, which replaces any other start}
    public boolean hasCheckpoint() {
        return !checkpoint.isEmpty();
    }

    /// {@return the start of the next call}
    public OrderStart start() {
        OrderStart.Builder next =
                hasCheckpoint()
                        ? OrderStart.newBuilder().setOpaqueCheckpoint(checkpoint)
                        : start.toBuilder();
        return lastOrdinal < 0 ? next.build() : next.setOrdinal(lastOrdinal).build();
    }

    /// Moves past an event.
    public void onEvent(long ordinal) {
        lastOrdinal = ordinal;
        isWithinMessage = true;
    }

    /// Moves to the end of a message whose events were all delivered.
    public void onMessageEnd(String opaqueCheckpoint) {
        checkpoint = opaqueCheckpoint;
        isWithinMessage = false;
    }

    /// {@return the place as a text; empty before the first message}
    public String checkpoint() {
        return isWithinMessage ? checkpoint + (backward ? ".b" : ".a") + lastOrdinal : checkpoint;
    }
}
