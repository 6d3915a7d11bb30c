package io.ridgeline.cli.backup;

import com.google.protobuf.ByteString;
import io.airlift.compress.MalformedInputException;
import io.airlift.compress.zstd.ZstdCompressor;
import io.airlift.compress.zstd.ZstdDecompressor;
import io.airlift.compress.zstd.ZstdInputStream;
import io.ridgeline.cli.backup.BackupException.Code;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Turns a message into the bytes of a file, and back. `BackupFile` in `backup.proto` describes the
/// layout. Thread-safe.
///
/// With a key, it refuses files that are not encrypted, since anybody could have written them.
final class FileCodec {
    private static final int HEADER_BYTES = Format.FIRST.header().length;
    private static final int CHECKSUM_BYTES = 32;
    private static final byte PLAIN = 0;
    private static final byte ENCRYPTED = 1;

    /// Far above the size of any file, which has 4 MiB and at most one more page.
    private static final int MESSAGE_BYTES_MAX = 1 << 29;

    /// Up to this size, a message is allocated as its frame declares it.
    static final int TRUSTED_BYTES_MAX = 16 << 20;

    private final @Nullable BackupKey key;

    /// The format of a file. A release refuses those that it does not know.
    enum Format {
        /// Release 0.2 reads only this one.
        FIRST(1),
        /// Compressed and possibly encrypted. Transactions may have commit times.
        COMPRESSED(2);

        private final int number;

        Format(int number) {
            this.number = number;
        }

        private byte[] header() {
            return ("ridgeline backup " + number + "\n").getBytes(StandardCharsets.US_ASCII);
        }

        private boolean begins(byte[] file) {
            return Arrays.equals(header(), 0, HEADER_BYTES, file, 0, HEADER_BYTES);
        }
    }

    FileCodec(@Nullable BackupKey key) {
        this.key = key;
    }

    boolean encrypts() {
        return key != null;
    }

    /// {@return the content of a file} An encrypted one is always compressed.
    byte[] encode(String path, byte[] message, Format format) {
        byte[] header = Format.COMPRESSED.header();
        if (key != null) {
            return withChecksum(
                    ByteBuffer.wrap(key.encrypt(compress(message), associatedData(path))),
                    header,
                    new byte[] {ENCRYPTED},
                    key.id());
        }
        return switch (format) {
            case FIRST -> withChecksum(ByteBuffer.wrap(message), format.header());
            case COMPRESSED -> withChecksum(compress(message), header, new byte[] {PLAIN});
        };
    }

    private static byte[] withChecksum(ByteBuffer body, byte[]... prefixes) {
        int prefixBytes = Arrays.stream(prefixes).mapToInt(each -> each.length).sum();
        ByteBuffer file = ByteBuffer.allocate(prefixBytes + body.remaining() + CHECKSUM_BYTES);
        Arrays.stream(prefixes).forEach(file::put);
        file.put(body);
        return file.put(hash(file.array(), file.position())).array();
    }

    /// {@return the checksum at the end of a file, without checking it}
    static ByteString checksum(byte[] file) {
        return ByteString.copyFrom(file, file.length - CHECKSUM_BYTES, CHECKSUM_BYTES);
    }

    /// {@return the format of a file that can be decoded}
    static Format format(byte[] file) {
        return Format.FIRST.begins(file) ? Format.FIRST : Format.COMPRESSED;
    }

    /// Checks the checksum, which needs no key.
    static void requireIntact(String path, byte[] file) {
        int end = file.length - CHECKSUM_BYTES;
        if (end < HEADER_BYTES) {
            throw BackupException.damaged(path, "is truncated");
        } else if (!Arrays.equals(hash(file, end), 0, CHECKSUM_BYTES, file, end, file.length)) {
            throw BackupException.damaged(path, "has a wrong checksum");
        }
    }

    /// {@return the message in an intact file}
    ByteBuffer decode(String path, byte[] file) {
        ByteBuffer body =
                ByteBuffer.wrap(file, HEADER_BYTES, file.length - HEADER_BYTES - CHECKSUM_BYTES);
        if (Format.FIRST.begins(file)) {
            requireNoKey(path);
            return body;
        }
        int kind = Format.COMPRESSED.begins(file) && body.hasRemaining() ? body.get() : -1;
        if (kind == PLAIN) {
            requireNoKey(path);
            return decompress(path, body);
        } else if (kind == ENCRYPTED && body.remaining() >= BackupKey.ID_BYTES) {
            return decompress(path, decrypt(path, body));
        }
        throw new BackupException(
                Code.BACKUP_MISMATCH,
                path + " has an unknown format; use the release that wrote it");
    }

    private void requireNoKey(String path) {
        if (key != null) {
            throw new BackupException(
                    Code.BACKUP_NOT_ENCRYPTED,
                    path
                            + " is not encrypted, but a key is given; use this folder without --encryption-key-file and RIDGELINE_BACKUP_KEY, or begin encrypted backups in a new one");
        }
    }

    private ByteBuffer decrypt(String path, ByteBuffer body) {
        byte[] id = new byte[BackupKey.ID_BYTES];
        body.get(id);
        HexFormat hex = HexFormat.of();
        if (key == null) {
            throw new BackupException(
                    Code.BACKUP_KEY_MISSING,
                    "%s is encrypted with the key whose id is %s; give it with --encryption-key-file or RIDGELINE_BACKUP_KEY"
                            .formatted(path, hex.formatHex(id)));
        } else if (!Arrays.equals(id, key.id())) {
            throw new BackupException(
                    Code.BACKUP_KEY_WRONG,
                    "%s is encrypted with the key whose id is %s, and the given key has the id %s; give the key with which the folder was begun"
                            .formatted(path, hex.formatHex(id), hex.formatHex(key.id())));
        }
        return key.decrypt(body, associatedData(path))
                .orElseThrow(() ->
                        BackupException.damaged(
                                path, "was changed or renamed after its encryption"));
    }

    /// Binds a ciphertext to its format and to its place in the folder.
    private static byte[] associatedData(String path) {
        return ByteString.copyFrom(Format.COMPRESSED.header())
                .concat(ByteString.copyFromUtf8(path))
                .toByteArray();
    }

    private static ByteBuffer compress(byte[] message) {
        ZstdCompressor zstd = new ZstdCompressor();
        byte[] frame = new byte[zstd.maxCompressedLength(message.length)];
        return ByteBuffer.wrap(
                frame, 0, zstd.compress(message, 0, message.length, frame, 0, frame.length));
    }

    private static ByteBuffer decompress(String path, ByteBuffer frame) {
        byte[] bytes = frame.array();
        int offset = frame.arrayOffset() + frame.position();
        try {
            long size = ZstdDecompressor.getDecompressedSize(bytes, offset, frame.remaining());
            if (size > TRUSTED_BYTES_MAX && size <= MESSAGE_BYTES_MAX) {
                // The stream takes memory only for the bytes that the frame really has.
                try (InputStream in =
                        new ZstdInputStream(
                                new ByteArrayInputStream(bytes, offset, frame.remaining()))) {
                    byte[] message = in.readNBytes((int) size);
                    if (message.length == size && in.read() < 0) {
                        return ByteBuffer.wrap(message);
                    }
                }
            } else if (size >= 0 && size <= TRUSTED_BYTES_MAX) {
                byte[] message = new byte[(int) size];
                if (new ZstdDecompressor()
                                .decompress(
                                        bytes,
                                        offset,
                                        frame.remaining(),
                                        message,
                                        0,
                                        message.length)
                        == size) {
                    return ByteBuffer.wrap(message);
                }
            }
        } catch (IOException
                | MalformedInputException
                | IllegalArgumentException
                | IllegalStateException
                | IndexOutOfBoundsException _) {
            // Reported below.
        }
        throw BackupException.damaged(path, "cannot be decompressed");
    }

    /// {@return the SHA-256 hash of the first bytes of an array}
    static byte[] hash(byte[] bytes, int length) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(bytes, 0, length);
            return digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
