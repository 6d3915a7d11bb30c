package io.ridgeline.cli.load;

import io.ridgeline.input.EventHasher;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/// The last 40 bits of a derived id, which tell the input that its event came from. The other bits
/// stand for the content, so equal events of two inputs are found by their ids alone (decision 70).
/// Stored ids depend on this class, so its results must never change.
record InputMark(long bits) {
    /// Leaves ids as they are. Releases up to 0.5 marked no ids.
    static final InputMark NONE = new InputMark(-1);

    private static final long MASK = (1L << 40) - 1;

    /// {@return the mark of an input that the user has named}
    static InputMark ofName(String name) {
        byte[] hash = EventHasher.sha256().digest(name.getBytes(StandardCharsets.UTF_8));
        return new InputMark(ByteBuffer.wrap(hash).getLong() & MASK);
    }

    /// {@return the mark of a file} A name alone would not do, since it is often used again.
    ///
    /// @param first the unmarked id of its first anonymous event
    static InputMark ofFile(String name, UUID first) {
        return ofName(first + "/" + name);
    }

    static InputMark of(UUID id) {
        return new InputMark(id.getLeastSignificantBits() & MASK);
    }

    /// {@return a value that is equal for all marks of an id}
    static UUID content(UUID id) {
        return new InputMark(0).apply(id);
    }

    UUID apply(UUID id) {
        return equals(NONE)
                ? id
                : new UUID(
                        id.getMostSignificantBits(), (id.getLeastSignificantBits() & ~MASK) | bits);
    }
}
