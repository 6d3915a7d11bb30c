package io.ridgeline.engine.transaction;

import io.ridgeline.engine.request.TransactionAttempt;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The payload of an entry that locks a partition key, or unlocks one without events. A key is also
/// unlocked by the events of its prepared part.
///
/// Layout: varint count and the indexes as varints, u8 whether a prepare follows, its attempt and
/// its part. An erased entry is empty: all locks up to it have ended (Z4).
///
/// @param earlier the indexes of the earlier prepares that are still open, so that the last entry
///   of this kind leads to all locks (T11)
/// @param prepare null if the entry only unlocks a key
public record LocksEntry(List<Long> earlier, @Nullable Prepare prepare) {
    /// A part of a transaction that waits for the decision.
    public record Prepare(TransactionAttempt attempt, Transaction part) {}

    /// {@return the payload}
    public ByteBuffer encode() {
        ByteWriter out = new ByteWriter(256 + (prepare == null ? 0 : prepare.part.lengthBytes()));
        out.varint(earlier.size());
        earlier.forEach(out::varint);
        out.u8(prepare == null ? 0 : 1);
        if (prepare != null) {
            prepare.attempt.encode(out);
            out.sized(prepare.part.payload());
        }
        return out.finish();
    }

    /// {@return the content of a payload}
    public static LocksEntry decode(ByteBuffer payload) {
        if (!payload.hasRemaining()) {
            return new LocksEntry(List.of(), null);
        }
        ByteReader in = new ByteReader(payload);
        List<Long> earlier = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            earlier.add(in.size());
        }
        return new LocksEntry(
                earlier,
                in.flag()
                        ? new Prepare(
                                TransactionAttempt.decode(in),
                                Transaction.parse(in.raw(in.count(1))))
                        : null);
    }
}
