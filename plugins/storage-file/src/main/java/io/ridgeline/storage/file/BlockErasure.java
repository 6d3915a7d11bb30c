package io.ridgeline.storage.file;

import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.packed.BlockAddress;
import io.ridgeline.storage.file.packed.BlockReplacer;
import io.ridgeline.storage.file.packed.PackedFile;
import io.ridgeline.storage.file.packed.PackedRecord;
import io.ridgeline.storage.file.segment.Location;
import io.ridgeline.storage.file.segment.SegmentSanitizer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Replaces the blocks of a packed segment that have erased content (decision 23).
///
/// In a settled segment, it reads only the blocks of the erased entries. The segment counts as
/// unsettled while it is being changed, so that the work after a crash checks all of it.
final class BlockErasure implements SegmentErasure {
    private static final int STEP_BYTES = 256 << 10;

    private enum Stage {
        BLOCKS,
        OLD_BYTES,
        /// Only on a copy-on-write file system.
        RELOCATION
    }

    private final ErasureJob.Parts parts;
    private final BucketFolder folder;
    private final Manifest.Segment segment;
    private final ErasureRequest request;
    private final ErasurePolicy policy;
    private final @Nullable NavigableSet<Long> targets;
    private final DiskFile file;
    private final PackedFile packed;
    private final BlockReplacer replacer;
    private final List<BlockAddress> blocks;
    private Stage stage = Stage.BLOCKS;
    private int next;
    private boolean isChanging;
    private @Nullable SegmentRelocation relocation;

    /// The entries that the index has in the segment, by key; null until damage is found.
    private @Nullable NavigableMap<Long, SegmentSanitizer.Indexed> indexed;

    private BlockErasure(
            ErasureJob.Parts parts,
            Manifest.Segment segment,
            ErasureRequest request,
            @Nullable NavigableSet<Long> targets,
            DiskFile file,
            PackedFile packed)
            throws IOException {
        this.parts = parts;
        this.folder = parts.folder();
        this.segment = segment;
        this.request = request;
        this.targets = targets;
        this.file = file;
        this.packed = packed;
        policy = new ErasurePolicy(request, parts.index(), parts.entries(), segment.number());
        replacer = new BlockReplacer(file, packed);
        blocks = replacer.blocks();
    }

    /// {@return null unless the segment is packed}
    ///
    /// @param targets the [keys][BlockAddress#key(int, int)] of the only entries that can have
    ///   erased content; null to check all
    static @Nullable BlockErasure begin(
            ErasureJob.Parts parts,
            Manifest.Segment segment,
            ErasureRequest request,
            @Nullable NavigableSet<Long> targets)
            throws IOException {
        DiskFile file = parts.folder().disk().open(segment.path(parts.folder().path()), false);
        BlockErasure erasure = null;
        try {
            PackedFile packed = PackedFile.openOrThrow(file, segment.salt());
            if (packed != null) {
                erasure = new BlockErasure(parts, segment, request, targets, file, packed);
            }
            return erasure;
        } finally {
            if (erasure == null) {
                file.close();
            }
        }
    }

    @Override
    public long number() {
        return segment.number();
    }

    @Override
    public boolean isSettled() {
        return policy.isSettled();
    }

    @Override
    public Status step() throws IOException {
        if (stage == Stage.OLD_BYTES) {
            if (replacer.overwriteOldBytes()) {
                return Status.WORKING;
            }
            stage = Stage.RELOCATION;
        }
        if (stage == Stage.RELOCATION) {
            return folder.disk().isCopyOnWrite() && relocate() ? Status.WORKING : Status.DONE;
        }
        for (int bytes = 0; bytes < STEP_BYTES && next < blocks.size(); next++) {
            long keyEnd = next + 1 < blocks.size() ? blocks.get(next + 1).key() : Long.MAX_VALUE;
            bytes += sanitize(blocks.get(next), keyEnd);
        }
        if (next < blocks.size()) {
            return Status.WORKING;
        } else if (targets == null || indexed != null) {
            replacer.addRemains();
        }
        if (!replacer.hasWork()) {
            return Status.DONE;
        }
        beginChange();
        try {
            replacer.writeDirectory();
        } finally {
            parts.segments().reopen(segment.number());
        }
        stage = Stage.OLD_BYTES;
        return Status.WORKING;
    }

    /// {@return whether there is more to copy}
    private boolean relocate() throws IOException {
        if (relocation == null) {
            relocation = new SegmentRelocation(folder, parts.segments(), segment, file);
        }
        return relocation.step();
    }

    /// @return the number of bytes that were read
    private int sanitize(BlockAddress block, long keyEnd) throws IOException {
        if (block.length() == 0
                || (targets != null && targets.subSet(block.key(), keyEnd).isEmpty())) {
            return 0;
        } else if (!block.isLost() && request.droppedLogs().get(block.logId())) {
            beginChange();
            replacer.replace(block, List.of());
            return 0;
        }
        List<PackedRecord> records = packed.records(block);
        if (records == null) {
            requireRepaired(indexed().subMap(block.key(), keyEnd).values());
            replacer.giveUp(block);
            return STEP_BYTES;
        }
        List<PackedRecord> kept = new ArrayList<>(records.size());
        boolean isChanged = false;
        int bytes = 0;
        for (PackedRecord record : records) {
            Optional<Entry> replacement =
                    policy.replacement(
                            block.logId(),
                            record.bytes().duplicate(),
                            Location.of(segment.number(), record.offset()));
            isChanged |= replacement.isPresent();
            kept.add(
                    replacement
                            .map(entry -> new PackedRecord(record.offset(), entry.encoded()))
                            .orElse(record));
            bytes += record.bytes().limit();
        }
        if (isChanged) {
            beginChange();
            replacer.replace(block, kept);
        }
        return bytes;
    }

    /// Reports all entries of a damaged block, so that they are repaired together.
    private void requireRepaired(Collection<SegmentSanitizer.Indexed> entries) {
        // Readers may still have the block in memory.
        parts.segments().reopen(segment.number());
        StorageException first = null;
        for (SegmentSanitizer.Indexed entry : entries) {
            try {
                policy.requireRepaired(entry);
            } catch (StorageException e) {
                first = first == null ? e : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }

    private NavigableMap<Long, SegmentSanitizer.Indexed> indexed() {
        if (indexed == null) {
            NavigableMap<Long, SegmentSanitizer.Indexed> byKey = new TreeMap<>();
            policy.indexedEntries()
                    .forEach((offset, entry) ->
                            byKey.put(BlockAddress.key(entry.logId(), offset), entry));
            indexed = byKey;
        }
        return indexed;
    }

    private void beginChange() throws IOException {
        if (isChanging) {
            return;
        }
        parts.progress().unsettle(segment.number());
        parts.reserve()
                .makeRoom(
                        folder.disk().isCopyOnWrite() ? file.size() : 0,
                        segment.path(folder.path()));
        // No recovery may take the truncations and repairs that the change relies on for a torn
        // write.
        folder.raiseProvenEnd(parts.syncedEnd().getAsLong());
        parts.segments().versions().beginChange(segment.name());
        isChanging = true;
    }

    @Override
    public void close() {
        if (relocation != null) {
            relocation.close();
        }
        try (file) {
            replacer.abandon();
        } catch (IOException _) {
            // The next attempt overwrites these blocks, and a later rewrite frees them.
        } finally {
            if (isChanging) {
                isChanging = false;
                parts.segments().versions().endChange(segment.name());
            }
        }
    }
}
