package io.ridgeline.cli.backup;

import io.ridgeline.api.v1.BackupFile;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A file in the subfolder of a backup that no manifest lists, such as that of an interrupted
/// attempt.
record UnlistedFile(int backup, String path) {
    private static final Pattern TRANSACTIONS =
            Pattern.compile("[^/]*/p(-?[0-9]{1,9})-(?:h[0-9]+-)?([0-9]{1,18})\\.(?:events|parts)");

    /// {@return those of a complete backup}
    static List<UnlistedFile> of(BackupFolder folder, Backup backup) {
        Set<String> listed =
                Backup.files(backup.manifest())
                        .map(BackupFile::getPath)
                        .collect(Collectors.toSet());
        return of(folder, backup.number()).stream()
                .filter(file -> !listed.contains(file.path))
                .toList();
    }

    /// {@return the files of an incomplete backup}
    static List<UnlistedFile> of(BackupFolder folder, int backup) {
        return folder.paths(backup).stream()
                .filter(path -> !path.equals(BackupFolder.manifestPath(backup)))
                .map(path -> new UnlistedFile(backup, path))
                .toList();
    }

    /// {@return the partition whose transactions it has; empty for any other file}
    OptionalInt partition() {
        Matcher name = TRANSACTIONS.matcher(path);
        return name.matches()
                ? OptionalInt.of(Integer.parseInt(name.group(1)))
                : OptionalInt.empty();
    }

    /// {@return the sequence of its first event; empty unless it has consecutive events of a
    /// partition}
    OptionalLong firstSequenceIn(int partition) {
        Matcher name = TRANSACTIONS.matcher(path);
        return name.matches()
                        && path.endsWith(".events")
                        && Integer.parseInt(name.group(1)) == partition
                ? OptionalLong.of(Long.parseLong(name.group(2)))
                : OptionalLong.empty();
    }

    boolean isTemporary() {
        return path.endsWith(".tmp");
    }

    boolean hasTimeMarks() {
        return path.endsWith(".marks");
    }
}
