package io.ridgeline.storage.file.index;

import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.storage.support.FilterTerm;
import io.ridgeline.spi.storage.support.Term;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.MirroredFile;
import io.ridgeline.storage.file.manifest.Manifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/// Searches the files of sorted runs, also those that no manifest names.
public final class StoredPostings {
    private static final int LOG_ID_MAX = 8;

    private StoredPostings() {}

    /// {@return the number of files with a posting of a tag under a partition key, in any log} A
    /// file that is incomplete counts, too.
    public static long count(Disk disk, String folder, String partitionKey, Tag tag)
            throws IOException {
        Manifest manifest =
                Manifest.decode(
                        Objects.requireNonNull(
                                MirroredFile.read(disk, folder, Manifest.NAME).content()));
        Hashes hashes = new Hashes(manifest.hashSeed());
        Set<Long> keys = new HashSet<>();
        for (int logId = 1; logId <= LOG_ID_MAX; logId++) {
            long salt = hashes.logSalt(logId);
            keys.add(PostingTable.storedKey(new FilterTerm.Tagged(tag).hash(salt)));
            keys.add(
                    PostingTable.storedKey(
                            new Term.Tagged(tag)
                                    .hash(Hashes.termSeed(salt, hashes.text(partitionKey)))));
        }
        long count = 0;
        for (String name : disk.list(folder)) {
            if (name.endsWith(".terms") || name.endsWith(".filters")) {
                count += hasAny(disk, folder + "/" + name, keys) ? 1 : 0;
            }
        }
        return count;
    }

    /// {@return the offset of a byte in the last block of a table}
    public static long inLastBlock(byte[] table) {
        int directoryField = table.length - BlockReader.FOOTER_BYTES + 32;
        return ByteBuffer.wrap(table).getLong(directoryField) - 1;
    }

    private static boolean hasAny(Disk disk, String path, Set<Long> keys) throws IOException {
        try (PostingTable table = new PostingTable(disk, path, PostingKind.TERMS)) {
            for (PostingTable.Cursor row = table.allRows(); row.next(); ) {
                if (keys.contains(row.key)) {
                    return true;
                }
            }
            return false;
        } catch (DamagedIndexException e) {
            return true;
        }
    }
}
