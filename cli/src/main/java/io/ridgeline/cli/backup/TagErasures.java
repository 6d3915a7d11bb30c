package io.ridgeline.cli.backup;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.client.Tag;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The erasures by tag since the last complete scrub of a folder. They miss the trimmed events that
/// have lost their tags in the cluster, and their records have only the key of the tag, since its
/// value is personal. So a scrub needs the values again if the folder has such events.
final class TagErasures {
    private final BackupFolder folder;
    private final FolderScan scan;
    private final BackupFolder.Scrubbed before;

    /// The commit times of the erasures, by the keys of their tags.
    private final NavigableMap<String, NavigableSet<Long>> times = new TreeMap<>();

    /// Reads the files of the backups since the last complete scrub.
    TagErasures(BackupFolder folder, FolderScan scan) {
        this.folder = folder;
        this.scan = scan;
        before = folder.scrubbed();
        scan.forEach(before.backup() + 1, (_, transaction) -> note(transaction));
    }

    private void note(Transaction transaction) {
        // A full backup has the earlier records again.
        if (transaction.partitionKey().equals(ReservedNames.ERASURE_REQUESTS)
                && transaction.commitTime() > before.ordinal()) {
            transaction
                    .firstEvent()
                    .tags()
                    .forEach(tag ->
                            times.computeIfAbsent(tag.value(), _ -> new TreeSet<>())
                                    .add(transaction.commitTime()));
        }
    }

    /// {@return a problem for each key that has more erasures than given tags, if the folder has
    /// events that they may have missed}
    List<CommandTally.Shortfall> unresolved(List<Tag> given, KnownErasures erased) {
        List<String> givenKeys = given.stream().map(Tag::key).toList();
        NavigableMap<String, NavigableSet<Long>> open = new TreeMap<>(times);
        open.entrySet()
                .removeIf(each ->
                        Collections.frequency(givenKeys, each.getKey()) >= each.getValue().size());
        List<CommandTally.Shortfall> problems = new ArrayList<>();
        for (String key : open.isEmpty() ? List.<String>of() : trimmedKeys(open, erased)) {
            problems.add(
                    new CommandTally.Shortfall(
                            0,
                            "the backups have trimmed events with the tag '%s', which an erasure by that tag may have missed; add --tag %s=VALUE for each such erasure since the last scrub (%d in all)"
                                    .formatted(
                                            key,
                                            key,
                                            open.getOrDefault(key, new TreeSet<>()).size())));
        }
        return problems;
    }

    /// {@return those keys that an event has which was trimmed before the erasures, and is not
    /// erased}
    private NavigableSet<String> trimmedKeys(
            NavigableMap<String, NavigableSet<Long>> open, KnownErasures erased) {
        long lastTime = lastOf(open);
        Map<StreamKey, Long> firstVersions = new HashMap<>();
        scan.forEach(
                1,
                (_, transaction) -> {
                    if (transaction.isTrim() && transaction.commitTime() < lastTime) {
                        firstVersions.merge(
                                Trim.of(transaction).stream(),
                                Trim.firstVersion(transaction),
                                Math::max);
                    }
                });
        NavigableSet<String> found = new TreeSet<>();
        scan.forEach(
                1,
                (partition, transaction) -> {
                    for (Events event = transaction.events(); event.next(); ) {
                        StreamKey stream = transaction.streams().get(event.streamPlace());
                        if (event.version() < firstVersions.getOrDefault(stream, 0L)
                                && !erased.isDue(partition, event)) {
                            event.tags().stream()
                                    .map(tag -> tag.key())
                                    .filter(open::containsKey)
                                    .forEach(found::add);
                        }
                    }
                });
        return found;
    }

    private long lastOf(NavigableMap<String, NavigableSet<Long>> erasures) {
        return erasures.values().stream()
                .mapToLong(NavigableSet::last)
                .max()
                .orElse(before.ordinal());
    }

    /// Notes in the folder that the erasures up to a backup need no further scrub.
    void resolve(int backup) throws IOException {
        folder.setScrubbed(new BackupFolder.Scrubbed(backup, lastOf(times)));
    }
}
