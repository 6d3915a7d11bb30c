package io.ridgeline.storage.file.index;

/// The form in which a sorted run is written. A reader finds it out from the files.
///
/// @param isDense whether its [PostingTable]s get dense rows
/// @param hasLargeBlocks whether the tables that a read of a stream uses get large blocks, like the
///   others. Small ones are decoded faster, but their directories are four times as long, and the
///   first lookups after a start read them whole
record RunFormat(boolean isDense, boolean hasLargeBlocks) {
    static final int SMALL_BLOCK_ROWS = 32;
    static final int LARGE_BLOCK_ROWS = 128;

    /// {@return the number of rows in a block of the [EntryTable]}
    int entryBlockRows() {
        return hasLargeBlocks ? LARGE_BLOCK_ROWS : SMALL_BLOCK_ROWS;
    }

    /// {@return the number of rows in a block of a [PostingTable]}
    int blockRows(PostingKind kind) {
        return kind == PostingKind.STREAMS ? entryBlockRows() : LARGE_BLOCK_ROWS;
    }
}
