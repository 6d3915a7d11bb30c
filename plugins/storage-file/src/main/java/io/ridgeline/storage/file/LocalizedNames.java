package io.ridgeline.storage.file;

import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.index.SortedRun;
import io.ridgeline.storage.file.manifest.Manifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Renames the files of a bucket whose names have other digits than 0 to 9. Releases up to 0.4.0
/// number segments and runs with the digits of the JVM's locale, such as the Persian ones.
///
/// Each file is renamed atomically, so the next start continues after a crash.
final class LocalizedNames {
    /// The name of a segment with other digits, as a JVM shows it that does not decode UTF-8.
    private static final Pattern UNDECODED_SEGMENT =
            Pattern.compile(Manifest.Segment.PREFIX + "\\P{ASCII}{8,}-[0-9a-f]{16}");

    private static final int COMPARED_BYTES = 64 << 10;

    private LocalizedNames() {}

    /// Gives all such files in a folder their names with the digits 0 to 9, durably.
    ///
    /// @return the number of these files
    /// @throws StorageException of kind `FAILED` if a name cannot be decoded, or if two different
    ///   files would get the same name
    static int rename(Disk disk, String folder) throws IOException {
        SortedMap<String, String> newPaths = findNewPaths(disk, folder);
        for (Map.Entry<String, String> each : newPaths.entrySet()) {
            rename(disk, folder, each.getKey(), each.getValue());
        }
        if (!newPaths.isEmpty()) {
            disk.syncFolder(folder);
        }
        return newPaths.size();
    }

    private static SortedMap<String, String> findNewPaths(Disk disk, String folder)
            throws IOException {
        SortedMap<String, String> newPaths = new TreeMap<>();
        for (String name : disk.list(folder)) {
            String newName = withAsciiDigits(name);
            if (UNDECODED_SEGMENT.matcher(newName).matches()) {
                throw new StorageException(
                        StorageException.Kind.FAILED,
                        "cannot decode the name of %s/%s; run Ridgeline with LC_ALL=C.UTF-8"
                                .formatted(folder, name));
            }
            if (!newName.equals(name)
                    && (Manifest.Segment.ofName(newName).isPresent()
                            || SortedRun.isFileName(newName))) {
                newPaths.put(folder + "/" + name, folder + "/" + newName);
            }
        }
        return newPaths;
    }

    private static String withAsciiDigits(String name) {
        StringBuilder result = new StringBuilder();
        name.codePoints()
                .map(each -> Character.isDigit(each) ? '0' + Character.digit(each, 10) : each)
                .forEach(result::appendCodePoint);
        return result.toString();
    }

    private static void rename(Disk disk, String folder, String from, String to)
            throws IOException {
        if (!disk.exists(to)) {
            disk.rename(from, to);
        } else if (haveSameContent(disk, from, to)) {
            // A power cut during a renaming can leave both names. The new one must be durable.
            disk.syncFolder(folder);
            disk.delete(from);
        } else {
            throw new StorageException(
                    StorageException.Kind.FAILED,
                    "%s and %s are two versions of one file; move the outdated one out of the folder"
                            .formatted(from, to));
        }
    }

    private static boolean haveSameContent(Disk disk, String onePath, String otherPath)
            throws IOException {
        try (DiskFile one = disk.openForReading(onePath);
                DiskFile other = disk.openForReading(otherPath)) {
            long size = one.size();
            boolean isSame = size == other.size();
            for (long offset = 0; isSame && offset < size; offset += COMPARED_BYTES) {
                isSame = read(one, offset).equals(read(other, offset));
            }
            return isSame;
        }
    }

    private static ByteBuffer read(DiskFile file, long offset) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(COMPARED_BYTES);
        int length = file.read(bytes, offset);
        return bytes.slice(0, length);
    }
}
