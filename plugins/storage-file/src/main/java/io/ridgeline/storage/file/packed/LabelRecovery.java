package io.ridgeline.storage.file.packed;

import io.ridgeline.storage.file.disk.ByteSource;
import io.ridgeline.storage.file.disk.Zeros;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Derives the [Label] of a packed file from its tables, if both copies of the label are damaged.
///
/// Each copy of the tables begins with the root, which is sealed with the salt of the segment, so
/// no event can imitate it. A zstd frame follows. The distance of the two roots tells the rest.
final class LabelRecovery {
    private static final int ZSTD_MAGIC = 0x28_B5_2F_FD;
    private static final int PIECE_BYTES = 64 << 10;

    /// More than a segment of the largest size has.
    private static final int PAGES_MAX = 1 << 14;

    private record Root(long position, int pageCount) {}

    private final ByteSource file;
    private final long salt;

    private LabelRecovery(ByteSource file, long salt) {
        this.file = file;
        this.salt = salt;
    }

    /// {@return null unless the file has two intact roots, and an intact outline}
    ///
    /// @param size the size of the file
    static @Nullable Label find(ByteSource file, long size, long salt) {
        return new LabelRecovery(file, salt).searchBackwards(size);
    }

    private @Nullable Label searchBackwards(long size) {
        Root later = null;
        for (long end = size; end > Label.BLOCKS_AT; end -= PIECE_BYTES) {
            long start = Math.max(0, end - PIECE_BYTES);
            ByteBuffer piece = read(start, (int) (end - start) + Integer.BYTES - 1);
            if (end == size && Zeros.isZero(piece, 0, piece.limit())) {
                // Spares reading a segment that is only preallocated.
                return null;
            }
            for (int at = piece.limit() - Integer.BYTES; at >= 0; at--) {
                Root root = piece.getInt(at) == ZSTD_MAGIC ? rootBefore(start + at) : null;
                if (root != null && later != null) {
                    return label(root, later);
                } else if (root != null) {
                    later = root;
                }
            }
        }
        return null;
    }

    /// {@return the root that ends at a position; null if there is none}
    private @Nullable Root rootBefore(long end) {
        long position = end - Seal.BYTES;
        for (int pages = 0; pages <= PAGES_MAX && position >= Label.BLOCKS_AT; pages++) {
            ByteBuffer root = read(position, (int) (end - position));
            if (root.limit() < end - position
                    || (pages > 1 && root.getLong(0) >= root.getLong(Long.BYTES))) {
                // The keys of a root ascend.
                return null;
            } else if (Seal.isIntact(root, salt)) {
                return new Root(position, pages);
            }
            position -= Long.BYTES;
        }
        return null;
    }

    /// Tries each number of rows for the last page. The outline has the remaining bytes.
    private @Nullable Label label(Root first, Root second) {
        int blocksMax = first.pageCount * BlockAddress.PAGE_ROWS;
        int blocksMin = Math.max(0, blocksMax - BlockAddress.PAGE_ROWS + 1);
        for (int blocks = blocksMin; blocks <= blocksMax; blocks++) {
            long outlineBytes = second.position - new Label(first.position, blocks, 0, 0).rootAt(1);
            if (outlineBytes <= 0) {
                return null;
            }
            // The length of the entries only serves estimates, so their stored length will do.
            Label label =
                    new Label(first.position, blocks, (int) outlineBytes, (int) first.position);
            if (hasOutline(label, 0) || hasOutline(label, 1)) {
                return label;
            }
        }
        return null;
    }

    private boolean hasOutline(Label label, int copy) {
        return Seal.isIntact(
                read(label.outlineAt(copy), label.outlineBytes()), PackedFile.OUTLINE_KEY);
    }

    private ByteBuffer read(long position, int length) {
        return PackedFile.readOrEmpty(file, position, length);
    }
}
