package io.ridgeline.benchmarks.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A snapshot of the counters that Linux keeps for each thread of some processes.
public final class ThreadUsage {
    private static final Pattern NUMBER = Pattern.compile("[-# \\d]+$");

    private final Map<Path, Counters> threads = new HashMap<>();

    /// The sums of one or more threads.
    ///
    /// @param nanos the processor time
    /// @param wakeUps the times that a thread got a processor: after a wait, also for the disk, or
    ///   after it was preempted
    public record Usage(long nanos, long wakeUps) {
        public static final Usage NONE = new Usage(0, 0);

        public Usage plus(Usage other) {
            return new Usage(nanos + other.nanos, wakeUps + other.wakeUps);
        }

        Usage minus(Usage other) {
            return new Usage(nanos - other.nanos, wakeUps - other.wakeUps);
        }
    }

    private record Counters(String kind, Usage usage) {}

    /// Reads the counters. Those of the calling thread are left out, since it only measures.
    public ThreadUsage(List<ProcessHandle> processes) throws IOException {
        Path self = Path.of("/proc/thread-self").toRealPath();
        for (ProcessHandle process : processes) {
            try (Stream<Path> tasks = Files.list(Path.of("/proc/" + process.pid(), "task"))) {
                for (Path task : tasks.filter(each -> !each.equals(self)).toList()) {
                    read(task);
                }
            } catch (IOException e) {
                if (process.isAlive()) {
                    throw e;
                }
            }
        }
    }

    private void read(Path task) throws IOException {
        try {
            String name = Files.readString(task.resolve("comm")).strip();
            String[] fields = Files.readString(task.resolve("schedstat")).strip().split(" ", -1);
            Usage usage = new Usage(Long.parseLong(fields[0]), Long.parseLong(fields[2]));
            threads.put(task, new Counters(NUMBER.matcher(name).replaceAll(""), usage));
        } catch (IOException e) {
            // A thread may end at any time.
            if (Files.exists(task)) {
                throw e;
            }
        }
    }

    /// {@return the usage since an earlier snapshot, by the threads' names without their numbers}
    /// Linux cuts a name after 15 characters. Threads that have ended in between are missing.
    public SortedMap<String, Usage> since(ThreadUsage earlier) {
        SortedMap<String, Usage> kinds = new TreeMap<>();
        threads.forEach((task, now) -> {
            Counters before = earlier.threads.get(task);
            kinds.merge(
                    now.kind,
                    before == null ? now.usage : now.usage.minus(before.usage),
                    Usage::plus);
        });
        return kinds;
    }
}
