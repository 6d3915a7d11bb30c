package io.ridgeline.storage.file;

import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.packed.BlockAddress;
import io.ridgeline.storage.file.packed.PackedFile;
import io.ridgeline.storage.file.packed.PackedRecord;
import io.ridgeline.storage.file.packed.PackedWriter;
import io.ridgeline.storage.file.segment.CompactedFile;
import io.ridgeline.storage.file.segment.IntactSegment;
import io.ridgeline.storage.file.segment.IntactSegment.IrregularException;
import io.ridgeline.storage.file.segment.LogScan;
import io.ridgeline.storage.file.segment.Records;
import io.ridgeline.storage.file.segment.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Packs a segment, or packs it anew, without dropped logs and with trimmed events purged (decision
/// 23). A step throws [IrregularException] if the segment has to stay as it is.
final class SegmentPacking implements SegmentRewrite {
    /// The entries that a step compresses. Meanwhile the index cannot be flushed.
    private static final int STEP_BYTES = 256 << 10;

    private final Parts parts;
    private final BucketFolder folder;
    private final Manifest.Segment segment;
    private final SegmentSize size;
    private final IntPredicate isDropped;
    private final EntryPurger purger;
    private final DiskFile original;
    private @Nullable SegmentCopy copy;
    private @Nullable PackedWriter writer;
    private @Nullable Source source;

    /// The segment in its present form.
    private interface Source {
        boolean hasNext();

        /// Copies some entries.
        ///
        /// @return their size
        int copyNext(PackedWriter to) throws IOException;

        ByteBuffer outline() throws IOException;
    }

    SegmentPacking(Parts parts, Manifest.Segment segment, SegmentSize size, IntPredicate isDropped)
            throws IOException {
        this.parts = parts;
        this.folder = parts.folder();
        this.segment = segment;
        this.size = size;
        this.isDropped = isDropped;
        purger = new EntryPurger(parts.trimmed().logs());
        original = open(segment);
    }

    private DiskFile open(Manifest.Segment any) throws IOException {
        return CompactedFile.open(folder.disk(), any.path(folder.path()), any.salt());
    }

    @Override
    public long number() {
        return segment.number();
    }

    @Override
    public boolean step() throws IOException {
        if (source == null || copy == null || writer == null) {
            begin();
            return true;
        }
        for (int bytes = 0; bytes < STEP_BYTES && source.hasNext(); ) {
            bytes += source.copyNext(writer);
        }
        if (source.hasNext()) {
            return true;
        }
        writer.finish(source.outline());
        // Without batches, the segment cannot be taken for the end of the log any more.
        folder.raiseProvenEnd(parts.syncedEnd().getAsLong());
        copy.replace(segment);
        parts.trimmed().measured(segment.number(), 0);
        return false;
    }

    private void begin() throws IOException {
        PackedFile packed = PackedFile.open(original, segment.salt());
        source = packed == null ? new Batches() : new Blocks(packed);
        double kept = 1 - size.freeableShare(parts.trimmed().estimate(segment.number()));
        parts.reserve().makeRoom((long) (kept * size.storedBytes()), folder.path(SegmentCopy.NAME));
        copy = new SegmentCopy(folder, parts.segments());
        writer = new PackedWriter(copy.file(), segment.salt());
    }

    private void copy(int logId, int offset, ByteBuffer entry, PackedWriter to) throws IOException {
        if (!isDropped.test(logId)) {
            boolean mayPurge = Records.kind(entry, 0) == EntryKind.TRANSACTION.code();
            to.add(logId, offset, mayPurge ? purger.purge(logId, entry) : entry);
        }
    }

    private IrregularException irregular() {
        return new IrregularException("segment " + segment.number());
    }

    @Override
    public void close() {
        original.close();
        if (copy != null) {
            copy.close();
        }
    }

    private final class Batches implements Source {
        private final SegmentHeader following = nextHeader();
        private final IntactSegment batches;

        Batches() throws IOException {
            batches =
                    new IntactSegment(
                            segment.number(), segment.salt(), original, following.previous());
        }

        private SegmentHeader nextHeader() throws IOException {
            List<Manifest.Segment> all = folder.manifest().segments();
            Manifest.Segment next = all.get(all.indexOf(segment) + 1);
            if (!folder.disk().exists(next.path(folder.path()))) {
                throw irregular();
            }
            try (DiskFile file = open(next)) {
                SegmentHeader header =
                        LogScan.header(new LogScan.Source(next.number(), next.salt(), file));
                if (header == null) {
                    throw irregular();
                }
                return header;
            }
        }

        @Override
        public boolean hasNext() {
            return batches.hasNext();
        }

        @Override
        public int copyNext(PackedWriter to) throws IOException {
            return batches.next((logId, offset, entry) -> copy(logId, offset, entry, to));
        }

        @Override
        public ByteBuffer outline() throws IOException {
            return batches.outline(following).encode();
        }
    }

    private final class Blocks implements Source {
        private final PackedFile packed;
        private final Iterator<BlockAddress> blocks;

        Blocks(PackedFile packed) {
            this.packed = packed;
            blocks = packed.blocks().iterator();
        }

        @Override
        public boolean hasNext() {
            return blocks.hasNext();
        }

        @Override
        public int copyNext(PackedWriter to) throws IOException {
            BlockAddress block = blocks.next();
            if (block.isLost()) {
                throw irregular();
            } else if (isDropped.test(block.logId())) {
                return 0;
            }
            List<PackedRecord> records = read(block);
            if (records == null) {
                to.addDamaged(packed, block);
                return block.length();
            }
            int bytes = 0;
            for (PackedRecord record : records) {
                copy(block.logId(), record.offset(), record.bytes(), to);
                bytes += record.bytes().limit();
            }
            return bytes;
        }

        /// A page that the disk cannot read now may be readable later.
        private @Nullable List<PackedRecord> read(BlockAddress block) throws IrregularException {
            try {
                return packed.records(block);
            } catch (IOException _) {
                throw irregular();
            }
        }

        @Override
        public ByteBuffer outline() throws IrregularException {
            ByteBuffer outline = packed.outline();
            if (outline == null) {
                throw irregular();
            }
            return outline;
        }
    }
}
