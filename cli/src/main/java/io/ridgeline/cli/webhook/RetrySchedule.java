package io.ridgeline.cli.webhook;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The pauses after the attempts that a receiver has rejected. With a group's default of eight
/// attempts, they add up to about a day.
///
/// @param groupBackoff the first pause of the group. Any but the default replaces this schedule
public record RetrySchedule(Duration groupBackoff) {
    private static final Duration GROUP_DEFAULT = Duration.ofMillis(100);
    private static final Duration GROUP_LONGEST = Duration.ofSeconds(30);
    private static final List<Duration> PAUSES =
            List.of(
                    Duration.ofSeconds(5),
                    Duration.ofMinutes(1),
                    Duration.ofMinutes(10),
                    Duration.ofHours(1),
                    Duration.ofHours(4),
                    Duration.ofHours(8),
                    Duration.ofHours(11));

    /// {@return the pause after a failed attempt}
    ///
    /// @param attempt from 1
    /// @param retryAfter the receiver's wish, which only lengthens the pause; null if it has none
    public Duration after(int attempt, @Nullable Duration retryAfter) {
        Duration doubled = groupBackoff.multipliedBy(1L << Math.min(attempt - 1, 20));
        Duration pause =
                groupBackoff.equals(GROUP_DEFAULT)
                        ? PAUSES.get(Math.min(attempt, PAUSES.size()) - 1)
                        : Collections.min(List.of(doubled, GROUP_LONGEST));
        return retryAfter == null ? pause : Collections.max(List.of(pause, retryAfter));
    }
}
