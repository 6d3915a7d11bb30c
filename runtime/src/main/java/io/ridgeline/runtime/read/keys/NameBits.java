package io.ridgeline.runtime.read.keys;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.util.concurrent.atomic.AtomicLongArray;

/// A set of hashes with a fixed size, which may also seem to contain others. Thread-safe.
final class NameBits {
    private final AtomicLongArray words;

    /// @param bytes a multiple of 8
    NameBits(int bytes) {
        words = new AtomicLongArray(bytes / Long.BYTES);
    }

    void add(int hash) {
        if (!contains(hash)) {
            words.accumulateAndGet(wordOf(hash), 1L << hash, (word, bit) -> word | bit);
        }
    }

    boolean contains(int hash) {
        return (words.get(wordOf(hash)) & (1L << hash)) != 0;
    }

    private int wordOf(int hash) {
        return (hash >>> 6) % words.length();
    }

    void write(ByteWriter out) {
        for (int i = 0; i < words.length(); i++) {
            out.u64(words.get(i));
        }
    }

    /// Adds a set of the same size that [#write] has encoded.
    void addAll(ByteReader in) {
        for (int i = 0; i < words.length(); i++) {
            words.accumulateAndGet(i, in.u64(), (word, other) -> word | other);
        }
    }

    /// {@return the hash of a whole name}
    static int ofName(String stream) {
        return spread(stream.hashCode());
    }

    /// {@return the hash of a name's category: its first letters, and its number of separators} So
    /// `order-7` and `order-8` have the same one, and `order-7-payment` has another.
    static int ofCategory(String stream) {
        int hash = 0;
        int at = 0;
        for (; at < stream.length() && Character.isLetter(stream.charAt(at)); at++) {
            hash = 31 * hash + stream.charAt(at);
        }
        for (; at < stream.length(); at++) {
            hash += Character.isLetterOrDigit(stream.charAt(at)) ? 0 : 1 << 20;
        }
        return spread(hash);
    }

    private static int spread(int hash) {
        return (int) ((hash * 0x9E37_79B9_7F4A_7C15L) >>> 32);
    }
}
