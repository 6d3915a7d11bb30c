package io.ridgeline.storage.file.index;

import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.Prefetcher;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An immutable index of confirmed entries: a file with their locations, one with the names of
/// their new streams, and one for each [PostingKind].
///
/// Runs are counted references. Any thread may read a run that it holds; the files are closed, and
/// deleted if the run is obsolete, when the last holder releases it.
public final class SortedRun {
    /// The beginning of the names of all files of runs.
    public static final String PREFIX = "run-";

    private static final Pattern FILE_NAME = Pattern.compile(PREFIX + "([0-9]{8,9})[.].*");

    private final int number;
    private final String folder;
    private final Disk disk;
    final EntryTable entries;
    final NameTable names;
    private final Map<PostingKind, PostingTable> postings;
    private final AtomicInteger holders = new AtomicInteger(1);
    private volatile boolean isObsolete;

    private SortedRun(
            Disk disk,
            String folder,
            int number,
            EntryTable entries,
            NameTable names,
            Map<PostingKind, PostingTable> postings) {
        this.disk = disk;
        this.folder = folder;
        this.number = number;
        this.entries = entries;
        this.names = names;
        this.postings = postings;
    }

    static String entriesPath(String folder, int number) {
        return path(folder, number, "entries");
    }

    static String namesPath(String folder, int number) {
        return path(folder, number, "names");
    }

    static String path(String folder, int number, PostingKind kind) {
        return path(folder, number, kind.fileSuffix);
    }

    private static String path(String folder, int number, String suffix) {
        return String.format(Locale.ROOT, "%s/%s%08d.%s", folder, PREFIX, number, suffix);
    }

    /// {@return the paths of the files of a run}
    public static List<String> paths(String folder, int number) {
        List<String> paths = new ArrayList<>();
        paths.add(entriesPath(folder, number));
        paths.add(namesPath(folder, number));
        for (PostingKind kind : PostingKind.values()) {
            paths.add(path(folder, number, kind));
        }
        return paths;
    }

    /// {@return whether this release gives a file of some run this name}
    public static boolean isFileName(String name) {
        Matcher parts = FILE_NAME.matcher(name);
        return parts.matches() && paths("", Integer.parseInt(parts.group(1))).contains("/" + name);
    }

    /// {@return whether exactly those files are missing that an earlier release does not write}
    public static boolean isOfEarlierRelease(Disk disk, String folder, int number) {
        List<String> missing =
                paths(folder, number).stream().filter(path -> !disk.exists(path)).toList();
        String names = namesPath(folder, number);
        String filters = path(folder, number, PostingKind.FILTERS);
        return missing.equals(List.of(names, filters))
                || missing.equals(List.of(names, path(folder, number, PostingKind.TERMS), filters));
    }

    /// Opens a run. The caller holds it.
    ///
    /// @throws DamagedIndexException if the end of a file is damaged; other damage is found later
    /// @throws IOException if a file is missing
    public static SortedRun open(Disk disk, String folder, int number) throws IOException {
        EntryTable entries = new EntryTable(disk, entriesPath(folder, number));
        Map<PostingKind, PostingTable> postings = new EnumMap<>(PostingKind.class);
        try {
            for (PostingKind kind : PostingKind.values()) {
                postings.put(kind, new PostingTable(disk, path(folder, number, kind), kind));
            }
            NameTable names = new NameTable(disk, namesPath(folder, number));
            return new SortedRun(disk, folder, number, entries, names, postings);
        } catch (IOException | RuntimeException e) {
            entries.close();
            postings.values().forEach(PostingTable::close);
            throw e;
        }
    }

    /// Reads all files of a run.
    ///
    /// @throws DamagedIndexException if any part of them is damaged
    /// @throws IOException if a file is missing
    public static void check(Disk disk, String folder, int number) throws IOException {
        SortedRun run = open(disk, folder, number);
        try {
            run.entries.checkAll();
            run.names.checkAll();
            run.postings.values().forEach(PostingTable::checkAll);
        } finally {
            run.release();
        }
    }

    PostingTable postings(PostingKind kind) {
        return Objects.requireNonNull(postings.get(kind));
    }

    boolean isWorthPrefetching() {
        return Prefetcher.isWorthwhile(disk);
    }

    /// {@return the number of the run in its bucket}
    public int number() {
        return number;
    }

    /// {@return the number of its entries, plus that of its event ids or terms, whichever is
    /// higher}
    long rowCount() {
        return entries.rowCount()
                + Math.max(
                        postings(PostingKind.IDS).rowCount(),
                        postings(PostingKind.TERMS).rowCount());
    }

    /// {@return the total size of its files}
    public long fileBytes() {
        return entries.fileBytes()
                + names.fileBytes()
                + postings.values().stream().mapToLong(PostingTable::fileBytes).sum();
    }

    void retain() {
        holders.incrementAndGet();
    }

    /// Marks the run for deletion.
    void setObsolete() {
        isObsolete = true;
    }

    /// {@return whether anybody still holds the run}
    boolean isHeld() {
        return holders.get() > 0;
    }

    /// Ends one hold of the run.
    public void release() {
        if (holders.decrementAndGet() == 0) {
            entries.close();
            names.close();
            postings.values().forEach(PostingTable::close);
            if (isObsolete) {
                delete();
            }
        }
    }

    private void delete() {
        try {
            for (String path : paths(folder, number)) {
                disk.delete(path);
            }
        } catch (IOException e) {
            // The next start deletes all runs that the manifest does not name.
        }
    }
}
