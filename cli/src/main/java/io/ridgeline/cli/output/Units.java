package io.ridgeline.cli.output;

import java.time.Duration;
import java.time.Instant;

/// Formats measurements for people.
public final class Units {
    private Units() {}

    public static String duration(double seconds) {
        if (seconds == 0) {
            return "-";
        } else if (seconds < 1) {
            return (seconds < 0.01 ? "%.2f ms" : "%.0f ms").formatted(seconds * 1e3);
        } else if (seconds < 120) {
            return "%.1f s".formatted(seconds);
        }
        Duration time = Duration.ofSeconds((long) seconds);
        if (time.toHours() < 2) {
            return time.toMinutes() + " min";
        }
        return time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " d";
    }

    public static String bytes(long bytes) {
        if (bytes < 1e6) {
            return "%.0f kB".formatted(bytes / 1e3);
        }
        return bytes < 1e9 ? "%.0f MB".formatted(bytes / 1e6) : "%,.1f GB".formatted(bytes / 1e9);
    }

    public static String time(long epochMillis) {
        return Instant.ofEpochSecond(epochMillis / 1_000).toString();
    }
}
