package io.ridgeline.input;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Decodes UTF-8 strictly, or UTF-16 as Windows writes it. Reports malformed bytes and NUL
/// characters with their line, and never replaces them.
///
/// Keeps the text since the last [#release], so that parts of it can be copied verbatim.
final class TextReader extends Reader {

    private static final int GZIP_MAGIC = 0x1F8B;

    private static final String NUL =
            "a NUL, as a crash leaves in a file, and the text that was there is lost: get the"
                    + " input again, or remove the NULs to import the rest";

    private final InputStream in;
    private final ByteBuffer bytes;
    private final int eventCharsMax;
    private final CharsetDecoder decoder;
    private final boolean isCompressed;
    private boolean ended;
    private char[] kept;
    private int keptCount;
    private long keptOffset;
    private long releasedOffset;
    private long takenBytes;
    private long line = 1;
    private long column;
    private char previous;
    private @Nullable String fault;

    TextReader(InputStream in, InputLimits limits) throws IOException {
        this.in = in;
        bytes = ByteBuffer.allocate(limits.bufferBytes()).limit(0);
        kept = new char[limits.bufferBytes()];
        eventCharsMax = limits.eventCharsMax();
        while (bytes.remaining() < 4 && !ended) {
            fill();
        }
        isCompressed = bytes.remaining() >= Short.BYTES && bytes.getShort(0) == GZIP_MAGIC;
        decoder = Encodings.detect(bytes).newDecoder();
    }

    private void fill() throws IOException {
        bytes.compact();
        int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
        if (count < 0) {
            ended = true;
        } else {
            bytes.position(bytes.position() + count);
            takenBytes += count;
        }
        bytes.flip();
    }

    /// Reads at least one character.
    ///
    /// @throws InputException for damaged or binary input
    @Override
    public int read(char[] to, int offset, int length) throws IOException {
        if (isCompressed) {
            throw InputException.fatal(
                    1, "the input is compressed: use 'gunzip -c FILE | ridgeline import -'");
        }
        CharBuffer chars = CharBuffer.wrap(to, offset, length).slice();
        while (chars.position() == 0 && fault == null) {
            CoderResult result = decoder.decode(bytes, chars, ended);
            if (result.isError()) {
                fault =
                        "not valid %s: the input is damaged, or in another encoding, which 'iconv -f WINDOWS-1252 -t UTF-8 FILE' can convert"
                                .formatted(decoder.charset().name());
            } else if (result.isUnderflow() && chars.position() == 0) {
                if (ended) {
                    return -1;
                }
                fill();
            }
        }
        int count = accept(to, offset, chars.position());
        if (count == 0) {
            throw InputException.fatal(line, "character " + (column + 1) + " is " + fault);
        }
        return count;
    }

    /// Counts lines up to the first NUL, and keeps the text.
    private int accept(char[] from, int offset, int count) {
        int accepted = 0;
        while (accepted < count && from[offset + accepted] != 0) {
            char next = from[offset + accepted++];
            column++;
            if (next == '\r' || (next == '\n' && previous != '\r')) {
                line++;
            }
            if (next == '\r' || next == '\n') {
                column = 0;
            }
            previous = next;
        }
        if (accepted < count) {
            fault = NUL;
        }
        if (keptOffset + keptCount - releasedOffset > eventCharsMax) {
            throw InputException.tooLarge(
                    line, "an event is longer than " + eventCharsMax + " characters");
        }
        if (kept.length - keptCount < accepted) {
            kept = Arrays.copyOf(kept, Math.max(2 * kept.length, keptCount + accepted));
        }
        System.arraycopy(from, offset, kept, keptCount, accepted);
        keptCount += accepted;
        return accepted;
    }

    /// {@return a part of the text that was read since the last [#release]}
    ///
    /// @param from the number of characters before it, from the start of the input
    /// @param to the number of characters up to its end
    String text(long from, long to) {
        return new String(kept, (int) (from - keptOffset), (int) (to - from));
    }

    /// Forgets the text before a character.
    void release(long before) {
        releasedOffset = before;
        // After a failed read, the parser reports a place beyond the text.
        int released = (int) Math.min(before - keptOffset, keptCount);
        // Copying after every event would move the same text repeatedly.
        if (released > kept.length / 2) {
            keptCount -= released;
            System.arraycopy(kept, released, kept, 0, keptCount);
            keptOffset += released;
        }
    }

    /// {@return the number of the last line read}
    long line() {
        return line;
    }

    /// {@return the number of bytes read so far}
    long takenBytes() {
        return takenBytes - bytes.remaining();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
