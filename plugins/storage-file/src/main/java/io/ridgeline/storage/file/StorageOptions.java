package io.ridgeline.storage.file;

import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.config.ProviderConfig;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The configurable sizes and times. All of them apply to each bucket.
///
/// @param segmentBytes the size of a segment
/// @param cacheBytes the heap for the new entries that stay in memory
/// @param cachedStreamsMax the number of streams whose last version is cached
/// @param indexEvents the number of events in the index in memory before it is written to disk
/// @param packAfter the age at which a full segment is packed; null to pack none
public record StorageOptions(
        int segmentBytes,
        int cacheBytes,
        int cachedStreamsMax,
        int indexEvents,
        @Nullable Duration packAfter) {
    static final List<ConfigKey> KEYS =
            List.of(
                    ConfigKey.expert("segment-size", "64M", "Size of a log file; 64K to 1G."),
                    ConfigKey.expert(
                            "cache-size",
                            "2M",
                            "Heap for the newest entries of each bucket; 0 to 1G. An entry counts with its size and 1 KiB."),
                    ConfigKey.expert(
                            "heads",
                            "50000",
                            "Number of streams per bucket whose last version is cached; 1 to"
                                    + " 10000000. A stream counts once more for each 128 characters of its name and key."),
                    ConfigKey.expert(
                            "index-events",
                            "100000",
                            "Number of events per bucket that are indexed in memory before the"
                                    + " index is written to disk; 16 to 10000000."),
                    new ConfigKey(
                            "pack-after",
                            "7d",
                            "Age at which a full log file is compressed; off to compress none."));

    static final int SEGMENT_BYTES_MIN = 64 << 10;
    static final int SEGMENT_BYTES_MAX = 1 << 30;

    /// Creates options without packing.
    public StorageOptions(int segmentBytes, int cacheBytes, int cachedStreamsMax, int indexEvents) {
        this(segmentBytes, cacheBytes, cachedStreamsMax, indexEvents, null);
    }

    static StorageOptions of(ProviderConfig config) {
        return new StorageOptions(
                (int) size(config, "segment-size", SEGMENT_BYTES_MIN, SEGMENT_BYTES_MAX),
                (int) size(config, "cache-size", 0, 1 << 30),
                (int) config.number("heads", 1, 10_000_000),
                (int) config.number("index-events", 16, 10_000_000),
                packAfter(config.text("pack-after")));
    }

    private static @Nullable Duration packAfter(String text) {
        if (text.strip().equalsIgnoreCase("off")) {
            return null;
        }
        try {
            Duration age = ProviderConfig.parseDuration(text);
            if (age.isNegative()) {
                throw new IllegalArgumentException("negative");
            }
            return age;
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new ConfigurationException(
                    "ridgeline.storage.file.pack-after",
                    text,
                    "a duration such as 12h or 7d, or off",
                    e);
        }
    }

    private static long size(ProviderConfig config, String name, long min, long max) {
        long bytes = config.memorySize(name);
        if (bytes < min || bytes > max) {
            throw new ConfigurationException(
                    "ridgeline.storage.file." + name,
                    config.text(name),
                    "a size from " + min + " to " + max + " bytes");
        }
        return bytes;
    }
}
